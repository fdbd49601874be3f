/**
 * Detects corruption in LevelDB's journal before LevelDB opens it. LevelDB silently drops a corrupt
 * record and all acknowledged records after it, which could let a node vote twice in a term. Its option to
 * reject corruption cannot be set from Node.js.
 *
 * Format: https://github.com/google/leveldb/blob/main/doc/log_format.md
 */
const blockBytes = 32 * 1024;
const headerBytes = 7;

/** The fragment types that can start a record: a complete record, or the first of several fragments. */
const full = 1;
const first = 2;

/**
 * Returns the byte offset of a corrupt record that had been acknowledged, or null if there is none.
 *
 * A power loss can tear the record being written, leaving any of its sectors missing, zeroed or garbled. That
 * record was never acknowledged, and LevelDB skips it. The store writes one record at a time, so no valid
 * record follows a torn one. If one does follow, the corrupt record had been acknowledged.
 *
 * A last record that was acknowledged and corrupted later looks torn and is skipped too. Rejecting both cases
 * would often keep a node from starting after a power loss, whereas corruption of exactly that record is
 * rare.
 */
export function findDamage(journal: Buffer): number | null {
  let bad = 0;
  for (let end = endOfPiece(journal, bad); end !== null; end = endOfPiece(journal, bad)) bad = end;
  // A valid record after the bad one shows corruption rather than a torn last write. Search for one byte by
  // byte, because the length in a corrupt header may be wrong too.
  for (let at = bad + 1; at < journal.length; at += 1) {
    const type = journal[at + headerBytes - 1];
    if ((type === full || type === first) && endOfPiece(journal, at) !== null) return bad;
  }
  return null;
}

/**
 * Returns the offset of the fragment after the one at `at`, or null if there is no valid fragment at `at`.
 */
function endOfPiece(journal: Buffer, at: number): number | null {
  if (at + headerBytes > journal.length) return null;
  const end = at + headerBytes + journal.readUInt16LE(at + 4);
  if (end > journal.length) return null;
  // The checksum covers the type, which is the last byte of the header, and the data.
  if (journal.readUInt32LE(at) !== mask(crc32c(journal.subarray(at + headerBytes - 1, end)))) return null;
  // LevelDB pads the end of a block if no header fits there.
  const left = blockBytes - (end % blockBytes);
  return left < headerBytes ? end + left : end;
}

/** Masks a CRC as LevelDB does, which keeps checksums reliable over data that itself contains checksums. */
function mask(crc: number): number {
  return (((crc >>> 15) | (crc << 17)) + 0xa282_ead8) >>> 0;
}

/** CRC-32C (Castagnoli polynomial). The CRC-32 of `node:zlib` uses a different polynomial. */
function crc32c(bytes: Uint8Array): number {
  let crc = 0xffff_ffff;
  for (const byte of bytes) crc = (crc >>> 8) ^ (castagnoli[(crc ^ byte) & 0xff] ?? 0);
  return ~crc >>> 0;
}

const castagnoli = Uint32Array.from({ length: 256 }, (_, index) => {
  let remainder = index;
  for (let bit = 0; bit < 8; bit += 1) remainder = (remainder >>> 1) ^ (remainder & 1 ? 0x82f6_3b78 : 0);
  return remainder;
});
