/**
 * The journal of a memory store: records in shared memory that outlive the node's thread, but not the process.
 *
 * The header has one word for the journal's valid byte range and one flag for a full journal. Each record
 * that follows is a Uint32 length and that many bytes. The range is updated last and atomically, so a thread that is
 * terminated during a write leaves the journal unchanged.
 */
import { Buffer } from 'node:buffer';
import { ElectorateError } from '../../base/errors.js';

const headerBytes = 2 * BigInt64Array.BYTES_PER_ELEMENT;
const lengthBytes = Uint32Array.BYTES_PER_ELEMENT;
export const numberBytes: number = Float64Array.BYTES_PER_ELEMENT;
/** The room for appends that a draft leaves after the journal's end. */
const gapBytes = 8 * 2 ** 20;

/** The content of one record. Strings are written as UTF-8 and numbers as Float64. */
export type JournalRecord = Uint8Array | string | number[];

export class Journal {
  readonly #buffer: SharedArrayBuffer;
  /** A view of the buffer, refreshed whenever the buffer grows. */
  #bytes: Buffer = Buffer.alloc(0);
  #view: DataView = new DataView(this.#bytes.buffer);
  /**
   * Word 0 packs the byte offsets `from` and `to` of the valid range. Word 1 is set to 1 once a write did not
   * fit.
   */
  readonly #header: BigInt64Array;
  #from: number;
  #to: number;
  /** The first records of the next journal, which are outside the valid range. `data` is the last of them. */
  #draft: { readonly from: number; readonly to: number; readonly data: Uint8Array } | null = null;

  constructor(buffer: SharedArrayBuffer) {
    this.#buffer = buffer;
    this.#header = new BigInt64Array(buffer, 0, 2);
    // The range word is 0 in an empty journal.
    const valid = Atomics.load(this.#header, 0);
    this.#from = Number(valid >> 32n) || headerBytes;
    this.#to = Number(valid & 0xffff_ffffn) || headerBytes;
  }

  read(): Buffer[] {
    if (Atomics.load(this.#header, 1) === 1n) throw this.#full();
    const bytes = Buffer.from(this.#buffer);
    const records: Buffer[] = [];
    for (let at = this.#from; at < this.#to;) {
      const begin = at + lengthBytes;
      if (begin > this.#to) throw corrupt('a record is truncated');
      at = begin + bytes.readUInt32LE(at);
      if (at > this.#to) throw corrupt('a record is truncated');
      records.push(bytes.subarray(begin, at));
    }
    return records;
  }

  /**
   * Appends records atomically.
   * @throws ElectorateError `storeFailed` if they do not fit. Nothing is written, and the journal is marked
   * full
   */
  append(records: readonly JournalRecord[]): void {
    const to = this.#write(this.#to, records);
    if (this.#draft !== null && this.#draft.from >= this.#to && this.#draft.from < to) this.#draft = null;
    this.#publish(this.#from, to);
  }

  /**
   * Begins to write the first records of the next journal, so that `replace` need not copy the last of them, `data`.
   * Returns a function that copies a range of `data`. If the journal needs the room meanwhile, `replace` copies all.
   */
  draft(records: readonly JournalRecord[], data: Uint8Array): (from: number, to: number) => void {
    const size = sizeOf([...records, data]);
    const from = headerBytes + size + gapBytes <= this.#from ? headerBytes : this.#to + gapBytes;
    this.#draft = null;
    if (from + size > this.#buffer.maxByteLength) return () => {};
    this.#grow(from + size);
    const lengthAt = this.#write(from, records);
    this.#view.setUint32(lengthAt, data.length, true);
    const draft = (this.#draft = { from, to: from + size, data });
    return (begin, end) => {
      if (this.#draft === draft) this.#bytes.set(data.subarray(begin, end), lengthAt + lengthBytes + begin);
    };
  }

  /** Atomically replaces the whole journal, writing the new records beside the old ones. */
  replace(records: readonly JournalRecord[]): void {
    const draft = this.#draft;
    this.#draft = null;
    if (draft !== null && records.includes(draft.data)) {
      const rest = records.slice(records.indexOf(draft.data) + 1);
      const fits = draft.from > this.#from || draft.to + sizeOf(rest) <= this.#from;
      if (fits) return this.#publish(draft.from, this.#write(draft.to, rest));
    }
    const begin = headerBytes + sizeOf(records) <= this.#from ? headerBytes : this.#to;
    this.#publish(begin, this.#write(begin, records));
  }

  #publish(from: number, to: number): void {
    Atomics.store(this.#header, 0, (BigInt(from) << 32n) | BigInt(to));
    this.#from = from;
    this.#to = to;
  }

  /** Writes records at byte offset `from` and returns the offset after the last one. */
  #write(from: number, records: readonly JournalRecord[]): number {
    const to = from + sizeOf(records);
    if (to > this.#bytes.length) this.#grow(to);
    let at = from;
    for (const record of records) {
      const begin = at + lengthBytes;
      let { length } = record;
      if (Array.isArray(record)) {
        for (let place = 0; place < length; place += 1)
          this.#view.setFloat64(begin + place * numberBytes, record[place] ?? 0, true);
        length *= numberBytes;
      } else if (typeof record !== 'string') this.#bytes.set(record, begin);
      else if (length > 0) length = this.#bytes.write(record, begin);
      this.#view.setUint32(at, length, true);
      at = begin + length;
    }
    return at;
  }

  #grow(needed: number): void {
    const { byteLength, maxByteLength } = this.#buffer;
    if (needed > maxByteLength) {
      Atomics.store(this.#header, 1, 1n);
      throw this.#full();
    }
    if (needed > byteLength) this.#buffer.grow(Math.min(maxByteLength, Math.max(needed, byteLength * 2)));
    this.#bytes = Buffer.from(this.#buffer, 0, this.#buffer.byteLength);
    this.#view = new DataView(this.#buffer, 0, this.#bytes.length);
  }

  #full(): ElectorateError {
    const maxBytes = this.#buffer.maxByteLength;
    const why = `The memory store is full: it holds at most ${Math.round(maxBytes / 1024 / 1024)} MB`;
    return new ElectorateError('storeFailed', why, { details: { maxBytes } });
  }
}

function sizeOf(records: readonly JournalRecord[]): number {
  let size = records.length * lengthBytes;
  for (const record of records)
    size += Array.isArray(record) ? record.length * numberBytes : Buffer.byteLength(record);
  return size;
}

export function corrupt(why: string, cause?: unknown): ElectorateError {
  return new ElectorateError('storeLost', `The memory store is corrupt: ${why}`, { cause });
}
