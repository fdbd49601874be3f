/** The wording for a node that is unfit to lead, shared by statuses, logs, errors and explanations. */
import type { UnfitCause } from '../../raft/events.js';
import { inMs } from './format.js';

/** Each clause completes "The node is unfit to lead, because …". */
export const unfitClauses: Readonly<Record<UnfitCause, string>> = {
  noCommit: 'it lost leadership before its first commit',
  noProgress: 'its quorum stored none of its entries',
  slowWrite: 'it lost leadership after a slow write',
  slowElection: 'it lost leadership after a slow election',
  briefLeadership: 'it lost leadership soon after a transfer',
  slowLeader: 'it was a slow leader',
};

/** Describes the rest of an unfit period. A later release may report a cause that has no clause here. */
export function describeUnfitness(unfit: { readonly cause: string; readonly remainingMs: number }): string {
  const { cause, remainingMs } = unfit;
  const time = remainingMs < 1_000 ? inMs(remainingMs) : `${(remainingMs / 1_000).toFixed(1)} s`;
  const why = Object.hasOwn(unfitClauses, cause) ? `, because ${unfitClauses[cause as UnfitCause]}` : '';
  return `unfit to lead for the next ${time}${why} (${cause})`;
}
