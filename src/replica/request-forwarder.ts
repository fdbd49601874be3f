/**
 * Forwards the local service's requests to one peer in few frames. A frame costs the leader about as much CPU time as all
 * the small requests in it, and on a starved machine the leader lacks that time most.
 */
import type { Cancel, EventLoop } from '../base/time/event-loop.js';
import { requestWidths, type Requests } from '../runtime/actor/node-requests.js';
import { bytesAt } from './fair-queue.js';

/** A merged batch stays within these sizes, so that it always fits into a frame. A larger one would save little. */
const maxMerged = { count: 64, bytes: 64 * 1024 };

/** A reply is late after this time. A leader that replies sooner loses throughput if proposals wait for it. */
const lateMs = 25;

interface ForwarderDeps {
  readonly loop: Pick<EventLoop, 'after' | 'nowMs'>;
  /** The longest time for which proposals wait. */
  readonly maxHoldMs: number;
  isStarved(): boolean;
  send(batch: Requests): void;
}

export class RequestForwarder {
  readonly #deps: ForwarderDeps;
  #waiting: Requests | null = null;
  /** Set while a starved replica waits for the reply to its proposals. */
  #unanswered: { readonly sinceMs: number; readonly cancel: Cancel } | null = null;

  constructor(deps: ForwarderDeps) {
    this.#deps = deps;
  }

  /**
   * Sends these batches in order, and merges small neighbors of one type. A starved replica holds proposals back while
   * the peer's reply is late, because a starved leader would only collect them until it has committed the earlier ones.
   */
  forward(batches: readonly Requests[]): void {
    for (const batch of batches) {
      const waiting = this.#waiting;
      const merged =
        waiting?.type === batch.type ? { ...batch, rows: [...waiting.rows, ...batch.rows] } : null;
      const fits = merged !== null && isSmall(merged);
      if (!fits) this.#sendWaiting();
      this.#waiting = fits ? merged : batch;
    }
    const isLate = this.#unanswered !== null && this.#deps.loop.nowMs() - this.#unanswered.sinceMs >= lateMs;
    const isHeld = isLate && this.#waiting?.type === 'propose' && isSmall(this.#waiting);
    if (!isHeld) this.#sendWaiting();
  }

  /** Sends the requests that wait. Call this for each reply of the peer. */
  flush(): void {
    this.#endWait();
    this.#sendWaiting();
  }

  /** Drops the requests that wait. Their callers learn of that when the ports to the peer close. */
  discard(): void {
    this.#endWait();
    this.#waiting = null;
  }

  #sendWaiting(): void {
    const batch = this.#waiting;
    if (batch === null) return;
    this.#waiting = null;
    const { loop, maxHoldMs, isStarved, send } = this.#deps;
    if (batch.type === 'propose' && isStarved())
      this.#unanswered ??= { sinceMs: loop.nowMs(), cancel: loop.after(maxHoldMs, () => this.flush()) };
    send(batch);
  }

  #endWait(): void {
    this.#unanswered?.cancel();
    this.#unanswered = null;
  }
}

function isSmall(batch: Requests): boolean {
  const width = requestWidths[batch.type];
  if (batch.rows.length > maxMerged.count * width) return false;
  let bytes = 0;
  for (let at = 0; at < batch.rows.length; at += width) bytes += bytesAt(batch, at);
  return bytes <= maxMerged.bytes;
}
