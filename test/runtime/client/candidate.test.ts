/** Tests where a client sends its proposals while a node campaigns. The nodes are stubs on this thread. */
import { EventEmitter, once } from 'node:events';
import { setImmediate } from 'node:timers/promises';
import { MessageChannel } from 'node:worker_threads';
import test, { type ExecutionContext } from 'ava';
import type { Mail } from '../../../src/runtime/actor/mail.js';
import type { NodeEvent } from '../../../src/runtime/actor/node-events.js';
import { KeepAlive } from '../../../src/runtime/client/keep-alive.js';
import { Nodes } from '../../../src/runtime/client/nodes.js';
import { resolveClusterOptions, type ClusterOptions } from '../../../src/base/options/cluster-options.js';
import { asLogIndex, asNodeId, asTerm } from '../../../src/raft/brands.js';
import type { Proposal } from '../../../src/raft/log.js';
import type { Reply } from '../../../src/runtime/actor/node-requests.js';
import { SteppedLoop } from '../actor/stepped-loop.js';
import { controlOn } from '../actor/control-on-ports.js';

interface Received {
  readonly node: string;
  readonly proposal: Proposal;
  reply(reply: Reply): void;
}

const committed = { type: 'committed', index: asLogIndex(1), term: asTerm(1), result: null } as const;

/** Creates the client of replica b, or of a cluster, with one command pending at the leader a. */
async function withPendingCommand(t: ExecutionContext, localId: string | null, options: ClusterOptions = {}) {
  const keepAlive = new KeepAlive({ ref: () => {}, unref: () => {} });
  const loop = new SteppedLoop();
  const nodes = new Nodes(
    resolveClusterOptions(options),
    keepAlive,
    localId === null ? null : asNodeId(localId),
    loop.platform,
  );
  t.teardown(() => nodes.close());
  const arrivals = new EventEmitter();
  for (const node of ['a', 'b'].map(asNodeId)) {
    const control = new MessageChannel();
    const requests = new MessageChannel();
    const events = new MessageChannel();
    const enqueue = (mail: Extract<Mail, { type: 'propose' }>): null => {
      for (const { requestId, proposal } of mail.requests)
        arrivals.emit('proposal', {
          node,
          proposal,
          reply: (reply: Reply) => stub.reply(requestId, reply),
        });
      return null;
    };
    const ports = { controlPort: control.port2, requestPort: requests.port2 };
    const stub = controlOn(loop, ports, { enqueue } as never);
    const ends = { controlPort: control.port1, requestPort: requests.port1, eventPort: events.port1 };
    nodes.add({ node, incarnation: 1, ...ends }, () => {});
  }
  const next = async (): Promise<Received> => (await once(arrivals, 'proposal'))[0] as Received;
  const publish = (event: object): void => nodes.publish([{ incarnation: 1, ...event } as NodeEvent]);
  publish({ type: 'ready', node: 'a', term: 5 });
  const result = nodes.toLeader.propose('x', {});
  // The first proposal opens the session.
  (await next()).reply(committed);
  const campaign = (phase: string, term: number): void =>
    publish({ type: 'roundOpened', node: 'b', phase, term });
  return { result, pending: await next(), next, campaign, loop };
}

test("a replica's candidate gets the pending commands, with their tickets, before it is elected", async (t) => {
  const { result, pending, next, campaign } = await withPendingCommand(t, 'b');
  campaign('vote', 6);
  const moved = await next();
  t.like(moved, { node: 'b', proposal: pending.proposal });
  moved.reply({ ...committed, index: asLogIndex(3) });
  t.like(await result, { index: 3 });
});

test('a command returns to the leader if the candidate loses', async (t) => {
  const { result, pending, next, campaign } = await withPendingCommand(t, 'b');
  campaign('vote', 6);
  (await next()).reply({ type: 'notLeader', leaderId: null });
  const returned = await next();
  t.like(returned, { node: 'a', proposal: pending.proposal });
  returned.reply(committed);
  await result;
});

test('candidacies that keep failing do not extend the wait for a leader', async (t) => {
  const { result, pending, next, campaign, loop } = await withPendingCommand(t, 'b', {
    electionTimeoutMs: 5,
    heartbeatMs: 1,
  });
  const failure = result.then(
    () => null,
    (error: unknown) => error,
  );
  const refusal = { type: 'notLeader', leaderId: null } as const;
  pending.reply({ type: 'outcomeUnknown' });
  (await next()).reply(refusal);
  // The wait ends after 100 election timeouts, which are 50 of these candidacies.
  for (let term = 6; term < 66; term += 1) {
    // The reply takes one turn to leave the stub, and one to reach the client.
    for (const _ of ['sent', 'received']) await setImmediate();
    loop.advance(10);
    campaign('vote', term);
    const outcome = await Promise.race([failure, next().then((moved) => moved.reply(refusal))]);
    if (outcome !== undefined) return void t.like(outcome, { code: 'outcomeUnknown' });
  }
  t.fail('the wait has no end');
});

for (const [what, localId, phase, term] of [
  ['a pre-vote', 'b', 'preVote', 6],
  ['a candidacy in a term that has a leader', 'b', 'vote', 5],
  ['a candidacy in a cluster, whose callers may not retry,', null, 'vote', 6],
] as const)
  test(`${what} leaves a command with the leader`, async (t) => {
    const { result, pending, next, campaign } = await withPendingCommand(t, localId);
    campaign(phase, term);
    pending.reply(committed);
    t.like(await Promise.race([result, next()]), { index: 1 });
  });
