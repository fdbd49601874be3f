/**
 * Computes client-visible outages from when writes were due and when they were acknowledged. No side effects.
 */
import { toMicrosecond } from '../result/election.js';
import type { Span } from './spans.js';

/** The times of client writes, unordered, in ms on one clock. */
interface Writes {
  /** When each write was due, whether or not it was acknowledged. */
  readonly dueMs: readonly number[];
  readonly ackedMs: readonly number[];
}

/** The periods in which writes were due and none was acknowledged. */
interface Outages {
  readonly outages: number;
  readonly outageMs: number;
  readonly longestOutageMs: number;
  /** The longest period, even if it was too short to count as an outage. */
  readonly longestWaitMs: number;
}

/**
 * A longer wait is an outage. The limit is fixed, so that runs with different election timeouts can be
 * compared.
 */
export const minOutageMs = 150;

/** Sums up the waits. One counts as an outage if it is longer than `leastMs`. */
export function outagesOf(writes: Writes, during: Span, leastMs: number): Outages {
  const waitsMs = waitsOf(writes, during).map(({ fromMs, untilMs }) => untilMs - fromMs);
  const outagesMs = waitsMs.filter((ms) => ms > leastMs);
  const longestWaitMs = toMicrosecond(waitsMs.reduce((longest, ms) => Math.max(longest, ms), 0));
  return {
    outages: outagesMs.length,
    outageMs: toMicrosecond(outagesMs.reduce((sum, ms) => sum + ms, 0)),
    longestOutageMs: outagesMs.length === 0 ? 0 : longestWaitMs,
    longestWaitMs,
  };
}

/**
 * A wait starts with the first write that is due after an acknowledgement, and ends with the next
 * acknowledgement of any write or with the measurement. Idle time is therefore not a wait, and one slow or
 * lost write does not prolong it while others succeed.
 */
export function waitsOf({ dueMs, ackedMs }: Writes, during: Span): Span[] {
  const due = inOrder(dueMs, during);
  const waits: Span[] = [];
  let pending = 0;
  for (const untilMs of [...inOrder(ackedMs, during), during.untilMs]) {
    const fromMs = due[pending] ?? untilMs;
    if (fromMs < untilMs) waits.push({ fromMs, untilMs });
    while ((due[pending] ?? Number.POSITIVE_INFINITY) < untilMs) pending += 1;
  }
  return waits;
}

function inOrder(moments: readonly number[], during: Span): number[] {
  return moments.filter((atMs) => atMs >= during.fromMs && atMs <= during.untilMs).toSorted((a, b) => a - b);
}
