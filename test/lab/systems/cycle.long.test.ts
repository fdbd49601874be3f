/** Tests that the commands wait for a service's cycle, and that the waits use up no time limit. */
import { readResult } from '../../../src/lab.js';
import type { CellResult } from '../../../src/lab/result/format/result.js';
import { testRequiring } from '../../support/requirements.js';
import { exitCodeOf, runnerOf } from './run-command.js';

const test = testRequiring('/proc');
const service = '--system dist/test/lab/systems/slow-failover.js --fault hang --seed 1';

for (const [command, options] of [
  ['bench', '--elections 4'],
  ['bench', '--elections 4 --contention none'],
  ['stress', '--duration 16s --contention none'],
] as const)
  test(`regression: a fault of ${command} ${options} may wait for longer than startTimeoutMs`, async (t) => {
    const { code, output, json } = await runnerOf(command)(t, `${service} ${options}`);
    t.is(code, exitCodeOf(json), output);
    const { cell, elections } = (await readResult(json)).cells[0] as CellResult;
    t.true(cell.system?.spreadsFaults);
    const endsMs = elections.map(({ atMs, electedMs }) => atMs + Number(electedMs));
    t.true(elections.slice(1).some(({ atMs }, before) => atMs - Number(endsMs[before]) > 2000));
  });

test('each run of stress gets its fault, although it is shorter than the waits', async (t) => {
  const { code, output, json } = await runnerOf('stress')(
    t,
    `${service} --duration 1500 --runs 4 --contention none`,
  );
  t.is(code, exitCodeOf(json), output);
  t.deepEqual(
    (await readResult(json)).cells[0]?.elections.map(({ run }) => run),
    [1, 2, 3, 4],
  );
});
