/**
 * A node's in-memory Raft log: the entries since the last compaction, and the configurations that they
 * contain.
 */
import { asLogIndex, asTerm, type LogIndex, type Term } from './brands.js';
import type { Configuration } from './configuration.js';
import { invariant, InvariantError } from './invariant.js';

/** The payload that a client proposes. Its content is not inspected until it is applied. */
export type Proposal =
  /**
   * A command, serialized as JSON by the proposer. A command with a ticket can be retried and is applied only
   * once.
   */
  | { readonly type: 'command'; readonly json: string; readonly ticket?: Ticket }
  /**
   * Opens a client session, whose ID is the index of this entry. Only the `limit` most recently used sessions
   * stay open.
   */
  | { readonly type: 'session'; readonly limit: number };

/**
 * Identifies a command within a client session, so that it is applied once even if retries put it in the log
 * several times (§6.3).
 */
export interface Ticket {
  /** The ID of the client session, which is the log index of the entry that opened it. */
  readonly session: LogIndex;
  /** The command's sequence number within its session, starting at 1. */
  readonly number: number;
  /**
   * The lowest sequence number whose result the client is still waiting for. Results below it are discarded.
   */
  readonly unanswered: number;
}

type Payload = Proposal | { readonly type: 'configuration'; readonly configuration: Configuration };

/** A log entry. Entries are immutable, so the log, messages and writes share them without copying. */
export interface Entry {
  readonly index: LogIndex;
  readonly term: Term;
  readonly payload: Payload;
}

/**
 * Returns the size of an entry: the length of its command as JSON, counting one byte per character. All byte
 * limits use this measure.
 */
export function bytesOf({ payload }: Pick<Entry, 'payload'>): number {
  return payload.type === 'command' ? payload.json.length : 0;
}

/**
 * The maximum size of a batch of entries, unless a single entry is larger. A follower cannot process
 * heartbeats while it parses a batch and starts the write: 5 MB took 190 ms, longer than an election timeout.
 */
export const maxBatchBytes: number = 256 * 1024;

/** Returns the leading entries that fit into one batch. The first entry is always included. */
export function firstBatchOf(entries: readonly Entry[]): readonly Entry[] {
  if (entries.length === 1) return entries;
  let bytes = 0;
  const end = entries.findIndex((entry, at) => {
    bytes += bytesOf(entry);
    return at > 0 && bytes > maxBatchBytes;
  });
  return end === -1 ? entries : entries.slice(0, end);
}

/** The term and index of a log entry, such as the last one in a log or the one before a batch. */
export interface LogPosition {
  /** The term in which the entry was created. */
  readonly term: Term;
  /** The index of the entry, starting at 1. It is 0 for an empty log. */
  readonly index: LogIndex;
}

/** Log A is older than B when its last term is smaller, or equal with a smaller last index (§5.4.1). */
export function isOlder(a: LogPosition, b: LogPosition): boolean {
  return a.term < b.term || (a.term === b.term && a.index < b.index);
}

/**
 * A configuration and the position of its log entry. The position is (0, 0) for the bootstrap configuration.
 */
export interface ConfigurationInForce {
  readonly position: LogPosition;
  readonly configuration: Configuration;
}

/**
 * The start of a compacted log: the position of the last entry that was discarded, and the configuration at
 * that position.
 */
export interface LogBase {
  readonly position: LogPosition;
  readonly inForce: ConfigurationInForce;
}

/**
 * The metadata of a durable state machine snapshot that covers the log up to `position`. The driver holds the
 * data, and the core knows only its size.
 */
export interface Snapshot extends LogBase {
  readonly bytes: number;
  /** The CRC-32 of the data, from the node that took the snapshot. Older snapshot files lack it. */
  readonly sum?: number;
}

/** Consecutive entries that follow a base position. */
export interface LogPart {
  readonly base: LogPosition;
  readonly entries: readonly Entry[];
}

/** The fields of a `persist` effect that change the log. */
interface LogWrite {
  readonly truncateFrom: LogIndex | null;
  readonly entries: readonly Entry[];
  readonly base: LogBase | null;
}

/** A mutable log to which writes are applied: a simulated disk, or an in-memory mirror of a real one. */
export interface WrittenLog extends LogPart {
  base: LogPosition;
  readonly entries: Entry[];
}

/** A node's log, as plain data that can be cloned, hashed and printed. */
export interface RaftLog extends WrittenLog {
  /**
   * The configurations in the log, oldest first. The first belongs to the base. The last is in effect from
   * the moment it is appended (§4.1).
   */
  readonly configurations: [ConfigurationInForce, ...ConfigurationInForce[]];
}

/** The position before the first entry. */
export const startOfLog: LogPosition = Object.freeze({ term: asTerm(0), index: asLogIndex(0) });

