/** The verdict of a stress test as data: outcomes, the stable timeout, the timeout to use and thresholds. */
import { writeFileSync } from 'node:fs';
import test from 'ava';
import { fixedDelay } from '../../../src/base/options/delay.js';
import { checkResult, readResult } from '../../../src/lab.js';
import { caseDefaults } from '../../../src/lab/model/case-defaults.js';
import type { CellResult, Result } from '../../../src/lab/result/format/result.js';
import type { StressVerdict } from '../../../src/lab/result/format/stress-verdict.js';
import { stressVerdictOf, withVerdict } from '../../../src/lab/verdict/stress-verdict.js';
import { electionOf, resultOf } from '../../report/fixture.js';
import {
  averted,
  broke,
  caseOf,
  gap,
  halfFailed,
  idle,
  led,
  skipped,
  sweep,
  throttled,
  writes,
  type Sketch,
} from '../../report/stress-cases.js';
import { pauseFile } from '../pause-file/pause-files.js';

const load = 'pool:4';
const withDefaultClients: Sketch = { cell: { clients: caseDefaults.stressClients } };

function verdictOf(cells: readonly CellResult[], changes: Partial<Result> = {}): StressVerdict {
  return stressVerdictOf(resultOf('stress', cells, changes));
}

// prettier-ignore
for (const [title, contention, sketch, outcome, reason] of [
  ['a gap of 79 %', load, gap(0.79), 'held', null],
  ['a gap of 80 % in one run', load, { runs: [{}, gap(0.8)] }, 'noMargin', 'longGap'],
  ['an averted election', load, averted, 'noMargin', 'avertedElection'],
  ['a long gap beside a fault', load, { ...gap(0.9), cell: { fault: 'crash' }, elections: [electionOf(140)] }, 'held', null],
  ['a false election', load, broke, 'failed', 'unstable'],
  ['a false election in the recovery', load, { ...broke, relievedMs: 500 }, 'failed', 'unstableRecovery'],
  ['one failed write', load, writes(60, 999), 'failed', 'failedWrites'],
  ['two leaders under a load without effect', load, { ...idle, violations: 1 }, 'failed', 'unsafe'],
  ['a skipped load', load, skipped, 'notTested', 'partial'],
  ['a load without effect', load, idle, 'notTested', 'idleRun'],
  ['a run that failed', load, halfFailed, 'notTested', 'partial'],
  ['a pause that leaves no room for a heartbeat', 'hog:100/500@current-leader', gap(0.7), 'noMargin', 'longGap'],
  ['a pause of the leader that only a user\'s clients hide', 'hog:130/500@current-leader', {}, 'noMargin', 'longGap'],
  ['a hog that the default clients hide', 'hog:130/500@current-leader', withDefaultClients, 'failed', 'savedByClients'],
  ['a stop that the default clients hide', 'stop:130/5000@all', withDefaultClients, 'failed', 'savedByClients'],
  ['a pause of all nodes together', 'stop:400/2000', withDefaultClients, 'held', null],
  ['overlapping pauses of all nodes', 'hog:400/500@all', withDefaultClients, 'held', null],
  ['a pause of a follower', 'hog:400/1000@follower', withDefaultClients, 'held', null],
  ['a stall of the disk', 'disk:400/1000@current-leader', withDefaultClients, 'held', null],
] as const)
  test(`a case with ${title} has the outcome ${outcome}`, (t) => {
    const verdict = verdictOf([caseOf('none'), caseOf(contention, sketch)]);
    t.like(verdict.cases[1], { outcome, reason });
    t.like(verdict, { outcome, cellIndex: 1, passed: outcome === 'held' || outcome === 'noMargin' });
  });

