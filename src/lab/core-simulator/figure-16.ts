/**
 * The setup of Figure 16 of the Raft paper, in virtual time. There are five servers, and the leader crashes
 * at a random point in the heartbeat interval after a broadcast. The four remaining logs all differ, so two
 * servers cannot win. The paper's testbed is modeled by a network without delay and two sequential writes,
 * the candidate's and the voter's, of 1 to 9 ms each.
 */
import type { Delay } from '../../base/options/delay.js';

/** The reason why a curve differs from the paper's. */
type Departure =
  /** The testbed's unknown disk and timer variance is as large as the intended randomness of the timeouts. */
  | 'testbedScatter'
  /**
   * Here, a candidate that sees a higher term draws a new timeout. In the program that the paper measured,
   * its timer kept running (`stepDown` in LogCabin's `RaftConsensus.cc` re-arms it only for a leader). This
   * adds latency when split votes are frequent.
   */
  | 'candidateRearms';

interface Figure16Row {
  /**
   * The timeout range as the paper writes it, such as `150-300`. It is also the key of the paper's samples.
   */
  readonly range: string;
  /** The lower end of the range. The upper end adds `electionJitterMs`. */
  readonly electionTimeoutMs: number;
  readonly electionJitterMs: number;
  /** The number of elections that the paper measured. */
  readonly elections: number;
  /** Why the curve differs from the paper's, or null if it is expected to match. */
  readonly departure: Departure | null;
}

/** The curves in the paper's order: first with increasing jitter, then with increasing timeout and jitter. */
export const figure16: readonly Figure16Row[] = [
  row(150, 150, 'testbedScatter', 100),
  row(150, 151, 'testbedScatter'),
  row(150, 155, 'testbedScatter'),
  row(150, 175, 'candidateRearms'),
  row(150, 200, null),
  row(150, 300, null),
  row(12, 24, 'candidateRearms'),
  row(25, 50, 'candidateRearms'),
  row(50, 100, null),
  row(100, 200, null),
];

/** The modeled write latency, for both candidates and voters. */
export const figure16Write: Delay & { readonly type: 'uniform' } = { type: 'uniform', minMs: 1, maxMs: 9 };

/**
 * The retry backoff and successor slot, for profiles that use them. It is about the length of one round with
 * its two writes.
 */
export const figure16RetryMs = 15;

function row(fromMs: number, toMs: number, departure: Departure | null, elections = 1000): Figure16Row {
  return {
    range: `${fromMs}-${toMs}`,
    electionTimeoutMs: fromMs,
    electionJitterMs: toMs - fromMs,
    elections,
    departure,
  };
}
