/** Tests how a session client proposes commands and interprets the replies. */
import test from 'ava';
import { SessionClient } from '../../../src/runtime/client/session-client.js';
import { ElectorateError, type ErrorCode, type ErrorDetails } from '../../../src/base/errors.js';
import { asLogIndex, asTerm } from '../../../src/raft/brands.js';
import type { Proposal } from '../../../src/raft/log.js';

interface Attempt {
  readonly proposal: Proposal;
  readonly isRetry: boolean;
  commit(): void;
  fail(code: ErrorCode, details?: ErrorDetails): void;
}

/** A client whose attempts are each resolved by the test. */
class Asked {
  readonly client: SessionClient;
  readonly #attempts: Attempt[] = [];
  readonly #waiting: ((attempt: Attempt) => void)[] = [];
  #index = 0;

  constructor() {
    this.client = new SessionClient(
      (proposal, { signal }, isRetry) =>
        new Promise((resolve, reject) => {
          this.#index += 1;
          const index = asLogIndex(this.#index);
          signal?.addEventListener('abort', () => reject(signal.reason));
          const attempt: Attempt = {
            proposal,
            isRetry,
            commit: () => resolve({ index, term: asTerm(1), result: proposal }),
            fail: (code, details = {}) => reject(new ElectorateError(code, 'No', { details })),
          };
          const next = this.#waiting.shift();
          if (next === undefined) this.#attempts.push(attempt);
          else next(attempt);
        }),
    );
  }

  async next(): Promise<Attempt> {
    return this.#attempts.shift() ?? (await new Promise((resolve) => this.#waiting.push(resolve)));
  }
}

function ticketOf({ proposal }: Attempt): unknown {
  return proposal.type === 'command' ? proposal.ticket : proposal.type;
}

test('all callers share one session, and each command carries the lowest unacknowledged sequence number', async (t) => {
  const asked = new Asked();
  const calls = ['1', '2', '3'].map((json) => asked.client.propose(json, {}));
  (await asked.next()).commit();
  const attempts = [await asked.next(), await asked.next(), await asked.next()];
  t.deepEqual(
    attempts.map(ticketOf),
    [1, 2, 3].map((number) => ({ session: 1, number, unanswered: 1 })),
  );
  attempts[1]?.commit();
  await calls[1];
  void asked.client.propose('4', {});
  t.deepEqual(ticketOf(await asked.next()), { session: 1, number: 4, unanswered: 1 });
  attempts[0]?.commit();
  await calls[0];
  void asked.client.propose('5', {});
  t.deepEqual(ticketOf(await asked.next()), { session: 1, number: 5, unanswered: 3 });
});

test('when the caller that began to open the session aborts, the attempt goes on for the next caller', async (t) => {
  const asked = new Asked();
  const caller = new AbortController();
  const first = t.throwsAsync(asked.client.propose('1', { signal: caller.signal }));
  const second = asked.client.propose('2', {});
  const opening = await asked.next();
  const reason = new Error('enough');
  caller.abort(reason);
  t.is(await first, reason);
  opening.commit();
  const command = await asked.next();
  t.deepEqual(ticketOf(command), { session: 1, number: 1, unanswered: 1 });
  command.commit();
  t.like(await second, { result: { json: '2' } });
});

test('when all callers abort, the attempt to open a session ends, and a later caller begins another', async (t) => {
  const asked = new Asked();
  const caller = new AbortController();
  const calls = ['1', '2'].map((json) =>
    t.throwsAsync(asked.client.propose(json, { signal: caller.signal })),
  );
  await asked.next();
  caller.abort(new Error('enough'));
  await Promise.all(calls);
  void asked.client.propose('3', {});
  t.is(ticketOf(await asked.next()), 'session');
});

test('a command with an unknown outcome is retried with the same sequence number', async (t) => {
  const asked = new Asked();
  const call = asked.client.propose('1', {});
  (await asked.next()).commit();
  const first = await asked.next();
  first.fail('outcomeUnknown');
  const second = await asked.next();
  t.deepEqual([first.isRetry, second.isRetry], [false, true]);
  t.deepEqual(second.proposal, first.proposal);
  second.commit();
  await call;
});

test('a rejected first attempt and a state machine error are final, but a rejected retry is not', async (t) => {
  const asked = new Asked();
  const outcomeOf = async (...codes: ErrorCode[]): Promise<string | undefined> => {
    const error = t.throwsAsync<ElectorateError>(asked.client.propose('1', {}));
    for (const code of codes) (await asked.next()).fail(code);
    return (await error)?.code;
  };
  const opens = asked.client.propose('0', {});
  (await asked.next()).commit();
  (await asked.next()).commit();
  await opens;
  t.is(await outcomeOf('clusterStopped'), 'clusterStopped');
  t.is(await outcomeOf('outcomeUnknown', 'clusterStopped'), 'outcomeUnknown');
  t.is(await outcomeOf('commandFailed'), 'commandFailed');
  t.is(await outcomeOf('outcomeUnknown', 'commandFailed'), 'commandFailed');
});

test('a command of an expired session moves to a new session unless it could be applied twice', async (t) => {
  const asked = new Asked();
  const expired = { sessionExpired: true };
  const call = asked.client.propose('1', {});
  (await asked.next()).commit();
  (await asked.next()).fail('outcomeUnknown', expired);
  t.is(ticketOf(await asked.next().then((opening) => (opening.commit(), opening))), 'session');
  const first = await asked.next();
  t.deepEqual(ticketOf(first), { session: 3, number: 1, unanswered: 1 });
  first.fail('outcomeUnknown');
  (await asked.next()).fail('outcomeUnknown', expired);
  await t.throwsAsync(call, { code: 'outcomeUnknown' });
  void asked.client.propose('2', {});
  t.is(ticketOf(await asked.next()), 'session', 'the next command opens another one');
});

for (const ended of ['session', 'command'] as const) {
  test(`a ${ended} that its caller aborts is not retried, whatever the abort reason`, async (t) => {
    const caller = new AbortController();
    let attempts = 0;
    const client = new SessionClient(async ({ type }, { signal }) => {
      if (type !== ended) return { index: asLogIndex(1), term: asTerm(1), result: undefined };
      attempts += 1;
      if (attempts > 3) throw new Error('it would go on for ever');
      // This happens when one call fails and aborts the others with its error.
      caller.abort(new ElectorateError('outcomeUnknown', 'Another one failed'));
      signal?.throwIfAborted();
      throw new Error('not aborted');
    });
    await t.throwsAsync(client.propose('1', { signal: caller.signal }), { code: 'outcomeUnknown' });
    t.is(attempts, 1);
  });
}

test('regression: one failed attempt to open the session ends all its callers, not one of them', async (t) => {
  let attempts = 0;
  const client = new SessionClient(async () => {
    attempts += 1;
    throw new ElectorateError('clusterStopped', 'No');
  });
  const calls = Array.from({ length: 100 }, () => client.propose('1', {}));
  await Promise.all(calls.map((call) => t.throwsAsync(call, { code: 'clusterStopped' })));
  t.is(attempts, 1);
});
