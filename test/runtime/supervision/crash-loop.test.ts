import test from 'ava';
import { CrashLoop } from '../../../src/runtime/supervision/crash-loop.js';

/** Returns the loop of a node whose incarnations have lived this long, in ms. */
function after(livesMs: readonly number[], stateMachineTimeoutMs = 20_000): CrashLoop {
  const loop = new CrashLoop();
  let nowMs = 0;
  for (const lifeMs of livesMs) loop.recordExit(nowMs, (nowMs += lifeMs), stateMachineTimeoutMs);
  return loop;
}

test('a crash loop lasts from its third exit, but not within its first seconds', (t) => {
  t.false(after([3_600_000, 15_000]).isLasting);
  t.true(after([3_600_000, 15_000, 15_000]).isLasting);
  t.false(after([100, 100, 100, 100, 100]).isLasting);
});

test('exits that are far apart are no crash loop, unless the state machine may be that slow', (t) => {
  t.like(after([90_000, 90_000, 90_000]), { isLasting: false, probationMs: 0 });
  t.true(after([90_000, 90_000, 90_000], 60_000).isLasting);
});

test('after repeated exits, a node must outlive its last incarnation to count as healthy', (t) => {
  t.is(after([15_000]).probationMs, 0);
  t.is(after([15_000, 15_000]).probationMs, 30_000);
  t.is(after([10, 10]).probationMs, 2_000);
});
