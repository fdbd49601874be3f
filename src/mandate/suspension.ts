/** Finds out whether the machine has slept. Promises are counted on the monotonic clock, which stands still meanwhile. */
import { uptime } from 'node:os';

/** The clocks that go on while a machine sleeps, in ms. */
export interface MachineClocks {
  /** Cheap to read, but it may be set. */
  calendarMs(): number;
  /** Never set, and right to 10 ms; null: the system has no such clock. */
  uptimeMs(): number | null;
}

export const machineClocks: MachineClocks = {
  calendarMs: () => Date.now(),
  uptimeMs: () => (process.platform === 'linux' ? uptime() * 1_000 : null),
};

/** How far these clocks were ahead of the monotonic one at some moment. */
export interface ClockOffsets {
  readonly calendarMs: number;
  readonly uptimeMs: number | null;
}

export function readOffsets(clocks: MachineClocks, nowMs: () => number): ClockOffsets {
  for (let tries = 1; ; tries += 1) {
    const [atMs, uptimeMs, calendarMs] = [nowMs(), clocks.uptimeMs(), clocks.calendarMs()];
    // A thread that has waited for a processor between two readings would take that for a sleep.
    if (nowMs() - atMs > 1 && tries < 5) continue;
    return { calendarMs: calendarMs - atMs, uptimeMs: uptimeMs === null ? null : uptimeMs - atMs };
  }
}

/** The offsets for the next look; null: the machine has slept for more than `marginMs` since `before`, or may have. */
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
