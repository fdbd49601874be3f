/** Randomness for code that runs in the caller's thread, where a test may have stubbed `Math.random` or `crypto`. */

/** Returns a whole number from 0 to 2^32 - 1. */
export function randomUint32(): number {
  return randomBytes(4).readUInt32LE();
}

/** Returns 128 random bits in the format of a UUID. */
export function randomId(): string {
  return randomBytes(16)
    .toString('hex')
    .replace(/^(.{8})(.{4})(.{4})(.{4})/u, '$1-$2-$3-$4-');
}

function randomBytes(count: number): Buffer {
  // Loaded lazily, because `node:crypto` is slow to load and most threads do not need it.
  return process.getBuiltinModule('node:crypto').randomFillSync(Buffer.alloc(count));
}
