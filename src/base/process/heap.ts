/** The capacity of this thread's heap. Running out of it aborts the process, so large inputs are checked first. */
import { getHeapStatistics } from 'node:v8';

/** The part of the heap's limit that V8 reserves for short-lived objects, at most. */
const youngBytes = 192 * 2 ** 20;

/** Returns roughly how many bytes of long-lived values the heap can hold. */
export function oldSpaceBytes(): number {
  const limit = getHeapStatistics().heap_size_limit;
  return Math.max(limit / 4, limit - youngBytes);
}
