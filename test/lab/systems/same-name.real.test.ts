/** Tests that `stress` tells two adapters of one name apart. No system is started. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { withLabels } from '../../../src/lab/result/cases/labels.js';
import { stressSystems } from '../../../src/lab/systems/stress/stress.js';
import { temporaryFolder } from '../../cluster/support.js';
import { needing } from './run-command.js';

const test = needing(process.execPath);

for (const [what, variants, labels] of [
  ['equal options', [{}, {}], ['none, lock', 'none, lock #2']],
  [
    'different options',
    [{ cluster: { nodes: 3 } }, { cluster: { nodes: 5 } }],
    ['none, lock, nodes 3', 'none, lock #2, nodes 5'],
  ],
  ['named entries', [{ name: 'old' }, { name: 'new' }], ['none, old', 'none, new']],
] as const)
  test(`regression: stress takes two adapters of one name with ${what}`, async (t) => {
    await using folder = await temporaryFolder();
    const options = variants.map((each, at) => ({
      ...each,
      system: join(folder.path, `${at}.mjs`),
      contentions: ['none'],
    }));
    for (const { system } of options)
      await writeFile(system, "export default { name: 'lock', describe: () => '1.0', start() {} };");
    const stop = new AbortController();
    const result = await stressSystems(options, { signal: stop.signal }, async (cells) => {
      stop.abort();
      return cells;
    });
    const shown = withLabels(withLabels(result)).cells.map(({ cell }) => cell);
    t.deepEqual(
      shown.map(({ name }) => name),
      [...labels],
    );
    t.deepEqual(
      shown.map(({ system }) => system?.name),
      ['lock', 'lock #2'],
    );
    t.deepEqual(
      result.cells.map(({ cell }) => cell.system?.name),
      ['lock', 'lock'],
    );
  });
