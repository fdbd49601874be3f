/**
 * Results that are too large to copy on the thread that sends heartbeats. The state machine's thread turns them into
 * bytes, which reach the node without a copy. The node keeps them until the client has fetched them in slices.
 */
import { digestOf } from './digest.js';
import type { LargeResult, Thrown } from './state-machine.js';

/** One reply of the state machine's thread carries about this many characters as text, and the rest as bytes. */
const maxTextLength = 512 * 1024;
/** A shorter result always stays text, because fetching it would cost more than copying it. */
const minLargeLength = 1024;

/** Packs the results of one reply. */
export class ResultPacker {
  /** The buffers to transfer with the reply. */
  readonly buffers: ArrayBuffer[] = [];
  #room = maxTextLength;

  /**
   * Returns the result as bytes if it exceeds the room that is left in the reply, and otherwise unchanged.
   *
   * @param index The log index of the command. A query has none.
   */
  pack<T>(result: T, index?: number): T | LargeResult {
    if (typeof result !== 'string') return result;
    if (result.length <= this.#room || result.length < minLargeLength) {
      this.#room -= result.length;
      return result;
    }
    const bytes = new TextEncoder().encode(result);
    this.buffers.push(bytes.buffer as ArrayBuffer);
    return { bytes, length: result.length, digest: index === undefined ? 0 : digestOf(index, result) };
  }
}

/** Returns the number of characters in a result, or in a thrown error. */
export function lengthOf(result: unknown): number {
  if (typeof result === 'string') return result.length;
  if (typeof result !== 'object' || result === null) return 0;
  const { length, error = '', fields = '', stack = '' } = result as Partial<LargeResult & Thrown>;
  return length ?? error.length + fields.length + stack.length;
}
