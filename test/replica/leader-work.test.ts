/** What a replica's loops and callbacks report as its willingness. */
import test from 'ava';
import { realImmediate } from '../../src/base/time/real-timers.js';
import type { ServiceLease } from '../../src/runtime/lease/service-lease.js';
import { asTerm } from '../../src/raft/brands.js';
import { LeaderWork } from '../../src/replica/leader-work.js';

function start() {
  const wills: string[] = [];
  const ignored: string[] = [];
  const work = new LeaderWork(
    { current: null } as ServiceLease,
    (will) => wills.push(will),
    async () => {},
    (_, reason) => ignored.push(reason),
  );
  const end = new AbortController();
  const reported = async (): Promise<string[]> => {
    work.notify();
    await realImmediate();
    return wills;
  };
  return {
    work,
    end,
    ignored,
    reported,
    mandate: {
      term: asTerm(1),
      signal: end.signal,
      isCurrent: () => true,
      propose: () => Promise.reject(new Error('unused')),
    },
  };
}

test('a replica stays willing if one of two loops ends, until the other holds only an ended mandate', async (t) => {
  const { work, end, mandate, reported } = start();
  work.openLoop(true).mandate = mandate;
  work.openLoop(true)[Symbol.dispose]();
  t.deepEqual(await reported(), ['willing']);
  end.abort();
  t.deepEqual(await reported(), ['willing', 'unwilling']);
});

test('a replica with two jobs is unwilling from the failure of one until its restart', async (t) => {
  const { work, mandate, reported } = start();
  work.openLoop(true);
  {
    using _ = work.openLoop(true);
    await t.throwsAsync(work.work(mandate, () => Promise.reject(new Error('failed'))));
  }
  t.deepEqual(await reported(), ['willing', 'unwilling']);
  work.openLoop(true);
  t.deepEqual(await reported(), ['willing', 'unwilling', 'willing']);
});

for (const [hasBody, state] of [
  [true, 'overdue'],
  [false, 'ended'],
] as const)
  test(`a mandate that ${hasBody ? 'a loop' : 'a caller of next()'} holds after its term is ${state}`, (t) => {
    const { work, end, mandate } = start();
    work.openLoop(hasBody).mandate = mandate;
    t.like(work.status, { state: 'running', isRunning: true, unwilling: null });
    end.abort();
    t.like(work.status, { state, isRunning: false });
    t.not(work.status.unwilling, null);
  });

class APIUserAbortError extends Error {}
class Derived extends APIUserAbortError {}
const errorWith = (fields: object): Error => Object.assign(new Error('failed'), fields);
const cyclic = new Error('failed');
cyclic.cause = cyclic;

for (const [kind, error, isIgnored] of [
  ['the name CanceledError', errorWith({ name: 'CanceledError' }), true],
  ['the code ERR_ABORTED', errorWith({ code: 'ERR_ABORTED' }), true],
  ['the class APIUserAbortError', new APIUserAbortError(), true],
  ['a subclass of it', new Derived(), true],
  ['a plain object as a cause', errorWith({ cause: { code: 'ECANCEL' } }), true],
  ['the code of PostgreSQL', errorWith({ code: '57014' }), true],
  ['the code of gRPC', errorWith({ code: 1, message: '1 CANCELLED: Cancelled on client' }), true],
  ['an aborted response body', errorWith({ code: 'ECONNRESET', message: 'aborted' }), true],
  ['a reset connection', errorWith({ code: 'ECONNRESET' }), false],
  ['an aggregate of aborts', new AggregateError([new Derived()]), true],
  ['a mixed aggregate', new AggregateError([new Derived(), cyclic]), false],
  ['an empty aggregate', new AggregateError([]), false],
  ['the exit code 1', errorWith({ code: 1, message: 'Command failed: cancel-orders' }), false],
  ['a message alone', new Error('current transaction is aborted'), false],
  ['a cycle of causes', cyclic, false],
  ['an object without a prototype', Object.create(null) as object, false],
  ['null', null, false],
] as const)
  test(`regression: ${kind} fails a callback ${isIgnored ? 'only before' : 'even after'} its signal aborts`, async (t) => {
    const { work, end, mandate } = start();
    const run = () => work.work(mandate, () => Promise.reject(error)).catch((thrown: unknown) => thrown);
    t.is(await run(), error);
    end.abort();
    t.is(await run(), isIgnored ? undefined : error);
  });

const reason = new Error('deposed');
const timedOut = errorWith({ name: 'AxiosError', code: 'ECONNABORTED' });
const timedOutText = 'AxiosError: ECONNABORTED: failed';

for (const [kind, error, text] of [
  ['the reason', reason, null],
  ['a wrapped reason', errorWith({ cause: errorWith({ name: 'AbortError', cause: reason }) }), null],
  ['an aggregate of the reason', new AggregateError([reason, errorWith({ cause: reason })]), null],
  ['the AbortError of the AWS SDK', errorWith({ name: 'AbortError' }), null],
  ['the AbortError of got', errorWith({ name: 'AbortError', code: 'ERR_ABORTED', cause: {} }), null],
  ['the CanceledError of axios', errorWith({ name: 'CanceledError', code: 'ERR_CANCELED' }), null],
  ['a wrapped abort error that only its class names', errorWith({ cause: new Derived() }), null],
  [
    'the AbortError of a timeout',
    errorWith({ name: 'AbortError', cause: errorWith({ name: 'TimeoutError' }) }),
    'AbortError: failed (caused by TimeoutError: failed)',
  ],
  ['an aborted transaction', errorWith({ name: 'TransactionAbortError' }), 'TransactionAbortError: failed'],
  ['the code of PostgreSQL', errorWith({ code: '57014' }), 'Error: 57014: failed'],
  ['an axios timeout', timedOut, timedOutText],
  [
    'a failed condition',
    errorWith({ name: 'TransactionCanceledException' }),
    'TransactionCanceledException: failed',
  ],
  ['a plain object', { code: 'ECANCEL', password: 'secret' }, 'ECANCEL'],
  ['a cycle of causes', new Derived('x', { cause: cyclic }), 'Derived: x (caused by Error: failed)'],
  [
    'a timeout beside the reason',
    new AggregateError([reason, timedOut]),
    `AggregateError (caused by Error: deposed; ${timedOutText})`,
  ],
] as const)
  test(`regression: ignoring ${kind} is ${text === null ? 'silent' : 'reported each time'}, and no failure`, async (t) => {
    const { work, end, mandate, ignored, reported } = start();
    work.openLoop(true);
    const before = work.status;
    end.abort(reason);
    for (let run = 0; run < 20; run++) await work.work(mandate, () => Promise.reject(error));
    t.deepEqual(ignored, text === null ? [] : Array<string>(20).fill(text));
    t.deepEqual(work.status, text === null ? before : { ...before, ignored: { count: 20, lastError: text } });
    t.deepEqual(await reported(), ['willing']);
  });
