/** How many proposals run at a time, given the size of their results. */
import { setImmediate } from 'node:timers/promises';
import test from 'ava';
import { ElectorateError } from '../../../src/base/errors.js';
import { Admission } from '../../../src/runtime/client/admission.js';
import { ResultWindow } from '../../../src/runtime/client/result-window.js';

function client() {
  const clock = { nowMs: 0 };
  const admission = new Admission(
    { maxRunning: 2048, maxPending: 10_000, window: new ResultWindow(() => clock.nowMs) },
    () => new ElectorateError('mailboxFull', 'full'),
  );
  const running: (() => void)[] = [];
  const propose = (count: number): void => {
    for (let at = 0; at < count; at += 1)
      void admission.run(0, undefined, () => new Promise<void>((resolve) => running.push(resolve)));
  };
  /** Completes a burst, and returns the number of proposals in each round trip. */
  const burst = async (count: number, length: number): Promise<number[]> => {
    const rounds: number[] = [];
    propose(count);
    while (running.length > 0) {
      rounds.push(running.length);
      for (const resolve of running.splice(0)) {
        admission.recordResult(length);
        resolve();
      }
      await setImmediate();
    }
    return rounds;
  };
  return { admission, burst, clock, propose, running };
}

test('proposals with small results reach full concurrency in two round trips, and keep it', async (t) => {
  const { burst } = client();
  t.deepEqual(await burst(3000, 10), [32, 256, 2048, 664]);
  t.deepEqual(await burst(2000, 0), [2000]);
});

test('the larger their results are, the fewer proposals run', async (t) => {
  t.deepEqual(await client().burst(160, 2 ** 16), [32, 64, 64]);
  t.deepEqual(await client().burst(40, 2 ** 20), [32, 4, 4]);
  t.deepEqual(await client().burst(34, 2 ** 28), [32, 1, 1]);
});

test('the window recovers after a large result', async (t) => {
  const { burst } = client();
  await burst(1, 2 ** 20);
  t.true((await burst(6000, 10)).includes(2048));
});

test('neither sequential proposals nor a past burst open the window for large results', async (t) => {
  const { burst, clock } = client();
  await burst(1000, 10);
  for (; clock.nowMs < 500; clock.nowMs += 10) await burst(1, 10);
  t.deepEqual(await burst(40, 2 ** 20), [32, 4, 4]);
});

test('a lifted window holds no proposal back until the next result', async (t) => {
  const { admission, burst, propose, running } = client();
  propose(100);
  admission.liftWindow();
  t.is(running.length, 100);
  await burst(0, 2 ** 20);
  t.deepEqual(await burst(8, 2 ** 20), [4, 4]);
});

test('a new proposal does not overtake waiting ones when the window grows', (t) => {
  const { admission, propose, running } = client();
  propose(40);
  admission.recordResult(10);
  propose(1);
  t.is(running.length, 32);
});