// prettier-ignore
const sweeps: readonly (readonly [title: string, loads: Record<string, Sketch[]>, stableMs: number | null, passed: boolean])[] = [
  ['a false election rules a timeout out', { [load]: [broke, {}] }, 200, true],
  ['a missing margin rules a timeout out', { [load]: [gap(0.8), {}] }, 200, true],
  ['the control rules a timeout out', { none: [broke, gap(1.3), {}], [load]: [{}, {}, {}] }, 300, true],
  ['all longer timeouts must have held too', { [load]: [{}, broke, {}] }, 300, true],
  ['a timeout without a margin passes, but is not stable', { [load]: [broke, gap(0.9)] }, null, true],
  ['one load that no timeout withstands fails the test', { [load]: [{}, {}], 'disk:5': [broke, broke] }, null, false],
  ['a control that no timeout withstands fails the test', { none: [broke, broke], [load]: [{}, {}] }, null, false],
  ['a safety violation fails the test at any timeout', { [load]: [{ violations: 1 }, {}] }, 200, false],
  ['a failed run leaves the test open', { [load]: [{}, halfFailed, {}] }, 300, false],
  ['each run must have had its load', { [load]: [{ runs: [{}, { exerted: false }] }, {}] }, 200, true],
  ['a timeout that only the control had is not stable', { none: [{}, {}], [load]: [broke] }, null, false],
  ['a named load without effect fails the test', { [load]: [{}, {}], 'disk:5': [idle, idle] }, 100, false],
  ['a default load without effect fails nothing', { [load]: [{}], 'disk:5': [{ ...idle, cell: { isDefaultLoad: true } }] }, 100, true],
  ['a default load that is skipped fails nothing', { [load]: [{}], 'disk:5': [{ ...skipped, cell: { isDefaultLoad: true } }] }, 100, true],
  ['a pause of all nodes makes no timeout stable', { 'stop:400/2000': [{}, {}] }, null, true],
  ['a load on followers makes no timeout stable', { 'disk:5@follower': [{}, {}] }, null, true],
  ['an unused quota makes no timeout stable', { 'quota:50@all': [idle, idle] }, null, true],
  ['a quota around the command makes no timeout stable', { [load]: [throttled, throttled] }, null, true],
  ['a load that left the leader makes no timeout stable', { 'disk:5@leader': [led('disk:5@leader', 1, 9)] }, null, true],
  ['a load that confirms nothing still rules a timeout out', { 'stop:1/2': [broke, {}], [load]: [{}, {}] }, 200, true],
];

for (const [title, loads, stableMs, passed] of sweeps)
  test(`in a sweep of timeouts, ${title}`, (t) => {
    const verdict = verdictOf(sweep(loads));
    t.deepEqual([verdict.timeouts[0]?.stableMs, verdict.passed], [stableMs, passed]);
    t.is(checkResult(resultOf('stress', sweep(loads))).passed, passed);
  });

test('each variant has its own stable timeout, and one that holds passes the test', (t) => {
  const { timeouts, passed } = verdictOf([
    ...sweep({ [load]: [broke, broke] }, { slowLeaderHandover: false }),
    ...sweep({ [load]: [broke, {}] }, { slowLeaderHandover: true }),
  ]);
  t.true(passed);
  t.like(timeouts, [
    { options: { slowLeaderHandover: false }, stableMs: null },
    { options: { slowLeaderHandover: true }, stableMs: 200, toUse: { timeoutMs: 200, basis: 'stable' } },
  ]);
});

const other = 'disk:5';
const slowLinks: Sketch = { cell: { linkDelay: fixedDelay(5) } };

// prettier-ignore
for (const [title, first, second, outcome] of [
  ['each failed under another load', [[load, broke], [other, {}]], [[load, {}], [other, broke]], 'failed'],
  ['one failed in the control, and one under the load', [['none', broke], [load, {}]], [['none', {}], [load, broke]], 'failed'],
  ['each failed over another link', [[load, broke], [load, slowLinks]], [[load, {}], [load, { ...broke, ...slowLinks }]], 'failed'],
  ['each had only one of the loads', [[load, {}]], [[other, {}]], 'notTested'],
  ['one held under both loads', [[load, broke], [other, {}]], [[load, {}], [other, {}]], 'held'],
] as const)
  for (const [option, values] of [['design', ['standard', 'etcd']], ['electionTimeoutMs', [100, 200]]] as const)
    test(`two values of ${option} of which ${title} have the outcome ${outcome}`, (t) => {
      const cells = [first, second].flatMap((cases, at) =>
        cases.map(([name, sketch]) => caseOf(name, sketch, { [option]: values[at] as string | number })),
      );
      const { passed, message, stress } = checkResult(resultOf('stress', cells));
      t.deepEqual([stress?.outcome, passed], [outcome, outcome === 'held']);
      t.is(/every setting failed/u.test(message), outcome === 'failed');
      t.notRegex(message, /design=|a timeout of/u);
    });

