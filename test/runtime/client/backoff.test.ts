import test from 'ava';
import { Backoff } from '../../../src/runtime/client/backoff.js';

/** Returns the delays of a call whose attempts are refused after these times. */
function delaysAfter(attemptsMs: readonly number[]): number[] {
  const backoff = new Backoff(32);
  let nowMs = 0;
  return attemptsMs.map((attemptMs) => {
    const delayMs = backoff.nextDelayMs(nowMs + attemptMs);
    nowMs += attemptMs + delayMs;
    return delayMs;
  });
}

test('the delays of a refused call double up to a heartbeat interval', (t) => {
  t.deepEqual(delaysAfter([1, 1, 1, 1, 1, 1, 1]), [2, 4, 8, 16, 32, 32, 32]);
});

test('the delays of a refused call start again after an attempt that waited in a stall', (t) => {
  t.deepEqual(delaysAfter([1, 1, 32, 33, 1]), [2, 4, 8, 2, 4]);
});
