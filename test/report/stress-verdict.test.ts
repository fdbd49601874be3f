/** Tests that the verdict of `stress` and its limits claim only what the runs tested. */
import test from 'ava';
import type { CellResult, Result } from '../../src/lab/result/format/result.js';
import { parseLimits } from '../../src/lab/verdict/limits.js';
import { renderText } from '../../src/report/render/text.js';
import { reportOf } from '../../src/report/report.js';
import { electionOf, needlessOf, resultOf } from './fixture.js';
import {
  broke,
  caseOf,
  gap,
  gate,
  idle,
  led,
  pause,
  skipped,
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

const stable = (ms: number): RegExp => new RegExp(`^.*The shortest stable timeout is ${ms} ms`, 'u');

// prettier-ignore
for (const [sketch, expected] of [
  [writes(60), 'Held: at a timeout of 150 ms, the cluster held under disk:5 (0 false elections in 20 s, write p99 60.0 ms).'],
  [gap(0.98), 'No margin: at a timeout of 150 ms, the cluster held under disk:5 (0 false elections in 20 s), but a heartbeat gap reached 98 % of the timeout. Use a timeout of at least 190 ms for heartbeat gaps of up to 147 ms. A failover then takes about 190 ms.'],
  [writes(60, 999), 'Failed: at a timeout of 150 ms, the cluster did not hold under disk:5 (it had writes that failed).'],
  [skipped, 'Not tested: at a timeout of 150 ms, the case under disk:5 was skipped.'],
] as const)
  test(`the first paragraph words its outcome: ${expected.slice(0, 10)}`, (t) => {
    t.is(textOf([caseOf('none'), caseOf('disk:5', sketch)]).split('\n')[0], expected);
  });

test('the timeout to use comes with its price', (t) => {
  t.regex(
    textOf([caseOf(pause, broke)]),
    /^Failed.* Use a timeout of 240 ms .* A failover .* writes wait out each pause/u,
  );
  t.regex(
    textOf([caseOf('stop:12s/60s@current-leader', broke)]),
    /^Failed.* writes fail, because a pause outlasts/u,
  );
});

test('regression: a load that left the leader confirms no timeout, and a met limit says so', (t) => {
  for (const [load, remedy] of [
    ['hog:8/1200@leader', 'hog:8/1200@current-leader'],
    ['stop:9/100@n1', 'stop:9/100@current-leader'],
    ['disk:50@leader', 'disk:50@current-leader'],
    ['starve:4x@leader', 'starve:4x@all'],
    ['quota:10@leader+burners:1@leader', 'quota:10@all+burners:1@all'],
  ] as const) {
    const left = { ...broke, ...writes(20), runs: [led(load, 9000, 1000), led(load, 1000, 9000)] };
    const stayed = { ...writes(900), ...led(load, 10_000, 0) };
    const cells = sweep({ [load]: [left, stayed] });
    t.regex(textOf(sweep({ [load]: [led(load, 1, 9), led(load, 1, 9)] })), /^.*No tested timeout is stable/u);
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
    t.regex(textOf(sweep({ [load]: [spared, spared] })), /^Held: .* spared the leader.*@current-leader/su);
    t.regex(textOf([caseOf(load, spared)]), /does not test the election timeout.*@current-leader/u);
    const amongOthers = reportOf(resultOf('stress', [caseOf(load, spared), caseOf('disk:5')]));
    t.notRegex(renderText(amongOthers), /current-leader/u);
  }
});

test('regression: the verdict follows what a load declares, whatever its name', (t) => {
  for (const [pauses, expected] of [
    ['together', /^Held: .* paused all nodes/u],
    ['singly', stable(100)],
  ] as const) {
    const run = led('hibernate:90', 10_000, 0, { pauses });
    t.regex(textOf(sweep({ 'hibernate:90': [run, run] })), expected);
  }
});

test('regression: a quota around the command is a shared pause if it throttled a run', (t) => {
  const unused = { commandQuota: { cpus: 0.5, throttled: 0 } };
  for (const load of ['none', 'burners:2']) {
    const unconfirmed = /The shortest stable timeout is 200 ms.*CPU quota.*Raise the quota/su;
    t.regex(textOf(sweep({ [load]: [{ runs: [unused, throttled] }, unused] })), unconfirmed);
    t.regex(textOf(sweep({ [load]: [unused, unused] })), stable(100));
    t.regex(textOf([caseOf(load, throttled)]), /^Held: .*, but the command's CPU quota paused all nodes/u);
    t.regex(gate('false-elections=0', caseOf(load, throttled)).text, /paused all nodes together/u);
  }
});

const fastButBroken = { ...broke, ...gap(1.5), ...writes(20) };

test('the write latency of a sweep fits one table of 80 columns', (t) => {
  const cells = sweep({
    none: [writes(8), writes(8)],
    [pause]: [{ ...fastButBroken, ...writes(5000, 995) }, writes(200)],
  });
  const text = renderText(reportOf(resultOf('stress', cells)));
  t.is(text.match(/^─+$/gmu)?.length, 1);
  t.true(text.split('\n').every(({ length }) => length <= 80));
  t.regex(text, / 100 +1 +5000 +99\.5 % +150 +failed$/mu);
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
      /^Held: .* paused all.* overlap.*100@current-leader`/su,
      load,
    );
  for (const load of [
    'stop:20/100@all',
    'stop:50/100@n1:n2',
    'hog:10/~100@all',
    'quota:50/100@all',
    'disk:90/100@all',
  ])
    t.regex(textOf(sweep({ [load]: [{}, {}] })), stable(100), load);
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
    t.regex(text, /^Held: .*, but the load paused all nodes together/u);
    t.true(text.includes(`\`--contention ${perNode}\`.`) && text.includes('`advise` assumes'), load);
    t.notRegex(text, /confidence/u);
    t.regex(textOf([caseOf(load)]), /^.*paused all nodes together/u);
    t.regex(textOf(sweep({ [load]: quiet, 'disk:5': quiet })), stable(100));
  }
  for (const load of ['hog:400/2000@leader', 'hog:400/2000@all', 'main:400/2000'])
    t.notRegex(textOf(sweep({ [load]: quiet })), /together/u);
});

test('regression: the report singles out none of two equal causes', (t) => {
  const elections = [needlessOf('suspended'), needlessOf('throttled')];
  t.regex(textOf([caseOf(pause, { elections })]), /Main causes .* and .* \(1 of 2 each\)/u);
});

const withFault = (sketch: Sketch): CellResult =>
  caseOf('disk:5', { ...sketch, cell: { fault: 'crash' }, elections: [electionOf(140)] });

test('regression: only a test with faults and without a violation says that safety held', (t) => {
  t.regex(textOf([withFault({})]), /^Held: .* Election latency: .*140 ms/u);
  t.regex(textOf([withFault({})]), /Safety held: no term had two leaders\./u);
  for (const other of [withFault({ violations: 1 }), caseOf('disk:5')])
    t.notRegex(textOf([other]), /Safety held/u);
});
