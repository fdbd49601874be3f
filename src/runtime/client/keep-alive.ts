/**
 * Keeps the process alive only while a call or subscription is waiting for the cluster, so that a finished
 * script can exit.
 */
import type { Worker } from 'node:worker_threads';

export class KeepAlive {
  readonly #held: Pick<Worker, 'ref' | 'unref'>;
  #count = 0;

  constructor(held: Pick<Worker, 'ref' | 'unref'>) {
    this.#held = held;
    held.unref();
  }

  /**
   * Keeps the process alive until the returned function is called. Calling that function again does nothing.
   */
  acquire(): () => void {
    if (this.#count === 0) this.#held.ref();
    this.#count += 1;
    let released = false;
    return () => {
      if (released) return;
      released = true;
      this.#count -= 1;
      if (this.#count === 0) this.#held.unref();
    };
  }

  /** Keeps the process alive until `work` is settled. */
  async during<T>(work: Promise<T>): Promise<T> {
    const release = this.acquire();
    try {
      return await work;
    } finally {
      release();
    }
  }
}
