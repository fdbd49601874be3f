/** Tests the load generators in virtual time. */
import test, { type ExecutionContext } from 'ava';
import { ElectorateError } from '../../../../src/base/errors.js';
import { after, callAgain, callSteadily } from '../../../../src/lab/client/call-loops.js';
import { FakeLoop } from '../../../runtime/actor/fake-loop.js';

/** Returns a clock that advances by a millisecond in each turn of the event loop, until the test ends. */
function startClock(t: ExecutionContext) {
  const loop = new FakeLoop();
  const tick = (): void => {
    loop.advance(1);
    next = setImmediate(tick);
  };
  let next = setImmediate(tick);
  t.teardown(() => clearImmediate(next));
  return {
    nowMs: () => loop.nowMs(),
    sleep: (ms: number) => new Promise<void>((resolve) => void loop.after(ms, resolve)),
    stall: (ms: number) => loop.stall(ms),
  };
}

const fail = (): Promise<void> => Promise.reject(new ElectorateError('commandFailed', 'no'));

test('each client calls again as soon as it gets a reply, and every call is counted', async (t) => {
  const clock = startClock(t);
  const underWay = new Set<number>();
  let calls = 0;
  const { ms, perSecond } = await callAgain(
    3,
    async (client) => {
      t.false(underWay.has(client), 'one at a time');
      underWay.add(client);
      calls += 1;
      await new Promise(setImmediate);
      underWay.delete(client);
    },
    () => calls >= 30,
    clock,
  );
  t.is(underWay.size, 0, 'none is left unanswered');
  t.is(ms.count, calls);
  t.true(perSecond > 0);
});

test('at a fixed rate, calls continue without replies, and latency counts from the scheduled time', async (t) => {
  const clock = startClock(t);
  let made = 0;
  const waiting: (() => void)[] = [];
  const call = async (client: number): Promise<void> => {
    t.is(client, made % 3, 'they take turns');
    made += 1;
    const answered = new Promise<void>((resolve) => waiting.push(resolve));
    if (made >= 20) for (const answer of waiting) answer();
    await answered;
  };
  const { ms } = await callSteadily(1000, 3, call, () => made >= 20, clock);
  t.is(ms.count, made);
  // The first of them was due 19 ms before the last.
  t.like(ms, { min: 0, max: 19 });
  let asked = 0;
  await t.throwsAsync(
    callSteadily(1000, 1, fail, () => (asked += 1) > 9, clock),
    { code: 'commandFailed' },
  );
});

test('a call to a full mailbox is retried and counts as latency, and any other error is reported', async (t) => {
  const clock = startClock(t);
  let refusals = 5;
  let done = false;
  const call = async (): Promise<void> => {
    refusals -= 1;
    if (refusals >= 0) throw new ElectorateError('mailboxFull', 'full');
    done = true;
  };
  const { ms, longestGapMs } = await callAgain(1, call, () => done, clock);
  t.is(ms.count, 1);
  // Each rejection costs 1 ms.
  t.deepEqual([ms.min, longestGapMs], [5, 5]);
  await t.throwsAsync(
    callAgain(2, fail, () => false, clock),
    { code: 'commandFailed' },
  );
});

test('at a fixed rate a refused call is counted once and not retried', async (t) => {
  const clock = startClock(t);
  let made = 0;
  const call = async (): Promise<void> => {
    made += 1;
    if (made % 4 !== 1) throw new ElectorateError('mailboxFull', 'full');
  };
  const { ms, refusedMs, offeredPerSecond = 0 } = await callSteadily(1000, 1, call, () => made >= 20, clock);
  t.is(ms.count, Math.ceil(made / 4));
  t.is(refusedMs?.count, made - ms.count);
  t.true(offeredPerSecond > 0 && offeredPerSecond < 1000.001, `${offeredPerSecond}`);
  t.deepEqual(
    Object.keys(await callSteadily(1000, 1, async () => {}, after(5, clock), clock)).includes('refusedMs'),
    false,
  );
});

test('a load generator that cannot keep up stops, and reports the rate that it reached', async (t) => {
  const clock = startClock(t);
  // Sending a request takes 1 ms.
  const call = async (): Promise<void> => clock.stall(1);
  const { offeredPerSecond = Infinity } = await callSteadily(1e12, 1, call, after(5, clock), clock);
  t.true(offeredPerSecond > 900 && offeredPerSecond <= 1000, `${offeredPerSecond}`);
});

test('at a fixed rate no more calls are made once one has failed', async (t) => {
  const clock = startClock(t);
  const isOver = after(10_000, clock);
  const stopped = new Error('The cluster was stopped');
  await t.throwsAsync(
    callSteadily(1000, 1, () => Promise.reject(stopped), isOver, clock),
    { is: stopped },
  );
  t.false(isOver());
});

test('regression: at a fixed rate, a long latency does not lower the rate, and a backlog does', async (t) => {
  const clock = startClock(t);
  const far = await callSteadily(100, 1, () => clock.sleep(1500), after(500, clock), clock);
  // The replies span 2 s, so counting all of that time would give a quarter of the rate.
  t.true(far.perSecond > 0.5 * (far.offeredPerSecond ?? Infinity), JSON.stringify(far));
  let queue = Promise.resolve();
  const slow = await callSteadily(
    100,
    1,
    () => (queue = queue.then(() => clock.sleep(30))),
    after(200, clock),
    clock,
  );
  t.true(slow.perSecond < 50, `${slow.perSecond}`);
});

test('at a fixed rate, one slow reply at the end is no backlog', async (t) => {
  const clock = startClock(t);
  let made = 0;
  const waiting: (() => void)[] = [];
  // The first eleven requests complete together, so their latency falls from 500 ms to 0.
  const call = async (): Promise<void> => {
    made += 1;
    if (made > 11) return await clock.sleep(made === 12 ? 1000 : 0);
    const answered = new Promise<void>((resolve) => waiting.push(resolve));
    if (made === 11) for (const answer of waiting) answer();
    return await answered;
  };
  const { perSecond, offeredPerSecond = 0 } = await callSteadily(20, 1, call, () => made >= 12, clock);
  t.is(perSecond, offeredPerSecond);
});

test('regression: at a low rate, the time between two requests is no gap', async (t) => {
  const clock = startClock(t);
  let made = 0;
  const call = async (): Promise<void> => void (made += 1);
  const { longestGapMs, ms } = await callSteadily(2, 1, call, () => made >= 2, clock);
  t.true(ms.count >= 2);
  t.true(longestGapMs <= ms.max, `${longestGapMs}`);
});

test('regression: a stall that outlasts the whole duration still gives one sample for each client', async (t) => {
  const clock = startClock(t);
  const { ms } = await callAgain(
    3,
    () => Promise.resolve(),
    () => true,
    clock,
  );
  t.is(ms.count, 3);
});
