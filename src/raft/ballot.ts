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
export function quorumValue(
  configuration: Configuration,
  valueOf: (id: NodeId, position: number) => number,
): number {
  const reached = quorumValueOf(configuration.voters, valueOf);
  return configuration.oldVoters === null
    ? reached
    : Math.min(reached, quorumValueOf(configuration.oldVoters, valueOf));
}

function quorumValueOf(voters: readonly NodeId[], valueOf: (id: NodeId, position: number) => number): number {
  const values: number[] = [];
  for (const id of voters) values.push(valueOf(id, values.length));
  // A leader runs this for every reply, so it selects in linear time instead of sorting. Each pass moves the values
  // above a pivot to the left, and continues with the side that holds the rank.
  const rank = quorumSize(voters.length) - 1;
  for (let first = 0, last = values.length - 1; first < last;) {
    const pivot = values[(first + last) >> 1] as number;
    let left = first;
    let right = last;
    while (left <= right) {
      while ((values[left] as number) > pivot) left += 1;
      while ((values[right] as number) < pivot) right -= 1;
      if (left > right) break;
      const smaller = values[left] as number;
      values[left++] = values[right] as number;
      values[right--] = smaller;
    }
    if (right < rank) first = left;
    if (rank < left) last = right;
  }
  return values[rank] ?? Number.NEGATIVE_INFINITY;
}

/** An empty set has no majority, so a node without a configuration decides nothing. */
function hasMajority(voters: readonly NodeId[], members: readonly NodeId[]): boolean {
  let count = 0;
  for (const id of voters) if (members.includes(id)) count += 1;
  return count >= quorumSize(voters.length);
}
