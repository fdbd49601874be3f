/**
 * Takes and saves a node's snapshots, sends them to followers, and receives those of a leader. A snapshot carries the
 * checksum that it had when it was taken, so damage anywhere on the way never reaches another state machine.
 */
import { crc32 } from 'node:zlib';
import { messageOf } from '../../../base/errors.js';
import { errnoOf, isShortage } from '../../../base/errno.js';
import { entryBytes, maxKeptBytes, snapshotBytes, snapshotPartBytes } from '../../../base/limits.js';
import type { Machine } from '../../machine/state-machine.js';
import type { LogIndex } from '../../../raft/brands.js';
import type { KeepPartEffect, SendPartEffect } from '../../../raft/effects.js';
import { baseAt, type LogBase, type Snapshot } from '../../../raft/log.js';
import type { SnapshotPart } from '../../../raft/messages.js';
import { mayTakeSnapshot } from '../../../raft/replication/snapshots.js';
import type { RaftState } from '../../../raft/state.js';
import type { Time } from '../../../raft/time.js';
import type { Store } from '../../storage/store.js';
import type { Cancel, EventLoop } from '../../../base/time/event-loop.js';
import type { ActorEvent } from '../node-events.js';

export interface SnapshotDeps {
  readonly loop: EventLoop;
  readonly machine: Machine;
  readonly store: Pick<Store, 'initial' | 'saveSnapshot' | 'readSnapshot'>;
  /** Returns a promise if an injected disk fault may delay the write. */
  beforeWrite?(isTermOnly: boolean): Promise<void> | null;
  readonly snapshotAfter: number;
  /** Up to this size in bytes, the log may grow to half the size of the last snapshot before another is due. */
  readonly maxDeferredBytes: number;
  report(event: Extract<ActorEvent, { type: 'snapshotFailed' | 'snapshotDamaged' }>): void;
  send(part: SnapshotPart): void;
  /** Tells the core that a snapshot is durable, or that the leader must send its snapshot again. */
  saved(type: 'snapshotTaken' | 'snapshotInstalled' | 'snapshotDiscarded', snapshot: Snapshot): void;
  /** Called when the state machine fails. */
  failed(error: unknown): void;
}

/** The state machine's progress, which the `Applier` owns. */
interface Applied {
  /** The index of the last entry that was submitted to the state machine. */
  submittedIndex(): LogIndex;
  isHalted(): boolean;
  /** Replaces the state by that of the snapshot. */
  restore(index: LogIndex, parts: readonly Uint8Array[]): Promise<void>;
}

/** The wait before a failed repair or installation is tried again doubles between these times. */
const retryMs = { first: 250, longest: 30_000 };

export class Snapshotter {
  readonly #deps: SnapshotDeps;
  readonly #applied: Applied;
  /** The entries and bytes submitted to the state machine since the last snapshot. */
  #since = { entries: 0, bytes: 0 };
  /** The snapshot write in progress, if any. The next one waits for it. */
  #saving: Promise<unknown> | null = null;
  /** The last snapshot that was saved, and whether reading it has failed. */
  #stored: { readonly snapshot: Snapshot | null; isDamaged: boolean };
  #lastIndex: number;
  #needsRepair = false;
  /** Resolves the pending call of {@link request}. */
  #requested: ((isSaved: Promise<boolean>) => void) | null = null;
  #isClosed = false;
  #received = { parts: [] as Uint8Array[], sum: 0 };
  #retryMs = retryMs.first;
  #nextRepairMs = 0;
  #cancelRetry: Cancel | null = null;

  constructor(deps: SnapshotDeps, applied: Applied) {
    this.#deps = deps;
    this.#applied = applied;
    this.#stored = { snapshot: deps.store.initial.snapshot, isDamaged: false };
    this.#lastIndex = deps.store.initial.snapshot?.position.index ?? 0;
  }

  /** The last index in the latest snapshot that the node has started with or has taken itself, or 0. */
  get lastIndex(): number {
    return this.#lastIndex;
  }

  /** The snapshot in the store, which may be a leader's. */
  get stored(): Snapshot | null {
    return this.#stored.snapshot;
  }

