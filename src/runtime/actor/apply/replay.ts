/** Rebuilds the state of a state machine from the stored snapshot and the log. */
import { snapshotPartBytes } from '../../../base/limits.js';
import { entriesFrom, firstBatchOf, type Entry, type RaftLog, type Snapshot } from '../../../raft/log.js';
import type { Outcomes } from '../../machine/outcomes.js';
import { isHalt, type AwaitedRange, type Halt, type Machine } from '../../machine/state-machine.js';
import type { Store } from '../../storage/store.js';

const maxBatchEntries = 2_048;
/** With this range, no result leaves the state machine's thread. */
export const noneAwaited: AwaitedRange = [1, 0];

interface Replay {
  readonly machine: Machine;
  readonly store: Pick<Store, 'readSnapshot'>;
  readonly outcomes: Outcomes | null;
  readonly snapshot: Snapshot | null;
  /** A committed index after the snapshot. */
  readonly lastIndex: number;
  /** Returns the log, or null if the replay must end. */
  log(): RaftLog | null;
  /** Called for each entry that was applied. */
  applied(entry: Entry): void;
}

/** Returns the next entries for the state machine: those after `index`, up to `lastIndex` at most. */
export function batchAfter(log: RaftLog, index: number, lastIndex: number): readonly Entry[] {
  return firstBatchOf(entriesFrom(log, index + 1, Math.min(maxBatchEntries, lastIndex - index)));
}

/**
 * Restores the stored snapshot into a new state machine. Resolves when the machine is ready or has halted,
 * even if there is no snapshot.
 */
export async function restoreSnapshot(machine: Machine, store: Store): Promise<Halt | null> {
  const { snapshot } = store.initial;
  if (snapshot === null) {
    await machine.apply([]);
    return null;
  }
  return (await machine.restore(await readParts(store, snapshot))) ?? null;
}

/**
 * Replaces the state of a running state machine, and records its results anew. Resolves with whether it has reached
 * `lastIndex`. Otherwise the state is unusable.
 */
export async function replay(plan: Replay): Promise<boolean> {
  const { machine, outcomes, snapshot, lastIndex } = plan;
  if (snapshot === null) await machine.reset?.();
  else {
    // An unreadable snapshot must not fail the node, whose vote the group may need.
    const parts = await readParts(plan.store, snapshot).catch(() => null);
    if (parts === null || parts.some(({ length }) => length === 0) || plan.log() === null) return false;
    if (isHalt(await machine.restore(parts))) return false;
  }
  outcomes?.clear();
  for (let index: number = snapshot?.position.index ?? 0; index < lastIndex;) {
    const log = plan.log();
    if (log === null) return false;
    const entries = batchAfter(log, index, lastIndex);
    if (entries.length === 0) return false;
    const results = await machine.apply(entries, noneAwaited);
    for (const [at, entry] of entries.entries()) {
      const result = results[at] ?? null;
      if (isHalt(result)) return false;
      outcomes?.note(entry.index, result);
      plan.applied(entry);
    }
    index += entries.length;
  }
  return true;
}

/** A part is empty if the snapshot has been replaced. */
async function readParts(store: Pick<Store, 'readSnapshot'>, snapshot: Snapshot): Promise<Uint8Array[]> {
  const parts: Uint8Array[] = [];
  for (let offset = 0; offset < snapshot.bytes; offset += snapshotPartBytes)
    parts.push((await store.readSnapshot(snapshot, offset, snapshotPartBytes)) ?? new Uint8Array());
  return parts;
}
