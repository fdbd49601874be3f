/**
 * Everything that was recorded during a contention run, which is enough to find its elections and diagnose
 * their causes.
 */
import type { NodePause } from '../contention/pressure.js';
import type { ResolvedClusterOptions } from '../../base/options/cluster-options.js';
import type { Resource } from '../load/kinds.js';
import type { EventOf, KeptEvent } from './recorder.js';
import type { Span } from './spans.js';

/** The recording of one run. All times are on the clock that the processes of the machine share. */
export interface WatchedRun {
  readonly cluster: ResolvedClusterOptions;
  /** The measured period. Earlier events only establish the state at its start. */
  readonly measured: Span;
  /** The events in time order. The array must not change, because it is used as a cache key. */
  readonly events: readonly KeptEvent[];
  /** There are none if the operating system provides no thread statistics. */
  readonly slices: Slices;
  /**
   * The spans in which the whole process was suspended. A thread counts as suspended only where its own stall
   * overlaps them.
   */
  readonly suspensions: readonly Span[];
  /** The spans in which a load throttled or suspended a single node. */
  readonly pauses?: readonly NodePause[];
  /** The number of CPUs over which steal time is summed: all of the machine's, whatever the process may use. */
  readonly cores: number;
  /**
   * The resources that the injected contention uses. Waits for any other resource are attributed to the host.
   */
  readonly taken: ReadonlySet<Resource>;
}

/** Returns the slices that overlap a span, contiguous and in time order. A long run has too many to hold at once. */
export type Slices = (span: Span) => Iterable<Slice>;

/** The operating system's statistics for the cluster's threads over one sampling interval. */
export interface Slice extends Span {
  /** The CPU time of each thread, by name (`n1`, `supervisor`, `main`). */
  readonly ranMs: Readonly<Record<string, number>>;
  /**
   * How long each thread was runnable but waited for a CPU. `others` is the longest wait among the unnamed
   * threads.
   */
  readonly waitedMs: Readonly<Record<string, number>>;
  /** How long the CPU quota was exhausted, summed over all CPUs. It is 0 without a quota. */
  readonly throttledMs: number;
  /** The CPU time stolen by the hypervisor, summed over all CPUs. */
  readonly stealMs: number;
}

/** Caches each event list grouped by type, because it is queried repeatedly and can hold a million events. */
const byType = new WeakMap<readonly KeptEvent[], ReadonlyMap<KeptEvent['type'], readonly KeptEvent[]>>();

export function eventsOf<K extends KeptEvent['type']>(
  { events }: Pick<WatchedRun, 'events'>,
  type: K,
): readonly EventOf<K>[] {
  let sorted = byType.get(events);
  if (sorted === undefined) {
    const types = new Map<KeptEvent['type'], KeptEvent[]>();
    for (const event of events) {
      const { type: own } = event;
      const others = types.get(own);
      if (others === undefined) types.set(own, [event]);
      else others.push(event);
    }
    byType.set(events, types);
    sorted = types;
  }
  return (sorted.get(type) ?? []) as readonly EventOf<K>[];
}

/** Returns the last event up to `untilMs` that satisfies `holds`. */
export function lastUntil(
  { events }: Pick<WatchedRun, 'events'>,
  untilMs: number,
  holds: (event: KeptEvent) => boolean,
): KeptEvent | undefined {
  for (let at = partitionPoint(events, ({ atMs }) => atMs > untilMs) - 1; at >= 0; at -= 1) {
    const event = events[at];
    if (event !== undefined && holds(event)) return event;
  }
  return undefined;
}

/** Returns the run with only the events that fall within the span. */
export function during(run: WatchedRun, { fromMs, untilMs }: Span): WatchedRun {
  const { events } = run;
  return {
    ...run,
    events: events.slice(
      partitionPoint(events, ({ atMs }) => atMs >= fromMs),
      partitionPoint(events, ({ atMs }) => atMs > untilMs),
    ),
  };
}

/** Returns the election timeout in force at `atMs`, which changes over time if it is adaptive. */
export function timeoutAt(run: Pick<WatchedRun, 'events' | 'cluster'>, atMs: number): number {
  const { adaptiveTimeout, electionTimeoutMs } = run.cluster;
  if (adaptiveTimeout === null) return electionTimeoutMs;
  const change = eventsOf(run, 'timeoutChanged').findLast((event) => event.atMs <= atMs);
  return change?.toMs ?? electionTimeoutMs;
}

/**
 * Binary search: returns the index of the first item that satisfies `holds`, or the length if none does.
 * @param items A list in which all items that satisfy `holds` come after all that do not.
 */
export function partitionPoint<T>(items: readonly T[], holds: (item: T) => boolean): number {
  let from = 0;
  let until = items.length;
  while (from < until) {
    const middle = Math.floor((from + until) / 2);
    const item = items[middle];
    if (item === undefined || holds(item)) until = middle;
    else from = middle + 1;
  }
  return from;
}
