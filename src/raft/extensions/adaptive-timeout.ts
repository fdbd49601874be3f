/**
 * The adaptive election timeout. The leader chooses the election timeout T and sends it in every
 * AppendEntries. T rises quickly and falls slowly.
 *
 * - *Length.* A leader is replaced only when a quorum times out on it. T therefore follows the longest
 *   heartbeat gap that a quorum of followers has seen, not necessarily at the same time. One node with a bad
 *   link or a busy event loop is outvoted, as in an election. Time that a leader spent waiting for quorum
 *   replies counts in full. With heartbeat interval h, T covers three times the extra delay: h + 3 · (gap -
 *   h).
 * - *Rising and falling.* T rises immediately, by at least a quarter, and an extra heartbeat announces it. T
 *   falls as the gaps decay, by at least a quarter or to the minimum. A new leader starts with the T that it
 *   last received, and raises it at once if its own vote took longer.
 * - *Safety.* A follower grants a lease of the T that it received, counted from that heartbeat, and reports
 *   that T in its reply. The leader counts each peer's reported lease, so it never relies on more than was
 *   granted while T rises. When T falls, no follower shortens a lease that it has already granted.
 * - *The quorum check* waits for several T (`quorumPatience`, 3 by default with an adaptive timeout), so that
 *   late replies can still raise T. The cost is that a leader without a quorum steps down that much later, unless
 *   a candidate contacts it.
 * - *A restarted node* refuses votes only for the minimum T, because the T of its last lease is not on disk.
 *   That can cause an election but never loses data. Waiting for the maximum T would add seconds to every
 *   restart.
 * - A follower never raises T on its own: one follower waiting longer cannot save a leader on which the
 *   others time out.
 */
import { quorumValue } from '../ballot.js';
import type { NodeId } from '../brands.js';
import { decayedGapMs, mergeQuorumGap, timeoutFor } from './gaps.js';
import { configurationInForce } from '../log.js';
import type { AppendEntries, AppendEntriesReply } from '../messages.js';
import { heightOf } from './peak.js';
import { findVoter, type Progress } from '../replication/progress.js';
import type { RaftState } from '../state.js';
import { armTimer, observe, type Turn } from '../turn.js';

/**
 * The minimum relative change of the election timeout. Without it, every small gap would trigger an
 * announcement.
 */
const minChangeRatio = 1 / 4;

/**
 * Adopts the election timeout that the leader sent, unless the follower already has one from a newer message.
 */
export function adoptTimeout(state: RaftState, message: AppendEntries, isNewLeader: boolean): void {
  const { gaps, options } = state;
  if (gaps === null || options.adaptiveTimeout === null || message.electionTimeoutMs === null) return;
  if (!isNewLeader && message.sent.nowMs < gaps.adoptedMs) return;
  gaps.adoptedMs = message.sent.nowMs;
  // Clamp to the follower's own bounds, so that no message can delay its election for longer.
  state.timeoutMs = Math.min(
    options.adaptiveTimeout.maxMs,
    Math.max(options.electionTimeoutMs, message.electionTimeoutMs),
  );
}

/** Records, on the leader, the heartbeat gaps that a peer reports in its AppendEntries reply. */
export function recordGapReport(turn: Turn, peer: Progress, { from, report }: AppendEntriesReply): void {
  const { state, time } = turn;
  if (report === null) return;
  peer.heard = { gapMs: report.heard.gapMs, atMs: time.nowMs - report.heard.ageMs };
  mergeQuorumGap(state, from, report.answered, time);
}

/**
 * Recomputes the leader's election timeout from the recorded heartbeat gaps. Returns true if the timeout
 * rose, in which case the caller must announce it to the peers. Does nothing if the timeout is fixed.
 */
export function adaptTimeout(turn: Turn): boolean {
  const { state, time } = turn;
  const { leadership, options, timeoutMs: fromMs } = state;
  const { adaptiveTimeout, electionTimeoutMs: minMs, heartbeatMs } = options;
  if (leadership === null || adaptiveTimeout === null) return false;
  const { gapMs, seenBy } = worstGap(turn);
  // The previous leader may have seen gaps that this one has not, so the inherited timeout decays like a gap,
  // with no hold period.
  const inherited = { gapMs: leadership.graceMs, atMs: leadership.since.nowMs };
  const inheritedMs = heightOf(inherited, time.nowMs, { ...adaptiveTimeout, holdMs: 0 });
  const askedMs = Math.ceil(timeoutFor(gapMs, heartbeatMs));
  const wantedMs = Math.max(minMs, askedMs, Math.min(fromMs, Math.ceil(inheritedMs)));
  let toMs = fromMs;
  if (wantedMs > fromMs) {
    toMs = Math.min(adaptiveTimeout.maxMs, Math.max(wantedMs, Math.ceil(fromMs * (1 + minChangeRatio))));
  } else if (wantedMs === minMs || wantedMs <= fromMs * (1 - minChangeRatio)) {
    toMs = wantedMs;
  }
  if (toMs === fromMs) return false;
  state.timeoutMs = toMs;
  observe(turn, { type: 'timeoutChanged', term: state.currentTerm, fromMs, toMs, gapMs, seenBy });
  // The quorum check was armed for the longer timeout and would detect a lost quorum too late, so re-arm it.
  // Leave a check that is due sooner alone: its expiry may already be queued.
  const { armed, deadlineMs } = state.timers.quorumCheck;
  const dueInMs = options.quorumPatience * toMs;
  if (armed && deadlineMs > time.runningMs + dueInMs) armTimer(turn, 'quorumCheck', dueInMs);
  return toMs > fromMs;
}

/**
 * Returns the gap that the election timeout must cover (the longer of the follower gap and the quorum gap)
 * and the node that saw it.
 */
function worstGap({ state, time }: Turn): { readonly gapMs: number; readonly seenBy: NodeId | null } {
  const peers = state.leadership?.peers ?? [];
  const heardBy = (id: NodeId, position: number): number => {
    // The gaps that the leader saw while it was a follower count until they decay.
    const heard = id === state.id ? state.gaps?.heard : findVoter(peers, id, position)?.heard;
    return heard === undefined ? 0 : decayedGapMs(state, heard, time);
  };
  const heardMs = quorumValue(configurationInForce(state.log).configuration, heardBy);
  const quorumMs = state.gaps === null ? 0 : decayedGapMs(state, state.gaps.quorum, time);
  if (heardMs > quorumMs) {
    return {
      gapMs: heardMs,
      seenBy: peers.find(({ id }, at) => heardBy(id, at) === heardMs)?.id ?? state.id,
    };
  }
  return { gapMs: quorumMs, seenBy: quorumMs === 0 ? null : (state.gaps?.quorumSeenBy ?? null) };
}
