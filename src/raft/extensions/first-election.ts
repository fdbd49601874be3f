/** Keeps rivals apart in a group's first election, when no leader has ranked them yet. */
import { isQuorum } from '../ballot.js';
import type { NodeId } from '../brands.js';
import type { OpenRound, RaftState } from '../state.js';
import { expectedReplyMs } from './pacing.js';

function awaitsRank({ contact, options }: RaftState): boolean {
  return options.rules.rankedSuccessors && contact === null;
}

/**
 * Whether a replica gives up its own pre-vote after granting that of a rival. Replicas campaign while they connect, so
 * their pre-votes would all succeed at the same moment and split the vote. The lower id goes first.
 */
export function yieldsPreVote(state: RaftState, rival: NodeId): boolean {
  return state.isReplica && state.round?.phase === 'preVote' && rival < state.id && awaitsRank(state);
}

/**
 * Returns how long a refused candidate waits before its backoff, if a rival may have won. Until the winner's first
 * heartbeat arrives, its voters hold no lease and would grant the pre-vote that deposes it.
 */
export function waitForWinnerMs(state: RaftState, { ballot }: OpenRound): number {
  if (!awaitsRank(state) || !isQuorum(ballot.configuration, ballot.refused)) return 0;
  return Math.min(state.timeoutMs, 2 * expectedReplyMs(state, 'vote'));
}
