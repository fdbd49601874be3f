/** A list for the records of a long measurement, which keeps them compressed and loses nothing. */
import { constants, deflateRawSync, inflateRawSync } from 'node:zlib';

/** The contents of a {@link PackedList}, as plain data that can cross a port. */
export interface Packed<T> {
  /** Each full block as deflated JSON. */
  readonly blocks: Uint8Array[];
  /** The records after the last full block. */
  readonly rest: T[];
}

/** Enough records to compress well, and so few that compressing them does not disturb a measurement. */
const blockLength = 128;
/** A reader that moves through the list looks at one block and its neighbors. */
const maxUnpacked = 4;

/** An append-only list of values that JSON can represent. Reading is fast near the previous read. */
export class PackedList<T> implements Iterable<T> {
  readonly packed: Packed<T>;
  readonly #unpacked = new Map<number, readonly T[]>();

  constructor(packed: Packed<T> = { blocks: [], rest: [] }) {
    this.packed = packed;
  }

  get length(): number {
    return this.packed.blocks.length * blockLength + this.packed.rest.length;
  }

  push(record: T): void {
    const { blocks, rest } = this.packed;
    if (rest.push(record) < blockLength) return;
    const deflated = deflateRawSync(JSON.stringify(rest.splice(0)), { level: constants.Z_BEST_SPEED });
    // Copy the bytes, because they are a view of a larger buffer.
    blocks.push(new Uint8Array(deflated));
  }

  /** Returns the records from index `from` up to, but not including, `until`. Neither may be negative. */
  slice(from: number, until: number): T[] {
    const records: T[] = [];
    const end = Math.min(until, this.length);
    for (let first = from - (from % blockLength); first < end; first += blockLength)
      records.push(...this.#block(first / blockLength).slice(Math.max(0, from - first), end - first));
    return records;
  }

  *[Symbol.iterator](): Iterator<T> {
    for (let at = 0; at <= this.packed.blocks.length; at += 1) yield* this.#block(at);
  }

  #block(at: number): readonly T[] {
    const bytes = this.packed.blocks[at];
    if (bytes === undefined) return this.packed.rest;
    const records = this.#unpacked.get(at) ?? (JSON.parse(inflateRawSync(bytes).toString()) as T[]);
    this.#unpacked.set(at, records);
    const [oldest = at] = this.#unpacked.keys();
    if (this.#unpacked.size > maxUnpacked) this.#unpacked.delete(oldest);
    return records;
  }
}
