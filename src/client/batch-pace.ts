/**
 * Decides when a throttled replica passes on its clients' requests. A batch costs about as much CPU time as a single
 * request. If each request went on at once, a few of them would use up the quota, and the heartbeats would wait.
 */
import type { Cancel, EventLoop } from '../base/time/event-loop.js';

/** A wait is reconsidered once in the usual period of a CPU quota, because the interval can grow or shrink meanwhile. */
const recheckMs = 100;

interface BatchPaceDeps {
  readonly loop: EventLoop;
  /** Returns the least time between two batches, which is 0 unless the process is throttled. */
  intervalMs(): number;
  /** Returns the number of requests without a reply, including those that wait for the next batch. */
  pending(): number;
}

/** The schedule of the batches on one port. */
export class BatchPace {
  readonly #deps: BatchPaceDeps;
  readonly #held: (() => void)[] = [];
  #cancel: Cancel | null = null;
  #sentMs = Number.NEGATIVE_INFINITY;
  #wereConcurrent = false;

  constructor(deps: BatchPaceDeps) {
    this.#deps = deps;
  }

  /** Calls `send` now, or when the next batch is due. The calls keep their order. */
  whenDue(send: () => void): void {
    this.#held.push(send);
    if (this.#cancel === null) this.#check();
  }

  /** Sends everything that waits. */
  flush(): void {
    this.#cancel?.();
    this.#cancel = null;
    this.#sentMs = this.#deps.loop.nowMs();
    this.#wereConcurrent = this.#deps.pending() > 1;
    for (const send of this.#held.splice(0)) send();
  }

  #check(): void {
    const { intervalMs, loop, pending } = this.#deps;
    // A caller that awaits each reply has nothing to add to a batch.
    if (pending() <= 1 && !this.#wereConcurrent) return this.flush();
    const waitMs = this.#sentMs + intervalMs() - loop.nowMs();
    if (waitMs < 1) return this.flush();
    this.#cancel = loop.after(Math.min(waitMs, recheckMs), () => this.#check());
  }
}
