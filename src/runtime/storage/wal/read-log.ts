/**
 * Reads and verifies a write-ahead log, without changing it. The segments are read one at a time, newest first, so
 * the memory holds little more than the live entries, and an obsolete segment is never read.
 */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { ElectorateError } from '../../../base/errors.js';
import { startOfLog, type Entry } from '../../../raft/log.js';
import { openFailure, unusableStore } from '../open-failure.js';
import { continues } from '../parse-stored.js';
import type { StoredState } from '../store.js';
import { readEnd, type KnownEnd } from './end-file.js';
import type { LogTail, SegmentInfo } from './log-writer.js';
import { readSegment, segmentLost, type ParsedSegment } from './read-segment.js';
import { logFolderName, segmentName, segmentNumber } from './segment.js';

interface LogContent extends Pick<StoredState, 'droppedTail'> {
  /** The consecutive entries after the summary's base. */
  readonly entries: readonly Entry[];
  readonly tail: LogTail;
}

export interface ReadOptions {
  /**
   * Accepts a log that ends before the position that a running node had recorded, as a copy of a running store
   * may. Only a recovery may do that, because such a log lacks acknowledged writes.
   */
  readonly isRecovery?: boolean;
}

/**
 * Reads the log of the store at `path`. An unfinished last write is left out. So are writes after the recorded end
 * that were damaged after a crash, because nothing distinguishes the two.
 *
 * @throws {ElectorateError} `storeLost` if any other record or a segment is damaged or missing, `storeForeign`
 * for a later format, or `dataDirUnusable`
 */
export function readLog(path: string, options: ReadOptions = {}): LogContent {
  try {
    return read(path, options);
  } catch (error) {
    throw unusableStore(path, error);
  }
}

function read(path: string, { isRecovery = false }: ReadOptions): LogContent {
  const folder = join(path, logFolderName);
  const names = readdirSync(folder);
  const numbers = names.flatMap((name) => segmentNumber(name) ?? []).toSorted((a, b) => a - b);
  const recorded = readEnd(folder);
  const known = isRecovery && recorded?.isClosed === false ? null : recorded;
  const { last, link } = findLast(path, numbers, known);
  if (last.lastRecord === 'continued') throw segmentLost(path, last.number + 1, 'is missing');
  if (known !== null) checkEnd(path, last, known);

  const { entries, segments } = readLiveSegments(path, last);
  const obsolete = numbers.filter((number) => number <= last.number - segments.length);
  const tail: LogTail = {
    summary: last.after,
    segments: [...obsolete.map((number) => ({ number, highestIndexBefore: 0 })), ...segments],
    leftovers: names.filter((name) => isDraft(name) || (segmentNumber(name) ?? 0) > last.number),
    salt: last.salt,
    lastAt: last.lastAt,
    end: last.end,
    link,
    isTorn: last.tornBytes > 0,
    wasClosed: last.lastRecord === 'closed',
    hasEndFile: known !== null,
  };
  if (!tail.isTorn) return { entries, tail };
  const file = join(folder, segmentName(last.number));
  return { entries, tail, droppedTail: { file, offset: last.end, bytes: last.tornBytes } };
}

/** Returns the segment in which the log ends. That is the newest one, unless a crash has left it unused. */
function findLast(
  path: string,
  numbers: readonly number[],
  known: KnownEnd | null,
): { readonly last: ParsedSegment; readonly link: LogTail['link'] } {
  const number = numbers.at(-1);
  if (number === undefined) throw openFailure('storeLost', path, 'its write-ahead log has no segment');
  const newest = readSegment(path, number);
  // The end file names a segment only once the record that refers to that segment is durable.
  const mayBeUnused = newest.lastRecord === 'summary' && (known?.segment ?? 0) < number;
  const full = mayBeUnused ? unlessLost(() => readSegment(path, number - 1)) : null;
  // A segment is created only after a complete write, so its summary shows whether that write is still there.
  if (full === null || !follows(newest, full)) return { last: newest, link: null };
  if (full.lastRecord === 'continued') return { last: newest, link: { lastAt: full.lastAt, end: full.end } };
  // A crash came between the creation of the segment and the record that refers to it.
  return { last: full, link: null };
}

/** The loss of a segment matters only if it has live entries, and {@link readLiveSegments} then reports it. */
function unlessLost(readOne: () => ParsedSegment): ParsedSegment | null {
  try {
    return readOne();
  } catch (error) {
    if (error instanceof ElectorateError && error.code === 'storeLost') return null;
    throw error;
  }
}

/** Refuses a log that ends before the position that it is known to have reached. */
function checkEnd(path: string, last: ParsedSegment, known: KnownEnd): void {
  if (known.segment < last.number) return;
  if (known.segment > last.number) throw segmentLost(path, known.segment, 'is missing');
  if (known.salt !== last.salt) throw segmentLost(path, last.number, 'belongs to another log');
  if (known.offset <= last.end) return;
  const why = `is damaged at byte ${last.end}, or is an older copy: its records reached byte ${known.offset}`;
  throw segmentLost(path, last.number, why);
}

/** Goes back from the last segment until the base has passed all entries of the earlier ones. */
function readLiveSegments(
  path: string,
  last: ParsedSegment,
): { readonly entries: readonly Entry[]; readonly segments: readonly SegmentInfo[] } {
  const base = last.after.base?.position ?? startOfLog;
  const runs: Entry[][] = [];
  const segments: SegmentInfo[] = [];
  for (let segment = last, removedFrom = Infinity; ;) {
    const below = removedFrom;
    runs.push(segment.entries.filter(({ index }) => index > base.index && index < below));
    removedFrom = Math.min(removedFrom, segment.truncatedFrom);
    segments.push({ number: segment.number, highestIndexBefore: segment.before.highestIndex });
    if (segment.before.highestIndex <= base.index) break;
    const earlier = readSegment(path, segment.number - 1);
    if (earlier.lastRecord !== 'continued')
      throw segmentLost(path, earlier.number, `is damaged at byte ${earlier.end}`);
    if (!follows(segment, earlier))
      throw segmentLost(path, segment.number, 'does not continue the segment before it');
    segment = earlier;
  }
  const entries = runs.toReversed().flat();
  if (!continues(entries, base)) throw openFailure('storeLost', path, 'its log entries are not consecutive');
  return { entries, segments: segments.toReversed() };
}

function follows(segment: ParsedSegment, earlier: ParsedSegment): boolean {
  return JSON.stringify(segment.before) === JSON.stringify(earlier.after);
}

function isDraft(name: string): boolean {
  return name.endsWith('.new') && segmentNumber(name.slice(0, -'.new'.length)) !== null;
}
