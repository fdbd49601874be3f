/**
 * The form in which a session caches a result. A long string would live just long enough to reach V8's old generation,
 * which collects over a hundred megabytes of such garbage on every node. Bytes can be freed on request.
 */
import type { MachineResult } from './state-machine.js';

export type CachedResult = MachineResult | Uint8Array;

/** For a shorter result, a buffer would cost more time than it saves memory. */
const minBytesLength = 16 * 1024;

/** No character is lost, because `JSON.stringify` has escaped every lone surrogate. */
export function toCached(result: MachineResult): CachedResult {
  return typeof result === 'string' && result.length >= minBytesLength
    ? new TextEncoder().encode(result)
    : result;
}

export function fromCached(cached: CachedResult): MachineResult {
  return cached instanceof Uint8Array ? new TextDecoder().decode(cached) : cached;
}

/** Moves the bytes to a new, unreferenced buffer, which the next minor garbage collection frees. */
export function release(cached: Uint8Array): void {
  structuredClone(cached.buffer, { transfer: [cached.buffer as ArrayBuffer] });
}
