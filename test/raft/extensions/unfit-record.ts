import type { UnfitRecord } from '../../../src/raft/state.js';
import { T } from '../setup.js';

/** Returns the record of a node that has failed once, and stays unfit. */
export function unfitRecord(changes: Partial<UnfitRecord> = {}): UnfitRecord {
  return {
    cause: 'noCommit',
    failures: 1,
    forMs: 100 * T,
    untilMs: Infinity,
    heldTerm: 0,
    fastWrites: 0,
    healthySinceMs: 0,
    judgedMs: 0,
    ...changes,
  };
}
