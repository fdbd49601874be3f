/** Helpers shared by the tests of both stores. */
import { asLogIndex, asNodeId, asTerm } from '../../../src/raft/brands.js';
import type { HardState } from '../../../src/raft/effects.js';
import type { JsonValue } from '../../../src/base/json-value.js';
import type { Entry, LogBase } from '../../../src/raft/log.js';
import {
  ownerOf,
  type StoreBatch,
  type StoredState,
  type StoreOwner,
} from '../../../src/runtime/storage/store.js';

export const owner: StoreOwner = ownerOf('group', 'n1');

export function command(index: number, term: number, value: JsonValue = index): Entry {
  return {
    index: asLogIndex(index),
    term: asTerm(term),
    payload: { type: 'command', json: JSON.stringify(value) },
  };
}

export function vote(term: number, votedFor: string | null): HardState {
  return { currentTerm: asTerm(term), votedFor: votedFor === null ? null : asNodeId(votedFor) };
}

export function batch(parts: Partial<StoreBatch>): StoreBatch {
  return { hardState: null, truncateFrom: null, entries: [], base: null, ...parts };
}

/** What a store must hold after `batch`: the specification of `write`. */
export function after(
  state: StoredState,
  { hardState, truncateFrom, entries, base }: StoreBatch,
): StoredState {
  const forgotten = base?.position.index ?? 0;
  const kept = state.entries.filter(({ index }) => index < (truncateFrom ?? Infinity));
  return {
    hardState: hardState ?? state.hardState,
    base: base ?? state.base,
    entries: [...kept, ...entries].filter(({ index }) => index > forgotten),
    snapshot: state.snapshot,
  };
}

export const nothing: StoredState = { hardState: vote(0, null), base: null, entries: [], snapshot: null };

/** The base of a log that is compacted up to this position. */
export function baseAt(index: number, term: number): LogBase {
  const position = { term: asTerm(term), index: asLogIndex(index) };
  const configuration = { voters: [asNodeId('n1')], oldVoters: null, learners: [] };
  return { position, inForce: { position, configuration } };
}

/**
 * The writes of one incarnation: votes, appends, truncations and compactions that a core could request,
 * derived from small random numbers.
 */
export function batchesFrom(
  choices: readonly { votes: boolean; cut: number; append: number; forget: number }[],
): StoreBatch[] {
  let state = nothing;
  return choices.map(({ votes, cut, append, forget }, step) => {
    const term = step + 1;
    const first = (state.base?.position.index ?? 0) + 1;
    const last = first + state.entries.length - 1;
    const from = Math.max(first, last + 1 - cut);
    const forgotten = state.entries[forget - 1];
    const isForgotten = forgotten !== undefined && forgotten.index < from;
    const written = batch({
      hardState: votes || state.hardState.currentTerm === 0 ? vote(term, 'n2') : null,
      truncateFrom: from <= last ? asLogIndex(from) : null,
      entries: Array.from({ length: append }, (_, offset) => command(from + offset, term)),
      base: isForgotten ? baseAt(forgotten.index, forgotten.term) : null,
    });
    state = after(state, written);
    return written;
  });
}
