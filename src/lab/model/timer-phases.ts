/**
 * Lets a fault meet each repeating timer at any phase, as in a cluster that has run for long. An election starts the
 * timers of all nodes together, so a fault right after it would always find them in step.
 */
import type { CoreOptions } from '../../raft/options.js';
import { drawBetween, type RandomState } from '../../raft/random.js';

/**
 * Draws how long a new leader must lead before a fault: 2 T to 5 T for election timers that repeat every T to 2 T.
 * Without a repeating timer, it returns 0 and draws nothing.
 */
export function drawPhaseWaitMs(options: CoreOptions, random: RandomState): number {
  const { rules, electionTimeoutMs, electionJitterMs, quorumCheckMs = 0 } = options;
  // Each timer first completes one period. The range is two mean periods.
  if (rules.repeatingTimer)
    return drawBetween(
      random,
      electionTimeoutMs + electionJitterMs,
      2 * electionTimeoutMs + electionJitterMs,
    );
  return rules.plainQuorumCheck && quorumCheckMs > 0 ? drawBetween(random, 0, quorumCheckMs) : 0;
}
