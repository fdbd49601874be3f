/** Tests that the report of `--system` says what it measures. */
import test from 'ava';
import { describeExternalMethod } from '../../../src/report/setup/external.js';
import { electorateFor } from '../../../src/lab/systems/electorate.js';
import { kinds } from '../../lab/verdict/kinds.js';

test("only a system's election latency under a load is called an upper bound with the cost of the polls", (t) => {
  const { systemLoadedBench: loaded } = kinds;
  const control = { ...loaded, cell: { ...loaded.cell, contention: 'none' } };
  const bounded = Object.entries({ ...kinds, control }).filter(([, of]) =>
    /upper bound.*polls and writes/u.test(JSON.stringify(describeExternalMethod([of]))),
  );
  t.deepEqual(
    bounded.map(([kind]) => kind),
    ['systemLoadedBench', 'systemFaultStress'],
  );
});

test('the built-in electorate says when a member counts as the leader, and which figure compares', async (t) => {
  const setup = { ids: ['n1'], electionTimeoutMs: 300, heartbeatMs: 60 };
  for (const command of ['bench', 'stress'] as const)
    t.regex(String(await electorateFor(command).describe?.(setup)), /after its first commit.*write outage/u);
});
