import test from 'ava';
import type { PressureSample } from '../../../src/lab/contention/pressure.js';
import { Waits } from '../../../src/lab/watch/outages.js';
import { slicesOf, suspensionsOf } from '../../../src/lab/blame/slices.js';
import { commonOf, lengthOf, unionOf, without, type Span } from '../../../src/lab/watch/spans.js';
import { partitionPoint } from '../../../src/lab/watch/watched-run.js';

const none = { outages: 0, outageMs: 0, longestOutageMs: 0 };

/** Returns `count` timestamps, 20 ms apart. */
const beats = (fromMs: number, count = 50): number[] =>
  Array.from({ length: count }, (_, at) => fromMs + 20 * at);

/** Returns the outages of a measurement that ends at 2000 ms. */
function outagesOf({ dueMs, ackedMs }: Record<'dueMs' | 'ackedMs', number[]>): ReturnType<Waits['end']> {
  const nextDueMs = (atMs: number): number => Math.min(...dueMs.filter((ms) => ms >= atMs));
  const waits = new Waits(nextDueMs(0), nextDueMs);
  for (const atMs of ackedMs.toSorted((a, b) => a - b)) waits.acknowledge(atMs);
  return waits.end(2000);
}

test('writes acknowledged within the timeout are no outage, however rare they are', (t) => {
  const dueMs = [...beats(1000), ...beats(1001)];
  t.like(outagesOf({ dueMs, ackedMs: dueMs.map((atMs) => atMs + 4) }), none);
  t.like(outagesOf({ dueMs: [1100], ackedMs: [1104] }), none);
  t.like(outagesOf({ dueMs: [], ackedMs: [] }), none);
  // One write is lost and one is slow, while the others are acknowledged.
  const ackedMs = beats(1000)
    .filter((atMs) => atMs !== 1200)
    .map((atMs) => atMs + (atMs === 1400 ? 300 : 4));
  t.like(outagesOf({ dueMs: beats(1000), ackedMs }), none);
});

test('an outage lasts from the first unacknowledged write to the next acknowledgement or the end', (t) => {
  const dueMs = beats(1000);
  const ackedMs = dueMs.filter((atMs) => atMs < 1200 || atMs >= 1500).map((atMs) => atMs + 4);
  const one = { outages: 1, outageMs: 304, longestOutageMs: 304 };
  t.like(outagesOf({ dueMs, ackedMs }), one);
  // All acknowledgements arrive together when the outage ends.
  const late = dueMs.map((atMs) => (atMs >= 1300 && atMs < 1600 ? 1600 : atMs) + 4);
  t.like(outagesOf({ dueMs, ackedMs: late }), one);
  t.is(outagesOf({ dueMs: beats(1100, 30), ackedMs: [] }).outageMs, 900);
});

test('outages add up, the longest is reported, and a wait of 150 ms is none', (t) => {
  const writes = { dueMs: [1010, 1210, 1310, 1410, 1910], ackedMs: [1200, 1211, 1710, 1911] };
  t.like(outagesOf(writes), { outages: 2, outageMs: 590, longestOutageMs: 400 });
  t.is(outagesOf({ dueMs: [1100, 1500], ackedMs: [1250, 1651] }).outageMs, 151);
});

test('the longest wait is reported however short it is', (t) => {
  const writes = { dueMs: [1100, 1200], ackedMs: [1104, 1237] };
  t.is(outagesOf(writes).longestWaitMs, 37);
  t.is(outagesOf({ dueMs: [], ackedMs: [] }).longestWaitMs, 0);
});

const span = (fromMs: number, untilMs: number): Span => ({ fromMs, untilMs });

test('time intervals can be merged, intersected and clipped', (t) => {
  const spans = [span(5, 9), span(1, 3), span(3, 4), span(7, 8), span(20, 20)];
  t.deepEqual(unionOf(spans), [span(1, 4), span(5, 9)]);
  t.deepEqual(commonOf([span(0, 10), span(5, 12)], [span(8, 20), span(9, 30)]), [span(8, 12)]);
  t.is(lengthOf([span(0, 10), span(5, 12), span(20, 21)]), 13);
  t.deepEqual(without([span(0, 10)], [span(-5, 1), span(4, 6), span(9, 12)]), [span(1, 4), span(6, 9)]);
  t.deepEqual(without([span(0, 10)], [span(0, 10)]), []);
});