  /** Whether a snapshot is being taken or installed. */
  get isSaving(): boolean {
    return this.#saving !== null;
  }

  /** Counts entries that were submitted to the state machine. */
  count(entries: number, bytes: number): void {
    this.#since.entries += entries;
    this.#since.bytes += bytes;
  }

  /** Takes a snapshot after the next turn, even if none is due. Resolves with whether it was saved. */
  request(): Promise<boolean> {
    return new Promise((resolve) => (this.#requested = resolve));
  }

  /** Takes a snapshot at `index`, the last submitted entry, if one is due. */
  takeIfDue(state: RaftState, time: Time, index: LogIndex): void {
    // The core has not yet learned of a snapshot that was installed.
    if (this.#saving !== null || index > state.commitIndex) return;
    if (this.#requested !== null) {
      const taking = this.#take(baseAt(state.log, index));
      this.#requested(taking);
      this.#requested = null;
      return this.#save(taking);
    }
    const { entries, bytes } = this.#since;
    const { snapshotAfter, maxDeferredBytes } = this.#deps;
    // The core learns of a saved snapshot only when its mailbox gets there.
    const stateBytes = Math.max(state.snapshot?.bytes ?? 0, this.#stored.snapshot?.bytes ?? 0);
    const logBytes = bytes + entries * entryBytes;
    // Snapshot a large state less often, so that snapshots do not dominate the work.
    const dueBytes = Math.min(4 * snapshotBytes, Math.max(snapshotBytes, stateBytes));
    const isDue =
      (entries >= snapshotAfter || bytes >= dueBytes) &&
      logBytes >= Math.min(stateBytes / 2, maxDeferredBytes);
    if (this.#needsRepair || logBytes >= maxKeptBytes || (isDue && mayTakeSnapshot(state, time)))
      this.#save(this.#take(baseAt(state.log, index)));
  }

  /**
   * Reads a part of the snapshot from the store and sends it. Sends nothing if the snapshot has been replaced
   * in the meantime, or if the part is damaged.
   */
  sendPart({ message }: SendPartEffect): void {
    const { store, send, failed } = this.#deps;
    const { snapshot, offset } = message;
    const read = (data: Uint8Array | null): void =>
      data === null
        ? this.#repair(snapshot, 'an unfinished save has replaced it')
        : send({ ...message, data });
    store
      .readSnapshot(snapshot, offset, snapshotPartBytes)
      .then(read, (error: unknown) => this.#repair(snapshot, messageOf(error), errnoOf(error)))
      .catch(failed);
  }

  keepPart({ snapshot, offset, data }: KeepPartEffect): void {
    if (offset === 0) this.#received = { parts: [], sum: 0 };
    const { parts, sum: before } = this.#received;
    const sum = crc32(data, before);
    parts.push(data);
    this.#received = offset + data.length < snapshot.bytes ? { parts, sum } : { parts: [], sum: 0 };
    if (offset + data.length < snapshot.bytes) return;
    // The leader's snapshot has no checksum if it comes from a file that was stored without `sum`.
    if ((snapshot.sum ?? sum) === sum)
      return this.#save(
        (this.#saving ?? Promise.resolve()).then(() => this.#install({ ...snapshot, sum }, parts)),
      );
    const reason = 'the checksum of what the leader sent does not match';
    this.#deps.report({ type: 'snapshotDamaged', index: snapshot.position.index, reason });
    this.#discard(snapshot);
  }

  close(): void {
    this.#isClosed = true;
    this.#cancelRetry?.();
  }

  /** Has the stored snapshot replaced by a new one from the running state machine. */
  #repair({ position: { index }, sum }: Snapshot, reason: string, errno: string | null = null): void {
    const stored = this.#stored;
    const isStored = stored.snapshot?.position.index === index && stored.snapshot.sum === sum;
    // A lack of descriptors or memory says nothing about the file, and the leader sends the part again.
    if (!isStored || this.#isClosed || this.#saving !== null || isShortage(errno)) return;
    if (!stored.isDamaged) this.#deps.report({ type: 'snapshotDamaged', index, reason });
    stored.isDamaged = true;
    const nowMs = this.#deps.loop.nowMs();
    if (nowMs < this.#nextRepairMs) return;
    this.#nextRepairMs = nowMs + this.#backOff();
    this.#needsRepair = true;
  }

  /**
   * Takes a snapshot and saves it. After a failure the log still has every entry, so the node continues, and tries
   * again when the next snapshot is due.
   *
   * @param base The log state at the last submitted entry. The machine takes the snapshot right after it
   * applies that entry.
   * @returns Whether the snapshot was saved.
   */
  async #take(base: LogBase): Promise<boolean> {
    this.#since = { entries: 0, bytes: 0 };
    this.#needsRepair = false;
    const { machine, report, saved } = this.#deps;
    const parts = await machine.snapshot();
    // The machine halted before reaching `base`, so the log must keep the unapplied entries.
    if (this.#applied.isHalted()) return false;
    if ('failed' in parts) {
      report({
        type: 'snapshotFailed',
        index: base.position.index,
        reason: parts.failed,
        source: 'stateMachine',
      });
      return false;
    }
    this.#lastIndex = base.position.index;
    const bytes = parts.reduce((total, { length }) => total + length, 0);
    const snapshot = { ...base, bytes, sum: await this.#sumOf(parts) };
    const isSaved = await this.#store(snapshot, parts);
    if (isSaved) saved('snapshotTaken', snapshot);
    return isSaved;
  }

  async #install(snapshot: Snapshot, parts: readonly Uint8Array[]): Promise<void> {
    const { index } = snapshot.position;
    // Another leader may have sent these entries in the meantime.
    if (index <= this.#applied.submittedIndex()) return;
    if (!(await this.#store(snapshot, parts))) return this.#discard(snapshot);
    if (index <= this.#applied.submittedIndex()) return this.#deps.saved('snapshotTaken', snapshot);
    this.#since = { entries: 0, bytes: 0 };
    await this.#applied.restore(index, parts);
    this.#deps.saved('snapshotInstalled', snapshot);
  }

  /** Returns false, and reports the reason, if the store could not save the snapshot. */
  async #store(snapshot: Snapshot, parts: readonly Uint8Array[]): Promise<boolean> {
    const writable = this.#deps.beforeWrite?.(false) ?? null;
    if (writable !== null) await writable;
    try {
      await this.#deps.store.saveSnapshot(snapshot, parts);
    } catch (error) {
      // The store of a node that stops refuses the save, which is no failure.
      if (this.#isClosed) return false;
      this.#deps.report({
        type: 'snapshotFailed',
        index: snapshot.position.index,
        reason: messageOf(error),
        source: 'store',
      });
      return false;
    }
    this.#stored = { snapshot, isDamaged: false };
    this.#needsRepair = false;
    this.#retryMs = retryMs.first;
    return true;
  }

  /** Asks the leader for the snapshot again, after a wait that keeps a lasting fault from flooding the link. */
  #discard(snapshot: Snapshot): void {
    this.#cancelRetry?.();
    if (this.#isClosed) return;
    this.#cancelRetry = this.#deps.loop.after(this.#backOff(), () =>
      this.#deps.saved('snapshotDiscarded', snapshot),
    );
  }

  #backOff(): number {
    const waitMs = this.#retryMs;
    this.#retryMs = Math.min(2 * waitMs, retryMs.longest);
    return waitMs;
  }

  /** Computes the checksum a few megabytes at a time, so that heartbeats can come between. */
  async #sumOf(parts: readonly Uint8Array[]): Promise<number> {
    const stepBytes = 8 * snapshotPartBytes;
    let sum = 0;
    for (const part of parts) {
      for (let at = 0; at < part.length; at += stepBytes) {
        if (at > 0) await new Promise<void>((resolve) => void this.#deps.loop.soon(resolve));
        sum = crc32(part.subarray(at, at + stepBytes), sum);
      }
    }
    return sum;
  }

  #save(work: Promise<unknown>): void {
    const saving = work.finally(() => {
      if (this.#saving === saving) this.#saving = null;
    });
    this.#saving = saving;
    saving.catch((error: unknown) => this.#deps.failed(error));
  }
}
