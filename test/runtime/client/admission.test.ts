/** Tests the bound on the pending calls of one client. Each test decides when a call completes. */
import { getEventListeners } from 'node:events';
import { setImmediate } from 'node:timers/promises';
import test from 'ava';
import { ElectorateError } from '../../../src/base/errors.js';
import { maxLaneBytes } from '../../../src/base/limits.js';
import { Admission } from '../../../src/runtime/client/admission.js';

const refused = { code: 'mailboxFull' };

/** Two calls may run, and by default two more may wait. */
function client(maxPending = 4) {
  const admission = new Admission(
    { maxRunning: 2, maxPending },
    () => new ElectorateError('mailboxFull', 'full'),
  );
  const started: string[] = [];
  const running: ((error?: Error) => void)[] = [];
  const call = (name: string, bytes = 0, signal?: AbortSignal): Promise<string> =>
    admission.run(bytes, signal, async () => {
      started.push(name);
      const error = await new Promise<Error | undefined>((resolve) => running.push(resolve));
      if (error !== undefined) throw error;
      return name;
    });
  return {
    started,
    call,
    async fill(): Promise<void> {
      for (const name of 'abcd') void call(name);
      await setImmediate();
    },
    /** Completes the oldest running call. */
    async finish(error?: Error): Promise<void> {
      running.shift()?.(error);
      await setImmediate();
    },
  };
}

test('calls beyond the running ones start in order, whether earlier ones succeed or fail', async (t) => {
  const { call, finish, started } = client();
  const outcomes = Promise.allSettled([...'abcd'].map((name) => call(name)));
  t.is(started.join(''), 'ab');
  const reason = new Error('no');
  await finish(reason);
  t.is(started.join(''), 'abc');
  for (const error of [undefined, undefined, reason]) await finish(error);
  t.deepEqual(await outcomes, [
    { status: 'rejected', reason },
    { status: 'fulfilled', value: 'b' },
    { status: 'fulfilled', value: 'c' },
    { status: 'rejected', reason },
  ]);
});

test('a call beyond the bound is refused without being started, until another completes', async (t) => {
  const { call, fill, finish, started } = client();
  await fill();
  await t.throwsAsync(call('x'), refused);
  await finish();
  void call('e');
  await t.throwsAsync(call('y'), refused);
  for (let left = 4; left > 0; left -= 1) await finish();
  t.is(started.join(''), 'abcde');
});

test('after a refusal the queue stays short, until the load has fallen', async (t) => {
  const { call, finish, started } = client(6);
  const callInTurns = async (names: string): Promise<void> => {
    for (const name of names) {
      void call(name);
      await setImmediate();
    }
  };
  await callInTurns('abcdef');
  for (let left = 3; left > 0; left -= 1) {
    await t.throwsAsync(call('x'), refused);
    await finish();
  }
  await callInTurns('g');
  await t.throwsAsync(call('x'), refused);
  for (let left = 4; left > 0; left -= 1) await finish();
  await callInTurns('hijklm');
  for (let left = 6; left > 0; left -= 1) await finish();
  t.is(started.join(''), 'abcdefghijklm');
});

test('one burst may exceed the bound, but calls of a later event loop iteration may not', async (t) => {
  const { call, finish } = client();
  const names = [...'abcdefgh'];
  const burst = Promise.all(names.map((name) => call(name)));
  await setImmediate();
  await t.throwsAsync(call('x'), refused);
  for (const _ of names) await finish();
  t.deepEqual(await burst, names);
});

test('not even a burst may exceed the bound on bytes', async (t) => {
  const { call, finish, started } = client();
  for (const name of 'abcd') void call(name, maxLaneBytes / 4);
  await t.throwsAsync(call('x', 1), refused);
  await finish();
  void call('e', maxLaneBytes / 4);
  for (let left = 4; left > 0; left -= 1) await finish();
  t.is(started.join(''), 'abcde');
});

test('a caller that retries a refusal at once does not block the event loop', async (t) => {
  const { call, fill } = client();
  await fill();
  let hasTurned = false;
  void setImmediate().then(() => (hasTurned = true));
  await t.throwsAsync(call('x'), refused);
  t.true(hasTurned);
});

test('a caller that awaits each call keeps its place beside a flood', async (t) => {
  const { call, finish, started } = client();
  const polite = (async () => {
    for (let left = 5; left > 0; left -= 1) await call('polite');
  })();
  for (const name of 'abc') void call(name);
  await setImmediate();
  let refusals = 0;
  for (let round = 0; round < 17; round += 1) {
    for (let flood = 0; flood < 10; flood += 1) call('flood').catch(() => (refusals += 1));
    await finish();
  }
  t.is(started.filter((name) => name === 'polite').length, 5);
  t.true(refusals > 100);
  await polite;
});

test('an aborted call leaves the queue without being started, and frees its place', async (t) => {
  const { call, finish, started } = client();
  const aborted = new AbortController();
  const kept = new AbortController();
  for (const name of 'ab') void call(name);
  const waiting = call('x', maxLaneBytes, aborted.signal);
  void call('c', 0, kept.signal);
  await setImmediate();
  const reason = new Error('enough');
  aborted.abort(reason);
  await t.throwsAsync(waiting, { is: reason });
  void call('d', maxLaneBytes);
  await t.throwsAsync(call('y', 0, aborted.signal), { is: reason }, 'and not as an overload');
  for (let left = 4; left > 0; left -= 1) await finish();
  t.is(started.join(''), 'abcd');
  t.is(getEventListeners(kept.signal, 'abort').length, 0);
});

test('regression: large values run a few at a time, so that no thread copies them all at once', async (t) => {
  const { call, finish, started } = client();
  void call('a', 3_000_000);
  for (const name of 'bc') void call(name);
  t.is(started.join(''), 'a');
  await finish();
  t.is(started.join(''), 'abc');
});
