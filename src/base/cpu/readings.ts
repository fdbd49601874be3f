/** Parsers for Linux scheduler and cgroup statistics. Each returns null if the value is unavailable. */
import { closeSync, openSync, readSync } from 'node:fs';

/** The cumulative scheduler times of one thread. */
export interface ThreadTimes {
  readonly ranMs: number;
  /** The time spent runnable but waiting for a CPU. */
  readonly waitedMs: number;
}

/** How often and how long a cgroup has been throttled since its creation. */
export interface Throttling {
  /** The number of quota periods in which the cgroup had runnable threads. */
  readonly periods: number;
  readonly throttledPeriods: number;
  /** The throttled time, summed over all CPUs. */
  readonly throttledMs: number;
}

/**
 * Parses `/proc/…/schedstat`: nanoseconds on a CPU, nanoseconds in a run queue, and the number of time
 * slices. A kernel that keeps no such statistics has no file, or one with three zeros.
 */
export function parseSchedstat(text: string): ThreadTimes | null {
  const [, ran, waited] = /^(?!0 0 0\s*$)(\d+) (\d+) \d+\s*$/u.exec(text) ?? [];
  return ran === undefined || waited === undefined
    ? null
    : { ranMs: Number(ran) / 1e6, waitedMs: Number(waited) / 1e6 };
}

/** Parses the `cpu.stat` of a cgroup with a quota. */
export function parseCpuStat(text: string): Throttling | null {
  // Both cgroup versions have these two lines in this order.
  const [, periods, throttledPeriods] = /^nr_periods (\d+)\nnr_throttled (\d+)$/mu.exec(text) ?? [];
  const throttledMs = parseThrottledMs(text);
  if (throttledPeriods === undefined || throttledMs === null) return null;
  return { periods: Number(periods), throttledPeriods: Number(throttledPeriods), throttledMs };
}

/**
 * Parses the throttled time in `cpu.stat` or `cpu.stat.local`. cgroup v1 reports nanoseconds, v2
 * microseconds.
 */
export function parseThrottledMs(text: string): number | null {
  const [, unit, throttled] = /^throttled_(time|usec) (\d+)$/mu.exec(text) ?? [];
  return throttled === undefined ? null : Number(throttled) / (unit === 'time' ? 1e6 : 1e3);
}

/**
 * Parses the steal time in `/proc/stat`: the eighth number of the first line, in hundredths of a second. See
 * proc(5).
 */
export function parseStealMs(stat: string): number | null {
  const steal = /^cpu +(?:\d+ ){7}(\d+)/u.exec(stat)?.[1];
  return steal === undefined ? null : Number(steal) * 10;
}

/** Enough bytes for the short files, and for the first line of `/proc/stat`. */
const readBytes = 512;

/** A small system file that one thread opens once and reads repeatedly. */
export class Reading implements Disposable {
  readonly #buffer = Buffer.alloc(readBytes);
  #file: number | null;

  /** A file that can't be opened reads as null. */
  constructor(path: string) {
    this.#file = open(path);
  }

  /** Returns null if the file is missing or has disappeared, for example because its thread exited. */
  read(): string | null {
    if (this.#file === null) return null;
    try {
      return this.#buffer.toString('latin1', 0, readSync(this.#file, this.#buffer, 0, readBytes, 0));
    } catch {
      this[Symbol.dispose]();
      return null;
    }
  }

  [Symbol.dispose](): void {
    if (this.#file !== null) closeSync(this.#file);
    this.#file = null;
  }
}

function open(path: string): number | null {
  try {
    return openSync(path, 'r');
  } catch {
    return null;
  }
}
