/**
 * Appends to a write-ahead log. Every call is synchronous and returns only when its data is on the disk, so
 * a running node uses this class from its writer thread.
 */
import { closeSync, fdatasyncSync, fstatSync, openSync, readSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { flushFolder, removePath, replaceFile, writeAllAt } from '../../../base/files/files.js';
import { endFileName, writeEnd } from './end-file.js';
import { closedJson, continuedJson, summaryAfter, type LogRecord, type Summary } from './records.js';
import { lossCheckOf } from './segment-loss.js';
import { encodeRecord, saltBytes, segmentName } from './segment.js';

/**
 * A segment is filled with zeros this far ahead of its records. A flush is faster if it does not also have to
 * record a new file size.
 */
const preallocationBytes = 128 * 1024;

/** One segment file of a log. */
export interface SegmentInfo {
  readonly number: number;
  /** The highest index of any entry in earlier segments. They are obsolete once the base has reached it. */
  readonly highestIndexBefore: number;
}

/** Where an existing log ends, as found by `readLog`. */
export interface LogTail {
  readonly summary: Summary;
  /** The segments, oldest first, including obsolete ones. */
  readonly segments: readonly SegmentInfo[];
  /** The names of files that an interrupted step has left behind. */
  readonly leftovers: readonly string[];
  /** The salt of the last segment, and the offsets of its last record and of the end of that record. */
  readonly salt: number;
  readonly lastAt: number;
  readonly end: number;
  /**
   * The offsets of the record that refers to the last segment, in the segment before it, if that record was the
   * last write. It may not be durable then.
   */
  readonly link: { readonly lastAt: number; readonly end: number } | null;
  /** Whether the remains of an unfinished write follow `end`. */
  readonly isTorn: boolean;
  /** Whether the last record marks a clean close. */
  readonly wasClosed: boolean;
  /** Whether the log has a valid end file, which does not point beyond `end`. */
  readonly hasEndFile: boolean;
}

/** The segment that records are appended to. */
interface OpenSegment {
  readonly file: number;
  readonly salt: number;
  end: number;
  size: number;
}

export class LogWriter {
  readonly #folder: string;
  readonly #segmentBytes: number;
  readonly #segments: SegmentInfo[];
  readonly #endFile: number;
  #summary: Summary;
  #open: OpenSegment;
  /** The offset after the last write in the open segment. A record that marks a close does not count. */
  #written: number;
  /**
   * `sealed` while the last record marks a clean close. `ended` after `close`, and after a failed write, which
   * leaves the end of the file unknown.
   */
  #state: 'sealed' | 'open' | 'ended';
  #checkForLoss: () => string | null;
  #loss: string | null = null;

  private constructor(
    folder: string,
    segmentBytes: number,
    tail: Pick<LogTail, 'summary' | 'segments' | 'lastAt' | 'wasClosed' | 'hasEndFile'>,
    open: OpenSegment,
  ) {
    const { summary, segments, lastAt, wasClosed } = tail;
    this.#folder = folder;
    this.#segmentBytes = segmentBytes;
    this.#summary = summary;
    this.#segments = [...segments];
    this.#open = open;
    this.#written = wasClosed ? lastAt : open.end;
    this.#state = wasClosed ? 'sealed' : 'open';
    this.#checkForLoss = lossCheckOf(open.file, join(folder, segmentName(segments.at(-1)?.number ?? 0)));
    this.#endFile = openSync(join(folder, endFileName), tail.hasEndFile ? 'r+' : 'w');
  }

  /**
   * Starts a log in an empty folder.
   *
   * @param segmentBytes The size from which a segment counts as full.
   */
  static create(folder: string, summary: Summary, segmentBytes: number): LogWriter {
    const segments = [{ number: 1, highestIndexBefore: summary.highestIndex }];
    const tail = { summary, segments, lastAt: saltBytes, wasClosed: false, hasEndFile: false };
    const open = createSegment(folder, 1, summary);
    try {
      return new LogWriter(folder, segmentBytes, tail, open);
    } catch (error) {
      closeSync(open.file);
      throw error;
    }
  }

  /** Continues an existing log, after making everything that `readLog` has found durable. */
  static resume(folder: string, tail: LogTail, segmentBytes: number): LogWriter {
    const { salt, lastAt, end } = tail;
    const number = tail.segments.at(-1)?.number ?? 0;
    for (const name of tail.leftovers) removePath(join(folder, name));
    // After a recovery the file may point beyond the log, so its removal must be durable before the next write.
    if (!tail.hasEndFile) removePath(join(folder, endFileName));
    if (tail.link !== null) {
      const full = openSync(join(folder, segmentName(number - 1)), 'r+');
      try {
        flushAgain(full, tail.link.lastAt, tail.link.end);
      } finally {
        closeSync(full);
      }
    }
    const file = openSync(join(folder, segmentName(number)), 'r+');
    try {
      const { size } = fstatSync(file);
      if (tail.isTorn) writeAllAt(file, Buffer.alloc(size - end), end);
      flushAgain(file, lastAt, end);
      flushFolder(folder);
      return new LogWriter(folder, segmentBytes, tail, { file, salt, end, size });
    } catch (error) {
      closeSync(file);
      throw error;
    }
  }

  /** Appends one record and flushes it. After a crash, the log has either all of the record or none of it. */
  append(record: LogRecord): void {
    const isFull = this.#open.end >= this.#segmentBytes;
    // No later check would look at the full segment.
    const loss = isFull ? this.findLoss() : this.#loss;
    if (loss !== null) throw new Error(loss);
    if (this.#state === 'ended') throw new Error('an earlier write has failed');
    this.#state = 'ended';
    if (isFull) this.#startNextSegment();
    appendTo(this.#open, record.json);
    this.#written = this.#open.end;
    // The end file needs no flush here. A killed process leaves it in the page cache, and after a power loss
    // an earlier position is still true.
    this.#recordEnd(false);
    this.#summary = summaryAfter(this.#summary, record);
    this.#state = 'open';
  }

  /** Returns the reason if the open segment was deleted or replaced, and otherwise null. No append succeeds after that. */
  findLoss(): string | null {
    return (this.#loss ??= this.#checkForLoss());
  }

  /** Deletes the segments whose entries have all been compacted. A deletion does not need to be durable. */
  deleteObsoleteSegments(): void {
    const baseIndex = this.#summary.base?.position.index ?? 0;
    for (;;) {
      const [oldest, next] = this.#segments;
      if (oldest === undefined || next === undefined || next.highestIndexBefore > baseIndex) return;
      // After a loss, the path may lead to a segment of another log.
      if (this.findLoss() !== null) return;
      // Log writes would wait for a retry, so a segment that a reader holds is left to the next compaction.
      rmSync(join(this.#folder, segmentName(oldest.number)), { recursive: true, force: true });
      this.#segments.shift();
    }
  }

  close(): void {
    try {
      if (this.#state === 'ended') return;
      this.#recordEnd(true);
      fdatasyncSync(this.#endFile);
      // This record protects the last write if the end file is lost.
      if (this.#state === 'open') appendTo(this.#open, closedJson);
    } catch {
      // Every write is durable already. Without these records, the log looks as it does after a crash.
    } finally {
      this.#state = 'ended';
      closeSync(this.#open.file);
      closeSync(this.#endFile);
    }
  }

  #recordEnd(isClosed: boolean): void {
    const segment = this.#segments.at(-1)?.number ?? 0;
    writeEnd(this.#endFile, { segment, salt: this.#open.salt, offset: this.#written, isClosed });
  }

  /** Creates the next segment before the full one refers to it, so that a missing segment is always a loss. */
  #startNextSegment(): void {
    const number = (this.#segments.at(-1)?.number ?? 0) + 1;
    const full = this.#open;
    this.#open = createSegment(this.#folder, number, this.#summary);
    this.#checkForLoss = lossCheckOf(this.#open.file, join(this.#folder, segmentName(number)));
    try {
      appendTo(full, continuedJson);
    } finally {
      closeSync(full.file);
    }
    this.#segments.push({ number, highestIndexBefore: this.#summary.highestIndex });
  }
}

/**
 * Makes a record durable that may be only in the page cache. A flush alone would not do that, because Linux marks
 * a page as clean even if its flush has failed.
 */
function flushAgain(file: number, from: number, to: number): void {
  const record = Buffer.alloc(to - from);
  writeAllAt(file, record.subarray(0, readSync(file, record, 0, record.length, from)), from);
  fdatasyncSync(file);
}

/** Creates a segment under a temporary name, so that a segment never lacks its summary. */
function createSegment(folder: string, number: number, summary: Summary): OpenSegment {
  const path = join(folder, segmentName(number));
  const draft = `${path}.new`;
  // Loaded lazily, because `node:crypto` is slow to load and a restart creates no segment.
  const { randomInt } = process.getBuiltinModule('node:crypto');
  const segment = { file: openSync(draft, 'w'), salt: randomInt(2 ** 32), end: saltBytes, size: saltBytes };
  try {
    const salt = Buffer.alloc(saltBytes);
    salt.writeUInt32LE(segment.salt);
    writeAllAt(segment.file, salt, 0);
    appendTo(segment, JSON.stringify(summary));
    replaceFile(draft, path);
    flushFolder(folder);
    return segment;
  } catch (error) {
    closeSync(segment.file);
    removePath(draft);
    throw error;
  }
}

function appendTo(segment: OpenSegment, json: string): void {
  const { file, salt } = segment;
  const record = encodeRecord(json, salt, segment.end);
  const end = segment.end + record.length;
  writeAllAt(file, record, segment.end);
  if (end > segment.size) {
    writeAllAt(file, Buffer.alloc(preallocationBytes), end);
    segment.size = end + preallocationBytes;
  }
  // On macOS, Node.js implements this call with F_FULLFSYNC.
  fdatasyncSync(file);
  segment.end = end;
}
