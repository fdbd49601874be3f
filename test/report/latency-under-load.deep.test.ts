/** Tests the reports and the limits of the election latency under a load, in `bench --contention` and `stress --fault`. */
import test from 'ava';
import { intensityScales } from '../../src/lab/load/intensity.js';
import { compareCases } from '../../src/lab/comparison/compare.js';
import type { CellResult, Result } from '../../src/lab/result/format/result.js';
import type { Run } from '../../src/lab/result/format/run.js';
import { checkLimits } from '../../src/lab/verdict/check-limits.js';
import { judgeResult } from '../../src/lab/verdict/check-result.js';
import { parseLimits } from '../../src/lab/verdict/limits.js';
import { csvOf } from '../../src/report/render/csv.js';
import { renderPictures } from '../../src/report/render/pictures.js';
import { renderText } from '../../src/report/render/text.js';
import { reportOf } from '../../src/report/report.js';
import { kinds } from '../lab/verdict/kinds.js';
import { cellOf, electionOf, needlessOf, resultOf, runOf } from './fixture.js';
import { broke, caseOf, gate, led, pause, sweep, writes } from './stress-cases.js';

const electionsAround = (ms: number) => [0, 1, 2, 3, 4, 5].map((more) => electionOf(ms + more));
const skipped: Partial<Run> = { missing: { type: 'skipped', reason: 'no cgroup' } };

function loaded(contention: string, ms: number | null, run: Partial<Run> = {}): CellResult {
  const of = cellOf({ contention, elections: 6 }, ms === null ? [] : electionsAround(ms), [runOf(run)]);
  return { ...of, cell: { ...of.cell, varied: { contention } } };
}

const bench = (...cells: CellResult[]): Result => resultOf('bench', cells);
const textOf = (result: Result): string => renderText(reportOf(result), { columns: 1000 });
const limitOf = (result: Result, limit: string): ReturnType<typeof checkLimits> =>
  checkLimits(result, parseLimits([limit], 'bench', [{ clients: 1 }]).limits);

test('a sweep of loads has the report of a benchmark, and a chart that explains itself', async (t) => {
  const result = bench(loaded('none', 140), loaded('burners:1x', 150), loaded('burners:4x', 200));
  t.regex(textOf(result), /^Election latency: an election takes 60\.0 ms .* with burners:4x/u);
  t.is([...csvOf(result)].join('').split('\n').length, 1 + 18 + 1);
  const chart = (await renderPictures(reportOf(result))).get('election-latency-by-load') ?? '';
  for (const text of [
    'Election latency by load',
    'Error bars are 95 % confidence intervals',
    'busy threads per CPU',
    '>p50, ms<',
    '>maximum, ms<',
  ])
    t.true(chart.includes(text), text);
});

test('one case names its load, and blames no stall on the machine', (t) => {
  const elections = electionsAround(150).map((each) => ({ ...each, lateMs: { timer: 30 } }));
  const text = textOf(
    bench(cellOf({ name: undefined, contention: 'burners:4x', elections: 6 }, elections, [runOf()])),
  );
  t.regex(text, /^Election latency under burners:4x: p50 152 ms \(95 % CI 150–155\).*failure detection/su);
  t.notRegex(text, /machine stall|too busy/iu);
});

test('a load that was skipped, had no effect or left the leader is named, and gated as in stress', (t) => {
  for (const [of, warning, passes] of [
    [loaded('quota:50', null, skipped), /nothing was measured in 1 of 1 run: no cgroup/u, false],
    [loaded('burners:1', 150, { exerted: false }), /too light to slow|did not take effect/u, false],
    [loaded('quota:50', 150, { exerted: false }), /too light to slow|did not take effect/u, true],
    [loaded('disk:5@leader', 150, led('disk:5@leader', 1, 9)), /The load left the leader/u, true],
    [loaded('burners:1', 150, { violations: 1 }), /SAFETY VIOLATION/u, false],
  ] as const)
    for (const result of [bench(of), bench(loaded('none', 140), of)]) {
      t.regex(textOf(result), warning);
      t.notRegex(textOf(result), /No leader was elected|--duration/u);
      t.is(limitOf(result, 'p50=1s').passed, passes, warning.source);
      t.is(!judgeResult(result, []).passed, /^SAFETY|cgroup/u.test(warning.source));
    }
});

test('the figures of a benchmark under a load are those of its elections, and not of its runs', (t) => {
  const served = electionsAround(150).map((each) => ({ ...each, outageMs: 180 }));
  const options = { contention: 'burners:1', elections: 6, clients: 1 };
  const result = bench(cellOf(options, [...served, needlessOf('runQueue')], [runOf()]));
  t.deepEqual([180, 179].map((ms) => limitOf(result, `client-wait=${ms}`).passed), [true, false]); // prettier-ignore
  const { cells } = compareCases([result], [result], 0);
  t.is(cells.length, 1);
  t.true(cells[0]?.figures.some(({ figure }) => figure === 'falseElections'));
});

