/** Suspends and resumes processes with their descendants, repeatedly and on time. */
import { listWithPs, sendSignal, treeOf, type ProcessEntry } from './process-tree.js';

/** A suspension renews a list of processes of this age in the background. More often, `ps` would be a load itself. */
const renewAfterMs = 250;
/** An older list is not used, because the system may have given its ids to other processes. */
const maxAgeMs = 5_000;

const hangs = new Set<readonly number[]>();

/** Keeps the end of a suspension from resuming a process and its descendants, while they are meant to hang. */
export function keepStopped(root: number): Disposable {
  const tree = treeOf(root);
  hangs.add(tree);
  return { [Symbol.dispose]: () => void hangs.delete(tree) };
}

/**
 * Outside Linux, only `ps` finds descendants, and it takes tens of ms. A suspension there begins with the processes
 * that are known, and adds new ones when `ps` has answered, so that it never waits for `ps` while a process is stopped.
 */
export class TreeSuspender {
  readonly #roots: () => readonly number[];
  /** Null outside a suspension. */
  #stopped: Set<number> | null = null;
  #table: readonly ProcessEntry[] | undefined;
  #listedMs = -Infinity;

  /** @param roots Returns the current processes at the top of the trees. */
  constructor(roots: () => readonly number[]) {
    this.#roots = roots;
  }

  /** Resolves at the moment when the processes are suspended. */
  async suspend(): Promise<void> {
    if (process.platform !== 'linux') {
      const ageMs = performance.now() - this.#listedMs;
      if (ageMs > maxAgeMs) await this.#list();
      else if (ageMs > renewAfterMs) void this.#list();
    }
    this.#stopped ??= new Set();
    this.includeNew();
  }

  /** Suspends the processes that have appeared during a suspension. Outside one, it does nothing. */
  includeNew(): void {
    const stopped = this.#stopped;
    if (stopped === null) return;
    const stop = (pid: number): void => {
      if (!stopped.has(pid) && sendSignal(pid, 'SIGSTOP')) stopped.add(pid);
    };
    for (const root of this.#roots()) treeOf(root, stop, this.#table);
  }

  /** Suspends a process of the current suspension once more, in case another sender has resumed it. */
  suspendAgain(pid: number): void {
    if (this.#stopped?.has(pid) === true) sendSignal(pid, 'SIGSTOP');
  }

  /** Resumes a process that no longer belongs to the trees, while the others stay suspended. */
  release(pid: number): void {
    if (this.#stopped?.delete(pid) === true) sendSignal(pid, 'SIGCONT');
  }

  resume(): void {
    const hung = new Set([...hangs].flat());
    // A root resumes last. Should this process die meanwhile, its watchdog finds the others through the root.
    for (const pid of [...(this.#stopped ?? [])].toReversed()) if (!hung.has(pid)) sendSignal(pid, 'SIGCONT');
    this.#stopped = null;
  }

  async #list(): Promise<void> {
    this.#listedMs = performance.now();
    this.#table = await listWithPs();
    this.includeNew();
  }
}
