/** Tests that the verdict of `stress` and its limits claim only what the runs tested. */
import test from 'ava';
import type { CellResult, Result } from '../../src/lab/result/result.js';
import { parseLimits } from '../../src/lab/verdict/limits.js';
import { renderText } from '../../src/report/render/text.js';
import { reportOf } from '../../src/report/report.js';
import { seedCount } from '../support/seeded.js';
import { electionOf, needlessOf, resultOf } from './fixture.js';
import {
  averted,
  broke,
  caseOf,
  gap,
  gate,
  halfFailed,
  idle,
  led,
  pause,
  percentiles,
  skipped,
  steps,
  sweep,
  throttled,
  writes,
  type Sketch,
} from './stress-cases.js';

/** Returns the sentences from the headline on, and then the warnings. */
function textOf(cells: readonly CellResult[], changes: Partial<Result> = {}): string {
  const { blocks } = reportOf(resultOf('stress', cells, changes));
  const sentences = blocks.filter((block) => block.type === 'sentence');
  const headline = sentences.findIndex(({ tone }) => tone === 'answer');
  return [...sentences.slice(headline), ...sentences.slice(0, headline)].map(({ text }) => text).join('\n');
}

const stable = (ms: number): RegExp =>
  new RegExp(`^The shortest stable timeout.* is ${ms} ms.*(?:$|\\n(?!Clients did))`, 'u');
const better = (ms: number): RegExp =>
  new RegExp(`^.*timeout.*\\nClients did (?:better|best)[^(]* with ${ms} ms`, 'u');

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
    t.true(met.text.endsWith(`The limits prove less, because ${load} left the leader.`));
    t.regex(textOf(cells), /left the leader .* a node without the load led for 90 % of a run/u);
    for (const columns of [50, 60, 70, 80])
      t.true(
        renderText(reportOf(resultOf('stress', cells)), { columns }).includes(`\`--contention ${remedy}\``),
      );
    t.regex(textOf(sweep({ [load]: [stayed, stayed] })), stable(100));
    t.notRegex(gate('false-elections=0', caseOf(load, stayed)).text, /left the/u);
  }
});

