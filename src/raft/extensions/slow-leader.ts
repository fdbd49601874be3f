/**
 * The measure of the rule `slowLeaderHandover`: the delay that a node adds to a write. That is its stalls, the time of
 * its state machine, and its own write or, on the leader, the whole commit.
 */
import { quorumValue } from '../ballot.js';
import { configurationInForce } from '../log.js';
import type { Progress } from '../replication/progress.js';
import type { RaftState } from '../state.js';
import type { Time } from '../time.js';
import { roundTripBetween } from './distances.js';

/** A smaller gain is not worth a transfer. */
const minGainMs = 5;

/** Updates this node's delay with a heartbeat, and returns it. */
export function sampleDelay({ delay, flushMs, leadership }: RaftState, { nowMs, runningMs }: Time): number {
  delay.stallMs = smooth(delay.stallMs, nowMs - runningMs - delay.lostMs);
  // Only finished work is a sample, so one slow call counts once, however long it takes.
  if (delay.applyMs !== null)
    delay.workMs = smooth(delay.workMs, delay.applyMs + (leadership?.commitMs ?? flushMs));
  [delay.lostMs, delay.applyMs] = [nowMs - runningMs, null];
  return delay.stallMs + delay.workMs;
}

/** A moving average that no single sample raises far. Below 0, the cap on samples would make it diverge. */
function smooth(meanMs: number, sampleMs: number): number {
  return Math.max(0, meanMs + (Math.min(sampleMs, 8 * meanMs + 2 * minGainMs) - meanMs) / 16);
}

/** Whether a peer would commit in less than half the leader's `delayMs`, with a quorum that excludes the leader. */
export function isMuchFaster({ leadership, log }: RaftState, peer: Progress, delayMs: number): boolean {
  const quorumMs = -quorumValue(configurationInForce(log).configuration, (id) => {
    const other = leadership?.peers.find((each) => each.id === id);
    return other === peer ? 0 : -roundTripBetween(peer, other) - (other?.delayMs ?? 0);
  });
  return 2 * (peer.delayMs + quorumMs) + minGainMs < delayMs;
}
