/** Nodes keep only those results of `apply` that a client may still ask for, and clients ask for few at a time. */
import test from 'ava';
import { Cluster } from '../../src/index.js';
import { MachineThread } from '../../src/machine/machine-thread.js';
import { digestOf } from '../../src/machine/outcomes.js';
import { Sessions } from '../../src/machine/sessions.js';
import { asLogIndex } from '../../src/raft/brands.js';
import type LargeResults from '../state-machines/large-results.js';
import { command } from '../raft/harness.js';

const stateMachine = new URL('../state-machines/large-results.js', import.meta.url);

test('only awaited results and errors leave the thread of the state machine', async (t) => {
  const machine = new MachineThread(stateMachine.href, 'n1');
  t.teardown(() => machine.close());
  const entries = [600_000, 2, -600_000].map((length, at) => command(1, at + 1, length));
  t.deepEqual(await machine.apply(entries, [2, 2]), [
    digestOf(1, JSON.stringify('é'.repeat(600_000))),
    '"éé"',
    digestOf(3, { error: '' }),
  ]);
});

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
