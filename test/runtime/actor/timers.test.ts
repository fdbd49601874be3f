import test from 'ava';
import * as fc from 'fast-check';
import { NodeClock } from '../../../src/base/time/clock.js';
import type { Expiry } from '../../../src/runtime/actor/mail.js';
import { Timers } from '../../../src/runtime/actor/timers.js';
import type { SetTimerEffect } from '../../../src/raft/effects.js';
import { seeded } from '../../support/seeded.js';
import { FakeLoop } from './fake-loop.js';

interface Bench {
  readonly loop: FakeLoop;
  readonly clock: NodeClock;
  readonly timers: Timers;
  readonly expiries: (Expiry & { readonly atMs: number })[];
  /** Arms the timer to fire `delayMs` from now. */
  arm(timer: SetTimerEffect['timer'], delayMs: number, generation?: number): void;
}

/** @param tickMs null for a clock that ignores stalls and schedules no ticks on the loop */
function bench(tickMs: number | null = null, spins = true): Bench {
  const loop = new FakeLoop();
  const clock = tickMs === null ? stillClock(loop) : new NodeClock(loop, tickMs, tickMs, () => {});
  const expiries: Bench['expiries'] = [];
  const timers = new Timers(loop, clock, spins, (expiry) => expiries.push({ ...expiry, atMs: loop.nowMs() }));
  return {
    loop,
    clock,
    timers,
    expiries,
    arm(timer, delayMs, generation = 1) {
      const onNow = timer === 'heartbeat';
      const deadlineMs = (onNow ? clock.read().nowMs : clock.read().runningMs) + delayMs;
      timers.set({ type: 'setTimer', timer, generation, deadlineMs, clock: onNow ? 'now' : 'running' });
    },
  };
}

function stillClock(loop: FakeLoop): NodeClock {
  return new NodeClock(loop, 1e6, Infinity, () => {});
}

const delay = fc.double({ min: 0, max: 300, noNaN: true });
const lateness = fc.double({ min: -1.5, max: 0.5, noNaN: true });

test('an election timer fires once, never early and no later than a timeout of 1 ms, though timeouts come early or late', async (t) => {
  await fc.assert(
    fc.property(delay, lateness, (delayMs, latenessMs) => {
      const { loop, expiries, arm } = bench();
      loop.latenessMs = latenessMs;
      arm('election', delayMs, 7);
      loop.advance(400);
      t.is(expiries.length, 1);
      const [expiry] = expiries;
      t.is(expiry?.generation, 7);
      t.true(expiry !== undefined && expiry.atMs >= expiry.deadlineMs);
      t.true(expiry !== undefined && expiry.lateMs <= 0.5 + loop.spinMs);
    }),
    seeded(100),
  );
});

test('across all fractions of a millisecond, most election timers fire within one event loop turn of their deadline', (t) => {
  const latenesses = Array.from({ length: 200 }, (_, at) => {
    const { loop, expiries, arm } = bench();
    loop.latenessMs = 0.3;
    arm('election', 150 + at / 100);
    loop.advance(400);
    return expiries[0]?.lateMs ?? Number.POSITIVE_INFINITY;
  }).toSorted((a, b) => a - b);
  t.true((latenesses[150] ?? 1) <= 0.02);
  t.true((latenesses[199] ?? 1) <= 0.3);
});

test('without spinning an election timer is as coarse as the loop, and still never early', (t) => {
  const coarse = Array.from({ length: 100 }, (_, at) => {
    const { loop, expiries, arm } = bench(null, false);
    arm('election', 150 + at / 100);
    loop.advance(400);
    t.is(loop.spins, 0);
    return expiries[0]?.lateMs ?? Number.NaN;
  });
  t.true(Math.min(...coarse) >= 0);
  t.true(Math.max(...coarse) > 0.9);
});

test('no expiry spins for more than a millisecond', async (t) => {
  await fc.assert(
    fc.property(delay, lateness, (delayMs, latenessMs) => {
      const { loop, arm } = bench();
      loop.latenessMs = latenessMs;
      arm('vote', delayMs);
      loop.advance(400);
      t.true(loop.spins * loop.spinMs <= 1 + 2 * loop.spinMs);
    }),
    seeded(100),
  );
});

test('the heartbeat and the quorum check are never early and never spin', async (t) => {
  for (const timer of ['heartbeat', 'quorumCheck'] as const) {
    await fc.assert(
      fc.property(fc.double({ min: 0.1, max: 300, noNaN: true }), lateness, (delayMs, latenessMs) => {
        const { loop, expiries, arm } = bench();
        loop.latenessMs = latenessMs;
        arm(timer, delayMs);
        loop.advance(400);
        t.is(expiries.length, 1);
        t.is(loop.spins, 0);
        t.true((expiries[0]?.lateMs ?? -1) >= 0);
      }),
      seeded(100),
    );
  }
});

test('a deadline that has passed does not fire from within set, but at the next turn', (t) => {
  for (const timer of ['election', 'heartbeat'] as const) {
    const { loop, expiries, arm } = bench();
    arm(timer, -5);
    t.is(expiries.length, 0);
    loop.advance(1);
    t.is(expiries.length, 1);
  }
});

test('pitfall 1: after a stall, an election timer still waits for the time that it had left', (t) => {
  const { loop, expiries, arm } = bench(7.5);
  arm('election', 150);
  loop.advance(50);
  loop.stall(1000);
  loop.advance(90);
  t.is(expiries.length, 0);
  t.is(loop.spins, 0);
  loop.advance(5);
  t.is(expiries.length, 1);
});

