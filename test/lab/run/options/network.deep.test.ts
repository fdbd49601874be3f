/** Tests the network of a case: its options and flags, its effect in the simulation, and why it elects nobody. */
import { fileURLToPath } from 'node:url';
import test from 'ava';
import { parseCaseFlags } from '../../../../src/cli/case-flags.js';
import { parseFlagValue } from '../../../../src/cli/flag-values.js';
import { whyNoLeader } from '../../../../src/lab/analysis/no-leader.js';
import type { CellResult } from '../../../../src/lab/result/format/result.js';
import { resolveCell } from '../../../../src/lab/run/options/cell.js';
import { cellOptionTable, type CellOptions } from '../../../../src/lab/run/options/cell-options.js';
import { clusterOptionTable } from '../../../../src/base/options/cluster-options.js';
import { fixedDelay } from '../../../../src/base/options/delay.js';
import type { OptionSpec } from '../../../../src/base/options/option-table.js';
import { describeLoss, describeTopology } from '../../../../src/report/setup/network.js';
import { seedCount } from '../../../support/seeded.js';
import { runExperiment } from '../../../../src/lab/run/experiment.js';

const threeRegions = {
  regions: { eu: 2, us: 2, asia: 1 },
  regionDelay: { 'eu-us': 40, 'eu-asia': 110, 'us-asia': 70 },
};

async function simulate(options: CellOptions): Promise<CellResult> {
  const cell = { engine: 'simulation', elections: seedCount(10, 3), ...options } as const;
  const { cells } = await runExperiment('bench', [{ ...cell, cluster: { seed: 1, ...cell.cluster } }]);
  return cells[0] as CellResult;
}

function pairsIn({ elections }: CellResult): string[] {
  return [...new Set(elections.map(({ leader, winner }) => `${leader} to ${winner}`))];
}

function placed(options: CellOptions): unknown {
  const { regions, cluster } = resolveCell({ regionDelay: 5, ...options });
  return [cluster.voters.join(' '), regions];
}

function typed(option: string, text: string): unknown {
  const spec = { ...cellOptionTable, ...clusterOptionTable }[option] as OptionSpec;
  return parseCaseFlags({ [option]: parseFlagValue(spec.flag ?? '', spec, text) })[option];
}

test('a simulated fault hits the preferred leader, and the next priority wins', async (t) => {
  for (const fault of ['crash', 'isolate', 'transfer'] as const)
    t.deepEqual(pairsIn(await simulate({ fault, cluster: { priorities: { n5: 2, n4: 1 } } })), ['n5 to n4']);
});

test('simulated elections name the nodes of the case', async (t) => {
  t.deepEqual(pairsIn(await simulate({ cluster: { nodes: ['a', 'b', 'c'] } })), ['a to b']);
});

test('with different logs and priorities, the simulation still elects only nodes with long logs', async (t) => {
  const cluster = { profile: 'vanilla', priorities: { n3: 1 } } as const;
  const { elections } = await simulate({ logs: 'different', elections: 20, cluster });
  t.true(elections.every(({ leader, winner }) => leader === 'n3' && winner !== null));
  t.true(elections.some(({ refusals }) => (refusals.staleLog ?? 0) > 0));
});

test('a vote across regions takes the round trip to the nearest quorum, and has no formula', async (t) => {
  const voteMs = async (priorities: Record<string, number>, regionDelay = {}): Promise<number> => {
    const { summary } = await simulate({
      ...threeRegions,
      regionDelay: { ...threeRegions.regionDelay, ...regionDelay },
      cluster: { electionTimeoutMs: 2000, priorities },
    });
    t.is(summary.ideal, null);
    return Math.round(summary.phases?.vote.p50 ?? 0);
  };
  t.is(await voteMs({ n1: 2, n2: 1 }), 80);
  t.is(await voteMs({ n1: 2, n5: 1 }), 140);
  t.is(await voteMs({ n1: 2, n2: 1 }, { 'us-eu': 10 }), 50);
});

