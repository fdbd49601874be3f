/**
 * Results that are too large to copy on the thread that sends heartbeats. The state machine's thread turns them into
 * bytes, which reach the node without a copy. The node keeps them until the client has fetched them in slices.
 */
import { sampleOf } from './outcomes.js';
import type { LargeResult } from './state-machine.js';

/** One reply of the state machine's thread carries about this many characters as text, and the rest as bytes. */
const maxTextLength = 512 * 1024;
/** A shorter result always stays text, because fetching it would cost more than copying it. */
const minLargeLength = 1024;

/** Turns the results that exceed the room of one reply into bytes, in place. Returns the buffers to transfer. */
export function packResults(results: unknown[]): ArrayBuffer[] {
  const buffers: ArrayBuffer[] = [];
  let room = maxTextLength;
  for (const [at, text] of results.entries()) {
    if (typeof text !== 'string') continue;
    if (text.length <= room || text.length < minLargeLength) {
      room -= text.length;
      continue;
    }
    const bytes = new TextEncoder().encode(text);
    results[at] = { bytes, length: text.length, sample: sampleOf(text) } satisfies LargeResult;
    buffers.push(bytes.buffer as ArrayBuffer);
  }
  return buffers;
}

/** Returns the number of characters in a result. Errors count as none. */
export function lengthOf(result: unknown): number {
  return (result as { readonly length?: number } | null)?.length ?? 0;
}
