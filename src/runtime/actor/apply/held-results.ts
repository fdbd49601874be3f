/** Keeps large results until their clients have fetched them, one slice at a time. */
import type { Cancel, EventLoop } from '../../../base/time/event-loop.js';
import { sliceBytes, type HeldResult } from '../node-requests.js';

/**
 * A result is dropped once nobody has asked for it for one to two of these periods. Its client has most likely exited,
 * and otherwise repeats the request.
 */
const sweepMs = 60_000;

export class HeldResults {
  readonly #loop: Pick<EventLoop, 'after'>;
  readonly #results = new Map<number, { readonly bytes: Buffer; isIdle: boolean }>();
  #lastHandle = 0;
  #cancelSweep: Cancel | null = null;

  constructor(loop: Pick<EventLoop, 'after'>) {
    this.#loop = loop;
  }

  /** @param bytes The result in UTF-8. */
  hold(bytes: Uint8Array): HeldResult {
    this.#lastHandle += 1;
    this.#results.set(this.#lastHandle, { bytes: bufferOf(bytes), isIdle: false });
    this.#cancelSweep ??= this.#loop.after(sweepMs, () => this.#sweep());
    return { handle: this.#lastHandle, size: bytes.length };
  }

  /** Returns a slice as text, or null if the result is gone. Asking for the last slice, or a later one, releases the result. */
  slice(handle: number, number: number): string | null {
    const result = this.#results.get(handle);
    if (result === undefined) return null;
    const { bytes } = result;
    const end = (number + 1) * sliceBytes;
    result.isIdle = false;
    if (end >= bytes.length) this.#results.delete(handle);
    return bytes.toString('utf8', characterAt(bytes, end - sliceBytes), characterAt(bytes, end));
  }

  close(): void {
    this.#cancelSweep?.();
  }

  #sweep(): void {
    for (const [handle, result] of this.#results) {
      if (result.isIdle) this.#results.delete(handle);
      result.isIdle = true;
    }
    this.#cancelSweep = this.#results.size === 0 ? null : this.#loop.after(sweepMs, () => this.#sweep());
  }
}

function bufferOf({ buffer, byteOffset, length }: Uint8Array): Buffer {
  return Buffer.from(buffer, byteOffset, length);
}

/** Returns the offset at which the character that covers `offset` begins. */
function characterAt(bytes: Buffer, offset: number): number {
  let at = offset;
  while (((bytes[at] ?? 0) & 0xc0) === 0x80) at -= 1;
  return at;
}