test('an expiry reports how long its thread has stalled since the timer was armed', (t) => {
  const { loop, expiries, arm } = bench(7.5);
  loop.stall(500);
  arm('election', 150);
  loop.stall(1000);
  loop.advance(150);
  t.is(expiries[0]?.lostMs, 992.5);
  t.true((expiries[0]?.lateMs ?? 9) < 1);
});

test('a heartbeat is on the shared clock: after a stall it is due at once', (t) => {
  const { loop, expiries, arm } = bench(7.5);
  arm('heartbeat', 30);
  loop.stall(1000);
  loop.advance(0);
  t.is(expiries.length, 1);
  t.like(expiries[0], { lateMs: 0, lostMs: 970 }, 'for it stood still');
});

test('a stall that ends before a deadline on the shared clock is not reported as the cause of its lateness', (t) => {
  const { loop, expiries, arm } = bench(7.5);
  arm('heartbeat', 300);
  loop.stall(200);
  loop.advance(200);
  const { lateMs = 9, lostMs = 9 } = expiries[0] ?? {};
  t.true(lateMs + lostMs < 1);
});

test('setting a timer again replaces it, clearing removes it, and timers with different names are independent', (t) => {
  const { loop, timers, expiries, arm } = bench();
  arm('election', 10, 1);
  arm('election', 20, 2);
  arm('vote', 10, 3);
  arm('preVote', 10, 4);
  timers.clear('vote');
  timers.clear('heartbeat');
  loop.advance(100);
  t.deepEqual(
    expiries.map(({ timer, generation }) => [timer, generation]),
    [
      ['preVote', 4],
      ['election', 2],
    ],
  );
});

test('a deadline that was held up by a write does not replace a later one', (t) => {
  const { loop, expiries, arm } = bench();
  arm('election', 100, 2);
  arm('election', 10, 1);
  loop.advance(200);
  t.deepEqual(
    expiries.map(({ generation }) => generation),
    [2],
  );
});

test('a timer may be set again from its own expiry', (t) => {
  const loop = new FakeLoop();
  const clock = stillClock(loop);
  let beats = 0;
  const timers: Timers = new Timers(loop, clock, true, ({ deadlineMs }) => {
    beats += 1;
    timers.set({
      type: 'setTimer',
      timer: 'heartbeat',
      generation: beats,
      deadlineMs: deadlineMs + 30,
      clock: 'now',
    });
  });
  timers.set({ type: 'setTimer', timer: 'heartbeat', generation: 0, deadlineMs: 1030, clock: 'now' });
  loop.advance(301);
  t.is(beats, 10);
});

test('a timer that every heartbeat postpones schedules few timeouts on the event loop', (t) => {
  const { loop, expiries, arm } = bench();
  for (let beat = 0; beat < 100; beat += 1) {
    arm('election', 150 + (beat % 7), beat);
    loop.advance(30);
  }
  t.true(loop.delays.length <= 26);
  t.is(expiries.length, 0);
  loop.advance(130);
  t.deepEqual(
    expiries.map(({ generation }) => generation),
    [99],
  );
  t.true((expiries[0]?.lateMs ?? 9) < 1);
});

test('a follower wakes only for its clock ticks, and a leader only for its heartbeats', (t) => {
  const follower = bench(60);
  for (let beat = 0; beat < 100; beat += 1) {
    follower.arm('election', 151, beat);
    follower.loop.advance(30);
  }
  t.deepEqual(new Set(follower.loop.delays), new Set([60]));

  const loop = new FakeLoop();
  const beat = (deadlineMs: number): void =>
    timers.set({ type: 'setTimer', timer: 'heartbeat', generation: deadlineMs, deadlineMs, clock: 'now' });
  const clock = new NodeClock(loop, 60, 60, () => {});
  const timers = new Timers(loop, clock, true, ({ deadlineMs }) => beat(deadlineMs + 30));
  beat(loop.nowMs() + 30);
  loop.advance(95);
  t.deepEqual(loop.delays, [60, 30, 30, 30, 30]);
  t.is(loop.waiting, 1);
});

test('a timer whose deadline comes nearer is brought forward', (t) => {
  const { loop, expiries, arm } = bench();
  arm('election', 300, 1);
  arm('election', 20, 2);
  loop.advance(21);
  t.deepEqual(
    expiries.map(({ generation }) => generation),
    [2],
  );
  loop.advance(400);
  t.is(expiries.length, 1);
});

test('closed timers leave nothing behind', (t) => {
  const { loop, timers, expiries, arm } = bench();
  arm('election', 0.5);
  arm('heartbeat', 30);
  timers.close();
  arm('vote', 0);
  t.is(loop.waiting, 0);
  loop.advance(100);
  t.is(expiries.length, 0);
});

test('a pause holds back the timers of the running clock for all but one tick, and counts as no stall', async (t) => {
  const { loop, clock, timers, expiries, arm } = bench(5);
  arm('quorumCheck', 20);
  arm('heartbeat', 30);
  const paused = timers.pauseDuring(Promise.resolve());
  loop.advance(100);
  t.deepEqual(
    expiries.map(({ timer }) => timer),
    ['heartbeat'],
  );
  await paused;
  loop.advance(14);
  t.is(expiries.length, 1);
  loop.advance(3);
  t.is(expiries[1]?.timer, 'quorumCheck');
  t.is(clock.lostMs, 0);
});
