/** Keeps a loop of calls that take no virtual time, such as `status` or a refused proposal, from stopping the clock. */
import type { VirtualThread } from './thread.js';

/** A script gets this many calls at one moment, which is enough to react to an event with many faults. */
const freeCalls = 100;
/** A script that makes the same request more often than this is polling, and waits for time to pass. */
const freeRepeats = 3;
/** A script may send this many requests at one moment without awaiting them, before further reactions take time. */
const freeSends = 10_000;
/** The duration of each further call, in ms. It is that of a typical round trip between two threads. */
const callMs = 0.3;
/** Times that are closer than this are one moment, because the scheduler orders tasks by adding nanoseconds. */
export const momentMs = 0.001;

export class SpinGuard {
  readonly #thread: VirtualThread;
  /** The number of calls since the script last waited for something else, by request. */
  readonly #counts = new Map<string | undefined, number>();
  #lastMs = 0;
  /** The number of requests that were sent without a pause, and the time at which the last one leaves. */
  #sent = { count: 0, atMs: 0 };

  constructor(thread: VirtualThread) {
    this.#thread = thread;
  }

  /**
   * Holding back a caller does not stop a listener whose own call emits the next event. The requests of such a loop
   * therefore leave one after the other, as on threads. Returns false if the request may leave at once instead.
   */
  defer(send: () => void): boolean {
    const nowMs = this.#thread.nowMs();
    if (nowMs - this.#sent.atMs >= momentMs) this.#sent = { count: 0, atMs: nowMs };
    const isLoop = this.#sent.count > freeSends;
    if (isLoop) this.#thread.at((this.#sent.atMs += callMs), send);
    // A request counts only from the next task on, so one burst may have any length.
    else this.#thread.instantly(() => (this.#sent.count += 1));
    return isLoop;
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
