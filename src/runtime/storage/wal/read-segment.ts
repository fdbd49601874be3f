/** Reads, verifies and parses one segment of a write-ahead log. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { hasCode } from '../../../base/files/files.js';
import { unflattenEntries } from '../../../base/flat-entries.js';
import { isCount, isRecord } from '../../../base/guards.js';
import type { Entry } from '../../../raft/log.js';
import { openFailure } from '../open-failure.js';
import { isBase, isBatch, isHardState } from '../parse-stored.js';
import { closedJson, continuedJson, markRecord, storeFormat, summaryAfter, type Summary } from './records.js';
import { decodeSegment, logFolderName, segmentName, type Segment } from './segment.js';

/** What the records of one segment add up to. It holds none of their text. */
export interface ParsedSegment extends Pick<Segment, 'salt' | 'lastAt' | 'end'> {
  readonly number: number;
  /** The summary that is the segment's first record, and the summary after its last record. */
  readonly before: Summary;
  readonly after: Summary;
  /** The entries that the segment has added and not removed again, including compacted ones. */
  readonly entries: readonly Entry[];
  /** The segment has removed the entries of earlier segments from this index on. It may be `Infinity`. */
  readonly truncatedFrom: number;
  readonly lastRecord: 'summary' | 'write' | 'continued' | 'closed';
  /** The length of the unfinished write that follows `end`, without the zeros around it, or 0. */
  readonly tornBytes: number;
}

/** @throws {ElectorateError} `storeLost` or `storeForeign`. Errors of the file system are passed on. */
export function readSegment(path: string, number: number): ParsedSegment {
  const bytes = readBytes(path, number);
  const { payloads, rest, salt, lastAt, end } = decodeSegment(bytes);
  const [first] = payloads;
  if (first === undefined || rest === 'damaged') throw segmentLost(path, number, `is damaged at byte ${end}`);
  const before = parse(first);
  if (isRecord(before) && isCount(before['format']) && before['format'] > storeFormat) {
    const why = `it has store format ${before['format']}, which needs a later version of electorate`;
    throw openFailure('storeForeign', path, why);
  }
  if (!isSummary(before)) throw segmentLost(path, number, 'does not start with a valid summary');

  const entries: Entry[] = [];
  let after = before;
  let truncatedFrom = Infinity;
  let lastRecord: ParsedSegment['lastRecord'] = 'summary';
  for (const json of payloads.slice(1)) {
    lastRecord = json === closedJson ? 'closed' : json === continuedJson ? 'continued' : 'write';
    if (lastRecord !== 'write') continue;
    const record = parse(json);
    if (isRecord(record) && isCount(record['mark'])) {
      after = summaryAfter(after, markRecord(record['mark']));
      continue;
    }
    const batch =
      isRecord(record) && Array.isArray(record['entries'])
        ? { ...record, entries: unflattenEntries(record['entries']) }
        : {};
    if (!isBatch(batch)) throw segmentLost(path, number, 'has a malformed record');
    while ((entries.at(-1)?.index ?? 0) >= (batch.truncateFrom ?? Infinity)) entries.pop();
    truncatedFrom = Math.min(truncatedFrom, batch.truncateFrom ?? Infinity);
    for (const entry of batch.entries) entries.push(entry);
    after = summaryAfter(after, { ...batch, highestIndex: batch.entries.at(-1)?.index ?? 0, mark: 0 });
  }
  const tornBytes = rest === 'torn' ? lengthWithoutPadding(bytes.subarray(end)) : 0;
  return { number, salt, lastAt, end, before, after, entries, truncatedFrom, lastRecord, tornBytes };
}

/** Returns the error for a segment that is missing or damaged. */
export function segmentLost(path: string, number: number, why: string): Error {
  return openFailure('storeLost', path, `\`${logFolderName}/${segmentName(number)}\` ${why}`);
}

/** Leaves out the zeros at the end, and every run of zeros that is longer than a record's header. */
function lengthWithoutPadding(bytes: Buffer): number {
  const text = bytes.toString('latin1', 0, bytes.findLastIndex((byte) => byte !== 0) + 1);
  // oxlint-disable-next-line no-control-regex
  return text.replaceAll(/\0{13,}/g, '').length;
}

function readBytes(path: string, number: number): Buffer {
  try {
    return readFileSync(join(path, logFolderName, segmentName(number)));
  } catch (error) {
    throw hasCode(error, ['ENOENT']) ? segmentLost(path, number, 'is missing') : error;
  }
}

function isSummary(value: unknown): value is Summary {
  return (
    isRecord(value) &&
    value['format'] === storeFormat &&
    typeof value['group'] === 'string' &&
    typeof value['node'] === 'string' &&
    isCount(value['mark']) &&
    isHardState(value['hardState']) &&
    (value['base'] === null || isBase(value['base'])) &&
    isCount(value['highestIndex'])
  );
}

function parse(json: string): unknown {
  try {
    return JSON.parse(json);
  } catch {
    return undefined;
  }
}
