import test from 'ava';
import { WriteOutage } from '../../../src/lab/client/write-outage.js';

test('regression: a pause before or after a fault is not the write outage of that fault', async (t) => {
  let nowMs = 0;
  const outage = new WriteOutage(() => nowMs);
  const write = async (ms: number, term: number): Promise<void> => {
    const sent = outage.watch(Promise.resolve({ term }));
    nowMs += ms;
    await sent;
  };
  await write(900, 1);
  outage.expect(1);
  await write(800, 1);
  const faultMs = nowMs + 1;
  await write(5, 1);
  await t.throwsAsync(outage.watch(Promise.reject(new Error('refused'))));
  // No write is pending in this time.
  nowMs += 700;
  await write(150, 2);
  await write(600, 2);
  t.is(outage.longestMs(faultMs), 150);
});
