/** Tests that the verdict of `stress` and its limits claim only what the runs tested. */
import test from 'ava';
import { checkLimits } from '../../src/cli/check-limits.js';
import { parseLimits } from '../../src/cli/limits.js';
import { declaredLoads } from '../../src/contention/contentions.js';
import type { Election } from '../../src/lab/result/election.js';
import type { CellResult, Result } from '../../src/lab/result/result.js';
import type { Run, RunLoad } from '../../src/lab/result/run.js';
import { summarize } from '../../src/lab/result/statistics.js';
import { summarizeCell } from '../../src/lab/result/summary.js';
import { renderText } from '../../src/report/render/text.js';
import { reportOf } from '../../src/report/report.js';
import { cellOf, electionOf, needlessOf, resultOf, runOf, unwon } from './fixture.js';

/** How a case differs from one quiet run. With `runs`, it has one run for each entry. */
interface Sketch extends Partial<Run> {
  readonly runs?: readonly Partial<Run>[];
  readonly elections?: readonly Election[];
  readonly cell?: Partial<CellResult['cell']>;
}

const pause = 'stop:90/100@current-leader';
const broke: Sketch = { elections: [needlessOf('runQueue')] };
const averted: Sketch = { elections: [needlessOf('runQueue', { ...unwon, outcome: 'saved' })] };
const leaderless: Sketch = {
  cell: { fault: 'crash' },
  elections: [electionOf(0, { ...unwon, outcome: 'nobody' })],
};
const throttled: Sketch = { commandQuota: { cpus: 0.5, throttled: 0.2 } };
const base = cellOf({ contention: 'none' }, []).cell;

function gap(share: number): Partial<Run> {
  return { heartbeatGaps: summarize([share]), timedOutGaps: 0 };
}

function writes(p99Ms: number, acknowledged = 1000, sent = 1000): Partial<Run> {
  const latency = { p50Ms: p99Ms / 2, p99Ms, maxMs: 2 * p99Ms };
  return {
    clients: { sent, acknowledged, outages: 0, outageMs: 0, longestOutageMs: 0, longestWaitMs: 30, latency },
  };
}

/** The slowest write of each step of a run. */
function steps(...clientMs: (number | null)[]): Partial<Run> {
  const zeros = clientMs.map(() => 0);
  const load = { stalled: zeros, cpuWait: zeros, throttled: zeros, writing: zeros, mainBusy: zeros };
  const leader = clientMs.map(() => 'n1');
  return {
    series: { stepMs: 1000, load, gapMs: zeros, sharedGapMs: zeros, timedOutMs: zeros, clientMs, leader },
  };
}

function led(
  contention: string,
  ledMs: number,
  othersLedMs: number,
  changes: Partial<RunLoad> = {},
): Partial<Run> {
  const measured = { exerted: true, nodes: ['n1'], ledMs, othersLedMs, ...changes };
  return { loads: declaredLoads(contention).map((load) => ({ ...load, ...measured })) };
}

function caseOf(
  contention: string,
  sketch: Sketch = {},
  varied: CellResult['cell']['varied'] = {},
): CellResult {
  const { runs: each = [{}], elections = [], cell, ...common } = sketch;
  const found = {
    cell: { ...base, name: contention, contention, varied: { contention, ...varied }, ...cell },
    elections,
    runs: each.map((run, at) => runOf({ run: at + 1, ...common, ...run })),
    throughput: [],
    costs: { message: [], candidateWrite: [], voterWrite: [], logWrite: [], notice: [] },
  };
  return { ...found, summary: summarizeCell(found) };
}

/** The cases of each contention, at timeouts of 100, 200 and 300 ms. */
function sweep(loads: Readonly<Record<string, readonly Sketch[]>>, varied: object = {}): CellResult[] {
  return Object.entries(loads).flatMap(([contention, sketches]) =>
    sketches.map((sketch, at) =>
      caseOf(contention, sketch, { electionTimeoutMs: 100 * (at + 1), ...varied }),
    ),
  );
}

function textOf(cells: readonly CellResult[], changes: Partial<Result> = {}): string {
  const { blocks } = reportOf(resultOf('stress', cells, changes));
  const sentences = blocks.filter((block) => block.type === 'sentence');
  return sentences
    .slice(sentences.findIndex(({ tone }) => tone === 'answer'))
    .map(({ text }) => text)
    .join('\n');
}

function gate(limits: string, ...cells: CellResult[]): { passed: boolean; text: string } {
  const parsed = parseLimits([limits], 'stress', [{ fault: 'crash' }]).limits;
  const { passed, blocks } = checkLimits(resultOf('stress', cells), parsed);
  return { passed, text: renderText({ blocks }, { columns: 1000 }) };
}

const stable = (ms: number): RegExp => new RegExp(`^The shortest stable timeout.* is ${ms} ms`, 'u');
const better = (ms: number): RegExp => new RegExp(`^Clients did (?:better|best)[^(]* with ${ms} ms`, 'u');

