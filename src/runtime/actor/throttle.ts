/** Rate-limits the reports of a condition that can occur with every message. */
import { reportIntervalMs } from '../../base/limits.js';

export class Throttle {
  #total = 0;
  #reported = 0;
  #lastReportMs = Number.NEGATIVE_INFINITY;

  get total(): number {
    return this.#total;
  }

  /**
   * Counts occurrences. Returns the number of occurrences to report now, or 0 if it is too early for
   * another report.
   */
  count(nowMs: number, occurrences: number = 1): number {
    this.#total += occurrences;
    if (nowMs - this.#lastReportMs < reportIntervalMs) return 0;
    const unreported = this.#total - this.#reported;
    this.#reported = this.#total;
    this.#lastReportMs = nowMs;
    return unreported;
  }
}
