/**
 * Chooses the first term of a new group from the wall clock. Terms are fencing tokens, so a new group must start
 * above any group that it replaces.
 */
import { asTerm, type Term } from '../../raft/brands.js';

const epochMs = Date.UTC(2020, 0, 1);

/** A lower bound for the clock, since a machine without a hardware clock boots in 1970. Raise it at each release. */
const releaseMs = Date.UTC(2026, 11, 25);

/** The highest first term. It leaves 16 million terms that still fit a signed 32-bit database column. */
const maxFirstTerm = 2 ** 31 - 2 ** 24;

/** Returns the seconds since 2020, within the bounds above. */
export function firstTermAt(wallClockMs: number): Term {
  const seconds = Math.floor((Math.max(wallClockMs, releaseMs) - epochMs) / 1000);
  return asTerm(Math.min(seconds, maxFirstTerm));
}

/** Returns the wall-clock time at which a group with this first term was formed, in ms. */
export function wallClockAt(firstTerm: Term): number {
  return epochMs + 1000 * Math.min(firstTerm, maxFirstTerm);
}