test('regression: a load that left the leader confirms no timeout, and a met limit says so', (t) => {
  for (const [load, remedy] of [
    ['hog:800/1200@leader', 'hog:800/1200@current-leader'],
    ['stop:90/100@n1', pause],
    ['disk:50@leader', 'disk:50@current-leader'],
    ['starve:4x@leader', 'starve:4x@all'],
    ['quota:10@leader+burners:1@leader', 'quota:10@all+burners:1@all'],
  ] as const) {
    const left = { ...broke, ...writes(20), runs: [led(load, 9000, 1000), led(load, 1000, 9000)] };
    const stayed = { ...writes(900), ...led(load, 10_000, 0) };
    const cells = sweep({ [load]: [left, stayed] });
    t.regex(textOf(cells), /^No timeout is confirmed, because .* left the leader/u);
    const met = gate('false-elections=20/min', ...cells);
    t.true(met.passed);
    for (const text of [textOf(cells), met.text]) {
      t.regex(text, /left the leader .* led for 10 % of the time/u);
      t.true(text.includes(`\`--contention ${remedy}\``), text);
    }
    t.regex(textOf(sweep({ [load]: [stayed, stayed] })), stable(100));
    t.notRegex(gate('false-elections=0', caseOf(load, stayed)).text, /left the/u);
  }
});

test('a result without a record of its leaders assumes that an election took the load off the leader', (t) => {
  t.regex(textOf(sweep({ 'hog:1/2@leader': [broke, {}] })), /^No timeout .* left the leader/u);
  t.regex(textOf(sweep({ 'hog:1/2@leader': [averted, {}] })), stable(200));
});

test('a load that only followers had confirms no timeout', (t) => {
  for (const load of ['stop:90/100@follower', 'stop:90/100@n2']) {
    const spared = led(load, 0, 10_000);
    t.regex(
      textOf(sweep({ [load]: [spared, spared] })),
      /^No timeout .* spared the leader.*@current-leader/su,
    );
    t.notRegex(textOf([caseOf(load, spared)]), /current-leader/u);
  }
});

test('regression: the verdict follows what a load declares, whatever its name', (t) => {
  for (const [pauses, expected] of [
    ['together', /^No timeout .* paused all nodes/u],
    ['singly', stable(100)],
  ] as const) {
    const run = led('hibernate:90', 10_000, 0, { pauses });
    t.regex(textOf(sweep({ 'hibernate:90': [run, run] })), expected);
  }
});

test('regression: a quota around the command is a shared pause if it throttled a run', (t) => {
  const unused = { commandQuota: { cpus: 0.5, throttled: 0 } };
  const machine = { ...resultOf('stress', []).machine, cpuQuota: throttled.commandQuota };
  for (const load of ['none', 'burners:2', pause]) {
    const unconfirmed = /^No timeout is confirmed, because the command's CPU quota.*Raise the quota/su;
    t.regex(textOf(sweep({ [load]: [{ runs: [unused, throttled] }, unused] })), unconfirmed);
    t.regex(textOf(sweep({ [load]: [{}, {}] }), { machine }), unconfirmed);
    t.regex(textOf(sweep({ [load]: [unused, unused] }), { machine }), stable(100));
    t.regex(textOf([caseOf(load, throttled)]), /^No false elections.*, but all nodes paused together/u);
    t.regex(gate('false-elections=0', caseOf(load, throttled)).text, /paused all nodes together/u);
  }
});

const fastButBroken = { ...broke, ...gap(1.5), ...writes(20) };

