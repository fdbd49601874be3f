/** Terms are fencing tokens. A new group takes its first one from the calendar, so that it begins above a group that it replaces. */
import { asTerm, type Term } from '../raft/brands.js';

const epochMs = Date.UTC(2020, 0, 1);

/** The last step of a build writes its time here. A machine without a clock of its own starts in 1970. */
const builtMs = 0;

/** Leaves 16 million terms that fit a signed column of 32 bits. */
const highest = 2 ** 31 - 2 ** 24;

/** The seconds since 2020, within the bounds above. */
export function firstTermAt(calendarMs: number): Term {
  const seconds = Math.floor((Math.max(calendarMs, builtMs, epochMs) - epochMs) / 1000);
  return asTerm(Math.min(seconds, highest));
}
