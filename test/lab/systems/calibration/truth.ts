/**
 * The log of what really happened in one group. The members and the adapter append to one file, with times on the
 * monotonic clock that all processes share. Nothing here comes from `src`, which the log is meant to check.
 */
import { openSync, readFileSync, writeSync } from 'node:fs';

type MemberEvent = { readonly id: string } & (
  | { readonly type: 'started' | 'listening' | 'exited' }
  | { readonly type: 'led' | 'deposed'; readonly term: number }
  | { readonly type: 'acknowledged'; readonly write: number; readonly term: number }
  | { readonly type: 'refused'; readonly write: number; readonly status: number }
  /** The member's timer did not fire for this long. */
  | { readonly type: 'stalled'; readonly forMs: number }
);

type AdapterEvent =
  /** The adapter's `start` was called, and is about to return. */
  | { readonly type: 'starting' | 'launched' }
  /** A call that began at `fromMs` has ended. `leads` is null if it failed. */
  | { readonly type: 'polled'; readonly id: string; readonly fromMs: number; readonly leads: boolean | null }
  /** The attempts that share a signal share the number `write`. */
  | { readonly type: 'attempted'; readonly write: number; readonly fromMs: number; readonly isOk: boolean }
  /** The signal of these attempts has aborted. */
  | { readonly type: 'released'; readonly write: number }
  | { readonly type: 'counted'; readonly term: number };

type Event = MemberEvent | AdapterEvent;

/** A line of the log. */
export type Entry<T extends Event['type'] = Event['type']> = Event & {
  readonly type: T;
  readonly atMs: number;
};

/** Reads the monotonic clock. */
export function nowMs(): number {
  return Number(process.hrtime.bigint()) / 1e6;
}

/** Returns a function that appends an event. It writes synchronously, so that SIGKILL loses nothing. */
export function logTo(file: string): (event: Event) => void {
  const descriptor = openSync(file, 'a');
  return (event) => void writeSync(descriptor, `${JSON.stringify({ ...event, atMs: nowMs() })}\n`);
}

/** The log of a group that has ended. */
export class Truth {
  readonly #entries: readonly Entry[];

  constructor(file: string) {
    const lines = readFileSync(file, 'utf8').split('\n').slice(0, -1);
    this.#entries = lines.map((line) => JSON.parse(line) as Entry).toSorted((a, b) => a.atMs - b.atMs);
  }

  /** Returns the entries of one type, oldest first. */
  all<T extends Event['type']>(type: T): Entry<T>[] {
    return this.#entries.filter((entry): entry is Entry<T> => entry.type === type);
  }

  /**
   * Returns the attempts of the scheduled client, by write. The command also writes to probe the group, but it aborts
   * the signal of every probe, and that of a scheduled write only when it gives the write up.
   */
  clientWrites(): Map<number, Entry<'attempted'>[]> {
    const writes = new Map<number, Entry<'attempted'>[]>();
    for (const attempt of this.all('attempted').toSorted((a, b) => a.fromMs - b.fromMs))
      writes.set(attempt.write, [...(writes.get(attempt.write) ?? []), attempt]);
    for (const { write } of this.all('released')) writes.delete(write);
    return writes;
  }

  /** Returns the longest time for which any of these members did not run, or 0 if none stalled. */
  longestStallMs(ids: readonly string[]): number {
    return Math.max(0, ...this.all('stalled').map(({ id, forMs }) => (ids.includes(id) ? forMs : 0)));
  }
}
