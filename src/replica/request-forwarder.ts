/**
 * Forwards the local service's requests to one peer in few frames. A frame costs the leader about as much CPU time as all
 * the small requests in it, and on a starved machine the leader lacks that time most.
 */
import type { Cancel, EventLoop } from '../base/time/event-loop.js';
import { requestWidths, type Requests } from '../runtime/actor/node-requests.js';
import { bytesAt } from './fair-queue.js';

/** A merged batch stays within these sizes, so that it always fits into a frame. A larger one would save little. */
const maxMerged = { count: 64, bytes: 64 * 1024 };

interface ForwarderDeps {
  readonly loop: Pick<EventLoop, 'after'>;
  /** The longest time for which proposals wait. */
  readonly maxHoldMs: number;
  isStarved(): boolean;
  send(batch: Requests): void;
}

export class RequestForwarder {
  readonly #deps: ForwarderDeps;
  #waiting: Requests | null = null;
  /** Set while a starved replica waits for the reply to its last proposals. */
  #cancelHold: Cancel | null = null;

  constructor(deps: ForwarderDeps) {
    this.#deps = deps;
  }

  /**
   * Sends these batches in order, and merges small neighbors of one type. A starved replica holds proposals back until the
   * peer has replied, because a starved leader would only collect them until it has committed the earlier ones.
   */
  forward(batches: readonly Requests[]): void {
    for (const batch of batches) {
      const waiting = this.#waiting;
      const merged =
        waiting?.type === batch.type ? { ...batch, rows: [...waiting.rows, ...batch.rows] } : null;
      const fits = merged !== null && isSmall(merged);
      if (waiting !== null && !fits) this.flush();
      this.#waiting = fits ? merged : batch;
    }
    const isHeld = this.#cancelHold !== null && this.#waiting?.type === 'propose' && isSmall(this.#waiting);
    if (!isHeld) this.flush();
  }

  /** Sends the requests that wait. Call this for each reply of the peer. */
  flush(): void {
    const batch = this.#waiting;
    this.discard();
    if (batch === null) return;
    const { loop, maxHoldMs, isStarved, send } = this.#deps;
    if (batch.type === 'propose' && isStarved()) this.#cancelHold = loop.after(maxHoldMs, () => this.flush());
    send(batch);
  }

  /** Drops the requests that wait. Their callers learn of that when the ports to the peer close. */
  discard(): void {
    this.#waiting = null;
    this.#cancelHold?.();
    this.#cancelHold = null;
  }
}

function isSmall(batch: Requests): boolean {
  const width = requestWidths[batch.type];
  if (batch.rows.length > maxMerged.count * width) return false;
  let bytes = 0;
  for (let at = 0; at < batch.rows.length; at += width) bytes += bytesAt(batch, at);
  return bytes <= maxMerged.bytes;
}
