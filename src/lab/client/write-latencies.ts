/** Counts writes and their latencies in an HDR histogram, whose size does not depend on their number. */
import { createHistogram } from 'node:perf_hooks';
import { toMicrosecond } from '../result/format/election.js';
import type { Run } from '../result/format/run.js';

/** A failed write counts as the slowest write of all, so that a failure cannot improve a percentile. */
export class WriteLatencies {
  /** The acknowledged writes, in whole microseconds, to three significant digits. */
  readonly #histogram = createHistogram();
  #failed = 0;
  #maxMs = 0;

  acknowledge(afterMs: number): void {
    this.#histogram.record(Math.max(1, Math.round(1000 * afterMs)));
    this.#maxMs = Math.max(this.#maxMs, afterMs);
  }

  fail(afterMs: number, count: number): void {
    this.#failed += count;
    this.#maxMs = Math.max(this.#maxMs, afterMs);
  }

  figures(): Pick<NonNullable<Run['clients']>, 'sent' | 'acknowledged' | 'latency'> {
    const acknowledged = this.#histogram.count;
    const sent = acknowledged + this.#failed;
    if (sent === 0) return { sent, acknowledged };
    const maxMs = toMicrosecond(this.#maxMs);
    const percentileMs = (percent: number): number => {
      const rank = Math.ceil((percent * sent) / 100);
      if (rank > acknowledged) return maxMs;
      // The histogram returns the upper end of a bucket, which can exceed every sample.
      return Math.min(maxMs, this.#histogram.percentile((100 * rank) / acknowledged) / 1000);
    };
    return { sent, acknowledged, latency: { p50Ms: percentileMs(50), p99Ms: percentileMs(99), maxMs } };
  }
}