test('binary search finds every position in lists of up to nine items, with few comparisons', (t) => {
  for (let length = 0; length <= 9; length += 1) {
    const items = Array.from({ length }, (_, at) => at);
    for (let place = 0; place <= length; place += 1)
      t.is(
        partitionPoint(items, (item) => item >= place),
        place,
      );
  }
  let looks = 0;
  partitionPoint(Array<number>(1_000_000).fill(1), () => {
    looks += 1;
    return false;
  });
  t.true(looks <= 20, `${looks}`);
});

function sample(atMs: number, waitedMs = 0, changes: Partial<PressureSample> = {}): PressureSample {
  return {
    atMs,
    threads: [{ thread: 'n1', ranMs: 1, waitedMs }],
    othersWaitedMs: 0,
    throttledMs: 0,
    stillMs: 0,
    stealMs: 0,
    ...changes,
  };
}

function allSlices(samples: readonly PressureSample[]) {
  return [...slicesOf(samples)({ fromMs: 0, untilMs: Infinity })];
}

test('a slice spans two samples, and a wait reported at its end is spread over earlier slices too', (t) => {
  t.deepEqual(allSlices([sample(0), sample(20, 5, { throttledMs: 3 }), sample(50)]), [
    { fromMs: 0, untilMs: 20, ranMs: { n1: 1 }, waitedMs: { n1: 5, others: 0 }, throttledMs: 3, stealMs: 0 },
    { fromMs: 20, untilMs: 50, ranMs: { n1: 1 }, waitedMs: { n1: 0, others: 0 }, throttledMs: 0, stealMs: 0 },
  ]);
  const waited = allSlices([sample(0), sample(20, 4), sample(40), sample(60, 50)]).map(
    (each) => each.waitedMs['n1'],
  );
  t.deepEqual(waited, [14, 20, 20]);
  const silent = allSlices([sample(0), sample(20, 0, { threads: [], throttledMs: null, stealMs: null })]);
  t.deepEqual(silent, [
    { fromMs: 0, untilMs: 20, ranMs: {}, waitedMs: { others: 0 }, throttledMs: 0, stealMs: 0 },
  ]);
});

function stolen(moments: readonly number[], lastMs: number): number[] {
  const samples = moments.map((atMs) => sample(atMs, 0, { stealMs: atMs === moments.at(-1) ? lastMs : 0 }));
  return allSlices(samples).map(({ stealMs }) => Math.round(stealMs));
}

test('a process stall begins at the last sample before it', (t) => {
  t.deepEqual(suspensionsOf([sample(0), sample(20), sample(380, 10, { stillMs: 350 })]), [
    { fromMs: 20, untilMs: 370 },
  ]);
});

test('steal time is spread over the time since it was last sampled, whatever the slice length', (t) => {
  t.deepEqual(stolen([0, 20, 40, 60, 80, 100, 120], 50), [0, 10, 10, 10, 10, 10]);
  t.deepEqual(stolen([0, 20, 40, 340, 360], 300), [17, 17, 250, 17]);
});

test('waits and steal time are spread alike wherever in a long run they are reported', (t) => {
  for (let last = 250; last < 265; last += 1) {
    const samples = Array.from({ length: 400 }, (_, at) =>
      at === last ? sample(20 * at, 4000, { stealMs: 50 }) : sample(20 * at),
    );
    const all = allSlices(samples);
    const spread = (count: number, ms: number): number[] =>
      samples.slice(1).map((_, at) => (at >= last - count && at < last ? ms : 0));
    t.deepEqual(
      all.map(({ waitedMs }) => waitedMs['n1']),
      spread(200, 20),
    );
    t.deepEqual(
      all.map(({ stealMs }) => stealMs),
      spread(5, 10),
    );
    t.deepEqual([...slicesOf(samples)({ fromMs: 2550, untilMs: 2600 })], all.slice(127, 130));
  }
});
