/** Tests the report, the limits, the comparison and the CSV of `stress --system`, on synthetic results. */
import test from 'ava';
import { compareCases } from '../../src/lab/comparison/compare.js';
import type { CellResult } from '../../src/lab/result/format/result.js';
import type { SystemRun } from '../../src/lab/result/format/run.js';
import { checkLimits } from '../../src/lab/verdict/check-limits.js';
import { parseLimits } from '../../src/lab/verdict/limits.js';
import { csvOf } from '../../src/report/render/csv.js';
import { renderText } from '../../src/report/render/text.js';
import { reportOf } from '../../src/report/report.js';
import { cellOf, measuredOf, resultOf, runOf } from './fixture.js';

/** How a case differs from three quiet runs of 20 s. */
interface Sketch extends Partial<SystemRun> {
  readonly p99Ms?: number;
  readonly failed?: number;
}

const contention = 'quota:100m@all';
const base = cellOf({ contention }, []);
const exact = (count: number): Sketch => ({ interruptions: { count, exact: true } });
const polled = (count: number): Sketch => ({ interruptions: { count, exact: false } });
const unknown: Sketch = {
  interruptions: null,
  members: [
    { id: 'n1', cpuMs: null, throttledMs: null },
    { id: 'n2', cpuMs: 5, throttledMs: null },
  ],
};
const stopped: Sketch = { stoppedServing: 'no write was acknowledged in 10 s' };

function caseOf(
  { p99Ms = 20, failed = 0, ...seen }: Sketch,
  varied: { system?: string; electionTimeoutMs?: number } = {},
): CellResult {
  const members = [1, 2, 3].map((n) => ({ id: `n${n}`, cpuMs: 400 * n, throttledMs: 2000 * n }));
  const latency = { p50Ms: p99Ms / 2, p99Ms, maxMs: p99Ms };
  const runs = [1, 2, 3].map((run) =>
    runOf({
      run,
      withoutLeaderMs: Number.NaN,
      nearMisses: Number.NaN,
      violations: Number.NaN,
      heartbeatGaps: null,
      clients: {
        sent: 1000,
        acknowledged: 1000 - failed,
        outages: 0,
        outageMs: 0,
        longestOutageMs: 0,
        longestWaitMs: 30,
        latency,
        method: { name: 'scheduled', deadlineMs: 10_000 },
      },
      system: {
        startMs: 900,
        stoppedServing: null,
        interruptions: { count: 0, exact: true },
        members,
        ...seen,
      },
    }),
  );
  const system = { name: varied.system ?? 'etcd', about: 'version 3', askEveryMs: 250 };
  const { voters, learners, heartbeatMs, seed } = base.cell.cluster;
  const { electionTimeoutMs = 150 } = varied;
  const cluster = { voters, learners, electionTimeoutMs, heartbeatMs, seed } as CellResult['cell']['cluster'];
  return measuredOf({ ...base, runs, cell: { ...base.cell, name: contention, varied, system, cluster } });
}

function unaffectedEtcd(electionTimeoutMs: number): CellResult {
  const { cell, runs, ...rest } = caseOf({}, { system: 'etcd', electionTimeoutMs });
  return measuredOf({
    ...rest,
    cell: { ...cell, name: `${contention}, etcd` },
    runs: runs.map((run) => ({ ...run, exerted: false })),
  });
}

function textOf(...cells: CellResult[]): string {
  return renderText(reportOf(resultOf('stress', cells)), { columns: 1000 });
}

function pair(first: Sketch, second: Sketch): CellResult[] {
  return [caseOf(first, { system: 'electorate' }), caseOf(second, { system: 'etcd' })];
}

function sweep(system: string, ...sketches: Sketch[]): CellResult[] {
  return sketches.map((sketch, at) => caseOf(sketch, { system, electionTimeoutMs: 100 * (at + 1) }));
}