test('a heartbeat interval that follows the timeout makes no variant', (t) => {
  const cells = [100, 200].map((ms) => caseOf(load, {}, { electionTimeoutMs: ms, heartbeatMs: ms / 10 }));
  t.like(verdictOf(cells).timeouts, [{ stableMs: 100, cellIndexes: [0, 1] }]);
});

for (const option of ['seed', 'clients', 'system', 'engine', 'linkLoss'])
  test(`a test must hold with each value of ${option}, which is no setting`, (t) => {
    t.false(verdictOf([caseOf(load, broke, { [option]: 1 }), caseOf(load, {}, { [option]: 2 })]).passed);
  });

test('a test that ended early is not tested, and has no stable timeout', (t) => {
  const verdict = verdictOf(sweep({ [load]: [{}, {}] }), { complete: false });
  t.like(verdict, { passed: false, outcome: 'notTested', cellIndex: null, timeouts: [{ stableMs: null }] });
});

// prettier-ignore
for (const [title, contention, sketch, expected] of [
  ['pauses', 'hog:400/2000@current-leader', broke, { timeoutMs: 750, basis: 'pause', basisMs: 400, isLowerBound: false, failsWrites: false }],
  ['pauses that outlast a write', 'stop:12s/60s@current-leader', broke, { timeoutMs: 21_000, failsWrites: true }],
  ['disk stalls', 'disk:2000/10000@current-leader', broke, { timeoutMs: 1300, basis: 'pause' }],
  ['a slow disk', 'disk:600', { ...broke, longestWriteMs: 610 }, { timeoutMs: 420, isLowerBound: true }],
  ['CPU load', 'burners:32x', gap(1.23), { timeoutMs: 240, basis: 'gap', isLowerBound: true }],
  ['CPU load whose gap a false election ended', 'burners:32x', { ...broke, ...gap(0.3) }, { timeoutMs: 190 }],
  ['pauses over slow links', 'hog:400/2000@current-leader', { ...broke, cell: { linkDelay: fixedDelay(30) } }, { timeoutMs: 850, isLowerBound: false }],
  ['pauses over links with jitter', 'hog:400/2000@current-leader', { ...broke, cell: { linkDelay: { type: 'uniform', minMs: 0, maxMs: 60 } } }, { timeoutMs: 900 }],
  ['pauses and a loss of 2 %', 'hog:400/2000@current-leader', { ...broke, cell: { linkLoss: 0.02 } }, { timeoutMs: 750 }],
  ['pauses and a loss of 7 %', 'hog:400/2000@current-leader', { ...broke, cell: { linkLoss: 0.07 } }, { timeoutMs: 1200, isLowerBound: false }],
  ['pauses and a loss that no timeout covers', 'hog:400/2000@current-leader', { ...broke, cell: { linkLoss: 0.3 } }, { timeoutMs: 2300, isLowerBound: true }],
  ['disk stalls and a store delay', 'disk:2000/10000@current-leader', { ...broke, cell: { storeDelay: fixedDelay(350) } }, { timeoutMs: 1500, basisMs: 2350 }],
  ['CPU load over slow links', 'burners:32x', { ...gap(3), cell: { linkDelay: fixedDelay(30) } }, { timeoutMs: 570, basis: 'gap' }],
  ['a pause of all nodes', 'stop:400/2000', broke, null],
  ['a pause of followers', 'hog:400/1000@follower', broke, null],
  ['a load that only fails writes', load, writes(60, 900), null],
  ['a safety violation', 'hog:400/2000@current-leader', { ...broke, violations: 1 }, null],
] as const)
  test(`the timeout to use under ${title}`, (t) => {
    const toUse = verdictOf([caseOf('none'), caseOf(contention, sketch)]).timeouts[0]?.toUse;
    if (expected === null) t.is(toUse, null);
    else t.like(toUse, expected);
  });

test('the timeout to use exceeds one that has failed, although the pauses need less', (t) => {
  const { timeouts } = verdictOf(sweep({ 'hog:20/100@all': [broke, broke] }));
  t.like(timeouts[0]?.toUse, { timeoutMs: 260, basis: 'gap', isLowerBound: true });
});

