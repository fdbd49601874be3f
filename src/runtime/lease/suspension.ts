/**
 * Detects a system suspend. Leases are measured on the monotonic clock, which stops while the machine is
 * suspended.
 */
import { uptime } from 'node:os';
import { realDateNow } from '../../base/time/real-timers.js';

/** The clocks that keep running while the machine is suspended, in ms. */
export interface MachineClocks {
  /** The wall clock, which is cheap to read but can be adjusted. */
  calendarMs(): number;
  /**
   * The system uptime, which is never adjusted and is accurate to 10 ms. Null if the platform has no such
   * clock.
   */
  uptimeMs(): number | null;
}

export const machineClocks: MachineClocks = {
  calendarMs: realDateNow,
  uptimeMs: () => (process.platform === 'linux' ? uptime() * 1_000 : null),
};

/** How far the wall clock and the uptime were ahead of the monotonic clock at one moment. */
export interface ClockOffsets {
  readonly calendarMs: number;
  readonly uptimeMs: number | null;
}

export function readOffsets(clocks: MachineClocks, nowMs: () => number): ClockOffsets {
  for (let tries = 1; ; tries += 1) {
    const atMs = nowMs();
    const uptimeMs = clocks.uptimeMs();
    const calendarMs = clocks.calendarMs();
    // Retry if the thread was descheduled between the readings, because the delay would look like a suspend.
    if (nowMs() - atMs > 1 && tries < 5) continue;
    return { calendarMs: calendarMs - atMs, uptimeMs: uptimeMs === null ? null : uptimeMs - atMs };
  }
}

/**
 * Returns the offsets to use for the next check, or null if the machine may have been suspended for more than
 * `marginMs` since `before`.
 */
export function offsetsIfAwake(
  before: ClockOffsets,
  marginMs: number,
  clocks: MachineClocks,
  nowMs: () => number,
): ClockOffsets | null {
  const calendarMs = clocks.calendarMs() - nowMs();
  const gainedMs = calendarMs - before.calendarMs;
  if (Math.abs(gainedMs) <= marginMs) return { ...before, calendarMs };
  const after = readOffsets(clocks, nowMs);
  const sleptMs =
    after.uptimeMs === null || before.uptimeMs === null ? gainedMs : after.uptimeMs - before.uptimeMs;
  return sleptMs > marginMs ? null : after;
}
