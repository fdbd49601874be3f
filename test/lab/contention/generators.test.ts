/** Tests the evidence that each kind of load needs. */
import test from 'ava';
import type { Evidence } from '../../../src/lab/result/figures/loads.js';
import type { Pressure } from '../../../src/lab/contention/pressure.js';
import { generatorsOf } from '../../../src/lab/contention/generators.js';

/** Ten seconds without any contention. */
const quiet: Pressure = {
  durationMs: 10_000,
  threads: [
    { thread: 'main', ranMs: 50, waitedMs: 5 },
    { thread: 'n1', ranMs: 300, waitedMs: 300 },
    { thread: 'supervisor', ranMs: 700, waitedMs: 600 },
  ],
  burdened: [
    { node: 'n1', blockedMs: 0, allocatedMb: 0 },
    { node: 'n2', blockedMs: 0, allocatedMb: 0 },
  ],
  mailbox: { fullest: 0.01, dropped: 0 },
  writesMs: { count: 3, p50: 0.1, max: 2.34 },
};

function show(text: string, seen: Partial<Pressure> = {}): Evidence {
  const [exertion] = generatorsOf(text);
  if (exertion === undefined || !('evaluate' in exertion)) throw new Error(`${text} shows outside`);
  return exertion.evaluate({ ...quiet, ...seen });
}

const waiting = (waitedMs: number, ranMs = 1000): Partial<Pressure> => ({
  threads: [
    { thread: 'n1', ranMs, waitedMs },
    { thread: 'main', ranMs: 19_000, waitedMs: 60_000 },
  ],
});

function burdened(one: object, two: object = {}): Partial<Pressure> {
  const [first, second] = quiet.burdened as [Pressure['burdened'][0], Pressure['burdened'][0]];
  return {
    burdened: [
      { ...first, ...one },
      { ...second, ...two },
    ],
  };
}

/** For each contention, figures just above and just below the threshold of evidence. */
const traces: readonly (readonly [text: string, enough: Partial<Pressure>, tooLittle: Partial<Pressure>])[] =
  [
    ['burners:4x', waiting(3000), waiting(1400)],
    ['processes:1', waiting(3000), waiting(400, 50)],
    ['hog:100/500@leader', burdened({ blockedMs: 1000 }), burdened({ blockedMs: 999 })],
    ['hog:100/500@n1', burdened({ blockedMs: 1000 }), burdened({}, { blockedMs: 1000 })],
    ['hog:100/500@all', burdened({ blockedMs: 1000 }, { blockedMs: 1001 }), burdened({ blockedMs: 1000 })],
    ['hog:100/~500@leader', burdened({ blockedMs: 50 }), burdened({ blockedMs: 49 })],
    [
      'memory:200',
      burdened({ allocatedMb: 200 }, { allocatedMb: 250 }),
      burdened({ allocatedMb: 200 }, { allocatedMb: 199 }),
    ],
    ['flood:1x', { mailbox: { fullest: 0.8, dropped: 0 } }, { mailbox: { fullest: 0.79, dropped: 0 } }],
    ['flood:0.5x', { mailbox: { fullest: 0.4, dropped: 0 } }, { mailbox: { fullest: 0.39, dropped: 0 } }],
    ['flood:1x', { mailbox: { fullest: 0.1, dropped: 1 } }, {}],
    ['disk:2.3', {}, { writesMs: { count: 1, p50: 2.2, max: 2.2 } }],
    ['disk:4/1000', { writesMs: { count: 1, p50: 2, max: 2 } }, { writesMs: { count: 0, p50: 0, max: 0 } }],
  ];

test('a contention counts as effective only if its figures reach the threshold of evidence', (t) => {
  for (const [text, enough, tooLittle] of traces) {
    t.true(show(text, enough).exerted, `${text} shows`);
    t.false(show(text, tooLittle).exerted, `${text} does not show`);
  }
  t.regex(
    show('burners:1', waiting(3000)).evidence,
    / 300 ms per second, 3\.0 times as long as they ran, n1 /,
  );
  t.like(show('burners:1', { threads: null }), {
    exerted: false,
    evidence: 'this operating system does not report how long threads wait for a CPU',
  });
  t.regex(show('hog:100/500@n1', burdened({ blockedMs: 1000 })).evidence, /: n1 1000 ms$/);
  t.regex(show('disk:2').evidence, /3 disk writes: p50 0\.10 ms, max 2\.3 ms/);
});
