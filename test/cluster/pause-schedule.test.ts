import test from 'ava';
import type { EventLoop } from '../../src/base/time/event-loop.js';
import type { DutyCycle } from '../../src/base/time/duty-cycle.js';
import { passedOn, schedulePauses } from '../../src/cluster/pause-schedule.js';

/**
 * Returns when each pause began, and its target.
 * @param fireAt Says when a timer fires that is due at a time.
 */
async function startsOf(
  cycle: DutyCycle,
  untilMs: number,
  { count = 1, fireAt = (ms: number) => ms, hasTarget = (ms: number): boolean => ms >= 0 } = {},
): Promise<{ atMs: number; target: number }[]> {
  let nowMs = 0;
  const timers = new Set<{ atMs: number; run: () => void }>();
  const after: EventLoop['after'] = (ms, run) => {
    const timer = { atMs: fireAt(nowMs + ms), run };
    timers.add(timer);
    return () => void timers.delete(timer);
  };
  const loop: EventLoop = { nowMs: () => nowMs, after, soon: (run) => after(0, run) };
  const starts: { atMs: number; target: number }[] = [];
  const targets = Array.from({ length: count }, (_, at) => () => (hasTarget(nowMs) ? at : null));
  const load = schedulePauses({ cycle, seed: 1, loop, targets }, async (target, signal) => {
    starts.push({ atMs: nowMs, target });
    await passedOn(loop, cycle.forMs, signal);
  });
  for (;;) {
    const next = [...timers].reduce((a, b) => (b.atMs < a.atMs ? b : a));
    if (next.atMs > untilMs) break;
    nowMs = next.atMs;
    next.run();
    while (timers.size < count) await Promise.resolve();
  }
  await load.end();
  return starts;
}

const fixed = { forMs: 20, everyMs: 100, random: false };

test('regression: late timers do not stretch the period of a load', async (t) => {
  t.is((await startsOf(fixed, 10_000, { fireAt: (ms) => ms + 5 })).length, 100);
});

test('after a stall, a load sends no burst of pauses, and returns to its schedule', async (t) => {
  const starts = await startsOf(fixed, 700, { fireAt: (ms) => (ms > 150 ? Math.max(ms, 470) : ms) });
  t.deepEqual(
    starts.map(({ atMs }) => atMs),
    [80, 470, 530, 590, 680],
  );
});

test('a pause without a target is postponed, at most until the next one is due', async (t) => {
  const starts = await startsOf(fixed, 500, { hasTarget: (ms) => (ms > 95 && ms < 150) || ms > 375 });
  t.deepEqual(
    starts.map(({ atMs }) => atMs),
    [100, 380, 480],
  );
});

test('random pauses have the mean period on each target, and overlap only if fixed ones would', async (t) => {
  for (const count of [1, 3])
    for (const forMs of [20, 60]) {
      const starts = await startsOf({ forMs, everyMs: 100, random: true }, 100_000, { count });
      const stepsMs = starts.slice(1).map(({ atMs }, at) => atMs - Number(starts[at]?.atMs));
      t.true(Math.abs(starts.length / count - 1000) < 60, `${starts.length} pauses`);
      for (let target = 0; target < count; target += 1) {
        const ownMs = starts.filter((start) => start.target === target).map(({ atMs }) => atMs);
        t.true(Math.abs(ownMs.length - 1000) < 100, `${ownMs.length} pauses`);
        t.true(ownMs.slice(1).every((atMs, at) => atMs - Number(ownMs[at]) >= forMs));
      }
      t.is(Math.min(...stepsMs) < forMs, forMs * count > 100);
      t.true(Math.max(...stepsMs) > 200 / count);
    }
});

for (const forMs of [20, 40])
  test(`regression: random pauses of ${forMs} ms do not go round their targets`, async (t) => {
    const starts = await startsOf({ forMs, everyMs: 100, random: true }, 30_000, { count: 3 });
    const inTurn = starts.filter(({ target }, at) => starts[at + 1]?.target === (target + 1) % 3);
    t.true(inTurn.length / starts.length < 0.55, `${inTurn.length} of ${starts.length}`);
  });

test('a random load on one target has a fixed schedule for its seed', async (t) => {
  const starts = await startsOf({ forMs: 20, everyMs: 100, random: true }, 100_000, { count: 1 });
  t.deepEqual(
    starts.slice(0, 4).map(({ atMs }) => Math.round(atMs)),
    [66, 267, 313, 405],
  );
});
