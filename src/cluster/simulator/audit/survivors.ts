/** Restored instances that keep running. Some faults of `restore` show only later, and another `restore` repairs them. */
import type { Probe } from './probe.js';

export interface Survivor {
  readonly probe: Probe;
  /** The number of commands in its snapshot, at least 1. */
  readonly commands: number;
  /** The log index of its snapshot. */
  readonly index: number | null;
}

const minSurvivors = 2;
const maxSurvivors = 12;
/** Survivors are added until their snapshots reach this total size. */
const maxBytes = 1_000_000;

/**
 * Returns the survivors to drop after `commands` commands, for a state of `bytes`. Every second one lives twice as long,
 * every fourth one four times as long, and so on, so that a few instances cover recent and old snapshots.
 */
export function surplusOf<T extends Pick<Survivor, 'commands'>>(
  survivors: readonly T[],
  commands: number,
  bytes: number,
): T[] {
  const count = Math.min(maxSurvivors, Math.max(minSurvivors, Math.ceil(maxBytes / bytes)));
  const relativeAge = ({ commands: born }: T): number => (commands - born + 1) / (born & -born);
  return survivors.toSorted((a, b) => relativeAge(a) - relativeAge(b)).slice(count);
}
