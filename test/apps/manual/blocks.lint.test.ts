/** Fails when a page of the manual gains an example that no test runs. test/README.md has the rules. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import test from 'ava';
import { packageRoot as root } from '../program.js';
import { blocks, type Block } from '../readme.js';
import { callsElectorate, linesMatching, notRun, remainingLines, runElsewhere } from './shell-lines.js';

/** The sources of the tests that take blocks from the manual. */
const testSources = ['test/apps', 'test/replica/operations']
  .flatMap((folder) =>
    readdirSync(`${root}${folder}`, { recursive: true, encoding: 'utf8' })
      .filter((name) => name.endsWith('.test.ts'))
      .map((name) => readFileSync(`${root}${folder}/${name}`, 'utf8')),
  )
  .join('');

function isRun(block: Block): boolean {
  // Output needs no test, and sessions.long.test.ts runs every session.
  if (['', 'text', 'console'].includes(block.language)) return true;
  if (callsElectorate(block)) return true;
  if (block.name !== undefined) return testSources.includes(`'${block.name}'`);
  return block.language === 'sh' && remainingLines(block).length === 0;
}

test('a test runs every block of the manual that is not output', (t) => {
  t.true(blocks.length > 100);
  t.deepEqual(
    blocks.filter((block) => !isRun(block)),
    [],
    'Name the block and run it in a test, or add its commands to test/apps/manual/shell-lines.ts',
  );
});

test('a new script, file or command does not count as run', (t) => {
  const page = 'README.md';
  t.false(isRun({ page, language: 'js', name: undefined, text: 'start();\n' }));
  t.false(isRun({ page, language: 'js', name: ['new', 'js'].join('.'), text: 'start();\n' }));
  t.false(isRun({ page, language: 'sh', name: undefined, text: 'npx jest\nmake\n' }));
});

test('no two blocks have the same name', (t) => {
  const names = blocks.flatMap(({ name }) => name ?? []);
  t.deepEqual(names, [...new Set(names)]);
});

test('each pattern for shell lines matches a line, and names a test that exists', (t) => {
  for (const pattern of Object.values({ ...runElsewhere, ...notRun }))
    t.notThrows(() => linesMatching(pattern));
  for (const file of Object.keys(runElsewhere)) t.true(existsSync(`${root}${file}`), file);
});
