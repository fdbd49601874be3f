/** The waits and the findings of cases whose elections take many seconds. */
import test from 'ava';
import { resolveClusterOptions, type ClusterOptions } from '../../../src/base/options/cluster-options.js';
import { settleLimitMs } from '../../../src/lab/faults/settle.js';
import type { CellResult } from '../../../src/lab/result/format/result.js';
import { findingsOf } from '../../../src/lab/verdict/findings.js';
import { electionLimitMs } from '../../../src/lab/watch/waiting.js';
import { clientsOf, needlessOf } from '../../report/fixture.js';
import { kinds, resultWith, withElections, withKeptLeader, withRuns } from './kinds.js';

test('the wait for an election outlasts each time that can delay one', (t) => {
  const slow: ClusterOptions[] = [
    { electionTimeoutMs: 50_000 },
    { electionJitterMs: 50_000 },
    { voteTimeoutMs: 50_000 },
    { electionTimeoutMs: 1000, quorumPatience: 50 },
    { design: 'etcd', quorumCheckMs: 50_000 },
    { electionTimeoutMs: 'adaptive', adaptiveTimeout: { maxMs: 50_000 } },
  ];
  for (const options of slow)
    t.true(electionLimitMs(resolveClusterOptions(options), 0) > 100_000, JSON.stringify(options));
  t.is(electionLimitMs(resolveClusterOptions({ quorumPatience: 100_000 })), 600_000);
  const defaults = resolveClusterOptions();
  t.deepEqual(
    [electionLimitMs(defaults), electionLimitMs(defaults, 10_000), settleLimitMs(defaults)],
    [60_000, 10_000, 25_000],
  );
});

const falseElection = { ...kinds.stress, elections: [needlessOf('runQueue', { electedMs: 11_850 })] };
const kept = withKeptLeader(kinds.faultStress);
const slowKept = {
  ...kept,
  cell: { ...kept.cell, cluster: resolveClusterOptions({ electionTimeoutMs: 5000 }) },
};

for (const [name, of, ending] of [
  ['a long election', withElections(kinds.faultStress, { electedMs: 12_000 }), 'an election took 12.0 s'],
  [
    'the long failover of a system',
    withElections(kinds.systemFaultStress, { outageMs: 15_000 }),
    'a failover took 15.0 s',
  ],
  [
    'an election just below the deadline',
    withElections(kinds.faultStress, { electedMs: 9900, outageMs: 10_200 }),
    'an election took 9.9 s of that',
  ],
  ['a long false election', falseElection, 'a false election and its timeout took 12.0 s'],
  ['a kept leader', slowKept, "the leader's disk hung for longer"],
] as const)
  test(`writes that fail during ${name} get that cause, and no advice about the load`, (t) => {
    for (const acknowledged of [10, 90])
      t.is(failureOf(of, acknowledged).split('within 10 s')[1], `, because ${ending}.`);
  });

test('a cluster that stopped serving during a long election gets that cause', (t) => {
  const findings = findingsOf(resultWith(withRuns(failing(falseElection, 90), { stoppedServing: true })));
  t.regex(findings.find(({ type }) => type === 'clusterStoppedServing')?.message ?? '', /took 12.0 s/u);
});

test('only a case with a load is advised to try a lighter one', (t) => {
  const of = kinds.faultStress;
  t.regex(failureOf(of, 90), /10 s\. Try a lighter load or a longer/u);
  t.regex(failureOf({ ...of, cell: { ...of.cell, contention: 'none' } }, 90), /10 s\. Try a longer/u);
});

function failing(of: CellResult, acknowledged: number): CellResult {
  return withRuns(
    { ...of, runs: of.runs.slice(0, 1) },
    { clients: { ...clientsOf(5, 6), sent: 100, acknowledged } },
  );
}

function failureOf(of: CellResult, acknowledged: number): string {
  const findings = findingsOf(resultWith(failing(of, acknowledged)));
  return findings.find(({ type }) => type === 'failedWrites' || type === 'mostWritesFailed')?.message ?? '';
}
