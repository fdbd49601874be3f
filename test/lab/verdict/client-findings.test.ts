import test from 'ava';
import type { CellResult } from '../../../src/lab/result/format/result.js';
import { checkResult } from '../../../src/lab/verdict/check-result.js';
import { clientsOf } from '../../report/fixture.js';
import { kinds, leaderless, resultWith, withElections, withRuns } from './kinds.js';

const failing = (of: CellResult, failed: number): CellResult =>
  withRuns(of, { clients: { ...clientsOf(5, 6), sent: 300, acknowledged: 300 - failed } }, 1);
const lastFault = (of: CellResult, changes: object): CellResult =>
  failing(withElections(of, { run: 2, ...changes }, 5), 196);
const { faultStress: cluster, systemFaultStress: system } = kinds;

for (const [title, measured, passes] of [
  ['half of a run', failing(cluster, 150), true],
  ['most of one run of two', failing(cluster, 151), false],
  ['most of a run with a 30 s lease', lastFault(system, { electedMs: 30_000 }), true],
  ['most of a run with a 30 s election timeout', lastFault(cluster, { electedMs: 30_000 }), true],
  ['most of a run whose new leader waits for a lease', lastFault(system, { outageMs: 30_000 }), true],
  ['most of a run with a backlog after a fast election', lastFault(cluster, { outageMs: 30_000 }), false],
  ['most of the run after a long failover', lastFault(system, { run: 1, electedMs: 30_000 }), false],
  ['most of a run before a slow recovery', lastFault(cluster, { atMs: 90_000, electedMs: 30_000 }), false],
  ['most of a run that got no new leader', lastFault(system, leaderless), false],
] as const)
  test(`regression: failed writes in ${title} are named, and ${passes ? 'pass' : 'fail'} a limit`, (t) => {
    const { passed, message } = checkResult(resultWith(measured), 'p50=35s');
    t.is(passed, passes, message);
    t.regex(message, /\d+ of [\d,]+ writes got no acknowledgement/u);
  });

test('the lost writes of an older client, which never retried, are no finding', (t) => {
  const clients = { ...clientsOf(5, 6), sent: 300, method: undefined };
  t.deepEqual(checkResult(resultWith(withRuns(cluster, { clients }))).findings, []);
});
