/**
 * The rule `slowLeaderHandover`: compares the delays that the nodes add to a write (`delay.ts`). `review.ts` and
 * `succession.ts` act on the results.
 */
import { quorumValue } from '../ballot.js';
import { configurationInForce } from '../log.js';
import type { Progress } from '../replication/progress.js';
import type { Leadership, RaftState } from '../state.js';
import type { Time } from '../time.js';
import { delayMsOf, presentDelayMs, sampleDelay } from './delay.js';
import { roundTripBetween } from './distances.js';

/** A leader that stays fast for this many election timeouts shows that no load has followed it. */
export const fastLeaderTimeouts = 100;

/** A node must be this many times as fast as another to be preferred, because a leader has more work than a follower. */
const minSpeedup = 2;

/** A smaller gain is not worth a transfer. */
const minGainMs = 5;

/** Samples a follower's delay, and returns the value for its reply to a heartbeat. */
export function timeFollower(state: RaftState, time: Time): number {
  const { delay } = state;
  sampleDelay(state, time);
  // These times end only under another leader, because a throttled replica loses its lease and is elected again.
  delay.slowMs = 0;
  delay.fastMs = 0;
  delay.hungMs = 0;
  delay.hasLedFast = false;
  return presentDelayMs(state, time);
}

/** Samples a leader's delay, and counts the time since its last heartbeat as slow or fast. */
export function timeLeader(state: RaftState, { peers }: Leadership, time: Time): void {
  const { delay, timeoutMs } = state;
  // One long stall must not count as lasting slowness.
  const passedMs = Math.min(time.nowMs - delay.at.nowMs, timeoutMs);
  delay.hungMs = hangsAlone(state, peers) ? delay.hungMs + passedMs : 0;
  sampleDelay(state, time);
  if (peers.some((peer) => isMuchFaster(state, peer))) {
    delay.fastMs = 0;
    // Without writes the average stays as it was, so it counts only while a recent sample confirms it.
    if (time.nowMs < delay.confirmedUntilMs) delay.slowMs += passedMs;
    return;
  }
  // The time counts down instead of starting over, because a leader that is elected again has no reports at first.
  delay.slowMs = Math.max(0, delay.slowMs - passedMs);
  delay.fastMs += passedMs;
  if (delay.fastMs >= fastLeaderTimeouts * timeoutMs) delay.hasLedFast = true;
}

/** Whether the leader's state machine has finished nothing since the last sample, while a follower's keeps up. */
function hangsAlone({ commitIndex, delay, unapplied }: RaftState, peers: readonly Progress[]): boolean {
  if (unapplied === 0) return false;
  if (delay.applyMs !== null) return false;
  return peers.some((peer) => peer.matchIndex >= commitIndex && peer.unapplied === 0);
}

/** Whether a peer would commit in less than half the leader's time, with a quorum that excludes the leader. */
export function isMuchFaster({ delay, leadership, log }: RaftState, peer: Progress): boolean {
  // `quorumValue` finds the highest value that a quorum reaches, so the times are negated.
  const quorumMs = -quorumValue(configurationInForce(log).configuration, (id) => {
    const other = leadership?.peers.find((each) => each.id === id);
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

function isMuchLonger(ms: number, thanMs: number): boolean {
  return ms > minSpeedup * thanMs + minGainMs;
}
