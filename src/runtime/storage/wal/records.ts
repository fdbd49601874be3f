/**
 * The records of the write-ahead log. Each is one JSON object:
 *
 * - The first record of a segment is a {@link Summary}, so that earlier segments can be deleted.
 * - `{ hardState, truncateFrom, base, entries }` is one write of the node, with its entries flattened.
 * - `{ mark }` raises the store's start mark.
 * - `{ end: 'continued' }` is the last record of a full segment. It shows that the next segment must exist.
 * - `{ end: 'closed' }` follows the last write before a clean close. It shows that this write was complete.
 */
import { flattenEntries } from '../../../base/flat-entries.js';
import type { HardState } from '../../../raft/effects.js';
import type { LogBase } from '../../../raft/log.js';
import type { StoreBatch } from '../store.js';

export const storeFormat = 2;

/** What the records before some point add up to, apart from their entries. */
export interface Summary {
  readonly format: typeof storeFormat;
  readonly group: string;
  readonly node: string;
  /** See `StartMarks`. It is 0 if no start was recorded. */
  readonly mark: number;
  readonly hardState: HardState;
  readonly base: LogBase | null;
  /** The highest index of any entry that was written, even if a later write removed that entry. */
  readonly highestIndex: number;
}

/** An encoded record, and the fields of the summary that it changes. */
export interface LogRecord {
  readonly json: string;
  readonly hardState: HardState | null;
  readonly base: LogBase | null;
  readonly highestIndex: number;
  readonly mark: number;
}

export const continuedJson = '{"end":"continued"}';
export const closedJson = '{"end":"closed"}';

export function batchRecord({ hardState, truncateFrom, entries, base }: StoreBatch): LogRecord {
  const json = JSON.stringify({ hardState, truncateFrom, base, entries: flattenEntries(entries) });
  return { json, hardState, base, highestIndex: entries.at(-1)?.index ?? 0, mark: 0 };
}

export function markRecord(mark: number): LogRecord {
  return { json: JSON.stringify({ mark }), hardState: null, base: null, highestIndex: 0, mark };
}

export function summaryAfter(summary: Summary, record: Omit<LogRecord, 'json'>): Summary {
  return {
    ...summary,
    mark: Math.max(summary.mark, record.mark),
    hardState: record.hardState ?? summary.hardState,
    base: record.base ?? summary.base,
    highestIndex: Math.max(summary.highestIndex, record.highestIndex),
  };
}
