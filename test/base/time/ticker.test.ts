/** Timeouts that exclude the stalls of their thread, in virtual time. */
import test from 'ava';
import { maxRedialMs } from '../../../src/base/limits.js';
import { runningTimeout } from '../../../src/base/time/ticker.js';
import { FakeLoop } from '../../runtime/actor/fake-loop.js';

class Wait {
  readonly loop = new FakeLoop(0);
  readonly cancel = runningTimeout(1_000, () => (this.expiries += 1), this.loop);
  expiries = 0;

  /** Runs the loop for `ms`, and returns the number of expiries so far. */
  run(ms: number): number {
    this.loop.advance(ms);
    return this.expiries;
  }
}

test('without a stall, a timeout expires once and on time, and leaves no timer', (t) => {
  const wait = new Wait();
  t.deepEqual([wait.run(999), wait.run(2), wait.loop.waiting], [0, 1, 0]);
});

test('a stall does not use up a timeout', (t) => {
  const wait = new Wait();
  wait.loop.stall(60_000);
  t.deepEqual([wait.run(950), wait.run(100)], [0, 1]);
});

test('a long stall at the end of a timeout leaves a peer time to reconnect', (t) => {
  const wait = new Wait();
  wait.run(990);
  wait.loop.stall(1_000);
  t.deepEqual([wait.run(1.5 * maxRedialMs), wait.run(100)], [0, 1]);
});

test('input that waits behind the last tick can still cancel a timeout', (t) => {
  const wait = new Wait();
  wait.run(950);
  wait.loop.alarm(1_000, wait.cancel);
  t.deepEqual([wait.run(5_000), wait.loop.waiting], [0, 0]);
});

for (const [runMs, stallMs] of [
  [10, 70],
  [10, 200],
  [20, 1_000],
  [300, 1_000],
] as const)
  test(`a timeout ends, but not early, on a thread that stalls for ${stallMs} ms after every ${runMs} ms`, (t) => {
    const wait = new Wait();
    let ranMs = runMs;
    for (; wait.run(runMs) === 0 && ranMs < 10_000; ranMs += runMs) wait.loop.stall(stallMs);
    t.is(wait.expiries, 1);
    t.true(ranMs >= 800, `expired after ${ranMs} ms of running time`);
  });
