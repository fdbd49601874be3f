/**
 * A node's in-memory store, on a {@link Journal}. The first record names the owner. A batch takes three records, a
 * snapshot two and a divergence or its end one. On log compaction, the journal is rewritten beside the old one, so that it does
 * not grow forever.
 */
import { Buffer } from 'node:buffer';
import { setImmediate } from 'node:timers/promises';
import { ElectorateError, messageOf } from '../../base/errors.js';
import { flattenEntries, unflattenEntries } from '../../base/flat-entries.js';
import { memoryStoreMb } from '../../base/limits.js';
import type { HardState } from '../../raft/effects.js';
import { applyLogWrite, startOfLog, type LogBase, type Snapshot, type WrittenLog } from '../../raft/log.js';
import { isRecord } from '../../base/guards.js';
import { corrupt, Journal, numberBytes, type JournalRecord } from './journal.js';
import { continues, isBatch, isDivergence, isSnapshot } from './parse-stored.js';
import {
  initialHardState,
  isOwner,
  type Divergence,
  type Store,
  type StoreBatch,
  type StoreOwner,
} from './store.js';

const initialBytes = 16 * 1024;
/** A larger snapshot is copied in pieces of this size, so that heartbeats can come between. */
const pieceBytes = 2 ** 20;

/**
 * Creates an empty journal that can grow to `maxBytes`. That much address space is reserved, but only written
 * pages use memory. The supervisor holds the journal, because a node that loses it must not restart under the
 * same ID.
 */
export function createJournal(maxBytes: number = memoryStoreMb * 1024 * 1024): SharedArrayBuffer {
  return new SharedArrayBuffer(Math.min(initialBytes, maxBytes), { maxByteLength: maxBytes });
}

/**
 * Opens a node's store on a journal from `createJournal`.
 * @param pause Yields to the event loop.
 * @throws ElectorateError `storeForeign` if the journal belongs to another node, `storeLost` if it is
 * corrupt, or `storeFailed` if it is full, because the node would only fail again
 */
export function openMemoryStore(
  buffer: SharedArrayBuffer,
  owner: StoreOwner,
  pause: () => Promise<void> = setImmediate,
): Store {
  const journal = new Journal(buffer);
  const [first, ...records] = journal.read();
  if (first === undefined) journal.append([JSON.stringify(owner)]);
  else if (!isOwner(parse(first), owner)) {
    const why = `The memory store given to \`${owner.node}\` belongs to another node`;
    throw new ElectorateError('storeForeign', why, { details: { node: owner.node } });
  }
  const content = replay(records);
  const { hardState, base, log, saved, divergence } = content;
  if (hardState.lost === true) {
    const why = `The memory store of \`${owner.node}\` has lost entries that its node acknowledged`;
    throw new ElectorateError('storeLost', why, { details: { node: owner.node } });
  }
  const stored = { hardState, base, entries: [...log.entries], snapshot: saved?.snapshot ?? null };
  return {
    initial: divergence === null ? stored : { ...stored, divergence },
    // This method is not `async`, because a write to shared memory completes synchronously.
    write(batch): Promise<void> {
      try {
        if (batch.base === null) journal.append(recordsOfBatch(batch));
        applyBatch(content, batch);
        if (batch.base !== null) journal.replace(recordsOf(owner, content));
        return Promise.resolve();
      } catch (error) {
        return Promise.reject(error as Error);
      }
    },
    async saveSnapshot(snapshot, parts): Promise<void> {
      if (snapshot.bytes > pieceBytes) {
        // It becomes part of the journal with the compaction that follows. Until then the log covers its entries.
        content.saved = await draftSnapshot(journal, owner, snapshot, parts, pause);
        return;
      }
      const next = { snapshot, data: Buffer.concat(parts) };
      journal.append(recordsOfSnapshot(next));
      content.saved = next;
    },
    readSnapshot({ position }, offset, length): Promise<Uint8Array | null> {
      if (content.saved?.snapshot.position.index !== position.index) return Promise.resolve(null);
      // Return a copy, because posting a view would send its entire underlying buffer.
      return Promise.resolve(new Uint8Array(content.saved.data.subarray(offset, offset + length)));
    },
    recordDivergence(found): void {
      content.divergence = found;
      journal.append([JSON.stringify({ divergence: found })]);
    },
    clearDivergence(): void {
      journal.append([JSON.stringify({ divergence: null })]);
      content.divergence = null;
    },
    close: () => Promise.resolve(),
  };
}

