/** Chooses how long a load runs before the first trial of a benchmark. */
import { seedOf } from '../../base/random-streams.js';
import { declaredLoads } from '../../contention/contentions.js';
import { createRandom, drawBetween } from '../../raft/random.js';
import type { Cell } from '../result/cell.js';

/**
 * Returns one to two periods of a periodic load, and 0 for a steady one. A periodic load begins with its rest, in which
 * the few trials of a turn would otherwise take place.
 */
export function leadInMs({ contention }: Cell, seed: number): number {
  const periodMs = Math.max(0, ...declaredLoads(contention ?? 'none').map((load) => load.periodMs ?? 0));
  return periodMs * drawBetween(createRandom(seedOf(seed, 'lead-in')), 1, 2);
}
