/** Searches a list that is sorted by time. This module has no imports, because it also runs in the browser. */

/** Counts the items at or before `atMs` by binary search. */
export function countUpTo<T>(items: readonly T[], atMs: number, timeOf: (item: T) => number): number {
  let from = 0;
  let to = items.length;
  while (from < to) {
    const middle = (from + to) >> 1;
    if (timeOf(items[middle] as T) <= atMs) from = middle + 1;
    else to = middle;
  }
  return from;
}
