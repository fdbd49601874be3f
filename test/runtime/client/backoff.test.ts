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
  const [first = 0, second, ...more] = delaysAfter([1, 1, 32, 33, 1]).slice(3);
  t.true(first > 1 && first <= 2, `${first}`);
  t.deepEqual([second, more], [2 * first, []]);
});

test('regression: a call that is refused after each stall retries at other times in each rest', (t) => {
  const firstDelaysMs = delaysAfter(Array.from({ length: 16 }, () => 1_000));
  const eighths = new Set(firstDelaysMs.map((delayMs) => Math.ceil(8 * Math.log2(delayMs))));
  t.deepEqual([...eighths].toSorted(), [1, 2, 3, 4, 5, 6, 7, 8]);
});
