/** Which ping decides a peer's clock offset. */
import test from 'ava';
import { ClockOffset } from '../../../src/runtime/network/clock-offset.js';

for (const [ageMs, offsetMs] of [
  [20_000, 100],
  [40_000, 105],
] as const)
  test(`an accurate sample that is ${ageMs} ms old ${offsetMs === 100 ? 'still decides' : 'gives way to a newer one'}`, (t) => {
    const clock = new ClockOffset();
    clock.learn(0, 101, 2);
    clock.learn(ageMs, ageMs + 107, ageMs + 4);
    t.is(clock.best?.offsetMs, offsetMs);
  });
