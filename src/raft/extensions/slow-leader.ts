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

/** A node must be this many times as fast as another to be preferred, because a leader has more work than a follower. */
const minSpeedup = 2;

/** A smaller gain is not worth a transfer. */
const minGainMs = 5;

/** The averages span about this many samples, which are three election timeouts at the default heartbeat interval. */
const averagedSamples = 16;

/** A sample counts as at most this multiple of its average, so that one outlier cannot make a node look slow. */
const maxSampleFactor = 8;

/** A sample may exceed that limit by this much, or an average of 0 could never rise. */
const sampleAllowanceMs = 10;

/** A sample confirms that a leader is still slow if it exceeds this share of the average. */
const confirmingShare = 0.5;

/** Updates this node's delay with a heartbeat, and returns it. */
export function sampleDelay(state: RaftState, time: Time): number {
  const { delay } = state;
  const passedMs = time.nowMs - delay.at.nowMs;
  const stallMs = passedMs - (time.runningMs - delay.at.runningMs);
  delay.at = time;
  delay.stallMs = smooth(delay.stallMs, stallMs);
  const workMs = sampleWork(state);
  const delayMs = delay.stallMs + delay.workMs;
  if (stallMs + workMs > confirmingShare * delayMs) delay.untilMs = time.nowMs + state.timeoutMs;
  countSlowTime(state, time, Math.min(passedMs, state.timeoutMs));
  return delayMs;
}

/** Only finished work is a sample, so one slow call counts once, however long it takes. */
function sampleWork({ delay, flushMs, leadership }: RaftState): number {
  if (delay.applyMs === null) return 0;
  const workMs = delay.applyMs + (leadership?.commitMs ?? flushMs);
  delay.applyMs = null;
  delay.workMs = smooth(delay.workMs, workMs);
  return workMs;
}

function smooth(meanMs: number, sampleMs: number): number {
  const limitedMs = Math.min(sampleMs, maxSampleFactor * meanMs + sampleAllowanceMs);
  // Below 0, the limit on samples would make the average diverge.
  return Math.max(0, meanMs + (limitedMs - meanMs) / averagedSamples);
}

function countSlowTime(state: RaftState, time: Time, passedMs: number): void {
  const { delay, leadership } = state;
  if (leadership === null) {
    delay.slowMs = 0;
  } else if (!leadership.peers.some((peer) => isMuchFaster(state, peer))) {
    // The time counts down instead of starting over, because a throttled replica loses its lease and is elected again.
    delay.slowMs = Math.max(0, delay.slowMs - passedMs);
  } else if (time.nowMs < delay.untilMs) {
    // Without writes the average stays as it was, so it counts only while a recent sample confirms it.
    delay.slowMs += passedMs;
  }
}

/** Whether a peer would commit in less than half the leader's time, with a quorum that excludes the leader. */
export function isMuchFaster({ delay, leadership, log }: RaftState, peer: Progress): boolean {
  // `quorumValue` finds the highest value that a quorum reaches, so the times are negated.
  const quorumMs = -quorumValue(configurationInForce(log).configuration, (id) => {
    const other = leadership?.peers.find((each) => each.id === id);
    return other === peer ? 0 : -roundTripBetween(peer, other) - (other?.delayMs ?? 0);
  });
  return minSpeedup * (peer.delayMs + quorumMs) + minGainMs < delay.stallMs + delay.workMs;
}
