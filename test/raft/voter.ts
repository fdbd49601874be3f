/** Sets up a voter and reads its replies, for the tests of pre-votes and votes. */
import type { ExecutionContext } from 'ava';
import type { Phase } from '../../src/raft/events.js';
import type { PreVoteReply, RefusalReason, VoteReply } from '../../src/raft/messages.js';
import { leader, type TestNode } from './harness.js';
import type { Outcome } from './outcome.js';
import { at } from './setup.js';

export function replyTo(outcome: Outcome): PreVoteReply | VoteReply {
  const [reply, ...more] = [...outcome.all('preVoteReply'), ...outcome.all('voteReply')];
  if (reply === undefined || more.length > 0) throw new Error('one reply to each request');
  return reply;
}

export function reasonFor(outcome: Outcome): RefusalReason | null {
  return replyTo(outcome).reason;
}

export function refusal(phase: Phase, node: TestNode, from: string, term: number): RefusalReason | null {
  return reasonFor(node.peer(from).asks(phase, { term, lastLog: at(0, 0) }));
}

/** Asserts that `act` leaves the node's state unchanged. */
export function changesNothing(t: ExecutionContext, node: TestNode, act: () => Outcome): Outcome {
  const before = node.snapshot();
  const outcome = act();
  t.deepEqual({ ...node.snapshot(), staleCandidates: [] }, before);
  t.deepEqual(outcome.timers, []);
  t.deepEqual(outcome.writes, []);
  return outcome;
}

/** A leader of three in term 1 whose last reply from n2 came at its election, `silentMs` ago. */
export function leaderReplied(silentMs: number, setup: Parameters<typeof leader>[0] = {}): TestNode {
  const node = leader(setup);
  const request = node.effects
    .flatMap((effect) =>
      effect.type === 'send' && effect.message.type === 'appendEntries' ? [effect.message] : [],
    )
    .find(({ to }) => to === 'n2');
  if (request === undefined) throw new Error('n2 was sent nothing');
  node.peer('n2').repliesToAppend(request);
  node.advance(silentMs);
  return node;
}
