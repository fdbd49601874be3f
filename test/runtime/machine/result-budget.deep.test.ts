/** Nodes keep only those results of `apply` that a client may still ask for, and clients ask for few at a time. */
import test from 'ava';
import { Cluster } from '../../../src/index.js';
import { Sessions } from '../../../src/runtime/machine/sessions.js';
import { asLogIndex } from '../../../src/raft/brands.js';
import type LargeResults from '../../state-machines/large-results.js';
import { fakeRealLimits } from '../../cluster/fake-limits.js';

const stateMachine = new URL('../../state-machines/large-results.js', import.meta.url);

test('a retry gets its large result unchanged, also from a snapshot', (t) => {
  const result = ` ${JSON.stringify('é😀\ud800\ufeff'.repeat(10_000))}`;
  const ticket = { session: asLogIndex(1), number: 2, unanswered: 2 };
  const sessions = new Sessions();
  sessions.open(1, 1);
  sessions.applyOnce({ ...ticket, number: 1, unanswered: 1 }, () => result);
  sessions.applyOnce(ticket, () => result);
  t.deepEqual(sessions.write(), [[1, 2, [[2, result]]]]);
  for (const each of [sessions, new Sessions(sessions.write())])
    t.is(
      each.applyOnce(ticket, () => 'again'),
      result,
    );
});

for (const [what, length] of [
  ['results', 200_000],
  ['errors', -100_000],
] as const)
  test.serial(`a burst of proposals with large ${what} leaves few of them in the session`, async (t) => {
    fakeRealLimits(t);
    await using cluster = await Cluster.start<LargeResults>({
      engine: 'simulation',
      seed: 1,
      nodes: 1,
      stateMachine,
    });
    const outcomes = await Promise.allSettled(Array.from({ length: 80 }, () => cluster.propose(length)));
    for (const outcome of outcomes)
      t.is(
        (outcome.status === 'fulfilled' ? outcome.value.result : outcome.reason.cause.message).length,
        Math.abs(length),
      );
    const cached = (await cluster.node('n1').log()).flatMap((entry) =>
      entry.type === 'command' && entry.ticket !== undefined
        ? [entry.ticket.number - entry.ticket.unanswered]
        : [],
    );
    t.is(cached.length, 80);
    t.true(Math.max(...cached) < 64, String(cached));
  });
