/** A state machine that misbehaves on request. Its `restore` adds to the keys that the instance already has. */
import { existsSync } from 'node:fs';
import { createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import type { StateMachine } from '../../src/index.js';

/** Makes a call wait until the file `until` exists, in a loop or on a promise. */
export interface Wait {
  readonly until: string;
  readonly by: 'loop' | 'promise';
}

export interface Command {
  readonly add?: string;
  readonly remove?: string | undefined;
  readonly returns?: keyof typeof results;
  readonly fails?: boolean;
  readonly busyMs?: number;
  readonly wait?: Wait;
  /** How later calls of `snapshot` behave. The snapshot also passes a wait on to `restore`. */
  readonly snapshots?: 'work' | 'throw' | { readonly snapshot?: Wait; readonly restore?: Wait };
}

type Snapshot = { keys: string[]; wait: { until: string; by: Wait['by'] } | undefined };

const cycle: unknown[] = [];
cycle.push(cycle);
const results: Record<'rich' | 'cycle', unknown> = {
  rich: { at: new Date(5), by: new Map([['a', 1n]]), note: undefined },
  cycle,
};

export default class Scripted implements StateMachine<Command, unknown, Wait | null, string[]> {
  readonly #keys = new Set<string>();
  #snapshots: NonNullable<Command['snapshots']> = 'work';

  constructor() {
    // Only one instance at a time can hold the port.
    const port = new URL(import.meta.url).searchParams.get('port');
    if (port !== null) createServer().listen(Number(port), '127.0.0.1');
  }

  apply({ add, remove, returns, fails, busyMs, wait, snapshots }: Command): unknown {
    if (fails === true) throw Object.assign(new RangeError('too little'), { code: 'OVERDRAWN', missing: 5 });
    if (add !== undefined) this.#keys.add(add);
    if (remove !== undefined) this.#keys.delete(remove);
    if (busyMs !== undefined) block(busyMs);
    this.#snapshots = snapshots ?? this.#snapshots;
    return after(wait, () => (returns === undefined ? this.#keys.size : results[returns]));
  }

  query(wait: Wait | null): string[] | Promise<string[]> {
    return after(wait ?? undefined, () => [...this.#keys]);
  }

  snapshot(): Snapshot | Promise<Snapshot> {
    if (this.#snapshots === 'throw') throw new Error('not today');
    const waits = this.#snapshots === 'work' ? {} : this.#snapshots;
    return after(waits.snapshot, () => ({ keys: [...this.#keys], wait: waits.restore }));
  }

  restore({ keys, wait }: Snapshot): void | Promise<void> {
    return after(wait, () => keys.forEach((key) => this.#keys.add(key)));
  }
}

function after<T>(wait: Wait | undefined, then: () => T): T | Promise<T> {
  if (wait === undefined || existsSync(wait.until)) return then();
  if (wait.by === 'promise') return sleep(10).then(() => after(wait, then));
  while (!existsSync(wait.until)) block(10);
  return then();
}

function block(ms: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
}
