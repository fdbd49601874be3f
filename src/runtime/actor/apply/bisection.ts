/**
 * Finds the first result that differs from a leader's, with one checksum for each halving of the range. A restarted
 * follower compares everything since its snapshot at once, and a leader with a later snapshot could never cover that.
 */
import type { Comparison } from '../../../raft/messages.js';
import type { Difference, Outcomes } from '../../machine/outcomes.js';

/** Returns the range whose checksum halves a difference, or null if the difference has only one entry. */
export function firstHalfOf({ firstIndex, lastIndex }: Difference): Comparison['asked'] {
  return firstIndex === lastIndex ? null : [firstIndex, Math.floor((firstIndex + lastIndex) / 2)];
}

/** Returns the part of a difference that has its first differing result, or null if the peer's reply proves nothing. */
export function narrowed(
  difference: Difference,
  { told, values }: Comparison,
  outcomes: Pick<Outcomes, 'checksumOf'>,
): Difference | null {
  if (told === null) return null;
  const [firstIndex, lastIndex] = told;
  // The reply may be to an earlier request, or lack results that the peer no longer has.
  if (firstIndex !== difference.firstIndex || lastIndex >= difference.lastIndex) return null;
  const own = outcomes.checksumOf(firstIndex, lastIndex);
  if (own === null) return null;
  return own === values ? { ...difference, firstIndex: lastIndex + 1 } : { ...difference, lastIndex };
}