test('loss lengthens the tail of simulated elections that repeat no request, and has no formula', async (t) => {
  const cluster = { seed: 1, rules: { resendVoteRequests: false } };
  const whole = await simulate({ linkLoss: 0, cluster });
  const lossy = await simulate({ linkLoss: 0.2, elections: 40, cluster });
  t.deepEqual([whole.cell.linkLoss, lossy.cell.linkLoss], [0, 0.2]);
  t.deepEqual([whole.summary.ideal === null, lossy.summary.ideal === null], [false, true]);
  t.true((lossy.summary.electedMs?.max ?? 0) > 1.5 * (whole.summary.electedMs?.max ?? Infinity));
});

test('regions imply the nodes, and counts take the members in order', (t) => {
  t.deepEqual(placed({ regions: { eu: 2, us: 1 } }), ['n1 n2 n3', { eu: ['n1', 'n2'], us: ['n3'] }]);
  t.deepEqual(placed({ regions: { eu: ['n3', 'n1'], us: ['n2'] } }), [
    'n1 n2 n3',
    { eu: ['n3', 'n1'], us: ['n2'] },
  ]);
  t.deepEqual(placed({ regions: { eu: ['c', 'a'], us: ['b'] } }), ['c a b', { eu: ['c', 'a'], us: ['b'] }]);
  t.deepEqual(placed({ regions: { eu: 3, us: 1 }, cluster: { nodes: 3, learners: 1 } }), [
    'n1 n2 n3',
    { eu: ['n1', 'n2', 'n3'], us: ['n4'] },
  ]);
});

test('mistakes in the options of a case are refused with guidance', (t) => {
  const { regions } = threeRegions;
  for (const [options, message] of [
    [{ linkLoss: 10 }, /0\.01 for 1%/u],
    [{ linkLoss: Number.NaN }, /fraction/u],
    [{ regions }, /`regionDelay` to be set/u],
    [{ regionDelay: 5 }, /without `regions`/u],
    [{ regions: { eu: 5 }, regionDelay: 5 }, /two or more/u],
    [{ regions: { eu: 2, us: ['n3'] }, regionDelay: 5 }, /either counts or node ids/u],
    [{ regions: { eu: ['a', 'b'], us: ['b', 'c'] }, regionDelay: 5 }, /b only once/u],
    [{ regions: { '<b>': 2, us: 1 }, regionDelay: 5 }, /names of/u],
    [{ ...threeRegions, cluster: { nodes: 7 } }, /exactly the 7 nodes/u],
    [{ regions, regionDelay: { 'eu-us': 4, 'eu-asia': 9 } }, /delay for us-asia/u],
    [{ regions, regionDelay: { 'eu-mars': 4 } }, /pairs of the regions eu, us, asia/u],
    [{ regions, regionDelay: -1 }, /from 0/u],
    [{ nodes: 3 }, /`nodes` to be inside `cluster`/u],
    [{ cluster: { linkLoss: 0.1 } }, /`linkLoss` to be outside `cluster`/u],
    [{ cluster: { dataDir: fileURLToPath(import.meta.url) } }, /`dataDir` to be a folder/u],
    [{ cluster: { dataDir: `${fileURLToPath(import.meta.url)}/below` } }, /`dataDir` to be a folder/u],
  ] as const)
    t.throws(() => resolveCell(options as CellOptions), { code: 'invalidOption', message });
});

test('network flags give the values that a script would pass', (t) => {
  t.deepEqual(
    ['0', '1%', '0.7 %', '0.1'].map((text) => typed('linkLoss', text)),
    [0, 0.01, 0.007, 0.1],
  );
  t.deepEqual(typed('regions', 'eu=2, us=1'), { eu: 2, us: 1 });
  t.deepEqual(typed('regions', 'eu-west=n1+n2,us=n3'), { 'eu-west': ['n1', 'n2'], us: ['n3'] });
  t.deepEqual(typed('regionDelay', '40ms'), fixedDelay(40));
  t.deepEqual(typed('regionDelay', 'a-b=0.1s,a-c=uniform:1:2'), {
    'a-b': fixedDelay(100),
    'a-c': { type: 'uniform', minMs: 1, maxMs: 2 },
  });
  t.deepEqual(typed('priorities', 'n1=2,n2=1'), { n1: 2, n2: 1 });
});

