/**
 * Applies the load and the disk faults that a script injects into a node. The code that generates them, in `burdens/`,
 * is imported at the first injection, so most nodes never load it.
 */
import { unreachable } from '../../raft/invariant.js';
import type { BurdenDeps, Burdens } from './burdens/burdens.js';
import type { ToNode } from './node-ports.js';
import type { Strain } from './node-status.js';
import type { Runtime } from './runtime.js';

type Injection = Extract<ToNode, { type: 'stallDisk' | 'slowDisk' | 'block' | 'burden' }>;

interface LoadInjectorDeps extends BurdenDeps, Pick<Runtime, 'createBurdens'> {
  isStopping(): boolean;
  onBug(error: unknown): void;
}

/** The injected load and disk faults of one node. It runs on that node's thread. */
export class LoadInjector {
  readonly #deps: LoadInjectorDeps;
  #burdens: Burdens | null = null;
  #loading: Promise<Burdens> | null = null;

  constructor(deps: LoadInjectorDeps) {
    this.#deps = deps;
  }

  /** Applies an injection once the code has loaded. Injections take effect in call order. */
  inject(injection: Injection): void {
    const { isStopping, onBug } = this.#deps;
    this.#loading ??= this.#load();
    this.#loading.then((burdens) => isStopping() || apply(injection, burdens)).catch(onBug);
  }

  /**
   * Returns a promise that a write must await, or null if nothing was ever injected. A write also waits for the code
   * to load, because the injection may be a disk stall.
   */
  readonly beforeWrite = (isLight: boolean): Promise<void> | null =>
    this.#loading?.then(({ disk }) => disk.waitUntilWritable(isLight)) ?? null;

  /** Returns how much of a recent interval on the shared clock was spent on injected load. */
  overlapMs(fromMs: number, untilMs: number): number {
    return this.#burdens?.overlapMs(fromMs, untilMs) ?? 0;
  }

  /** Returns the blocked time and the allocated memory since the last call. */
  takeStrain(): Pick<Strain, 'blockedMs' | 'allocatedMb'> {
    return this.#burdens?.takeStrain() ?? { blockedMs: 0, allocatedMb: 0 };
  }

  /** Ends all load, and releases the writes that a disk fault holds. Safe to call twice. */
  close(): void {
    this.#burdens?.close();
  }

  async #load(): Promise<Burdens> {
    this.#burdens = await this.#deps.createBurdens(this.#deps);
    return this.#burdens;
  }
}

function apply(injection: Injection, burdens: Burdens): void {
  switch (injection.type) {
    case 'stallDisk':
      return burdens.disk.set(injection.untilMs);
    case 'slowDisk':
      return burdens.disk.slow(injection.delay);
    case 'block':
      return burdens.block(injection.fromMs, injection.untilMs);
    case 'burden':
      return burdens.set(injection.burden);
    default:
      return unreachable(injection);
  }
}