/** Copies a large snapshot to where the next journal will begin. */
async function draftSnapshot(
  journal: Journal,
  owner: StoreOwner,
  snapshot: Snapshot,
  parts: readonly Uint8Array[],
  pause: () => Promise<void>,
): Promise<Saved> {
  const saved = { snapshot, data: new Uint8Array(snapshot.bytes) };
  const fill = journal.draft([JSON.stringify(owner), JSON.stringify({ snapshot })], saved.data);
  let filled = 0;
  for (const part of parts) {
    for (let at = 0; at < part.length; at += pieceBytes) {
      const piece = part.subarray(at, at + pieceBytes);
      saved.data.set(piece, filled);
      fill(filled, (filled += piece.length));
      await pause();
    }
  }
  return saved;
}

/** The state that results from replaying all records. */
interface Content {
  hardState: HardState;
  base: LogBase | null;
  readonly log: WrittenLog;
  saved: Saved | null;
  divergence: Divergence | null;
}

interface Saved {
  readonly snapshot: Snapshot;
  readonly data: Uint8Array;
}

function applyBatch(content: Content, batch: StoreBatch): void {
  applyLogWrite(content.log, batch);
  content.hardState = batch.hardState ?? content.hardState;
  content.base = batch.base ?? content.base;
}

function recordsOf(owner: StoreOwner, { hardState, base, log, saved, divergence }: Content): JournalRecord[] {
  // Write the base first, because the entries continue from it.
  const beginning: StoreBatch = { hardState, truncateFrom: null, entries: [], base };
  const records = [
    JSON.stringify(owner),
    ...(saved === null ? [] : recordsOfSnapshot(saved)),
    ...recordsOfBatch(beginning),
    ...recordsOfBatch({ ...beginning, entries: log.entries, base: null }),
  ];
  if (divergence !== null) records.push(JSON.stringify({ divergence }));
  return records;
}

function recordsOfSnapshot({ snapshot, data }: Saved): JournalRecord[] {
  return [JSON.stringify({ snapshot }), data];
}

function replay(records: readonly Buffer[]): Content {
  const content: Content = {
    hardState: initialHardState,
    base: null,
    log: { base: startOfLog, entries: [] },
    saved: null,
    divergence: null,
  };
  for (let at = 0; at < records.length; at += 1) {
    const head = records[at] ?? new Uint8Array();
    const record = head.length === 0 ? defaultHead : parse(head);
    const batch = batchOf(record, records[at + 1], records[at + 2]);
    if (batch !== null) {
      at += 2;
      applyBatch(content, batch);
    } else if (isRecord(record) && isSnapshot(record['snapshot'])) {
      at += 1;
      content.saved = { snapshot: record['snapshot'], data: new Uint8Array(records[at] ?? []) };
    } else if (isRecord(record) && (record['divergence'] === null || isDivergence(record['divergence']))) {
      content.divergence = record['divergence'];
    } else throw corrupt('a record is neither a batch nor a snapshot');
  }
  if (!continues(content.log.entries, content.log.base)) throw corrupt('its log entries are not consecutive');
  return content;
}

/** The head of a batch that only appends commands. It is stored as an empty record. */
const defaultHead = { hardState: null, truncateFrom: null, base: null, objects: [] };

/**
 * Encodes a batch as three records: the head as JSON, one number for each element of the flattened entries,
 * and their strings concatenated. Real numbers are never negative, so a string is encoded as -1 minus its
 * length, and an object from the head's list as NaN. Encoding everything as JSON takes four times as long.
 */
function recordsOfBatch({ hardState, truncateFrom, entries, base }: StoreBatch): JournalRecord[] {
  const objects: unknown[] = [];
  let texts = '';
  const numbers: number[] = [];
  for (const place of flattenEntries(entries)) {
    if (typeof place === 'number') numbers.push(place);
    else if (typeof place === 'string') {
      texts += place;
      numbers.push(-1 - place.length);
    } else {
      objects.push(place);
      numbers.push(Number.NaN);
    }
  }
  const isDefault = hardState === null && truncateFrom === null && base === null && objects.length === 0;
  return [isDefault ? '' : JSON.stringify({ hardState, truncateFrom, base, objects }), numbers, texts];
}

/** Decodes a batch from its three records, or returns null if they are not a valid batch. */
function batchOf(head: unknown, numbers: Buffer | undefined, texts: Buffer | undefined): StoreBatch | null {
  if (!isRecord(head) || !Array.isArray(head['objects']) || numbers === undefined) return null;
  const objects = head['objects'].values();
  const text = texts?.toString() ?? '';
  let end = 0;
  const flat = Array.from({ length: numbers.length / numberBytes }, (_, at) => {
    const number = numbers.readDoubleLE(at * numberBytes);
    if (Number.isNaN(number)) return objects.next().value;
    if (number >= 0) return number;
    const length = -1 - number;
    end += length;
    return text.slice(end - length, end);
  });
  const batch = { ...head, entries: unflattenEntries(flat) };
  return isBatch(batch) ? batch : null;
}

function parse(record: Uint8Array): unknown {
  try {
    return JSON.parse(Buffer.from(record).toString());
  } catch (error) {
    throw corrupt(messageOf(error), error);
  }
}
