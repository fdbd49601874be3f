/** The schedule of a periodic load. */

/**
 * A load that is active for `forMs` of every `everyMs`. With `random`, the intervals are random with the same
 * mean.
 */
export interface DutyCycle {
  readonly forMs: number;
  readonly everyMs: number;
  readonly random: boolean;
  /** Set if the lengths are exponentially distributed with the mean `forMs`. Only a simulation supports that. */
  readonly hasRandomLength?: true;
}
