/**
 * An analytical model of election latency, based on the cluster options, the message delay and the write
 * times. It assumes that heartbeats are broadcast together and that the crash is uniformly distributed over
 * the heartbeat interval. Without split votes, an independent Monte Carlo simulation agrees within 0.15%.
 */

/** The parameters of the model. Times are in ms. */
export interface IdealInput {
  /** n: the number of voters, including failed ones. */
  readonly voters: number;
  /** s: the number of voters that are up after the crash. */
  readonly alive: number;
  /** e: the number of surviving voters whose log is recent enough to win. */
  readonly electable: number;
  /** T: the minimum election timeout. */
  readonly electionTimeoutMs: number;
  /** R: the jitter. Each node's timeout is uniform over [T, T+R]. */
  readonly electionJitterMs: number;
  /** h: the heartbeat interval, or 0 if the timeout starts at the crash itself, as with an exit notice. */
  readonly heartbeatMs: number;
  /** d: the time from sending a message until the receiver has handled it. */
  readonly delayMs: number;
  /** W1: the time that the candidate's own write adds, before it requests votes or after they arrive. */
  readonly candidateWriteMs: number;
  /** W2: the time of a voter's write before it grants its vote. W = W1 + W2. */
  readonly voterWriteMs: number;
  /** The time of the leader's write of its first entry. */
  readonly logWriteMs: number;
  readonly preVote: boolean;
  /**
   * Whether ranked successors campaign one at a time (R = 0), so that no vote is split. Defaults to false.
   */
  readonly inTurn?: boolean;
  /**
   * r: the backoff after a lost round is uniform over [0, r]. With null, the candidate draws a new timeout
   * from [T, T+R], as in the Raft paper.
   */
  readonly retryJitterMs: number | null;
}

/** The election latency that the analytical model predicts. Times are in ms since the crash. */
export interface Ideal {
  /** The minimum election latency without split votes. */
  readonly minMs: number;
  /** The mean election latency without split votes. */
  readonly meanMs: number;
  /** The maximum election latency without split votes. */
  readonly maxMs: number;
  /** The mean time until all followers have heard from the new leader. */
  readonly knownMeanMs: number;
  /** The mean time until the new leader's first commit. */
  readonly readyMeanMs: number;
  /**
   * The probability that a round ends in a split vote. Null if the formula does not apply, because a
   * candidacy stays unknown to rivals for more than a tenth of the jitter.
   */
  readonly splitVoteProbability: number | null;
  /** The mean election latency including split votes. Null if `splitVoteProbability` is null. */
  readonly meanWithSplitVotesMs: number | null;
  /** The election jitter that minimises the mean latency, given the cost of a lost round. */
  readonly bestJitterMs: number;
}

/** Evaluates all formulas of the model. */
export function idealElection(input: IdealInput): Ideal {
  const afterDetectionMs = campaignMs(input);
  const { electionTimeoutMs, electionJitterMs, heartbeatMs, electable, delayMs } = input;
  const meanMs = electionTimeoutMs + electionJitterMs / (electable + 1) - heartbeatMs / 2 + afterDetectionMs;
  const splitVoteProbability = splitProbability(input);
  return {
    minMs: electionTimeoutMs - heartbeatMs + afterDetectionMs,
    meanMs,
    maxMs: electionTimeoutMs + electionJitterMs + afterDetectionMs,
    knownMeanMs: meanMs + delayMs,
    readyMeanMs: meanMs + 2 * delayMs + input.logWriteMs,
    splitVoteProbability,
    meanWithSplitVotesMs:
      splitVoteProbability === null
        ? null
        : meanMs + (splitVoteProbability / (1 - splitVoteProbability)) * lostRoundMs(input),
    bestJitterMs: bestJitter(input),
  };
}

/** The probability that a leader is elected within `elapsedMs` of the crash, without split votes. */
export function idealCdf(input: IdealInput, elapsedMs: number): number {
  const { heartbeatMs, electionJitterMs, electable } = input;
  const waitedMs = elapsedMs - input.electionTimeoutMs - campaignMs(input);
  // The shortest of e uniform timeouts has a closed-form CDF. Its integral averages that CDF over the
  // heartbeat phase.
  if (heartbeatMs === 0) return shortestTimeoutCdf(waitedMs, electionJitterMs, electable);
  const integral = (y: number): number => shortestTimeoutIntegral(y, electionJitterMs, electable);
  return (integral(waitedMs + heartbeatMs) - integral(waitedMs)) / heartbeatMs;
}

/**
 * The quantile `share` of the election latency, including lost rounds. Null if the split-vote formula does
 * not apply.
 */
