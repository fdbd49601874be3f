/**
 * Tracks the heartbeat gaps that the adaptive election timeout must cover. Unused when the timeout is fixed.
 *
 * Two kinds of gap can depose a leader: a follower receives no heartbeat (`heard`), or the leader receives no
 * replies from a quorum (`quorum`). Both are measured on the running clock, so nodes that are throttled or
 * suspended together see no gap. A gap is ignored if the minimum timeout already covers it with a margin, or
 * if even the maximum could not, which makes it a real failure.
 */
import { isQuorum } from '../ballot.js';
import type { NodeId } from '../brands.js';
import { isLeaderActive, quorumContactMs } from './follower-lease.js';
import { configurationInForce } from '../log.js';
import type { AppendEntriesReply, GapReport, ReportedGap } from '../messages.js';
import { heightOf, higherOf, type Peak } from './peak.js';
import type { Gaps, RaftState } from '../state.js';
import type { Time } from '../time.js';

/**
 * The election timeout covers this multiple of the delay seen beyond the heartbeat interval, because the next
 * delay may be worse.
 */
const margin = 3;

/** Returns the election timeout that covers this gap with a safety margin, before clamping to the bounds. */
export function timeoutFor(gapMs: number, heartbeatMs: number): number {
  return heartbeatMs + margin * (gapMs - heartbeatMs);
}

/** Records a gap between two heartbeats from the same leader, measured on the running clock. */
export function recordFollowerGap(state: RaftState, gapMs: number, time: Time): void {
  const { gaps, options } = state;
  const { adaptiveTimeout } = options;
  if (gaps === null || adaptiveTimeout === null || !affectsTimeout(state, gapMs)) return;
  gaps.heard = higherOf(gaps.heard, { gapMs, atMs: time.nowMs }, time.nowMs, adaptiveTimeout);
}

/**
 * Records how long the leader waited for a quorum, after a reply has arrived. Only the reply that completes a
 * quorum ends the wait, so a leader without a quorum learns nothing from its remaining peers.
 * @param sinceMs the last quorum contact on the running clock, before this reply was counted
 */
export function recordQuorumGap(state: RaftState, sinceMs: number, time: Time): void {
  if (quorumContactMs(state, time, 'runningMs') <= sinceMs) return;
  recordOwnQuorumGap(state, time.runningMs - sinceMs, time);
}

/**
 * Records the winner's vote as its first wait for a quorum, if replies that slow would cost it the leadership. Only half
 * counts, because a vote includes writes and repeats. With the margin, that lasts until heartbeats give a better value.
 */
export function recordVoteGap(state: RaftState, voteMs: number, time: Time): void {
  if (state.gaps !== null) state.gaps.openGap = null;
  if (voteMs > state.timeoutMs) recordOwnQuorumGap(state, voteMs / 2 + state.options.heartbeatMs, time);
}

/**
 * Records a gap when a leader is deposed although its lease is still live on its running clock. The leader
 * stalled and its followers timed out. They kept running meanwhile, so this is the only gap that is measured
 * on the `now` clock.
 */
export function recordGapOnDeposal(state: RaftState, time: Time): void {
  if (state.gaps === null || !isLeaderActive(state, time)) return;
  recordOwnQuorumGap(state, time.nowMs - quorumContactMs(state, time, 'nowMs'), time);
}

/**
 * Remembers that the leader stepped down for lack of quorum replies, so that the gap can be measured if the
 * replies were only late. Otherwise T would never learn of pauses that outlast the quorum check, and each of them would
 * cause an election.
 */
export function recordQuorumLoss(state: RaftState, time: Time): void {
  if (state.gaps === null) return;
  const sinceMs = quorumContactMs(state, time, 'runningMs');
  state.gaps.openGap = { term: state.currentTerm, sinceMs, replied: [] };
}

/**
 * Handles a reply that reaches a former leader. Once a quorum has replied, the node records how long it
 * should have waited.
 */
export function recordLateReply(state: RaftState, message: AppendEntriesReply, time: Time): void {
  const openGap = state.gaps?.openGap ?? null;
  if (state.gaps === null || openGap === null || message.requestTerm !== openGap.term) return;
  if (message.sent.runningMs <= openGap.sinceMs || openGap.replied.includes(message.from)) return;
  const replied = [...openGap.replied, message.from];
  const isComplete = isQuorum(configurationInForce(state.log).configuration, [state.id, ...replied]);
  state.gaps.openGap = isComplete ? null : { ...openGap, replied };
  if (isComplete) recordOwnQuorumGap(state, time.runningMs - openGap.sinceMs, time);
}

/**
 * Merges a quorum gap, reported by a deposed leader or seen locally, into this node's record. The larger gap
 * wins.
 */
export function mergeQuorumGap(state: RaftState, from: NodeId, gap: ReportedGap, time: Time): void {
  const { gaps, options } = state;
  if (gaps === null || options.adaptiveTimeout === null || !affectsTimeout(state, gap.gapMs)) return;
  const peak = { gapMs: gap.gapMs, atMs: time.nowMs - gap.ageMs };
  const higher = higherOf(gaps.quorum, peak, time.nowMs, options.adaptiveTimeout);
  if (higher !== peak) return;
  gaps.quorum = peak;
  gaps.quorumSeenBy = from;
}

/**
 * Builds the gap report for an AppendEntries reply. The report holds the worst gaps rather than the latest, so a
 * lost reply does no harm and a new leader learns them immediately.
 */
export function reportGaps(state: RaftState, gaps: Gaps, time: Time): GapReport {
  return {
    electionTimeoutMs: state.timeoutMs,
    heard: reported(state, gaps.heard, time),
    answered: reported(state, gaps.quorum, time),
  };
}

/** Returns the current value of a decaying gap, or 0 once it is too small to affect the election timeout. */
export function decayedGapMs(state: RaftState, peak: Peak, time: Time): number {
  const { adaptiveTimeout } = state.options;
  if (adaptiveTimeout === null || peak.gapMs === 0) return 0;
  const heightMs = heightOf(peak, time.nowMs, adaptiveTimeout);
  return affectsTimeout(state, heightMs) ? heightMs : 0;
}

function reported(state: RaftState, peak: Peak, time: Time): ReportedGap {
  return decayedGapMs(state, peak, time) === 0
    ? nothing
    : { gapMs: peak.gapMs, ageMs: Math.max(0, time.nowMs - peak.atMs) };
}

const nothing: ReportedGap = Object.freeze({ gapMs: 0, ageMs: 0 });

function recordOwnQuorumGap(state: RaftState, gapMs: number, time: Time): void {
  mergeQuorumGap(state, state.id, { gapMs, ageMs: 0 }, time);
}

/** Whether the gap is too long for the minimum election timeout, but shorter than the maximum. */
function affectsTimeout({ options }: RaftState, gapMs: number): boolean {
  const { adaptiveTimeout, electionTimeoutMs, heartbeatMs } = options;
  return (
    adaptiveTimeout !== null &&
    gapMs < adaptiveTimeout.maxMs &&
    timeoutFor(gapMs, heartbeatMs) > electionTimeoutMs
  );
}
