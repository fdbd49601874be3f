/** Records garbage collection pauses of this thread, so that stalls can be attributed to them. */
import { performance, PerformanceObserver, type PerformanceEntry } from 'node:perf_hooks';
import { sharedNowMs } from '../../../base/time/clock.js';
import { Spans } from './spans.js';

export interface GcMonitor {
  /**
   * Returns how much of the given interval on the shared clock was spent in garbage collection. A collection
   * is known only one event loop iteration after it ends.
   */
  overlapMs(fromMs: number, untilMs: number): number;
  close(): void;
}

/** Starts recording garbage collections, until `close` is called. */
export function monitorGc(): GcMonitor {
  const collections = new Spans();
  const originMs = sharedNowMs() - performance.now();
  const record = (entries: readonly PerformanceEntry[]): void => {
    for (const { startTime, duration } of entries) {
      collections.add(originMs + startTime, originMs + startTime + duration);
    }
  };
  const observer = new PerformanceObserver((list) => record(list.getEntries()));
  observer.observe({ type: 'gc' });
  return {
    overlapMs(fromMs, untilMs) {
      record(observer.takeRecords());
      return collections.overlapMs(fromMs, untilMs);
    },
    close: () => observer.disconnect(),
  };
}