/** Returns the base of a log that has never been compacted. */
export function emptyBase(boot: Configuration): LogBase {
  return { position: startOfLog, inForce: { position: startOfLog, configuration: boot } };
}

/** @throws InvariantError when `entries` are not contiguous from the base on or their terms decrease. */
export function createLog({ position, inForce }: LogBase, entries: readonly Entry[] = []): RaftLog {
  const log: RaftLog = { base: position, entries: [], configurations: [inForce] };
  appendToLog(log, entries);
  return log;
}

export function lastIndexOf({ base, entries }: LogPart): LogIndex {
  return asLogIndex(base.index + entries.length);
}

export function lastPositionOf({ base, entries }: LogPart): LogPosition {
  const last = entries.at(-1);
  return last === undefined ? base : { term: last.term, index: last.index };
}

/** Returns the entry at `index`, or undefined if it is past the end of the log or was compacted. */
export function entryAt({ base, entries }: LogPart, index: number): Entry | undefined {
  return entries[index - base.index - 1];
}

/**
 * Returns the term of the entry at `index`: 0 at index 0, and undefined if the entry is past the end of the
 * log or was compacted.
 */
export function termAt({ base, entries }: LogPart, index: number): Term | undefined {
  return index === base.index ? base.term : entries[index - base.index - 1]?.term;
}

/** Whether the log contains this entry. Compacted entries always match, because they were committed. */
export function holds(log: LogPart, { index, term }: LogPosition): boolean {
  return index <= log.base.index || termAt(log, index) === term;
}

/** Returns at most `limit` entries starting at `index`, which must not have been compacted. */
export function entriesFrom({ base, entries }: LogPart, index: number, limit: number): Entry[] {
  const from = index - base.index - 1;
  return entries.slice(from, from + limit);
}

/** Returns the first uncompacted index that has the same term as the entry at `index`. */
export function firstIndexOfTermAt(log: LogPart, index: LogIndex): LogIndex {
  const term = termAt(log, index);
  let first = index;
  while (first > log.base.index + 1 && termAt(log, first - 1) === term) first = asLogIndex(first - 1);
  return first;
}

export function appendToLog(log: RaftLog, entries: readonly Entry[]): void {
  let last = log.entries.at(-1) ?? log.base;
  for (const entry of entries) {
    if (entry.index !== last.index + 1)
      throw new InvariantError(`entry ${entry.index} appended after index ${last.index}`);
    if (entry.term < last.term) throw new InvariantError(`term ${entry.term} appended after a higher term`);
    log.entries.push(entry);
    last = entry;
    if (entry.payload.type === 'configuration') {
      log.configurations.push({
        position: { term: entry.term, index: entry.index },
        configuration: entry.payload.configuration,
      });
    }
  }
}

/** Removes every entry from `index` on. If that removes a configuration, the previous one applies again. */
export function truncateLog(log: RaftLog, index: LogIndex): void {
  invariant(
    index > log.base.index && index <= lastIndexOf(log),
    () => `truncation at ${index} of ${log.base.index} to ${lastIndexOf(log)}`,
  );
  log.entries.length = index - log.base.index - 1;
  while (log.configurations.length > 1 && configurationInForce(log).position.index >= index)
    log.configurations.pop();
}

/** Returns the base that the log would have after compaction up to `index`, which must be in the log. */
export function baseAt(log: RaftLog, index: number): LogBase {
  const term = termAt(log, index);
  const inForce = log.configurations.findLast(({ position }) => position.index <= index);
  invariant(term !== undefined && inForce !== undefined, () => `the log does not hold ${index}`);
  return { position: { term, index: asLogIndex(index) }, inForce };
}

/** Discards all entries up to the given base and keeps the later ones. */
export function compactUpTo(log: RaftLog, { position, inForce }: LogBase): void {
  log.entries.splice(0, position.index - log.base.index);
  const later = log.configurations.filter((each) => each.position.index > position.index);
  log.configurations.splice(0, Infinity, inForce, ...later);
  log.base = position;
}

/** Applies a write to a log: truncates, appends, and then compacts up to the new base. */
export function applyLogWrite(log: WrittenLog, { truncateFrom, entries, base }: LogWrite): void {
  if (truncateFrom !== null) log.entries.length = truncateFrom - 1 - log.base.index;
  // Push one at a time, because spreading thousands of entries into one call could overflow the stack.
  for (const entry of entries) log.entries.push(entry);
  if (base === null) return;
  log.entries.splice(0, base.position.index - log.base.index);
  log.base = base.position;
}

export function configurationInForce({ configurations }: RaftLog): ConfigurationInForce {
  return configurations[configurations.length - 1] ?? configurations[0];
}