// prettier-ignore
const sweeps: readonly (readonly [title: string, loads: Record<string, Sketch[]>, expected: RegExp])[] = [
  ['a gap of 79 % leaves a margin', { [pause]: [gap(0.79), {}] }, stable(100)],
  ['a gap of 80 % in one run leaves no margin', { [pause]: [{ runs: [{}, gap(0.8)] }, {}] }, stable(200)],
  ['a long gap in the control leaves no margin', { none: [gap(1.3), {}], [pause]: [{}, {}] }, stable(200)],
  ['an averted election leaves no margin', { none: [{}, {}], [pause]: [averted, {}] }, stable(200)],
  ['unknown gaps leave the margin open', { [pause]: [broke, { heartbeatGaps: null }] }, /is 200 ms.*\nThe margin is unknown/u],
  ['a false election in the control rules a timeout out', { none: [broke, {}], [pause]: [{}, {}] }, /is 200 ms.*\n.*100 ms had false elections without contention/u],
  ['a load that confirms nothing still rules a timeout out', { 'hog:1/2@leader': [broke, {}], 'disk:5': [{}, {}] }, /under disk:5 is 200 ms/u],
  ['two leaders in one run rule a timeout out', { none: [{}, {}], [pause]: [{}, { runs: [{}, { violations: 1 }] }] }, /^No timeout.*two leaders/u],
  ['a fault without a new leader rules a timeout out', { none: [{}, {}], [pause]: [{}, leaderless] }, /^No timeout.*no leader/u],
  ['a clearly lower p99 wins', { [pause]: [fastButBroken, writes(120)] }, better(100)],
  ['a lower p99 does not outweigh a broken control', { none: [broke, {}], [pause]: [fastButBroken, writes(900)] }, stable(200)],
  ['a lower p99 does not outweigh a missing margin', { [pause]: [{ ...gap(1.3), ...writes(20) }, writes(900)] }, stable(200)],
  ['a lower p99 does not outweigh two leaders', { [pause]: [{ violations: 1, ...writes(20) }, writes(900)] }, stable(200)],
  ['99 ms of p99 are noise', { [pause]: [fastButBroken, writes(119)] }, stable(200)],
  ['less than twice the p99 is noise', { [pause]: [writes(599), writes(300)] }, stable(100)],
  ['one slow run is noise', { [pause]: [{ runs: [writes(900), writes(20)] }, writes(20)] }, stable(100)],
  ['one fast run is noise', { [pause]: [writes(900), { runs: [writes(900), writes(20)] }] }, stable(100)],
  ['one early stall is noise', { [pause]: [{ ...writes(900), ...steps(900, 5, 5, null) }, writes(20)] }, stable(100)],
  ['one late stall is noise', { [pause]: [{ ...writes(900), ...steps(5, 5, 5, 900) }, writes(20)] }, stable(100)],
  ['repeated stalls are not noise', { [pause]: [{ ...writes(900), ...steps(900, 5, null, 900) }, writes(20)] }, better(200)],
  ['the share decides if both p99 are at the deadline', { [pause]: [writes(5000, 500), writes(5000, 950)] }, better(200)],
  ['failed writes in one run are noise', { [pause]: [{ runs: [writes(5000, 500), writes(5000, 950)] }, writes(5000, 950)] }, stable(100)],
];

for (const [title, loads, expected] of sweeps)
  test(`in a sweep of timeouts, ${title}`, (t) => void t.regex(textOf(sweep(loads)), expected));

test('settings that differ only by noise are called a tie', (t) => {
  const rules = [false, true].map((slowLeaderHandover) => ({ slowLeaderHandover }));
  const tie = /a tie between .*handover off and .*handover on/u;
  t.regex(textOf(rules.map((rule, at) => caseOf(pause, writes(20 + 50 * at), rule))), tie);
  t.regex(textOf(rules.flatMap((rule) => sweep({ [pause]: [writes(20), writes(20)] }, rule))), tie);
  t.notRegex(textOf(sweep({ [pause]: [writes(20), writes(20)] })), /a tie/u);
});

test('the write latency of a sweep fits one table of 80 columns', (t) => {
  const cells = sweep({
    none: [writes(8), writes(8)],
    [pause]: [{ ...fastButBroken, ...writes(5000, 995) }, writes(200)],
  });
  const text = renderText(reportOf(resultOf('stress', cells)));
  t.is(text.match(/^─+$/gmu)?.length, 1);
  t.true(text.split('\n').every(({ length }) => length <= 80));
  t.regex(text, / 100 +1 +2500 +5000 +10,?000 +99\.5 % +150$/mu);
});

test('a limit on the write latency judges the worst run, and fails without writes', (t) => {
  const measured = caseOf(pause, { runs: [writes(20), writes(200)] });
  for (const [name, ms] of [
    ['p50', 100],
    ['p99', 200],
    ['max', 400],
  ] as const) {
    t.true(gate(`write-${name}=${ms}ms`, measured).passed);
    t.deepEqual(gate(`write-${name}=${ms - 1}`, measured), {
      passed: false,
      text: `Write latency ${name} of ${ms} ms exceeds the limit of ${ms - 1} ms (${pause}).`,
    });
    t.false(gate(`write-${name}=1h`, caseOf(pause)).passed);
  }
  t.false(gate('write-p50=99,write-p99=1s,write-max=1s', measured).passed);
  t.regex(
    gate('write-p99=1s', caseOf(pause, writes(20, 299, 299))).text,
    /299 writes, and a reliable p99 needs 300/u,
  );
  t.notRegex(gate('write-p99=1s', caseOf(pause, writes(20, 300, 300))).text, /but/u);
  t.regex(gate('write-max=1s', measured).text, /, but 40 s of measurement/u);
});

test('a limit on the write latency is refused where none is measured', (t) => {
  t.throws(() => parseLimits(['write-p99=1s'], 'bench', [{ clients: 1 }]), {
    message: /only `electorate stress`/u,
  });
  t.throws(() => parseLimits(['write-p99=1s'], 'stress', [{ clients: 0 }]), { message: /`clients`/u });
  t.throws(() => parseLimits(['write-p90=1s'], 'stress', [{}]), { message: /write-p99=/u });
});

test('a failed write exceeds even a limit above its deadline', (t) => {
  for (const [name, needed] of [
    ['p50', 500],
    ['p99', 990],
    ['max', 1000],
  ] as const) {
    const passes = (acknowledged: number): boolean =>
      gate(`write-${name}=1h`, caseOf(pause, { runs: [writes(20), writes(10_000, acknowledged)] })).passed;
    t.deepEqual([passes(needed), passes(needed - 1)], [true, false], name);
  }
});
