/**
 * Converts the operating system's CPU samples into time slices, moving each delay to the slice in which it
 * happened. No side effects.
 */
import { samplesPerSteal, type NodePause, type PressureSample } from '../../contention/pressure.js';
import { commonOf, lengthOf, unionOf, type Span } from '../analysis/spans.js';
import { partitionPoint, type Slice } from '../analysis/watched-run.js';

/**
 * Builds one slice per pair of consecutive samples. The kernel accounts a run-queue wait only when it ends,
 * so any excess over the slice length is moved to earlier slices. Throttling also stalls the sampling thread,
 * so its slice is already long enough. Steal time is spread over the slices since it was last sampled.
 */
export function slicesOf(samples: readonly PressureSample[]): Slice[] {
  const slices = samples.slice(1).map(({ atMs, threads, othersWaitedMs, throttledMs }, at) => ({
    fromMs: samples[at]?.atMs ?? atMs,
    untilMs: atMs,
    ranMs: Object.fromEntries(threads.map(({ thread, ranMs }) => [thread, ranMs])),
    waitedMs: {
      ...Object.fromEntries(threads.map(({ thread, waitedMs }) => [thread, waitedMs])),
      others: othersWaitedMs,
    },
    throttledMs: throttledMs ?? 0,
    stealMs: 0,
  }));
  carryWaitsBack(slices);
  for (const [at, { stealMs }] of samples.entries()) {
    if (stealMs === null || stealMs === 0) continue;
    // Select the slices by count and not by time, because most of the steal may have happened while the
    // sampling thread itself was stalled.
    const over = slices.slice(Math.max(0, at - samplesPerSteal), at);
    const lastingMs = over.reduce((sum, { fromMs, untilMs }) => sum + untilMs - fromMs, 0);
    for (const slice of over) slice.stealMs += stealMs * ((slice.untilMs - slice.fromMs) / lastingMs);
  }
  return slices;
}

/**
 * Returns the spans in which the process was suspended. Each starts at the preceding sample, although the
 * process may have run slightly longer.
 */
export function suspensionsOf(samples: readonly PressureSample[]): Span[] {
  return samples.flatMap(({ stillMs }, at) => {
    const fromMs = samples[at - 1]?.atMs;
    return stillMs === 0 || fromMs === undefined ? [] : [{ fromMs, untilMs: fromMs + stillMs }];
  });
}

/** Adds the time in which any node's own quota was exhausted, for a chart that has one row for all quotas. */
export function withThrottledNodes(slices: readonly Slice[], pauses: readonly NodePause[]): Slice[] {
  const spans = unionOf(pauses.filter(({ cause }) => cause === 'throttled'));
  return slices.map((slice) => {
    const near = spans.slice(
      partitionPoint(spans, ({ untilMs }) => untilMs > slice.fromMs),
      partitionPoint(spans, ({ fromMs }) => fromMs >= slice.untilMs),
    );
    return { ...slice, throttledMs: Math.max(slice.throttledMs, lengthOf(commonOf([slice], near))) };
  });
}

function carryWaitsBack(
  slices: readonly {
    readonly fromMs: number;
    readonly untilMs: number;
    readonly waitedMs: Record<string, number>;
  }[],
): void {
  const excess = new Map<string, number>();
  for (const { fromMs, untilMs, waitedMs } of slices.toReversed()) {
    for (const thread of new Set([...Object.keys(waitedMs), ...excess.keys()])) {
      const waited = (waitedMs[thread] ?? 0) + (excess.get(thread) ?? 0);
      waitedMs[thread] = Math.min(waited, untilMs - fromMs);
      excess.set(thread, waited - waitedMs[thread]);
    }
  }
}
