/** A tool that formats a result file may have sorted its keys, so comparisons must not depend on their order. */
import { isRecord } from '../../../base/guards.js';

/** Copies plain data, with the keys of every object in one fixed order. */
export function withSortedKeys<T>(value: T): T {
  if (Array.isArray(value)) return value.map(withSortedKeys) as T;
  if (!isRecord(value)) return value;
  return Object.fromEntries(
    Object.keys(value)
      .toSorted()
      .map((key) => [key, withSortedKeys(value[key])]),
  ) as T;
}