test('the headline and the table tell an exact count from a lower bound and from none', (t) => {
  for (const [sketch, headline, row] of [
    [exact(0), /^Held: .* etcd .*\(0 interruptions in 60 s/u, '0 10 20 0 12 30 held'],
    [{ ...exact(2), failed: 4 }, /^Failed: .* etcd .*\(6 interruptions in 60 s/u, '6 10 20 12 12 30 failed'],
    [polled(0), /^Held: .*no interruption seen in 60 s.*polling can miss/u, '≥0 10 20 0 12 30 held'],
    [polled(1), /^Failed: .*at least 3 interruptions/u, '≥3 10 20 0 12 30 failed'],
    [unknown, /^Not tested: .* has no count of interruptions/u, '– 10 20 0 – not tested'],
    [
      stopped,
      /no write was acknowledged.*^Failed: .* etcd .*it stopped serving/msu,
      '0 10 20 0 12 30 failed',
    ],
  ] as const) {
    const text = textOf(caseOf(sketch));
    t.regex(text, headline);
    t.true(text.replaceAll(/ +/gu, ' ').includes(`${contention} ${row}\n`), text);
    t.notRegex(text, /NaN|undefined|false election/iu);
    t.is(
      JSON.stringify(reportOf(resultOf('stress', [caseOf(sketch)])).blocks).includes('confidence'),
      text.includes('(0 interruptions'),
    );
  }
});

test('regression: the warning about a load that one system did not feel names both in a sentence', (t) => {
  for (const timeouts of [[100], [100, 200]])
    t.regex(
      textOf(caseOf({}, { system: 'electorate' }), ...timeouts.map(unaffectedEtcd)),
      /quota:100m@all on etcd (?:did not take effect|was too light)/u,
    );
});

test('a timeout is confirmed only if its system kept serving, and was seen to keep its leader', (t) => {
  for (const bad of [exact(1), polled(1), unknown, stopped]) {
    t.regex(textOf(...sweep('etcd', bad, {})), /The shortest stable timeout is 200 ms/u);
    t.regex(textOf(...sweep('etcd', {}, bad)), /No tested timeout is stable/u);
    t.regex(
      textOf(...sweep('a', {}, {}), ...sweep('b', bad, {}), ...sweep('c', bad, bad)),
      /^(?=.*with a is 100 ms)(?=.*with b is 200 ms)(?=.*No tested timeout is stable with c)/su,
    );
  }
});

test('a system has a threshold, and gets no timeout to use', (t) => {
  const { cell, ...rest } = caseOf({});
  const lighter = { ...rest, cell: { ...cell, name: 'quota:50@all', contention: 'quota:50@all' } };
  for (const heavier of [exact(1), { failed: 1 }, stopped]) {
    const text = textOf(lighter, caseOf(heavier));
    t.regex(text, /^Threshold: held up to quota:50@all, and failed under quota:100m@all/mu);
    t.notRegex(text, /Use a timeout/u);
  }
});

test('each of several systems must hold', (t) => {
  t.regex(textOf(...pair(exact(1), {})), /^Failed: .* electorate did not hold/u);
  t.regex(textOf(...pair({ p99Ms: 900 }, {})), /^Held: /u);
  t.regex(textOf(...pair({}, stopped)), /^Failed: .* etcd .*it stopped serving/mu);
  t.regex(textOf(...pair({}, unknown)), /^Not tested: /u);
});

test('a headline says if its stable timeout rests on polls', (t) => {
  t.regex(textOf(...sweep('a', polled(1), polled(0))), /^.*but polling can miss interruptions.* is 200 ms/u);
});

test('the setup of a system claims no logs', (t) => {
  const text = textOf(
    ...pair(stopped, {}).map((each) => ({
      ...each,
      cell: { ...each.cell, name: `${contention}, ${each.cell.system?.name}` },
    })),
  );
  t.notRegex(text, /logs/u);
});

test('a case that ended before its first fault has no latency, and meets no limit', (t) => {
  const quiet = caseOf(polled(0));
  const spared: CellResult = { ...quiet, cell: { ...quiet.cell, fault: 'kill' } };
  t.regex(textOf(spared), /^Not tested: .*No election latency was measured.*No fault was injected/su);
  const { limits } = parseLimits(['client-wait=1s'], 'stress', [{ system: 'etcd' }]);
  t.false(checkLimits(resultOf('stress', [spared]), limits).passed);
});

test('each of two systems under a quota has one row of 80 columns', (t) => {
  const text = renderText(reportOf(resultOf('stress', pair({ p99Ms: 10_000, failed: 900 }, {}))));
  t.regex(text, /^quota:100m@all +electorate +0 +10000 +2700 +(?:30 +)?failed\nquota:100m@all +etcd /mu);
});

test('a limit fails on an unknown count and on a system that stopped serving, and names a lower bound', (t) => {
  for (const [limit, sketch, expected, reason] of [
    ['false-elections=0', exact(0), true, /interruption count of 0 in 60 s is within/u],
    ['interruptions=2', exact(1), false, /count of 3 in 60 s exceeds/u],
    ['interruptions=2/min', polled(1), false, /rate of 3 per minute \(3 in 60 s\) exceeds/u],
    ['interruptions=99/min', polled(0), true, /only a lower bound/u],
    ['interruptions=99', unknown, false, /has no count of interruptions/u],
    ['write-p99=1s', unknown, true, /within/u],
    ['write-max=1s', { failed: 1 }, false, /∞/u],
    ['write-p50=1s', stopped, false, /stopped serving/u],
  ] as const) {
    const { limits } = parseLimits([limit], 'stress', [{ system: 'etcd' }]);
    const verdict = checkLimits(resultOf('stress', [caseOf(sketch)]), limits);
    t.is(verdict.passed, expected, limit);
    t.regex(verdict.sentences.map((each) => each.text).join(' '), reason);
  }
});

test('a comparison judges only what both results saw in the same way, and names the rest', (t) => {
  for (const [first, second, expected] of [
    [{}, {}, []],
    [{}, exact(20), ['interruptions']],
    [polled(0), polled(20), ['polledInterruptions']],
    [{}, { failed: 100 }, ['failedWrites']],
    [{}, stopped, ['unmeasured']],
    [{}, unknown, ['weak']],
    [{}, polled(0), ['weak']],
    [polled(0), exact(20), ['note']],
    [unknown, unknown, ['note']],
  ] as const) {
    const { cells, problems } = compareCases(
      [resultOf('stress', [caseOf(first)])],
      [resultOf('stress', [caseOf(second)])],
      0,
    );
    const figures = cells.flatMap((each) => each.figures);
    const regressed = figures.filter((each) => each.regressed).map(({ figure }) => figure);
    t.deepEqual([...regressed, ...problems.map(({ type }) => type)], [...expected]);
    t.false(figures.some(({ figure, a, b }) => figure === 'needless' || Number.isNaN(a + b)));
  }
});

test('the CSV leaves empty what was not seen', (t) => {
  const [head = [], ...lines] = [...csvOf(resultOf('stress', pair(polled(2), unknown)))]
    .join('')
    .split('\n')
    .map((line) => line.split(','));
  const rows = lines.map((line) => Object.fromEntries(head.map((name, at) => [name, line[at]])));
  t.like(rows[0], {
    interruptions: '2',
    interruptionsExact: 'false',
    cpuPercent: '12',
    throttledPercent: '30',
  });
  for (const name of [
    'falseElections',
    'saved',
    'nearMisses',
    'longestStallMs',
    'violations',
    'interruptions',
    'cpuPercent',
  ])
    t.is(rows[3]?.[name], '', name);
});
