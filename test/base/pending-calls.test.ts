/** Every pending call settles exactly once and leaks nothing. */
import { getEventListeners } from 'node:events';
import { setImmediate } from 'node:timers/promises';
import test from 'ava';
import { PendingCalls } from '../../src/base/pending-calls.js';
import { ElectorateError } from '../../src/base/errors.js';

const gone = new ElectorateError('nodeDown', 'gone');
const never = new Promise<never>(() => undefined);

test('a result or an error passes through, whatever ends later', async (t) => {
  const lifeline = new PendingCalls();
  const { signal } = new AbortController();
  t.is(await lifeline.race(Promise.resolve(7), { signal }), 7);
  await t.throwsAsync(lifeline.race(Promise.reject(new Error('no')), { signal }), { message: 'no' });
  t.is(getEventListeners(signal, 'abort').length, 0);
  t.is(lifeline.size, 0);
  lifeline.end(gone);
});

test('closing rejects pending and later calls, and the first close wins', async (t) => {
  const lifeline = new PendingCalls();
  t.is(lifeline.ended, null);
  const racing = [lifeline.race(never), lifeline.race(never)];
  lifeline.end(gone);
  lifeline.end(new ElectorateError('clusterStopped', 'later'));
  for (const race of [...racing, lifeline.race(never)]) t.is(await t.throwsAsync(race), gone);
  t.is(lifeline.ended, gone);
});

test('each caller can choose its own error for a close', async (t) => {
  const lifeline = new PendingCalls();
  const race = lifeline.race(never, {
    onEnd: (cause) => new ElectorateError('outcomeUnknown', 'lost', { cause }),
  });
  lifeline.end(gone);
  await t.throwsAsync(race, { code: 'outcomeUnknown' });
});

test('a signal rejects with its own reason, before or during the race', async (t) => {
  const lifeline = new PendingCalls();
  const controller = new AbortController();
  const { signal } = controller;
  const race = lifeline.race(never, { signal });
  t.is(getEventListeners(signal, 'abort').length, 1);
  const reason = new Error('enough');
  controller.abort(reason);
  t.is(await t.throwsAsync(race), reason);
  t.is(await t.throwsAsync(lifeline.race(never, { signal })), reason);
  t.is(getEventListeners(signal, 'abort').length, 0);
});

test('calls that share a signal share one listener, because adding a listener takes linear time', async (t) => {
  const controller = new AbortController();
  const { signal } = controller;
  const calls = new PendingCalls();
  const racing = [calls.race(never, { signal }), calls.race(never, { signal })];
  await calls.race(Promise.resolve(), { signal });
  t.is(getEventListeners(signal, 'abort').length, 1);
  controller.abort(gone);
  for (const race of racing) await t.throwsAsync(race, { is: gone });
});

test.serial('one signal can abort a hundred calls without a listener leak warning', async (t) => {
  const warnings: string[] = [];
  const hear = ({ name }: Error): void => void warnings.push(name);
  process.on('warning', hear);
  const { signal } = new AbortController();
  const lifeline = new PendingCalls();
  const racing = Array.from({ length: 100 }, () => lifeline.race(never, { signal }));
  await setImmediate();
  process.off('warning', hear);
  t.deepEqual(warnings, []);
  lifeline.end(gone);
  await Promise.allSettled(racing);
});
