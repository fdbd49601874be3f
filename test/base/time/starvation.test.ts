/** When a thread counts as starved, in virtual time. */
import test from 'ava';
import { tickMs } from '../../../src/base/limits.js';
import { Starvation, starvedForMs } from '../../../src/base/time/starvation.js';
import { Ticker } from '../../../src/base/time/ticker.js';
import { FakeLoop } from '../../runtime/actor/fake-loop.js';

function watch(): { loop: FakeLoop; starvation: Starvation } {
  const loop = new FakeLoop(0);
  return { loop, starvation: new Starvation(new Ticker(loop)) };
}

for (const [what, pauseMs, restMs, pauses, isStarved] of [
  ['an idle thread', 0, 1_000, 60, false],
  ['a thread that was suspended once', 60_000, 1_000, 1, false],
  ['a thread that pauses every few seconds', 400, 3_000, 20, false],
  ['a thread that keeps waiting for a CPU', 200, 100, 2, true],
] as const)
  test(`${what} is ${isStarved ? '' : 'not '}starved`, (t) => {
    const { loop, starvation } = watch();
    const seen = Array.from({ length: pauses }, () => {
      loop.stall(pauseMs);
      loop.advance(restMs);
      return starvation.isStarved;
    });
    t.is(seen.includes(true), isStarved);
  });

test('the coarse timers of Windows starve no thread', (t) => {
  const { loop, starvation } = watch();
  loop.systemTickMs = 15.6;
  loop.advance(5_000);
  t.false(starvation.isStarved);
});

test('starvation outlasts the last late tick, and a single further one renews it', (t) => {
  const { loop, starvation } = watch();
  const pause = (restMs: number): boolean => {
    loop.stall(200);
    loop.advance(restMs);
    return starvation.isStarved;
  };
  t.deepEqual([pause(0), pause(starvedForMs - tickMs), pause(starvedForMs - tickMs)], [false, true, true]);
  loop.advance(2 * tickMs);
  t.false(starvation.isStarved);
  starvation.close();
  t.is(loop.waiting, 0);
});
