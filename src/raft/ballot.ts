/** Quorum arithmetic for simple and joint configurations. This file contains no protocol logic. */
import type { NodeId } from './brands.js';
import type { Configuration } from './configuration.js';

/** Returns the smallest majority of `voters`. */
function quorumSize(voters: number): number {
  return Math.floor(voters / 2) + 1;
}

/** The votes of one election round, as plain data. Only a peer's first reply counts. */
export interface Ballot {
  readonly configuration: Configuration;
  readonly granted: NodeId[];
  readonly refused: NodeId[];
}

export function createBallot(configuration: Configuration): Ballot {
  return { configuration, granted: [], refused: [] };
}

/** Records a granted or refused vote. Returns false and records nothing if the peer has already replied. */
export function recordVote(ballot: Ballot, from: NodeId, granted: boolean): boolean {
  if (hasVoted(ballot, from)) return false;
  (granted ? ballot.granted : ballot.refused).push(from);
  return true;
}

/** Whether the peer has already granted or refused its vote in this ballot. */
export function hasVoted({ granted, refused }: Ballot, id: NodeId): boolean {
  return granted.includes(id) || refused.includes(id);
}

/** Whether a quorum has granted its vote. A joint configuration needs a quorum of both voter sets. */
export function isWon({ configuration, granted }: Ballot): boolean {
  return isQuorum(configuration, granted);
}

/** Whether a quorum is impossible, even if every peer that has not replied yet grants its vote. */
export function isLost({ configuration, refused }: Ballot): boolean {
  return quorumValue(configuration, (id) => (refused.includes(id) ? 0 : 1)) < 1;
}

/** Whether `members` contains a quorum. A joint configuration needs a quorum of both voter sets. */
export function isQuorum({ voters, oldVoters }: Configuration, members: readonly NodeId[]): boolean {
  return hasMajority(voters, members) && (oldVoters === null || hasMajority(oldVoters, members));
}

/**
 * Returns the largest value that a quorum of voters has reached, or the smaller of the two for a joint
 * configuration. Applied to match indexes, this is the highest committable index. Applied to contact times,
 * it is the last quorum contact.
 */
export function quorumValue(configuration: Configuration, valueOf: (id: NodeId) => number): number {
  const reached = quorumValueOf(configuration.voters, valueOf);
  return configuration.oldVoters === null
    ? reached
    : Math.min(reached, quorumValueOf(configuration.oldVoters, valueOf));
}

function quorumValueOf(voters: readonly NodeId[], valueOf: (id: NodeId) => number): number {
  // Insertion sort is fastest here: there are only a few values, and the leader runs this for every commit.
  const descending: number[] = [];
  for (const id of voters) {
    const value = valueOf(id);
    let at = descending.length;
    descending.push(value);
    for (; at > 0 && (descending[at - 1] ?? 0) < value; at -= 1) descending[at] = descending[at - 1] ?? 0;
    descending[at] = value;
  }
  return descending[quorumSize(voters.length) - 1] ?? Number.NEGATIVE_INFINITY;
}

/** An empty set has no majority, so a node without a configuration decides nothing. */
function hasMajority(voters: readonly NodeId[], members: readonly NodeId[]): boolean {
  let count = 0;
  for (const id of voters) if (members.includes(id)) count += 1;
  return count >= quorumSize(voters.length);
}
