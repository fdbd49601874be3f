import test from 'ava';
import type { ActorEvent } from '../../../../src/runtime/actor/node-events.js';
import { StallReporter } from '../../../../src/runtime/actor/stalls/stall-reporter.js';
import { stallsPerSecond } from '../../../../src/base/limits.js';
import { FakeLoop } from '../fake-loop.js';

interface Bench {
  readonly loop: FakeLoop;
  readonly watch: StallReporter;
  readonly told: [event: Extract<ActorEvent, { type: 'stalled' }>, atMs: number][];
}

function within(beginMs: number, endMs: number): (fromMs: number, untilMs: number) => number {
  return (fromMs, untilMs) => Math.max(0, Math.min(endMs, untilMs) - Math.max(beginMs, fromMs));
}

/** Simulates 4 ms of garbage collection followed by 3 ms of injected load. */
function bench(): Bench {
  const loop = new FakeLoop();
  const told: Bench['told'] = [];
  const watch = new StallReporter(
    loop,
    { overlapMs: within(1000, 1004), close: () => {} },
    { overlapMs: within(1004, 1007) },
    (...event) => told.push(event),
  );
  return { loop, watch, told };
}

test('a stall is reported in a later turn, with its causes and its end time', (t) => {
  const { loop, watch, told } = bench();
  watch.record(1001, 1021);
  t.deepEqual(told, []);
  loop.advance(1);
  t.deepEqual(told, [[{ type: 'stalled', durationMs: 20, gcMs: 3, burdenMs: 3, omitted: 0 }, 1021]]);
});

test('stalls from one turn are reported together, in order', (t) => {
  const { loop, watch, told } = bench();
  watch.record(1000, 1010);
  watch.record(1020, 1050);
  t.is(loop.waiting, 1);
  loop.advance(1);
  watch.record(1060, 1070);
  loop.advance(1);
  t.deepEqual(
    told.map(([, atMs]) => atMs),
    [1010, 1050, 1070],
  );
});

test('over the per-second limit only the longest stalls so far are reported, and the rest are counted in the next report', (t) => {
  const { loop, watch, told } = bench();
  for (let at = 0; at < stallsPerSecond; at += 1) watch.record(2000 + 10 * at, 2005 + 10 * at);
  watch.record(2600, 2605);
  watch.record(2620, 2624);
  watch.record(2640, 2646);
  watch.record(2660, 2666);
  watch.record(3004, 3005);
  watch.record(3006, 3007);
  loop.advance(1);
  t.is(told.length, stallsPerSecond + 3);
  t.deepEqual(
    told.slice(stallsPerSecond - 1).map(([{ durationMs, omitted }, atMs]) => [durationMs, omitted, atMs]),
    [
      [5, 0, 2005 + 10 * (stallsPerSecond - 1)],
      [6, 2, 2646],
      // One second after the first stall began.
      [1, 1, 3005],
      [1, 0, 3007],
    ],
  );
});

test('a closed stall reporter leaves nothing scheduled and reports nothing', (t) => {
  const { loop, watch, told } = bench();
  watch.record(1000, 1020);
  watch.close();
  t.is(loop.waiting, 0);
  loop.advance(1);
  t.deepEqual(told, []);
});
