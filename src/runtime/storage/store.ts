/** The durable store of one node, on disk or in memory. */
import { asTerm } from '../../raft/brands.js';
import type { HardState, PersistEffect } from '../../raft/effects.js';
import type { Entry, LogBase, Snapshot } from '../../raft/log.js';
import { isRecord } from '../../base/guards.js';

export interface StoredState {
  readonly hardState: HardState;
  /** The base of the log, or null if the log has never been compacted. */
  readonly base: LogBase | null;
  /** The consecutive entries after `base`. */
  readonly entries: readonly Entry[];
  readonly snapshot: Snapshot | null;
  /** The remains of an unfinished write that this open has dropped from the end of the log, if any. */
  readonly droppedTail?: { readonly file: string; readonly offset: number; readonly bytes: number };
  /** Set if the node has halted because its results differed from its leader's. */
  readonly divergence?: Divergence | 'unreadable';
}

/** The range of the log in which a command had another result on this node than on its leader. */
export interface Divergence {
  readonly leader: string;
  readonly firstIndex: number;
  readonly lastIndex: number;
  /** The differences that make up the range, oldest first. A file from 2.0.0 has none. */
  readonly refutations?: readonly Refutation[];
}

/** A range of this node's results that has differed from one leader's. */
export interface Refutation {
  readonly leader: string;
  readonly firstIndex: number;
  readonly lastIndex: number;
  /** This node's checksum of the range at that time, or null if it is unknown. */
  readonly checksum: number | null;
}

/**
 * Identifies the node that a store belongs to. It is written when the store is created and checked on every
 * open.
 */
export interface StoreOwner {
  readonly group: string;
  readonly node: string;
}

export function ownerOf(group: string, node: string): StoreOwner {
  return { group, node };
}

export function isOwner(value: unknown, owner: StoreOwner): boolean {
  return isRecord(value) && value['group'] === owner.group && value['node'] === owner.node;
}

/** Everything in a disk store except its snapshot, independent of the store's format. */
export interface StoreContent
  extends StoreOwner, Omit<StoredState, 'snapshot' | 'droppedTail' | 'divergence'> {
  /** The store's start mark, or 0. See {@link StartMarks}. */
  readonly mark: number;
}

/** The term and vote of a new store. */
export const initialHardState: HardState = { currentTerm: asTerm(0), votedFor: null };

/**
 * Start markers, which distinguish the store of a `Cluster` node from an older copy of it. See
 * `cluster/supervisor/start-records.ts`.
 */
export interface StartMarks {
  /**
   * The start mark of the node's last recorded start, or 0. A store with a lower mark is an older copy, and
   * is refused.
   */
  readonly recorded: number;
  /** Opening the store raises its start mark to this number. */
  readonly next: number;
}

/**
 * Appended to errors about a lost on-disk store, because the reader's first thought will be to restore a
 * backup.
 */
export const noOlderCopy: string =
  'Do not restore an older copy: it lacks votes and log entries that the other nodes rely on. Instead, replace the ' +
  'disk of a replica, or the node of a `Cluster`: see "Damaged files" in docs/internals/storage.md';

/** Appended to errors about a folder that seems to be another node's, which damage to its identity file also causes. */
export const checkIdentity =
  'Check `dataDir` and the other options. If they are right, see "Damaged files" in docs/internals/storage.md';

/** The data of one `persist` effect. */
export type StoreBatch = Omit<PersistEffect, 'type'>;

/**
 * A node's durable storage. Only one thread uses a store, and it calls `write` only when no other write is
 * pending. A write is atomic, and durable once its promise resolves. On disk it survives everything except
 * loss of the disk, and in memory it survives the thread but not the process. A rejected write may or may not
 * have happened, so the node stops taking part until it reopens the store.
 */
export interface Store {
  /** The store's content at the time it was opened. Read it before the first write, which may release its entries. */
  readonly initial: StoredState;
  write(batch: StoreBatch): Promise<void>;
  /**
   * Replaces the snapshot atomically, so that a crash leaves either the old or the new one. May run
   * concurrently with `write`.
   */
  saveSnapshot(snapshot: Snapshot, parts: readonly Uint8Array[]): Promise<void>;
  /**
   * Reads up to `length` bytes of the given snapshot from `offset`. Returns null if that snapshot has been
   * replaced.
   */
  readSnapshot(snapshot: Snapshot, offset: number, length: number): Promise<Uint8Array | null>;
  /**
   * Records a divergence for every later open. It blocks until the record is durable, and replaces an earlier one.
   * @throws if nothing was recorded. An earlier record then remains.
   */
  recordDivergence(divergence: Divergence): void;
  /**
   * Deletes that record, if there is one. It blocks until the deletion is durable.
   * @throws if the record may remain
   */
  clearDivergence(): void;
  /** The file that holds that record. A memory store has none. */
  readonly haltFile?: string;
  /** Calls the listener, at most once, if the store's files are deleted or replaced. Every later write fails. */
  watch?(onLoss: (reason: string) => void): void;
  /** Closes the store. It is safe to call this twice. */
  close(): Promise<void>;
}
