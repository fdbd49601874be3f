/** Imitates the timers of Windows, which fire only every 15.6 ms, in virtual time. */
import test from 'ava';
import { alarmAt, NodeClock } from '../../../src/base/time/clock.js';
import type { EventLoop } from '../../../src/base/time/event-loop.js';
import { measureTimerResolution } from '../../../src/base/time/timer-resolution.js';
import { Timers } from '../../../src/runtime/actor/timers.js';
import { FakeLoop } from './fake-loop.js';

const windowsTickMs = 15.625;

function windowsLoop(): FakeLoop {
  return Object.assign(new FakeLoop(), { systemTickMs: windowsTickMs, spinMs: 0.05 });
}

/** Measures on a loop whose sleeps take these times, repeated as often as needed. */
async function measured(sleepsMs: readonly number[]): Promise<{ ms: number | null; tookMs: number }> {
  let nowMs = 0;
  let count = 0;
  const loop: EventLoop = {
    nowMs: () => nowMs,
    after(_, run) {
      nowMs += sleepsMs[count++ % sleepsMs.length] as number;
      return loop.soon(run);
    },
    soon(run) {
      queueMicrotask(run);
      return () => {};
    },
  };
  return { ms: await measureTimerResolution(loop), tookMs: nowMs };
}

test('fine timers are recognized after three sleeps', async (t) => {
  t.deepEqual(await measured([2.25]), { ms: 1, tookMs: 6.75 });
});

test('coarse timers are recognized despite a short first sleep, a stray wake-up and load', async (t) => {
  t.is((await measured([windowsTickMs])).ms, 15.6);
  t.is((await measured([2, 15.6, 3, 12.6, 15.7, 31.2, 15.5, 15.6, 16.2])).ms, 15.6);
});

test('load is not taken for coarse timers', async (t) => {
  t.is((await measured([14, 1.1, 30, 16, 1.2, 15, 4])).ms, 1);
  t.is((await measured([7, 22, 12, 40, 9, 15, 28, 3, 18])).ms, null);
  for (const steadyMs of [8, 12, 30]) t.is((await measured([steadyMs])).ms, null);
});

test('a starved thread gives up measuring', async (t) => {
  t.deepEqual(await measured([200]), { ms: null, tookMs: 400 });
});

test('a node with coarse timers sees no stall while it runs, and still sees a real one', (t) => {
  for (const tickMs of [1, 7.5, 16, 40]) {
    const loop = windowsLoop();
    const stallsMs: number[] = [];
    const clock = new NodeClock(loop, tickMs, tickMs, (fromMs, until) => stallsMs.push(until.nowMs - fromMs));
    void new Timers(loop, clock, true, () => {});
    loop.advance(1000);
    t.is(clock.read().runningMs, loop.nowMs());
    loop.stall(100);
    clock.read();
    t.deepEqual(stallsMs, [100]);
  }
});

test('election timers that are less than a coarse tick apart each fire on time', (t) => {
  for (const afterMs of [3, 150, 158, 166]) {
    const loop = windowsLoop();
    const firedMs: number[] = [];
    const clock = new NodeClock(loop, 7.5, 7.5, () => {});
    const timers = new Timers(loop, clock, true, () => firedMs.push(loop.nowMs()));
    const deadlineMs = loop.nowMs() + afterMs;
    timers.set({ type: 'setTimer', timer: 'election', generation: 1, deadlineMs, clock: 'running' });
    loop.advance(300);
    t.deepEqual(
      firedMs.map((ms) => Math.floor(ms)),
      [deadlineMs],
    );
    t.true(loop.spins * loop.spinMs < windowsTickMs + 2, 'the thread polls for about one tick at most');
  }
});

test('an alarm is on time with coarse timers', (t) => {
  const loop = windowsLoop();
  const firedMs: number[] = [];
  for (const dueMs of [1005, 1035]) alarmAt(loop, dueMs, () => firedMs.push(Math.floor(loop.nowMs())));
  loop.advance(100);
  t.deepEqual(firedMs, [1005, 1035]);
});
