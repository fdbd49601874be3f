/**
 * The rule `slowLeaderHandover`: compares the delays that the nodes add to a write (`delay.ts`). `review.ts` and
 * `succession.ts` act on the results.
 */
import { quorumValue } from '../ballot.js';
import { configurationInForce } from '../log.js';
import { findVoter, type Progress } from '../replication/progress.js';
import type { Leadership, RaftState } from '../state.js';
import type { Time } from '../time.js';
import { delayMsOf, presentDelayMs, sampleDelay } from './delay.js';
import { roundTripBetween } from './distances.js';

/** A leader that stays fast for this many election timeouts shows that no load has followed it. */
const minFastLeaderTimeouts = 100;

/** A load has followed the leadership if the new leader is slow within this many election timeouts. */
const followedTimeouts = 20;

/** A node must be this many times as fast as another to be preferred, because a leader has more work than a follower. */
const minSpeedup = 2;

/** A smaller gain is not worth a transfer. */
const minGainMs = 5;

/** Returns for how long a leader must be fast. That time doubles until it outlasts the gaps between bursts of a load. */
export function fastLeaderTimeouts({ delay }: RaftState): number {
  return minFastLeaderTimeouts * 2 ** delay.bursts;
}

/** Samples a follower's delay, and returns the value for its reply to a heartbeat. */
export function timeFollower(state: RaftState, time: Time): number {
  const { delay } = state;
  sampleDelay(state, time);
  if (delay.wasFollowed && delay.hasLedFast && state.unfit?.cause === 'slowLeader') delay.bursts += 1;
  // These times end only under another leader, because a throttled replica loses its lease and is elected again.
  delay.slowMs = 0;
  delay.fastMs = 0;
  delay.hungMs = 0;
  delay.hasLedFast = false;
  delay.wasFollowed = false;
  return presentDelayMs(state, time);
}

/** Samples a leader's delay, and counts the time since its last heartbeat as slow or fast. */
export function timeLeader(state: RaftState, { isByTransfer, peers, since }: Leadership, time: Time): void {
  const { delay, timeoutMs } = state;
  // One long stall must not count as lasting slowness.
  const passedMs = Math.min(time.nowMs - delay.at.nowMs, timeoutMs);
  delay.hungMs = hangsAlone(state, peers) ? delay.hungMs + passedMs : 0;
  sampleDelay(state, time);
  // The old leader still reports its slowness at first, so one fast peer must do instead of a fast quorum.
  if (isByTransfer && time.nowMs - since.nowMs < followedTimeouts * timeoutMs)
    delay.wasFollowed ||= peers.some((peer) => isMuchLonger(delayMsOf(delay), commitMs(peer)));
  if (peers.some((peer) => isMuchFaster(state, peer))) {
    delay.fastMs = 0;
    // Without writes the average stays as it was, so it counts only while a recent sample confirms it.
    if (time.nowMs < delay.confirmedUntilMs) delay.slowMs += passedMs;
    return;
  }
  // The time counts down instead of starting over, because a leader that is elected again has no reports at first.
  delay.slowMs = Math.max(0, delay.slowMs - passedMs);
  delay.fastMs += passedMs;
  if (!delay.wasFollowed && delay.fastMs >= minFastLeaderTimeouts * timeoutMs) delay.bursts = 0;
  if (delay.fastMs >= fastLeaderTimeouts(state) * timeoutMs) delay.hasLedFast = true;
}

/** Whether the leader's state machine has finished nothing since the last sample, while a follower's keeps up. */
function hangsAlone({ commitIndex, delay, unapplied }: RaftState, peers: readonly Progress[]): boolean {
  if (unapplied === 0) return false;
  if (delay.applyMs !== null) return false;
  // The client of a long query would repeat it on each successor, and never get its result.
  if (delay.isQuerying) return false;
  return peers.some((peer) => peer.matchIndex >= commitIndex && peer.unapplied === 0);
}

/** Whether a peer would commit in less than half the leader's time, with a quorum that excludes the leader. */
export function isMuchFaster({ delay, leadership, log }: RaftState, peer: Progress): boolean {
  // `quorumValue` finds the highest value that a quorum reaches, so the times are negated.
  const quorumMs = -quorumValue(configurationInForce(log).configuration, (id, position) => {
    const other = findVoter(leadership?.peers ?? [], id, position);
    return other === peer ? 0 : -roundTripBetween(peer, other) - (other?.delayMs ?? 0);
  });
  return isMuchLonger(delayMsOf(delay), peer.delayMs + quorumMs);
}

/** Whether a peer's own delay is much longer than `otherMs`, the time in which another node would commit. */
export function isMuchSlower(peer: Progress, otherMs: number): boolean {
  // A peer without the rule reports no delay, which does not show that it is slow.
  if (peer.delayMs === Infinity) return false;
  return isMuchLonger(peer.delayMs, otherMs);
}

/** The least time in which a peer would commit as leader. A distant peer gains nothing from a short delay. */
export function commitMs({ delayMs, distance }: Progress): number {
  return delayMs + (distance?.quorumMs ?? 0);
}

function isMuchLonger(ms: number, thanMs: number): boolean {
  return ms > minSpeedup * thanMs + minGainMs;
}
