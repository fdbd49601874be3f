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
export function sampleDelay(state: RaftState, time: Time): number {
  const { delay, flushMs, leadership, timeoutMs } = state;
  const passedMs = time.nowMs - delay.at.nowMs;
  const stallMs = passedMs - (time.runningMs - delay.at.runningMs);
  delay.stallMs = smooth(delay.stallMs, stallMs);
  // Only finished work is a sample, so one slow call counts once, however long it takes.
  const workMs = delay.applyMs === null ? null : delay.applyMs + (leadership?.commitMs ?? flushMs);
  if (workMs !== null) delay.workMs = smooth(delay.workMs, workMs);
  // Without writes the average stays as it was, so the leader counts as slow only for T after a sample confirms it.
  if (2 * (stallMs + (workMs ?? 0)) > delay.stallMs + delay.workMs) delay.untilMs = time.nowMs + timeoutMs;
  // The time counts down instead of starting over, because a throttled replica loses its lease and is elected again.
  const isSlow = leadership?.peers.some((peer) => isMuchFaster(state, peer));
  const sign = isSlow ? Number(time.nowMs < delay.untilMs) : -1;
  delay.slowMs = leadership === null ? 0 : Math.max(0, delay.slowMs + sign * Math.min(passedMs, timeoutMs));
  [delay.at, delay.applyMs] = [time, null];
  return delay.stallMs + delay.workMs;
}

/** A moving average that no single sample raises far. Below 0, the cap on samples would make it diverge. */
function smooth(meanMs: number, sampleMs: number): number {
  return Math.max(0, meanMs + (Math.min(sampleMs, 8 * meanMs + 2 * minGainMs) - meanMs) / 16);
}

/** Whether a peer would commit in less than half the leader's time, with a quorum that excludes the leader. */
export function isMuchFaster({ delay, leadership, log }: RaftState, peer: Progress): boolean {
  const quorumMs = -quorumValue(configurationInForce(log).configuration, (id) => {
    const other = leadership?.peers.find((each) => each.id === id);
    return other === peer ? 0 : -roundTripBetween(peer, other) - (other?.delayMs ?? 0);
  });
  return 2 * (peer.delayMs + quorumMs) + minGainMs < delay.stallMs + delay.workMs;
}
