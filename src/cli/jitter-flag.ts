/** Lets `--election-jitter` be a percentage of the election timeout, so that it follows a sweep of timeouts. */
import { coreTable } from '../base/options/core-options.js';
import { refuseOption } from '../base/options/option-table.js';

type Flags = Readonly<Record<string, unknown>>;

/** Whether this is the text of `--election-jitter` as a percentage, such as `100%`. */
export function isJitterShare(flag: string, text: string): boolean {
  return flag === coreTable.electionJitterMs.flag && /^(?:\d+(?:\.\d*)?|\.\d+) ?%$/u.test(text);
}

/**
 * Converts a percentage into ms, in the flags of one case.
 * @throws {ElectorateError} `invalidOption` if the case has no fixed timeout.
 */
export function withJitterInMs(flags: Flags): Flags {
  const { electionJitter, electionTimeout = coreTable.electionTimeoutMs.default } = flags;
  if (typeof electionJitter !== 'string') return flags;
  if (typeof electionTimeout !== 'number')
    refuseOption('electionJitterMs', electionJitter, 'to be a time, unless `electionTimeoutMs` is a number');
  return { ...flags, electionJitter: (Number.parseFloat(electionJitter) * electionTimeout) / 100 };
}
