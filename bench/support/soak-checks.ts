/** Pure functions that check the invariants of the soak test. */
import { linearRegression } from 'simple-statistics';
import type { NodeId } from '../../src/raft/brands.js';
import type { LogEntry } from '../../src/runtime/client/call-results.js';

/** Resource usage, sampled while the cluster is idle so that samples are comparable. */
export interface SoakSample {
  /** The time since the test started. */
  readonly atMs: number;
  /** The resident memory of the process, minus the estimated size of all Raft logs. */
  readonly ownBytes: number;
  /**
   * The counts of threads, open ports on the main thread, and open files. A count is -1 if the OS does not
   * report it.
   */
  readonly threads: number;
  readonly ports: number;
  readonly files: number;
}

/** Describes where the logs of an idle cluster differ. Returns an empty array if they are identical. */
export function differencesOf(logs: ReadonlyMap<NodeId, readonly LogEntry[]>): string[] {
  const [[first, entries] = ['', []], ...others] = logs;
  return others.flatMap(([id, log]) => {
    const longest = log.length > entries.length ? log : entries;
    const at = longest.findIndex((_, index) => serialize(log[index]) !== serialize(entries[index]));
    return at === -1 ? [] : [`the logs of ${first} and ${id} differ at index ${at + 1}`];
  });
}

/** Serializes an entry without its `committed` flag, which can lag by one heartbeat on a follower. */
function serialize(entry: LogEntry | undefined): string {
  return JSON.stringify({ ...entry, committed: null });
}

/**
 * Returns the acknowledged values that are not in the log at their acknowledged index.
 *
 * @param acknowledged maps each written value to its log index
 */
export function missingOf(acknowledged: ReadonlyMap<number, number>, log: readonly LogEntry[]): number[] {
  return [...acknowledged].flatMap(([number, index]) => {
    const entry = log[index - 1];
    return entry?.type === 'command' && entry.value === number ? [] : [number];
  });
}

/** Returns the memory growth after warm-up, in bytes per minute, or null with fewer than three samples. */
export function growthPerMinute(samples: readonly SoakSample[]): number | null {
  const late = warm(samples);
  return late.length < 3
    ? null
    : linearRegression(late.map(({ atMs, ownBytes }) => [atMs / 60_000, ownBytes])).m;
}

/**
 * Describes the resource counts that should be constant after warm-up but changed, e.g. `threads: 9 to 12`.
 */
export function changedCounts(samples: readonly SoakSample[]): string[] {
  return (['threads', 'ports', 'files'] as const).flatMap((name) => {
    const values = warm(samples).map((sample) => sample[name]);
    const min = Math.min(...values);
    const max = Math.max(...values);
    return min >= max ? [] : [`${name}: ${min} to ${max}`];
  });
}

/**
 * Returns the samples from the last two thirds of the run. Before that, each new kind of contention allocates
 * pools and buffers that are then kept.
 */
function warm(samples: readonly SoakSample[]): readonly SoakSample[] {
  const end = samples.at(-1)?.atMs ?? 0;
  return samples.filter(({ atMs }) => atMs >= end / 3);
}
