/** Compares results with baselines whose faults could avoid a load's pauses, or hit one point of a service's cycle. */
import test from 'ava';
import { compare, compareCases } from '../../../src/lab/comparison/compare.js';
import { faultTimingOf } from '../../../src/lab/faults/fault-moments.js';
import type { CellResult } from '../../../src/lab/result/result.js';
import type { Design } from '../../../src/index.js';
import type { CellOptions } from '../../../src/lab/run/cell-options.js';
import { verdictOf } from '../../../src/report/compare/compare.js';
import { cellOf, clientsOf, electionOf, needlessOf, runOf } from '../../report/fixture.js';
import { resultWith, withRuns } from '../verdict/kinds.js';
import { watchWarnings } from '../warnings.js';
import { overviewTable } from '../../../src/report/compare/tables.js';

const fixed = 'stop:1400/2000@n3';
const following = 'stop:400/1000@current-leader';

function earlier(contention: string, ms: number, count = 30): CellResult {
  const elections = Array.from({ length: count }, (_, at) => electionOf(ms + (at % 3)));
  return cellOf({ contention, elections: count }, elections, [runOf({})]);
}

/** Returns a case as 1.0.0 measured it. */
function present(...args: Parameters<typeof earlier>): CellResult {
  const measured = earlier(...args);
  return {
    ...measured,
    faultTiming: args[0] === following ? 'afterFirstPause' : faultTimingOf(measured.cell),
  };
}

/** Returns whether a figure has regressed, and the types of the problems. */
function outcomeOf(a: CellResult, b: CellResult): string {
  const { cells, problems } = compareCases([resultWith(a)], [resultWith(b)], 0);
  const hasRegressed = cells.some(({ figures }) => figures.some(({ regressed }) => regressed));
  return [hasRegressed ? 'regressed' : 'held', ...problems.map(({ type }) => type)].join(' ');
}

test('the earlier timing of faults excuses a failover that is longer by up to one pause', (t) => {
  t.is(outcomeOf(earlier(fixed, 208), present(fixed, 776)), 'held note');
  t.is(outcomeOf(earlier(fixed, 208, 2), present(fixed, 776, 2)), 'held note');
  t.is(outcomeOf(present(fixed, 776), earlier(fixed, 1554)), 'held note');
  t.is(outcomeOf(earlier(fixed, 208), present(fixed, 2000)), 'regressed note');
});

function headlineOf(a: CellResult, b: CellResult, maxRegression = 0): string {
  return verdictOf(compareCases([resultWith(a)], [resultWith(b)], maxRegression), maxRegression).text;
}

test('regression: the headline says so if only the timing excuses a significantly worse figure', (t) => {
  const now = present(following, 150);
  const unstable = { ...now, elections: now.elections.flatMap((each) => [needlessOf('suspended'), each]) };
  t.regex(headlineOf(earlier(fixed, 208), present(fixed, 776)), /slower to elect.*timing of faults/u);
  t.regex(headlineOf(earlier(following, 150), unstable), /less stable.*timing of faults/u);
  t.regex(headlineOf(earlier(fixed, 208), present(fixed, 250), 0.5), /not significantly by more than 50 %/u);
});

test('nothing is excused if both sides timed their faults alike', (t) => {
  t.is(outcomeOf(present(fixed, 208), present(fixed, 776)), 'regressed');
  t.is(outcomeOf(earlier(fixed, 208), earlier(fixed, 776)), 'regressed');
  t.is(outcomeOf(earlier('burners:1', 208), present('burners:1', 776)), 'regressed');
});

test('the first pause under @current-leader excuses false elections and an idle baseline, but no latency', (t) => {
  const before = earlier(following, 150);
  const now = present(following, 150);
  const unstable = { ...now, elections: now.elections.flatMap((each) => [needlessOf('suspended'), each]) };
  t.is(outcomeOf(before, unstable), 'held note');
  t.is(outcomeOf(now, unstable), 'regressed');
  t.is(outcomeOf(withRuns(before, { exerted: false }), now), 'held note');
  t.is(outcomeOf(before, withRuns(now, { exerted: false })), 'held weak note');
  t.is(outcomeOf(before, present(following, 400)), 'regressed note');
});

function scheduled(...args: Parameters<typeof earlier>): CellResult {
  const measured = earlier(...args);
  return { ...measured, faultTiming: faultTimingOf(measured.cell), loadSchedule: 'wholeRun' };
}

