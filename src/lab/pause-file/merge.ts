/** Turns the pauses that a file lists into pauses that are in order and do not overlap. */
import type { ListedPauses } from './listed-pauses.js';

/** The pauses in whole microseconds since the first, so that every format of a file gives the same numbers. */
export interface MergedPauses {
  readonly startsUs: Float64Array;
  readonly endsUs: Float64Array;
  /** The start of the first pause on the time axis of the listed pauses. */
  readonly originMs: number;
  /** The length of the longest pause before merging. */
  readonly longestSingleUs: number;
}

/** No heartbeat fits into a shorter rest between the stops of a JVM, whose log also rounds times to a millisecond. */
const minJvmRestUs = 2000;

/** Sorts the pauses, joins those that overlap or touch, and leaves out those without a length. */
export function merged({ startsMs, lengthsMs, source }: ListedPauses): MergedPauses {
  const lengthUsOf = (row: number): number => Math.round(1000 * (lengthsMs[row] as number));
  let originMs = Infinity;
  let longestSingleUs = 0;
  for (let row = 0; row < startsMs.length; row += 1) {
    if (lengthUsOf(row) > 0) originMs = Math.min(originMs, startsMs[row] as number);
    longestSingleUs = Math.max(longestSingleUs, lengthUsOf(row));
  }
  const startsUs = new Float64Array(startsMs.length);
  const endsUs = new Float64Array(startsMs.length);
  let count = 0;
  for (let row = 0; row < startsMs.length; row += 1) {
    if (lengthUsOf(row) <= 0) continue;
    const startUs = Math.round(1000 * ((startsMs[row] as number) - originMs));
    startsUs[count] = startUs;
    endsUs[count] = startUs + lengthUsOf(row);
    count += 1;
  }
  const minRestUs = source.format === 'jvm' ? minJvmRestUs : 1;
  const disjoint = union(startsUs.subarray(0, count), endsUs.subarray(0, count), minRestUs);
  return { ...disjoint, originMs, longestSingleUs };
}

/**
 * Overwrites both arrays. Starts and ends are sorted apart, which needs no comparator and no further memory: a rest
 * precedes the nth start exactly if n − 1 pauses have ended before it, whichever those are.
 */
function union(
  startsUs: Float64Array,
  endsUs: Float64Array,
  minRestUs: number,
): Pick<MergedPauses, 'startsUs' | 'endsUs'> {
  startsUs.sort();
  endsUs.sort();
  let count = 0;
  for (let at = 0; at < startsUs.length; at += 1) {
    const startUs = startsUs[at] as number;
    if (count === 0 || startUs >= (endsUs[count - 1] as number) + minRestUs) {
      startsUs[count] = startUs;
      count += 1;
    }
    endsUs[count - 1] = endsUs[at] as number;
  }
  return { startsUs: startsUs.subarray(0, count), endsUs: endsUs.subarray(0, count) };
}