test('ambiguous flags and ranges are refused with the spelling to use', (t) => {
  for (const [option, text, message] of [
    ['linkLoss', '10', /such as 10%/u],
    ['linkLoss', '1', /such as 1%/u],
    ['linkLoss', '100%', /below 100%/u],
    ['linkLoss', '-1%', /percentage/u],
    ['regions', '3', /eu=2,us=2/u],
    ['regions', 'eu=1,eu=2', /eu only once/u],
    ['priorities', 'n1', /n1=2,n2=1/u],
    ['electionTimeoutMs', '150-300', /--election-timeout 150 --election-jitter 150;.*--design vanilla/u],
    ['electionTimeoutMs', '1–1.5s', /--election-timeout 1000 --election-jitter 500/u],
    ['heartbeatMs', '10-20', /not a range/u],
    ['linkDelay', '30-40', /uniform:30:40\)/u],
    ['regionDelay', 'eu-us=30-40ms', /uniform:30:40\)/u],
  ] as const)
    t.throws(() => typed(option, text), { code: 'invalidOption', message });
});

const describeNetwork = (cell: ReturnType<typeof resolveCell>) => [
  ...describeLoss(cell),
  ...describeTopology(cell),
];

test('the setup line names the loss, the regions, their delays and the priorities', (t) => {
  t.deepEqual(describeNetwork(resolveCell({})), []);
  const cell = resolveCell({
    regions: { eu: 2, us: 1 },
    regionDelay: 40,
    linkLoss: 0.07,
    cluster: { priorities: { n3: 1 } },
  });
  t.deepEqual(describeNetwork(cell), [
    '7% of messages lost',
    'regions eu (n1, n2) and us (n3)',
    '40 ms one way between regions',
    'priorities n3=1',
  ]);
});

test('the options of a case tell why it has no leader', (t) => {
  for (const [options, reason] of [
    [
      { linkDelay: fixedDelay(100) },
      /round trip to a quorum \(200 ms\) exceeds the election timeout \(150 ms\)/u,
    ],
    [{ ...threeRegions, cluster: { electionTimeoutMs: 100, priorities: { n5: 1 } } }, /quorum \(140 ms\)/u],
    [{ storeDelay: fixedDelay(200) }, /disk write \(200 ms\)/u],
    [{ linkDelay: fixedDelay(50), storeDelay: fixedDelay(60) }, /\(160 ms\).*election timeout/u],
    [{ linkDelay: fixedDelay(10), cluster: { voteTimeoutMs: 15 } }, /vote timeout \(15 ms\)/u],
    [{ linkLoss: 0.8 }, /80% message loss, 96%/u],
    [{ cluster: { profile: 'vanilla', electionJitterMs: 0 } }, /jitter \(0 ms\)/u],
  ] as const)
    t.regex(whyNoLeader(resolveCell(options)) ?? '', reason);
  for (const options of [{}, threeRegions, { linkLoss: 0.01 }, { cluster: { electionJitterMs: 0 } }])
    t.is(whyNoLeader(resolveCell(options)), null);
});

test('a link delay is refused if no region has a link of its own', (t) => {
  const options = { regions: { a: 1, b: 1, c: 1 }, regionDelay: 10, linkDelay: fixedDelay(50) };
  t.like(
    t.throws(() => resolveCell(options)),
    { details: { option: 'linkDelay' } },
  );
  t.notThrows(() => resolveCell({ ...options, regions: { a: 2, b: 1 } }));
});

test('a hopeless simulation is given up early, with the reason', async (t) => {
  const slow = { elections: 10_000, linkDelay: fixedDelay(4000) };
  const cluster = { nodes: 3, electionTimeoutMs: 3000, retryJitterMs: 3000 };
  await t.throwsAsync(simulate({ ...slow, fault: 'hang', cluster }), {
    code: 'trialTimedOut',
    message: /round trip/u,
  });
  for (const fault of ['crash', 'start'] as const) {
    const { cells } = await runExperiment('bench', [{ ...slow, engine: 'simulation', fault, cluster }]);
    t.like(cells[0], { summary: { unelected: 20 }, failure: { code: 'trialTimedOut' } });
    t.regex(cells[0]?.failure?.message ?? '', /round trip/u);
  }
});
