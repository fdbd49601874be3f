/** Keeps a loop of calls that take no virtual time, such as `status` or a refused proposal, from stopping the clock. */
import type { VirtualThread } from './thread.js';

/** A script gets this many calls at one moment, which is enough to react to an event with many faults. */
const freeCalls = 100;
/** A script that makes the same request more often than this is polling, and waits for time to pass. */
const freeRepeats = 3;
/** The duration of each further call, in ms. It is that of a typical round trip between two threads. */
const callMs = 0.3;
/** Times that are closer than this are one moment, because the scheduler orders tasks by adding nanoseconds. */
export const momentMs = 0.001;

export class SpinGuard {
  readonly #thread: VirtualThread;
  /** The number of calls since the script last waited for something else, by request. */
  readonly #counts = new Map<string | undefined, number>();
  #lastMs = 0;

  constructor(thread: VirtualThread) {
    this.#thread = thread;
  }

  /** Counts a call that took no time. Resolves when its caller may continue. */
  async count(request?: string): Promise<void> {
    const nowMs = this.#thread.nowMs();
    if (nowMs - this.#lastMs >= momentMs) this.#counts.clear();
    const count = (this.#counts.get(request) ?? 0) + 1;
    this.#counts.set(request, count);
    this.#lastMs = nowMs;
    if (count <= (request === undefined ? freeCalls : freeRepeats)) return;
    await new Promise<void>((resolve) => this.#thread.at(nowMs + callMs, resolve));
    this.#lastMs = this.#thread.nowMs();
  }
}