test('against the older schedule of a load, a case is neither worse nor better', (t) => {
  for (const load of [
    following,
    'burners:1@current-leader',
    'disk:5/50@all',
    'realtime:5/50',
    'hog:5/50@n1',
    'stop:5/~50@n1:n2',
  ])
    for (const ms of [50, 900]) {
      const before = present(load, 200);
      const now = scheduled(load, ms);
      const { cells, problems } = compareCases([resultWith(before)], [resultWith(now)], 0);
      t.deepEqual([outcomeOf(before, now), outcomeOf(now, before)], ['held note', 'held note'], load);
      t.true(
        cells[0]?.figures.every(({ shown }) => shown === 'none'),
        load,
      );
      t.regex(problems[0]?.text ?? '', /doses of its load differ.*a new baseline/u);
      t.regex(headlineOf(before, now), /^The doses of a load differ/u);
      t.is(outcomeOf(withRuns(before, { exerted: false }), now), 'held note');
      t.is(outcomeOf(before, withRuns(now, { exerted: false })), 'held weak note');
    }
});

test('a figure under another dose does not look like one without a difference', (t) => {
  const comparison = compareCases(
    [resultWith(present(following, 200))],
    [resultWith(scheduled(following, 50))],
    0,
  );
  t.regex(JSON.stringify(overviewTable(comparison)), /"not judged"/u);
});

test('regression: another dose excuses no fault without a new leader', (t) => {
  const now = scheduled(following, 200);
  const lost = { outcome: 'nobody', electedMs: null, winner: null } as const;
  const elections = now.elections.map((each, at) => (at % 2 === 0 ? each : Object.assign({}, each, lost)));
  t.is(outcomeOf(present(following, 200), { ...now, elections }), 'regressed note');
});

test('without restarts, a block on one node has another dose only beside another periodic load', (t) => {
  for (const [load, expected] of [
    ['hog:5/50@n1+burners:1', 'regressed'],
    ['hog:5/50@n1+hog:5/50@n2', 'held note'],
  ] as const) {
    const before = present(load, 200);
    const now = scheduled(load, 900);
    const cell = { ...now.cell, fault: 'hang' } as const;
    t.is(outcomeOf({ ...before, cell }, { ...now, cell }), expected);
  }
});

test('the older schedule excuses nothing under other loads, or between results of one schedule', (t) => {
  for (const load of [
    fixed,
    'stop:5/50@all',
    'disk:5/50',
    'main:5/50',
    'disk:5@current-leader',
    'burners:1@all',
  ])
    t.is(outcomeOf(present(load, 200), scheduled(load, 900)), 'regressed', load);
  for (const of of [present, scheduled]) t.is(outcomeOf(of(following, 200), of(following, 900)), 'regressed');
});

test.serial('the note names the earlier side, and a script gets no warning of it', async (t) => {
  const warnings = watchWarnings(t);
  const a = resultWith(earlier(fixed, 208));
  const b = resultWith(present(fixed, 776));
  t.regex(compareCases([a], [b], 0).problems[0]?.text ?? '', /another method in the first result/u);
  compare(a, b);
  await new Promise((resolve) => process.nextTick(resolve));
  t.deepEqual(warnings, []);
});

/** Returns a case of a system whose election latencies are evenly spread over a range. */
function service(
  fromMs: number,
  toMs: number,
  system: Partial<CellResult['cell']['system']> = {},
): CellResult {
  const elections = Array.from({ length: 30 }, (_, at) =>
    electionOf(fromMs + ((toMs - fromMs) * (((at * 11) % 30) + 0.5)) / 30),
  );
  const measured = cellOf({ fault: 'hang', elections: 30 }, elections);
  return {
    ...measured,
    cell: { ...measured.cell, system: { name: 'lease', about: '', askEveryMs: 5, ...system } },
  };
}

const spread = { spreadsFaults: true };

for (const [title, a, b, outcome] of [
  ['an older baseline at the best point', service(1000, 1020), service(1000, 2000, spread), 'held note'],
  ['an older baseline just before a poll', service(10, 30), service(0, 1000, spread), 'held note'],
  [
    'an older second result at the worst point',
    service(1000, 2000, spread),
    service(1980, 2000),
    'held note',
  ],
  ['an older baseline below the range', service(1500, 1530), service(2000, 4000, spread), 'regressed note'],
  [
    'an older second result above the range',
    service(1000, 2000, spread),
    service(2200, 2230),
    'regressed note',
  ],
  ['samples that miss the best point', service(1000, 1020), service(1070, 2000, spread), 'held note'],
  ['two newer results', service(1000, 1020, spread), service(1000, 2000, spread), 'regressed'],
  ['two older results', service(1000, 1020), service(1000, 2000), 'regressed'],
  [
    'an own adapter named etcd',
    service(1000, 1020, { name: 'etcd' }),
    service(1000, 2000, { ...spread, name: 'etcd' }),
    'held note',
  ],
  ['a built-in baseline', service(1000, 1020, { name: 'etcd' }), service(1000, 2000, spread), 'regressed'],
] as const)
  test(`faults over a service's cycle, with ${title}: ${outcome}`, (t) => {
    t.is(outcomeOf(a, b), outcome);
  });

