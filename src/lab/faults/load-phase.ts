/** Spreads the faults of a benchmark over the cycle of a periodic load. */
import { seedOf } from '../../base/random-streams.js';
import { declaredLoads } from '../../contention/contentions.js';
import { createRandom, drawBetween } from '../../raft/random.js';
import type { Cell } from '../result/cell.js';

/** Returns the longest period of a case's loads, or 0 if none is periodic. */
export function loadPeriodMs({ contention }: Cell): number {
  return Math.max(0, ...declaredLoads(contention ?? 'none').map(({ periodMs = 0 }) => periodMs));
}

/**
 * Yields how long each trial waits before the cluster is asked to settle: a random part of the load's period. Trials
 * in quick succession could otherwise all fall into the load's rest.
 */
export function* loadPhaseWaits(cell: Cell, seed: number): Generator<number, never> {
  const [periodMs, random] = [loadPeriodMs(cell), createRandom(seedOf(seed, 'load phase'))];
  for (;;) yield periodMs * drawBetween(random, 0, 1);
}