test('a load that only followers had confirms no timeout', (t) => {
  for (const load of ['stop:90/100@follower', 'stop:90/100@n2']) {
    const spared = led(load, 0, 10_000);
    t.regex(
      textOf(sweep({ [load]: [spared, spared] })),
      /^No timeout .* spared the leader.*@current-leader/su,
    );
    t.regex(textOf([caseOf(load, spared)]), /does not test the election timeout.*@current-leader/u);
    const amongOthers = reportOf(resultOf('stress', [caseOf(load, spared), caseOf('disk:5')]));
    t.notRegex(renderText(amongOthers), /current-leader/u);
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
  for (const load of ['none', 'burners:2', pause]) {
    const unconfirmed = /^No timeout is confirmed, because the command's CPU quota.*Raise the quota/su;
    t.regex(textOf(sweep({ [load]: [{ runs: [unused, throttled] }, unused] })), unconfirmed);
    t.regex(textOf(sweep({ [load]: [unused, unused] })), stable(100));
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
  ['a false election in the control rules a timeout out', { none: [broke, {}], [pause]: [{}, {}] }, /is 200 ms.*\n.*100 ms had false elections with no load injected/u],
  ['a load that confirms nothing still rules a timeout out', { 'hog:1/2@leader': [{ ...broke, ...led('hog:1/2@leader', 1, 9) }, {}], 'disk:5': [{}, {}] }, /under disk:5 is 200 ms/u],
  ['two leaders in one run rule a timeout out', { none: [{}, {}], [pause]: [{}, { runs: [{}, { violations: 1 }] }] }, /^1 of \d cases had a safety violation/u],
  ['a clearly lower p99 wins', { [pause]: [fastButBroken, writes(120)] }, better(100)],
  ['a lower p99 does not outweigh a broken control', { none: [broke, {}], [pause]: [fastButBroken, writes(900)] }, stable(200)],
  ['a lower p99 does not outweigh a missing margin', { [pause]: [{ ...gap(1.3), ...writes(20) }, writes(900)] }, stable(200)],
  ['a lower p99 does not outweigh two leaders', { [pause]: [{ violations: 1, ...writes(20) }, writes(900)] }, /^1 of 2 cases had a safety violation/u],
  ['99 ms of p99 are noise', { [pause]: [fastButBroken, writes(119)] }, stable(200)],
  ['less than twice the p99 is noise', { [pause]: [writes(599), writes(300)] }, stable(100)],
  ['one slow run is noise', { [pause]: [{ runs: [writes(900), writes(20)] }, writes(20)] }, stable(100)],
  ['one fast run is noise', { [pause]: [writes(900), { runs: [writes(900), writes(20)] }] }, stable(100)],
  ['one early stall is noise', { [pause]: [{ ...percentiles(5, 900), ...steps(900, 5, 5, null) }, writes(20)] }, stable(100)],
  ['one late stall is noise', { [pause]: [{ ...percentiles(5, 900), ...steps(5, 5, 5, 900) }, writes(20)] }, stable(100)],
  ['a p99 with a clearly longer p50 is not noise', { [pause]: [{ ...percentiles(218, 721), ...steps(721, 400) }, percentiles(24, 231)] }, better(200)],
  ['a longer p50 in one run is noise', { [pause]: [{ runs: [{ ...percentiles(24, 721), ...steps(721, 400) }, percentiles(218, 721)] }, percentiles(24, 231)] }, stable(100)],
  ['a longer p50 alone decides nothing', { [pause]: [percentiles(218, 300), percentiles(24, 231)] }, stable(100)],
  ['repeated stalls are not noise', { [pause]: [{ ...percentiles(5, 900), ...steps(900, 5, null, 900) }, writes(20)] }, better(200)],
  ['the share decides if both p99 are at the deadline', { [pause]: [writes(5000, 500), writes(5000, 950)] }, better(200)],
  ['failed writes in one run are noise', { [pause]: [{ runs: [writes(5000, 500), writes(5000, 950)] }, writes(5000, 950)] }, stable(100)],
  ['all writes acknowledged in one run are noise', { [pause]: [writes(5000, 500), { runs: [writes(5000, 500), writes(5000)] }] }, stable(100)],
  ['5 points of the share are not noise', { [pause]: [writes(5000, 50), writes(5000, 100)] }, better(200)],
  ['5 points of the share outweigh the p99', { [pause]: [writes(5000, 100), writes(20, 50)] }, stable(100)],
  ['the slowest load makes a timeout lose', { 'disk:5': [writes(20), writes(20)], [pause]: [writes(900), writes(20)] }, better(200)],
  ['the slowest load keeps a timeout from winning', { 'disk:5': [writes(900), writes(20)], [pause]: [writes(900), writes(900)] }, stable(100)],
  ['the load with most failed writes counts', { 'disk:5': [writes(20), writes(20)], [pause]: [writes(20, 500), writes(20)] }, better(200)],
  ['equal failures under one load are a tie', { 'disk:5': [writes(20), writes(20)], [pause]: [writes(20, 500), writes(20, 500)] }, stable(100)],
  ['a case without writes does not win', { [pause]: [writes(900), {}] }, stable(100)],
  ['a case without writes does not lose', { [pause]: [{}, { runs: [{}, writes(20)] }] }, stable(100)],
  ['the fastest of two better timeouts wins', { [pause]: [writes(2000), writes(500), writes(20)] }, better(300)],
  ['fewer false elections decide between two better timeouts', { [pause]: [fastButBroken, writes(900), writes(20)] }, better(300)],
  ['a timeout that beats none does not hide one that does', { [pause]: [{ ...broke, ...writes(100) }, writes(250), writes(150)] }, better(100)],
  ['each load must have been tested', { 'disk:5': [{}, {}], [pause]: [{ exerted: false }, {}] }, stable(200)],
  ['each run must have had its load', { [pause]: [{ runs: [{}, { exerted: false }] }, {}] }, stable(200)],
  ['each planned run must have been made', { [pause]: [{ cell: { runs: 2 } }, {}] }, stable(200)],
  ['a load need not be planned for each timeout', { 'disk:5': [{}], [pause]: [{}, {}] }, stable(100)],
  ['a timeout that only the control had is not stable', { none: [{}, {}], [pause]: [broke] }, /^No tested timeout/u],
  ['two leaders count even if the load had no effect', { [pause]: [{ exerted: false }, { exerted: false, violations: 1 }] }, /^1 of \d cases had a safety violation/u],
  ['clients at the bounds were served', { [pause]: [writes(150, 900), {}] }, /is 100 ms \(0 false elections in 20 s, write p99 150 ms, 90 %/u],
  ['a further load on a follower does no harm', { [`${pause}+disk:5@follower`]: [{}, {}] }, stable(100)],
  ['a follower that led for a while confirms nothing', { 'disk:5@follower': [led('disk:5@follower', 1, 9), {}] }, /^No timeout.*spared/u],
  ['a leader that was deposed at once lost its load', { 'disk:5@leader': [led('disk:5@leader', 0, 9), {}] }, /^No timeout.*because the load disk:5@leader left/u],
  ['a run without any leader spared none', { [pause]: [{ ...broke, ...led(pause, 0, 0) }, {}] }, stable(200)],
  ['a short headline still says that loads were left out', { 'stop:1/2': [{}, {}], [`${pause}+disk:200/1000@current-leader+memory:200@all`]: [writes(20), {}] }, /under 1 of 2 loads/u],
  ['all longer timeouts must have held too', { [pause]: [{}, broke, {}] }, stable(300)],
  ['a skipped timeout confirms no shorter one', { [pause]: [{}, skipped, {}] }, stable(300)],
  ['a timeout with a failed run confirms no shorter one', { [pause]: [{}, halfFailed, {}] }, stable(300)],
  ['the longest timeout is named if none held', { [pause]: [{}, broke] }, /^No tested timeout was stable under .*: a timeout of 200 ms still had 1 false election/u],
  ['the longest timeout may have been untested', { [pause]: [broke, {}, idle] }, /^No timeout is confirmed under .*: a timeout of 300 ms was not fully tested/u],
  ['the longest timeout may have had no margin', { [pause]: [broke, {}, gap(0.9)] }, /^No tested timeout was stable.*300 ms had no margin/u],
  ['loads that were skipped or had no effect show nothing', { none: [{}, {}], [pause]: [skipped, idle] }, /^Inconclusive; not fully tested: /u],
  ['a shorter timeout without a margin is explained', { 'disk:5': [gap(0.99), gap(0.5), {}], [pause]: [broke, gap(0.85), {}] }, /is 300 ms .*\nA timeout of 200 ms had no margin, .* 85 % /u],
  ['a quota that was never used up counts as tested', { 'quota:50': [idle, idle] }, /under quota:50 is 100 ms.*did not take effect.*--contention quota:50@all\+burners:1@all/su],
  ['false elections in the controls are named', { none: [broke, broke], [pause]: [{}, {}] }, /^No tested timeout was stable.*control had 1 false election in 20 s per case/su],
  ['a false election in a recovery rules a timeout out', { [pause]: [{ ...broke, relievedMs: 500 }, {}] }, /is 200 ms.*\n.*100 ms had false elections in the recovery/u],
  ['both sides of the choice have their figures', { 'disk:5': [{ ...broke, ...writes(120, 980) }, writes(2873, 140)] }, /with 100 ms \(write p99 120 ms, 98 % .*\) than with 200 ms \(write p99 2,?873 ms, 14 % .*\), despite 1 false election/u],
  ['slow writes qualify the stable timeout', { [pause]: [{ ...broke, ...writes(70, 500) }, writes(400)] }, /is 200 ms, but writes were slow/u],
  ['failed writes qualify the stable timeout', { 'disk:5': [{ ...idle, ...writes(5) }, writes(900, 50)] }, /is 200 ms, but writes failed .* 5 % acknowledged/u],
  ['one failed write is not rounded away', { 'disk:5': [{ ...broke, ...writes(20) }, writes(60, 999)] }, /is 200 ms \(0 false elections in 20 s, .* 60.0 ms, 99.9 %/u],
  ['an unstable longest timeout has its figures', { 'disk:5': [{ ...broke, ...writes(300, 900) }, { ...broke, ...writes(400, 900) }] }, /^No tested timeout was stable.* 400 ms, 90 %/u],
];

for (const [title, loads, expected] of sweeps)
  test(`in a sweep of timeouts, ${title}`, (t) => void t.regex(textOf(sweep(loads)), expected));

test('settings that differ only by noise are called a tie', (t) => {
  const rules = [false, true].map((slowLeaderHandover) => ({ slowLeaderHandover }));
  const tie = /a tie between .*handover=off and .*handover=on/u;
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
  t.regex(text, / 100 +1 +2500 +5000 +99\.5 % +150$/mu);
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
      text: `✗ Write latency ${name} of ${ms} ms exceeds the limit of ${ms - 1} ms (${pause}).`,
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

test('each variant of a sweep has its own shortest stable timeout', (t) => {
  const cells = [
    ...sweep({ [pause]: [broke, broke] }, { slowLeaderHandover: false }),
    ...sweep({ [pause]: [{}, {}] }, { slowLeaderHandover: true }),
  ];
  t.regex(textOf(cells), /is 100 ms with slow-leader-handover=on/u);
});

test('only a fixed election timeout is named as the shortest', (t) => {
  const adaptive = caseOf(pause, {}, { electionTimeoutMs: 'adaptive' });
  t.regex(textOf([...sweep({ [pause]: [broke] }), adaptive]), /^No tested timeout/u);
  t.regex(textOf([10, 20].map((heartbeatMs) => caseOf(pause, {}, { heartbeatMs }))), /^No false elections/u);
});

test('a condition of the test is not recommended like a setting', (t) => {
  t.regex(
    textOf([20, 900].map((ms) => caseOf(pause, writes(ms), { durationMs: ms }))),
    /^No false elections/u,
  );
});

test('a rule can win by taking the leadership from a loaded node, with a note on its margin', (t) => {
  const load = 'disk:50@leader';
  const off = caseOf(load, { ...writes(900), ...led(load, 10, 0) }, { slowLeaderHandover: false });
  const on = caseOf(load, { ...writes(20), ...led(load, 1, 9), ...gap(0.9) }, { slowLeaderHandover: true });
  t.regex(textOf([off, on]), /\nClients did[^(]*handover=on.*The margin was small.*left the leader/su);
});

test('settings are no tie if one was not tested or had no writes', (t) => {
  for (const other of [{ ...writes(20), exerted: false }, {}])
    t.notRegex(
      textOf([writes(20), other].map((each, at) => caseOf(pause, each, { heartbeatMs: 10 + at }))),
      /a tie/u,
    );
});

test('a sweep that ended early confirms only the timeouts that had every load', (t) => {
  t.regex(textOf(sweep({ [pause]: [{}, {}] }), { complete: false }), stable(100));
  t.regex(textOf(sweep({ [pause]: [{}, {}], 'disk:5': [{}] }), { complete: false }), /^No timeout/u);
});

test('without a sweep, the headline counts the false elections or qualifies their absence', (t) => {
  const twice = { elections: [needlessOf('flush'), needlessOf('flush')] };
  const failed = { ...caseOf(pause), failure: { code: 'storeFailed', message: 'full' } } as const;
  for (const [cells, expected] of [
    [
      [caseOf('none', broke), caseOf('disk:5', twice)],
      /^The cluster did not hold in any of 2 cases, and did worst under disk:5: 2 false elections in 20 s\./u,
    ],
    [
      [caseOf('none', broke), caseOf('disk:5')],
      /^The cluster did not hold with no load injected: 1 false election in 20 s\./u,
    ],
    [[caseOf(pause, { missing: { type: 'skipped', reason: 'Windows' } })], /^Nothing was measured/u],
    [
      [caseOf('disk:5', twice), caseOf(pause, broke)],
      /^The cluster did not hold in any of 2 cases, and did worst under disk:5: 2 false elections in 20 s\./u,
    ],
    [[failed], /^Inconclusive/u],
    [[caseOf('disk:5', gap(0.98))], /^No false elections under disk:5\..*\nThe margin .* 98 %/u],
    ...[idle, skipped, halfFailed].flatMap((untested) => [
      [[caseOf('none'), caseOf('disk:5', untested)], /^Inconclusive; not fully tested: disk:5\./u] as const,
      [
        [caseOf('disk:5'), caseOf('pool:9', untested)],
        /^No false elections under disk:5; not fully tested: pool:9\./u,
      ] as const,
    ]),
    [[caseOf('disk:5'), caseOf('stop:1/2')], /^No false elections under disk:5 and stop:1\/2\./u],
    [
      [caseOf('disk:5'), caseOf('disk:5@n1', led('disk:5@n1', 1, 9))],
      /^No false.*, but a load left the leader/u,
    ],
  ] as const)
    t.regex(textOf(cells), expected);
});

test('a limit fails if its figure is missing, and passes with a caveat if one run lacked its load', (t) => {
  for (const limit of ['p50=1h', 'mean=1h', 'client-wait=1h'])
    t.false(gate(limit, caseOf(pause)).passed, limit);
  const { passed, text } = gate('false-elections=0', caseOf(pause, { runs: [{}, { exerted: false }] }));
  t.true(passed);
  t.regex(text, /did not take effect in every run of stop/u);
  t.notRegex(
    gate('false-elections=0', caseOf('none', { exerted: false }), caseOf(pause)).text,
    /take effect/u,
  );
});

test('regression: pauses of all five nodes that overlap confirm no timeout', (t) => {
  for (const load of [
    'stop:90/100@all',
    'stop:21/100@all',
    'stop:90/~100@all',
    'stop:90/100@n1:n2:n3:n4:n5',
    'hog:90/100@all',
  ])
    t.regex(
      textOf(sweep({ [load]: [{}, {}] })),
      /^No timeout .* paused all.* overlap.*100@current-leader`/su,
      load,
    );
  for (const load of [
    'stop:20/100@all',
    'stop:90/100@n1:n2',
    'hog:10/~100@all',
    'quota:50/100@all',
    'disk:90/100@all',
  ])
    t.regex(textOf(sweep({ [load]: [{}, {}] })), stable(100), load);
});

test('regression: a missing margin says that it comes from the control', (t) => {
  for (const control of [gap(1.59), averted])
    t.regex(
      textOf(sweep({ none: [control, {}], [pause]: [{}, {}] })),
      /100 ms had no margin with no load injected/u,
    );
});

test('regression: a load is not blamed for a run that was interrupted or too short', (t) => {
  const short = { ...idle, durationMs: 1000 };
  const interrupted = textOf([caseOf('disk:3000', short)], { complete: false });
  t.regex(interrupted, /interrupted before/u);
  t.notRegex(interrupted, /too light|did not take effect/u);
  for (const load of ['stop:400/2000', 'stop:400/2000@follower', 'main:400/2000'])
    t.regex(textOf([caseOf(load, short)]), /`--duration 6s`/u);
  t.notRegex(textOf([caseOf('stop:1/2', short)]), /too short/u);
});

test('every verdict is one sentence in two lines, then at most one of advice, above one table', (t) => {
  const combined = 'hog:100/500@current-leader+disk:200/1000@current-leader+memory:200@leader';
  for (const [title, loads] of sweeps.slice(0, seedCount(sweeps.length))) {
    const [sketches = []] = Object.values(loads).toReversed();
    for (const names of [
      ['none'],
      [combined],
      [`stop:400/2000+${combined}`],
      [combined, 'disk:20', 'stop:1/2'],
    ]) {
      const cells = sweep(Object.fromEntries(names.map((name) => [name, sketches])));
      const { blocks } = reportOf(resultOf('stress', cells));
      const answer = blocks.filter((block) => block.type === 'sentence' && block.tone === 'answer');
      const [verdict = '', ...advice] = renderText({ blocks: answer }).split(/(?<=\.)\s(?=[A-Z])/u);
      t.regex(verdict, /^.+(?:\n.+)?$/u, title);
      t.regex(advice.join('|'), /^(?:[^|]*[Uu]se\s[^|]*)?$/u, title);
      t.true(blocks.filter(({ type, pageOnly }) => type === 'table' && pageOnly !== true).length <= 2, title);
    }
  }
});

test('regression: a pause of all nodes confirms no timeout, and the report names the load that does', (t) => {
  const quiet = [writes(20), writes(20)];
  for (const [load, perNode] of [
    ['stop:400/2000', 'stop:400/2000@current-leader'],
    ['freeze:400/2000', 'stop:400/2000@current-leader'],
    ['realtime:400/1000', 'stop:400/1000@current-leader'],
    ['quota:50@pod', 'quota:50@all'],
    ['burners:2+quota:50+disk:20', 'burners:2@all+quota:50@all+disk:20'],
  ] as const) {
    const text = textOf(sweep({ [load]: quiet }));
    t.regex(text, /^No timeout is confirmed, because .* paused all nodes together/u);
    t.true(text.includes(`\`--contention ${perNode}\`.`) && text.includes('`advise` assumes'), load);
    t.notRegex(text, /confidence/u);
    t.regex(textOf([caseOf(load)]), /^.*paused together/u);
    t.regex(textOf(sweep({ [load]: quiet, 'disk:5': quiet })), /timeout under disk:5 is 100 ms/u);
  }
  for (const load of ['hog:400/2000@leader', 'hog:400/2000@all', 'main:400/2000'])
    t.notRegex(textOf(sweep({ [load]: quiet })), /together/u);
});

/** The cases of one load, with one design for each sketch. */
function designs(load: string, ...sketches: Sketch[]): CellResult[] {
  return sketches.map((sketch, at) =>
    caseOf(load, sketch, { profile: ['standard', 'vanilla', 'lease-only'][at] ?? '' }),
  );
}

function twoSweeps(...sketches: Sketch[]): CellResult[] {
  return ['standard', 'vanilla'].flatMap((design) => sweep({ [pause]: sketches }, { profile: design }));
}

// prettier-ignore
for (const [title, cells, expected] of [
  ['designs', [...designs('none', {}, {}), ...designs(pause, broke, broke)], /^The cluster did not hold under stop\S+ 1 false election in 20 s per case/u],
  ['loads', [caseOf('none'), caseOf('disk:5', broke), caseOf('pool:4', broke)], /^The cluster did not hold under disk:5 and under pool:4: 1 false election in 20 s per case/u],
  ['designs beside one that held', designs(pause, broke, broke, {}), /^The cluster did not hold in 2 of 3 cases: 1 false/u],
  ['stable variants', twoSweeps(broke, {}), /^The shortest stable timeout.* is 200 ms \(/u],
  ['unstable variants', twoSweeps(broke, broke), /a timeout of 200 ms still had 1 false election in 20 s per case/u],
  ['winners', designs(pause, writes(20), writes(20), writes(900)), /\nClients did [^(]*standard and [^(]*vanilla/u],
  ['losers', designs(pause, writes(20), writes(900), writes(900)), /\nClients did best [^(]*standard \([^)]*\)\./u],
  ['causes', [caseOf(pause, { elections: [needlessOf('suspended'), needlessOf('throttled')] })], /Main causes .* and .* \(1 of 2 each\)/u],
] as const)
  test(`regression: the report singles out none of two equal ${title}`, (t) => {
    t.regex(textOf(cells), expected);
  });

const withFault = (sketch: Sketch): CellResult =>
  caseOf('disk:5', { ...sketch, cell: { fault: 'crash' }, elections: [electionOf(140)] });

test('regression: only a test with faults and without a violation says that safety held', (t) => {
  t.regex(textOf([withFault({})]), /Safety held: no term had two leaders\./u);
  for (const other of [withFault({ violations: 1 }), caseOf('disk:5')])
    t.notRegex(textOf([other]), /Safety held/u);
});

test('regression: only a setting with more false elections serves clients better despite them', (t) => {
  const [fast, slow] = [20, 900].map((ms) => ({ ...broke, ...writes(ms) })) as [Sketch, Sketch];
  t.regex(textOf(sweep({ [pause]: [fast, slow] })), /than with 200 ms \(write p99 900 ms\)\./u);
});

test('regression: a longer timeout for a cluster that held is advised for its margin', (t) => {
  t.regex(
    textOf([caseOf(pause, gap(1))]),
    /^No false elections .*, so for a margin use an election timeout/u,
  );
});