test('loads are on one axis if they differ in one number', (t) => {
  for (const [texts, expected] of [
    ['none,burners:1x,burners:16x', [['burners:Nx', 'busy threads per CPU', 0, 1, 16]]],
    ['none,processes:4x', [['processes:Nx', 'busy processes per CPU', 0, 4]]],
    ['none,quota:100m@all,quota:250m@all', [['quota:Nm@all', 'millicores', 100, 250]]],
    ['none,stop:50/1000@n1,stop:100/1000@n1', [['stop:N/1000@n1', 'ms', 0, 50, 100]]],
    ['none,stop:50/500,stop:50/1000', [['stop:50/N', 'ms', 500, 1000]]],
    ['none,quota:50+burners:1,quota:50+burners:2', [['quota:50+burners:N', 'busy threads', 1, 2]]],
    ['none,burners:4,burners:3x', [['burners:N', 'busy threads', 0, 4, 6]]],
    ['Processes:1.2x,processes:1@nice0', [['processes:N', 'busy processes', 3, 1]]],
    ['starve:1@n1:n2,starve:1x@n2:n1', [['starve:N@n1:n2', 'busy processes', 1, 2]]],
    ['quota:10,quota:100m,quota:20%,quota:30/100', [['quota:N', '% of one CPU', 10, 10, 20, 30]]],
    ['quota:10,quota:100m/500', [['quota:10/N', 'ms', 100, 500]]],
    ['disk:5,disk:20@all', [['disk:N', 'ms', 5, 20]]],
    ['disk:5+pool:2,pool:2+disk:9', [['disk:N+pool:2', 'ms', 5, 9]]],
    ['flood:0.1x,flood:0.2x', [['flood:Nx', 'mailbox capacities', 0.1, 0.2]]],
    ['none,burners:4,burners:2x', []],
    ['quota:10,quota:20@all', []],
    ['none,burners:2,disk:20', []],
    ['hog:1/2@n1,hog:1/2@n2', []],
  ] as const)
    t.deepEqual<unknown, unknown>(
      intensityScales(texts.split(','), 2).map(({ pattern, unit, intensities }) => [
        pattern,
        unit,
        ...intensities.values(),
      ]),
      expected,
      texts,
    );
});

const faulted = (ms: number) => ({ cell: { fault: 'crash' }, elections: electionsAround(ms) }) as const;

test('regression: `stress --fault` answers with the election latency, and claims no stability or rate', async (t) => {
  const loads = [caseOf('burners:1', faulted(150)), caseOf('burners:2', faulted(200))];
  for (const cells of [loads, loads.slice(1), sweep({ [pause]: [faulted(100), faulted(200)] })]) {
    const report = reportOf(resultOf('stress', cells));
    t.regex(
      renderText(report),
      /^Held: (?:.(?!\n\n))*Election\slatency.* (?:longer|p50)\s.*faults can hide false\selections/su,
    );
    t.notRegex(JSON.stringify(report.blocks), /stable|No false|rate is below|per minute/u);
    t.true((await renderPictures(report)).has('election-latency-range'));
    const { passed, text } = gate('false-elections=20/min', ...cells);
    t.true(passed);
    t.regex(text, /^✓ .*, but injected faults can hide false elections/u);
  }
  t.true((await renderPictures(reportOf(resultOf('stress', loads)))).has('election-latency-by-load'));
  t.false(gate('false-elections=0', caseOf(pause, { ...broke, cell: { fault: 'crash' } })).passed);
});

test('a terminal gets the verdict, the table and the setup of a stress test, and the page the rest', (t) => {
  const report = reportOf(
    resultOf('stress', [caseOf('none', writes(9)), caseOf(pause, { ...broke, ...writes(90) })]),
  );
  const text = renderText(report);
  t.true(text.split('\n').length <= 16, text);
  for (const words of ['False election: an election', 'what happened']) {
    t.false(text.includes(words));
    t.true(JSON.stringify(report.blocks).includes(words));
  }
});

test("regression: a script's result gets the layout of its cases, whatever its label", (t) => {
  const unnamed = { name: undefined, contention: 'burners:2' };
  for (const label of ['bench', 'stress'] as const) {
    const counted = resultOf(label, [cellOf({ ...unnamed, elections: 6 }, electionsAround(150), [runOf()])]);
    t.regex(textOf(counted), /^Election latency under burners:2.*failure detection/su);
    t.regex([...csvOf(counted)].join(''), /^case,fault,run,election,/u);
    const timed = resultOf(label, [cellOf(unnamed, [], [runOf()])]);
    t.regex(textOf(timed), /^Held: .* the cluster held under burners:2/u);
    t.true(judgeResult(timed, []).passed);
    const crashed = resultOf(label, [
      cellOf({ ...unnamed, fault: 'crash' }, electionsAround(150), [runOf()]),
    ]);
    t.regex(textOf(crashed), /^Held: .* Election latency: p50 .* with burners:2/u);
  }
});

test('regression: a load is not blamed for a benchmark that was interrupted before its first fault', (t) => {
  const text = textOf({ ...bench(loaded('hog:500/5000@all', null, { exerted: false })), complete: false });
  t.regex(text, /interrupted before/u);
  t.notRegex(text, /too light|did not take effect/u);
});

test('regression: the headline covers the heaviest load, even if that load caused a false election', (t) => {
  const heavy = loaded('burners:16x', 200);
  const unstable = { ...heavy, elections: [...heavy.elections, needlessOf('runQueue')] };
  t.regex(
    textOf(bench(loaded('none', 140), unstable)),
    /^Election latency: an election takes 60\.0 ms .* with burners:16x.*1 false election.*^burners:16x .* \+60 \(.*?\) +1$/msu,
  );
});

test('regression: a report without elections names the lost leaders, and describes no latency', (t) => {
  const cluster = cellOf(
    { contention: pause, elections: 6 },
    [needlessOf('runQueue'), needlessOf('runQueue')],
    [runOf()],
  );
  const { cell } = kinds.systemBench;
  for (const [of, cause] of [
    [cluster, /2 false elections/u],
    [{ ...loaded(pause, null), cell, lostLeaders: 3 }, /at least 3 lost leaders/u],
  ] as const)
    for (const others of [[], [loaded('burners:1x', null)]]) {
      const text = textOf(bench({ ...of, droppedTrials: 1 }, ...others));
      t.regex(text, cause);
      t.regex(text, /before the fault in 1 of 1 trial\./u);
    }
});
