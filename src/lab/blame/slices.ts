/**
 * Converts the operating system's CPU samples into time slices, moving each delay to the slice in which it
 * happened. No side effects.
 */
import type { PackedList } from '../../base/packed-list.js';
import { samplesPerSteal, type NodePause, type PressureSample } from '../contention/pressure.js';
import { commonOf, lengthOf, unionOf, type Span } from '../watch/spans.js';
import { partitionPoint, type Slice, type Slices } from '../watch/watched-run.js';

type Samples = Pick<PackedList<PressureSample>, 'length' | 'slice'>;

/** Consecutive slices that are built together. */
interface Batch {
  /** The index of the sample at which its first slice begins. */
  readonly first: number;
  readonly untilMs: number;
  /** The waits that later slices move into this batch or before it, by thread. */
  readonly excess: ReadonlyMap<string, number>;
}

/** A few seconds, so that most heartbeat gaps lie within one batch. */
const batchLength = 128;

/** Returns the slices between the samples. They are built on demand, so that only one batch is in memory. */
export function slicesOf(samples: Samples): Slices {
  const batches: Batch[] = [];
  const excess = new Map<string, number>();
  for (let at = Math.ceil((samples.length - 1) / batchLength) - 1; at >= 0; at -= 1) {
    const batch = { first: at * batchLength, excess: new Map(excess) };
    batches.push({ ...batch, untilMs: buildBatch(samples, batch.first, excess).at(-1)?.untilMs ?? 0 });
  }
  batches.reverse();
  let built: { readonly batch: Batch; readonly slices: readonly Slice[] } | null = null;
  return function* ({ fromMs, untilMs }) {
    for (const batch of batches.slice(partitionPoint(batches, (each) => each.untilMs > fromMs))) {
      if (built?.batch !== batch)
        built = { batch, slices: buildBatch(samples, batch.first, new Map(batch.excess)) };
      for (const slice of built.slices) {
        if (slice.fromMs >= untilMs) return;
        if (slice.untilMs > fromMs) yield slice;
      }
    }
  };
}

/**
 * Builds one slice per pair of consecutive samples. The kernel accounts a run-queue wait only when it ends,
 * so any excess over the slice length is moved to earlier slices. Throttling also stalls the sampling thread,
 * so its slice is already long enough. Steal time is spread over the slices since it was last sampled.
 * @param excess The waits that later slices pass on. It is left with those that this batch passes on.
 */
function buildBatch(all: Samples, first: number, excess: Map<string, number>): Slice[] {
  // Steal time spreads across the borders of the batch.
  const margin = Math.min(first, samplesPerSteal);
  const samples = all.slice(first - margin, first + batchLength + samplesPerSteal);
  const slices = samples.slice(1).map(({ atMs, threads, othersWaitedMs, throttledMs }, at) => {
    const ranMs: Record<string, number> = {};
    const waitedMs: Record<string, number> = {};
    for (const times of threads) {
      ranMs[times.thread] = times.ranMs;
      waitedMs[times.thread] = times.waitedMs;
    }
    waitedMs['others'] = othersWaitedMs;
    const fromMs = samples[at]?.atMs ?? atMs;
    return { fromMs, untilMs: atMs, ranMs, waitedMs, throttledMs: throttledMs ?? 0, stealMs: 0 };
  });
  for (const [at, { stealMs }] of samples.entries()) {
    if (stealMs === null || stealMs === 0) continue;
    // Select the slices by count and not by time, because most of the steal may have happened while the
    // sampling thread itself was stalled.
    const over = slices.slice(Math.max(0, at - samplesPerSteal), at);
    const lastingMs = over.reduce((sum, { fromMs, untilMs }) => sum + untilMs - fromMs, 0);
    for (const slice of over) slice.stealMs += stealMs * ((slice.untilMs - slice.fromMs) / lastingMs);
  }
  const batch = slices.slice(margin, margin + batchLength);
  carryWaitsBack(batch, excess);
  return batch;
}

/**
 * Returns the spans in which the process was suspended. Each starts at the preceding sample, although the
 * process may have run slightly longer.
 */
export function suspensionsOf(samples: Iterable<PressureSample>): Span[] {
  const spans: Span[] = [];
  let fromMs: number | null = null;
  for (const { atMs, stillMs } of samples) {
    if (stillMs > 0 && fromMs !== null) spans.push({ fromMs, untilMs: fromMs + stillMs });
    fromMs = atMs;
  }
  return spans;
}

/** Adds the time in which any node's own quota was exhausted, for a chart that has one row for all quotas. */
export function withThrottledNodes(slices: Slices, pauses: readonly NodePause[]): Slices {
  const spans = unionOf(pauses.filter(({ cause }) => cause === 'throttled'));
  if (spans.length === 0) return slices;
  return function* (span) {
    for (const slice of slices(span)) {
      const near = spans.slice(
        partitionPoint(spans, ({ untilMs }) => untilMs > slice.fromMs),
        partitionPoint(spans, ({ fromMs }) => fromMs >= slice.untilMs),
      );
      yield { ...slice, throttledMs: Math.max(slice.throttledMs, lengthOf(commonOf([slice], near))) };
    }
  };
}

function carryWaitsBack(
  slices: readonly {
    readonly fromMs: number;
    readonly untilMs: number;
    readonly waitedMs: Record<string, number>;
  }[],
  excess: Map<string, number>,
): void {
  for (const { fromMs, untilMs, waitedMs } of slices.toReversed()) {
    for (const thread of excess.keys()) waitedMs[thread] ??= 0;
    for (const thread of Object.keys(waitedMs)) {
      const waited = (waitedMs[thread] ?? 0) + (excess.get(thread) ?? 0);
      waitedMs[thread] = Math.min(waited, untilMs - fromMs);
      excess.set(thread, waited - waitedMs[thread]);
    }
  }
}
