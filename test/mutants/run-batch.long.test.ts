import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { temporaryFolder } from '../cluster/support.js';
import { runBatch } from './run-batch.js';
import { linkPackages } from '../support/packages.js';

for (const [title, mutant, type, text] of [
  ['a mutant that fails a test is killed', 'export const one = () => 2;', 'failed', /^is one/u],
  [
    'regression: an import error is no kill',
    "export { one } from 'node:fs';",
    'invalid',
    /does not provide an export/u,
  ],
  [
    'regression: an unknown name is no kill',
    'export const one = () => two;',
    'invalid',
    /two is not defined/u,
  ],
] as const)
  test(title, async (t) => {
    await using lane = await temporaryFolder();
    const write = (file: string, content: string) => writeFileSync(join(lane.path, file), content);
    mkdirSync(join(lane.path, 'dist/test'), { recursive: true });
    linkPackages(lane.path);
    write('package.json', JSON.stringify({ type: 'module', ava: { files: ['dist/test/suite.test.js'] } }));
    write('dist/test/mutant.js', mutant);
    write(
      'dist/test/one.js',
      "import test from 'ava'; import { one } from './mutant.js'; test('is one', (t) => t.is(one(), 1));",
    );
    const outcome = await runBatch(lane.path, ['one.js'], new AbortController().signal);
    t.is(outcome.type, type);
    t.regex('text' in outcome ? outcome.text : '', text);
  });
