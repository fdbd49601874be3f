/**
 * Batches values for a port and posts them once per event loop iteration, because one `postMessage` costs as
 * much as many rows.
 */
import type { EventLoop } from '../../base/time/event-loop.js';

export class Outbox {
  readonly #loop: Pick<EventLoop, 'soon'>;
  readonly #post: (rows: unknown[]) => void;
  #rows: unknown[] = [];

  constructor(loop: Pick<EventLoop, 'soon'>, post: (rows: unknown[]) => void) {
    this.#loop = loop;
    this.#post = post;
  }

  /** The current batch, for appending. Do not keep the reference beyond this event loop iteration. */
  get rows(): unknown[] {
    if (this.#rows.length === 0) this.#loop.soon(() => this.flush());
    return this.#rows;
  }

  flush(): void {
    const rows = this.#rows;
    if (rows.length === 0) return;
    this.#rows = [];
    this.#post(rows);
  }
}