/** Returns twenty runs of a stress test, each with this many false elections. */
function stressed(contention: string, durationMs: number, perRun: number): CellResult {
  const runs = Array.from({ length: 20 }, (_, at) =>
    runOf({ run: at + 1, durationMs, relievedMs: durationMs }),
  );
  const elections = runs.flatMap(({ run }) =>
    Array.from({ length: perRun }, () => ({ ...needlessOf('suspended'), run })),
  );
  return {
    ...cellOf({ contention, durationMs, fault: null, runs: 20 }, elections, runs),
    loadSchedule: 'wholeRun',
  };
}

for (const [load, durationMs, perRun, outcome] of [
  [following, 10_000, 1, 'held note'],
  [following, 10_700, 1, 'held note'],
  [following, 10_000, 2, 'regressed note'],
  [following, 10_300, 1, 'regressed'],
  ['hog:400/~1000@n1', 10_300, 1, 'held note'],
  ['disk:300/1000@all', 10_300, 1, 'held note'],
  ['burners:1', 10_000, 1, 'regressed'],
] as const)
  test(`an older baseline of ${durationMs} ms under ${load}, and ${perRun} more false elections per run: ${outcome}`, (t) => {
    const before = stressed(load, durationMs, 0);
    const now = { ...stressed(load, durationMs, perRun), lastPause: 'judged' } as const;
    t.is(outcomeOf(before, now), outcome);
    t.is(outcomeOf({ ...before, lastPause: 'judged' }, now), 'regressed');
  });

function waited(side: string, longestWaitMs: number, lastPause?: 'judged'): CellResult {
  const { cell, runs, ...rest } = stressed(following, 10_000, 0);
  const { voters, electionTimeoutMs, heartbeatMs, seed } = cell.cluster;
  const ofSystem = {
    system: { name: 'etcd', about: '', askEveryMs: 5 },
    cluster: { voters, electionTimeoutMs, heartbeatMs, seed } as typeof cell.cluster,
  };
  return {
    ...rest,
    lastPause,
    cell: { ...cell, ...(side === 'system' && ofSystem) },
    runs: runs.map((run) => ({ ...run, clients: { ...clientsOf(5), longestWaitMs } })),
  };
}

for (const side of ['cluster', 'system'])
  test(`regression: the last pause excuses a client wait of its own length for a ${side}`, (t) => {
    t.is(outcomeOf(waited(side, 5), waited(side, 500, 'judged')), 'held note');
    t.is(outcomeOf(waited(side, 5), waited(side, 2000, 'judged')), 'regressed note');
  });

/** Returns a case of a model at a timeout of one second, as 1.1.0 or as this release records it. */
function ofModel(design: Design, options: CellOptions, ms: number, isOlder = false): CellResult {
  const heartbeatMs = isOlder && design === 'hashicorp' ? 150 : undefined;
  const measured = cellOf(
    { ...options, elections: 10, cluster: { design, electionTimeoutMs: 1000, heartbeatMs } },
    Array.from({ length: 10 }, (_, at) => electionOf(ms + (at % 3))),
  );
  const { cluster } = measured.cell;
  const { pauseWhileWriting: _pause, heartbeatsIgnoreDisk: _ignore, ...rules } = cluster.rules;
  return isOlder ? { ...measured, cell: { ...measured.cell, cluster: { ...cluster, rules } } } : measured;
}

for (const [design, options, nowMs, outcome] of [
  ['etcd', { fault: 'disk-stall' }, 5000, 'held note'],
  ['etcd', { contention: 'flushes:4' }, 5000, 'held note'],
  ['etcd', {}, 2050, 'regressed'],
  ['sofajraft', { storeDelay: { type: 'fixed', ms: 300 } }, 5000, 'held note'],
  ['hashicorp', {}, 2050, 'held note'],
  ['hashicorp', {}, 2300, 'regressed note'],
  ['hashicorp', { linkLoss: 0.2 }, 2300, 'held note'],
  ['lease-only', { fault: 'disk-stall' }, 2050, 'regressed'],
] as const)
  test(`${design} with ${JSON.stringify(options)} at ${nowMs} ms against 2000 ms of 1.1.0: ${outcome}`, (t) => {
    t.is(outcomeOf(ofModel(design, options, 2000, true), ofModel(design, options, nowMs)), outcome);
  });

test('a corrected model counts as no improvement, and excuses no other design', (t) => {
  const stall = { fault: 'disk-stall' } as const;
  const older = ofModel('etcd', stall, 2072, true);
  t.regex(headlineOf(older, ofModel('etcd', stall, 1108)), /^The models of a design differ/u);
  t.is(outcomeOf(older, ofModel('standard', stall, 3000)), 'regressed');
});

test('regression: the fewer heartbeats of an older hashicorp excuse nothing in a case without faults', (t) => {
  const [before, now] = [0, 5].map((perRun) => {
    const measured = stressed('none', 10_000, perRun);
    const { cluster } = ofModel('hashicorp', {}, 2000, perRun === 0).cell;
    return { ...measured, cell: { ...measured.cell, cluster } };
  }) as [CellResult, CellResult];
  t.is(outcomeOf(before, now), 'regressed note');
});
