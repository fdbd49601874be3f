/** Keeps track of which leaders have refuted which results of a diverged node, and decides who may end its halt. */
import type { Outcomes } from '../../machine/outcomes.js';
import type { Divergence, Refutation } from '../../storage/store.js';

/** Bounds the record, to which a class with random results adds under every leader. */
const maxRefutations = 32;

/** Returns the record with one more refutation. A later leader must cover its range too. */
export function withRefutation(divergence: Divergence, refutation: Refutation): Divergence {
  return appended(divergence, refutationsOf(divergence), refutation);
}

/** Returns the record with a part of its latest refutation in place of the whole. */
export function withNarrowed(divergence: Divergence, part: Refutation): Divergence {
  return appended(divergence, refutationsOf(divergence).slice(0, -1), part);
}

/**
 * Whether the agreement of `leader` with a replay ends the halt. If the replay has repeated refuted results, another
 * leader may only share the node's fault. A leader that has refuted them itself must have changed its class.
 */
export function canConfirm(
  divergence: Divergence,
  leader: string,
  replayed: Pick<Outcomes, 'checksumOf'>,
): boolean {
  const repeated = refutationsOf(divergence).filter(
    ({ firstIndex, lastIndex, checksum }) =>
      checksum === null || checksum === replayed.checksumOf(firstIndex, lastIndex),
  );
  return repeated.length === 0 || repeated.some((refutation) => refutation.leader === leader);
}

function refutationsOf({ leader, firstIndex, lastIndex, refutations }: Divergence): readonly Refutation[] {
  return refutations ?? [{ leader, firstIndex, lastIndex, checksum: null }];
}

function appended(divergence: Divergence, earlier: readonly Refutation[], latest: Refutation): Divergence {
  const refutations = bounded([...earlier.filter((each) => !isDuplicate(each, latest)), latest]);
  return {
    leader: divergence.leader,
    firstIndex: Math.min(...refutations.map(({ firstIndex }) => firstIndex)),
    // The end never moves back, because more results may differ after the first.
    lastIndex: Math.max(divergence.lastIndex, latest.lastIndex),
    refutations,
  };
}

/** Equal ranges of several entries are no duplicates, because the first difference in each may be another. */
function isDuplicate(a: Refutation, b: Refutation): boolean {
  const indexes = new Set([a.firstIndex, a.lastIndex, b.firstIndex, b.lastIndex]);
  return indexes.size === 1 && a.leader === b.leader && a.checksum === b.checksum;
}

/** Merges the two oldest refutations if there are too many. Every replay counts as repeating the merged one. */
function bounded(refutations: readonly Refutation[]): readonly Refutation[] {
  const [first, second, ...rest] = refutations;
  if (refutations.length <= maxRefutations || first === undefined || second === undefined) return refutations;
  const firstIndex = Math.min(first.firstIndex, second.firstIndex);
  const lastIndex = Math.max(first.lastIndex, second.lastIndex);
  return [{ leader: first.leader, firstIndex, lastIndex, checksum: null }, ...rest];
}
