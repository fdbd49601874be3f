/** Keeps a node from colliding with a rival until it has heard a leader, and with it its rank. */
import { isQuorum } from '../ballot.js';
import type { NodeId } from '../brands.js';
import { otherVoters } from '../configuration.js';
import type { OpenRound, RaftState } from '../state.js';
import { expectedReplyMs } from './pacing.js';

function awaitsRank({ contact, options }: RaftState): boolean {
  return options.rules.rankedSuccessors && contact === null;
}

/**
 * Whether a replica abandons its own pre-vote after granting that of a rival. Replicas campaign while they connect, so
 * their pre-votes would all succeed at the same moment and split the vote. The lower id goes first, but only once, so
 * that a rival that cannot win does not suppress this node. The nodes of a cluster never yield: they are connected
 * before they begin, and a script must be able to stage a split vote.
 */
export function yieldsPreVote(state: RaftState, rival: NodeId): boolean {
  const { hasYielded, id, isReplica, round } = state;
  return isReplica && !hasYielded && round?.phase === 'preVote' && rival < id && awaitsRank(state);
}

/**
 * Returns how long a refused candidate waits for a rival that may have won. Until the winner's first heartbeat
 * arrives, its voters hold no lease and would grant the pre-vote that deposes it.
 */
export function waitForWinnerMs(state: RaftState, { ballot }: OpenRound): number {
  const { configuration, granted, refused } = ballot;
  const others = otherVoters(configuration, state.id).filter((id) => !granted.includes(id));
  return awaitsRank(state) && refused.length > 0 && isQuorum(configuration, others) ? rivalWaitMs(state) : 0;
}

/** Returns the time that a rival gets to win and to announce it. */
export function rivalWaitMs(state: RaftState): number {
  return Math.min(state.timeoutMs, 2 * expectedReplyMs(state, 'vote'));
}