// prettier-ignore
for (const [title, loads, held, failed, isOrdered] of [
  ['loads in any order', { 'disk:90': broke, 'disk:5': {}, 'disk:40': broke, 'disk:20': {} }, 'disk:20', 'disk:40', true],
  ['quotas in mixed units', { 'quota:100m@all': broke, 'quota:20@all': {}, 'quota:50%@all': {} }, 'quota:20@all', 'quota:100m@all', true],
  ['periods', { 'main:90/100': broke, 'main:90/500': {} }, 'main:90/500', 'main:90/100', true],
  ['failed writes', { 'disk:5': writes(9), 'disk:20': writes(9, 998) }, 'disk:5', 'disk:20', true],
  ['untested loads', { 'disk:5': {}, 'disk:20': idle, 'disk:30': skipped, 'disk:40': broke }, 'disk:5', 'disk:40', true],
  ['no failure', { 'disk:5': {}, 'disk:20': gap(0.9) }, 'disk:20', null, true],
  ['only failures', { 'disk:5': broke, 'disk:20': broke }, null, 'disk:5', true],
  ['outcomes out of order', { 'disk:5': broke, 'disk:20': {} }, 'disk:20', 'disk:5', false],
  ['a control that failed', { none: broke, 'disk:5': {}, 'disk:20': broke }, 'disk:5', 'none', false],
  ['two outcomes of one load', { 'burners:1': {}, 'burners:4': {}, 'burners:2x': broke }, 'burners:4', 'burners:2x', false],
] as const)
  test(`the threshold of ${title}`, (t) => {
    const cells = Object.entries<Sketch>({ none: {}, ...loads }).map(([name, sketch]) => caseOf(name, sketch));
    t.deepEqual(verdictOf(cells).thresholds, [{ options: {}, held, failed, isOrdered }]);
  });

test('limits decide instead of the verdict, but the default clients save no timeout', (t) => {
  const failed = resultOf('stress', [
    caseOf('hog:400/2000@current-leader', { ...broke, ...withDefaultClients }),
  ]);
  t.like(checkResult(failed), { passed: false, stress: { outcome: 'failed' } });
  t.regex(checkResult(failed).message, /^✗ Failed: .* did not hold under hog/u);
  t.like(checkResult(failed, 'false-elections=1'), {
    passed: true,
    stress: { passed: true, outcome: 'failed' },
  });
  const saved = resultOf('stress', [
    caseOf('hog:130/500@current-leader', { ...writes(9), ...withDefaultClients }),
  ]);
  t.regex(checkResult(saved, 'false-elections=0').message, /^✗.*default clients.*act as heartbeats/u);
  t.false(checkResult(saved, 'false-elections=9').passed);
  t.true(checkResult(saved, 'write-max=1s').passed);
});

// prettier-ignore
for (const [contention, cell, isSaved] of [
  ['hog:400/2000@current-leader', {}, false],
  ['hog:~400/2000@current-leader', {}, true],
  ['hog:400/2000@current-leader+stop:130/500@current-leader', {}, true],
  ['hog:400/2000@current-leader+stop:130/500@follower', {}, false],
  ['hog:130/500@current-leader', { hasDefaultClients: true }, true],
  ['hog:130/500@current-leader', { hasDefaultClients: false }, false],
] as const)
  test(`a lost leader under ${contention} with ${JSON.stringify(cell)} ${isSaved ? 'fails' : 'meets'} a limit above the count`, (t) => {
    const sketch = { ...broke, cell: { ...withDefaultClients.cell, ...cell } };
    const { passed, findings } = checkResult(resultOf('stress', [caseOf(contention, sketch)]), 'false-elections=9');
    t.deepEqual([passed, findings.some(({ type }) => type === 'savedByClients')], [!isSaved, isSaved]);
  });

test('a stored verdict is computed again', async (t) => {
  const result = withVerdict(resultOf('stress', [caseOf('none'), caseOf(load, broke)]));
  const path = pauseFile(t, '', 'result.json');
  for (const verdict of [{ ...result.verdict, passed: true, outcome: 'held' }, 'nonsense', undefined]) {
    const forged = { ...result, verdict } as Result;
    writeFileSync(path, JSON.stringify(forged));
    t.deepEqual((await readResult(path)).verdict, result.verdict);
    t.false(checkResult(forged).passed);
  }
});