export function idealQuantile(input: IdealInput, share: number): number | null {
  const lost = splitProbability(input);
  if (lost === null) return null;
  const lostMs = lostRoundMs(input);
  const over = (elapsedMs: number): number => {
    let sum = 0;
    for (let rounds = 0; rounds <= maxLostRounds; rounds += 1) {
      sum += (1 - lost) * lost ** rounds * idealCdf(input, elapsedMs - rounds * lostMs);
    }
    return sum;
  };
  const { electionTimeoutMs, electionJitterMs } = input;
  let lowMs = 0;
  let highMs = electionTimeoutMs + electionJitterMs + campaignMs(input) + maxLostRounds * lostMs;
  for (let halvings = 0; halvings < 60; halvings += 1) {
    const middleMs = (lowMs + highMs) / 2;
    if (over(middleMs) < share) lowMs = middleMs;
    else highMs = middleMs;
  }
  return highMs;
}

/** The sum stops at this many lost rounds. More are too rare to show in any percentile of a sample. */
const maxLostRounds = 12;

/**
 * The probability that a follower times out if the leader sends nothing for `silentMs`, starting at a random
 * time.
 */
export function suspicionProbability(input: IdealInput, silentMs: number): number {
  return idealCdf({ ...input, delayMs: 0, candidateWriteMs: 0, voterWriteMs: 0 }, silentMs);
}

/**
 * The time from the timeout to the election: 3d + W, plus 2d with pre-vote. The third d is the delay of the
 * last heartbeat.
 */
function campaignMs(input: IdealInput): number {
  return (input.preVote ? 5 : 3) * input.delayMs + input.candidateWriteMs + input.voterWriteMs;
}

function shortestTimeoutCdf(y: number, jitterMs: number, electable: number): number {
  if (y < 0) return 0;
  return y >= jitterMs ? 1 : 1 - (1 - y / jitterMs) ** electable;
}

function shortestTimeoutIntegral(y: number, jitterMs: number, electable: number): number {
  if (y <= 0) return 0;
  const meanMs = jitterMs / (electable + 1);
  return y >= jitterMs ? y - meanMs : y - meanMs * (1 - (1 - y / jitterMs) ** (electable + 1));
}

/** Returns the split-vote window w, in ms: how long other nodes can campaign unaware of a candidate. */
export function splitWindowMs(input: IdealInput): number {
  const bareMajority = input.alive === Math.floor(input.voters / 2) + 1;
  // With pre-vote, the candidate's new term already refuses rivals during its write. A rival can collect a
  // quorum of pre-votes in that time only if more than a bare majority is up.
  return input.preVote && bareMajority ? input.delayMs : input.delayMs + input.candidateWriteMs;
}

/** m: the number of rivals within the window that leaves no candidate with a quorum. */
function rivalsThatSplit(input: IdealInput): number {
  return input.alive - Math.floor(input.voters / 2);
}

/** The probability of a split vote: P[Binomial(s, w/R) ≥ m]. */
function splitProbability(input: IdealInput): number | null {
  const windowMs = splitWindowMs(input);
  if (input.alive <= 1 || windowMs === 0 || input.inTurn === true) return 0;
  const share = windowMs / input.electionJitterMs;
  if (share > 0.1) return null;
  let probability = 0;
  for (let rivals = rivalsThatSplit(input); rivals <= input.alive; rivals += 1) {
    probability += choose(input.alive, rivals) * share ** rivals * (1 - share) ** (input.alive - rivals);
  }
  return probability;
}

/** L: the time that each lost round adds to the election. */
function lostRoundMs(input: IdealInput): number {
  const { delayMs, alive } = input;
  if (input.retryJitterMs === null) {
    return input.electionTimeoutMs + input.electionJitterMs / (alive + 1) + delayMs;
  }
  const roundMs = (input.preVote ? 4 : 2) * delayMs + input.candidateWriteMs + input.voterWriteMs;
  return roundMs + input.retryJitterMs / (alive + 1);
}

/**
 * The optimal jitter R* = [(s+1)·m·C(s,m)·L·w^m]^(1/(m+1)). Less jitter costs more in split votes than it
 * saves, and more only adds waiting. Without a retry backoff, L is approximated by T.
 */
function bestJitter(input: IdealInput): number {
  const costMs = input.retryJitterMs === null ? input.electionTimeoutMs : lostRoundMs(input);
  const rivals = rivalsThatSplit(input);
  const windowMs = splitWindowMs(input);
  const product = (input.alive + 1) * rivals * choose(input.alive, rivals) * costMs * windowMs ** rivals;
  return product ** (1 / (rivals + 1));
}

function choose(n: number, k: number): number {
  let ways = 1;
  for (let i = 1; i <= k; i += 1) ways = (ways * (n - k + i)) / i;
  return ways;
}
