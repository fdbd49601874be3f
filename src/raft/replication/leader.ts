/**
 * The leader's handlers: sending heartbeats, processing AppendEntries replies, accepting proposals and
 * checking the quorum. Heartbeats are received in `follower.ts`.
 */
import { adaptTimeout, recordGapReport } from '../extensions/adaptive-timeout.js';
import { asLogIndex, type LogIndex } from '../brands.js';
import { recordStoppedJob } from '../extensions/claim.js';
import { quorumWriteTimeoutMs } from '../extensions/disks.js';
import { heartbeatsReplacedUntilMs, recordAppend } from '../extensions/replaced-heartbeats.js';
import { recordQuorumGap, recordLateReply } from '../extensions/gaps.js';
import type { ProposalOutcome } from '../effects.js';
import type { ProposalRequest } from '../inputs.js';
import {
  isLeaderActive,
  isLeaderConfirmed,
  longerQuorumWaitMs,
  usualQuorumCheckDueMs,
  quorumContactMs,
} from '../extensions/follower-lease.js';
import { lastIndexOf, termAt, type RaftLog } from '../log.js';
import type { AppendEntriesReply, ConflictHint } from '../messages.js';
import { advance, findPeer, retreat, type Progress } from './progress.js';
import { heartbeatMsOf } from '../extensions/stored-lease.js';
import {
  advanceCommit,
  appendProposals,
  recordAcknowledgement,
  replicate,
  resendIfLost,
  sendHeartbeat,
  replicateAndPersist,
} from './replicator.js';
import { adoptTerm, becomeFollower } from '../roles.js';
import { isInstalling } from './snapshots.js';
import type { Leadership, RaftState } from '../state.js';
import { rankSuccessors } from '../extensions/succession.js';
import { heartbeatSamples, sampleRoundTrip } from '../extensions/round-trips.js';
import { advanceSurvey, recordSurvey } from '../extensions/survey.js';
import { laterOf } from '../time.js';
import { armTimerAt, reply, type Turn } from '../turn.js';
import { extraCommitWaitMs } from '../extensions/unfit-waits.js';
import { fadeRecord, judgeQuorumReply } from '../extensions/fading.js';
import { reportUnfitWait } from '../extensions/unfit-events.js';
import { reviewLeadership } from '../extensions/review.js';
import { armPlainQuorumCheck, patienceEndMs } from '../extensions/plain-quorum-check.js';

/** Sends a heartbeat to all peers at once. */
export function handleHeartbeatTimeout(turn: Turn): void {
  const { state, time } = turn;
  const isDue = armNextHeartbeat(turn);
  rankSuccessors(state, time);
  adaptTimeout(turn);
  reviewRound(turn);
  if (isDue) sendHeartbeats(turn, state.commitIndex);
}

function reviewRound(turn: Turn): void {
  if (turn.state.leadership !== null) reviewLeadership(turn, turn.state.leadership);
  if (turn.state.unfit !== null) fadeRecord(turn, turn.state.unfit);
}

function sendHeartbeats(turn: Turn, commitIndex: LogIndex): void {
  const survey = advanceSurvey(turn.state);
  for (const peer of turn.state.leadership?.peers ?? []) sendHeartbeat(turn, peer, commitIndex, survey);
}

/**
 * Sends heartbeats while a write is pending. They carry no commit index, because the latest one may count the
 * leader's own unflushed copy.
 */
export function sendHeartbeatsWhileWriting(turn: Turn): boolean {
  const isDue = armNextHeartbeat(turn);
  // A busy leader is nearly always writing, and its ranks would otherwise go stale.
  rankSuccessors(turn.state, turn.time);
  reviewRound(turn);
  if (isDue) sendHeartbeats(turn, asLogIndex(0));
  return true;
}

/**
 * Records a heartbeat reply as contact with the peer while a write is pending. Returns false if the reply
 * must wait for the write.
 */
export function handleHeartbeatReplyWhileWriting(turn: Turn, message: AppendEntriesReply): boolean {
  const { state } = turn;
  if (message.entryCount > 0 || message.term !== state.currentTerm || message.requestTerm !== message.term)
    return false;
  const peer = findPeer(state.leadership?.peers, message.from, message.fromStore);
  if (peer === undefined) return false;
  if (!isOutdated(peer, message)) recordPeerContact(turn, peer, message);
  return true;
}

/**
 * Whether the reply predates the peer's addition. A node that was removed and added again may have sent it
 * from a store that no longer exists.
 */
function isOutdated({ added }: Progress, { sent }: AppendEntriesReply): boolean {
  return added !== null && sent.nowMs < added.nowMs;
}

/**
 * Schedules the next heartbeat at a fixed rate. If this one is more than a full interval late, the schedule
 * restarts from now. Returns whether this one is due, which it is not if recent messages take its place.
 */
function armNextHeartbeat(turn: Turn): boolean {
  const { state, time } = turn;
  const heartbeatMs = heartbeatMsOf(state);
  const onBeatMs = state.timers.heartbeat.deadlineMs + heartbeatMs;
  const nextMs = onBeatMs > time.nowMs ? onBeatMs : time.nowMs + heartbeatMs;
  const replacedUntilMs = heartbeatsReplacedUntilMs(state, time.nowMs);
  armTimerAt(turn, 'heartbeat', replacedUntilMs ?? nextMs, heartbeatMs, 'now');
  return replacedUntilMs === null;
}

/**
 * Brings the next heartbeat forward, because a peer may have reported a lease that would expire before it.
 */
function shortenHeartbeatInterval(turn: Turn): void {
  const { deadlineMs, delayMs } = turn.state.timers.heartbeat;
  const heartbeatMs = heartbeatMsOf(turn.state);
  if (heartbeatMs < delayMs)
    armTimerAt(turn, 'heartbeat', deadlineMs - delayMs + heartbeatMs, heartbeatMs, 'now');
}

/**
 * Steps down if no quorum has replied within the election timeout. Without this check, leases can deadlock a
 * group: a leader that reaches only a minority would renew those leases forever, and that minority would refuse
 * every candidate.
 */
export function handleQuorumCheck(turn: Turn): void {
  const { state, time } = turn;
  if (state.options.rules.plainQuorumCheck) return handlePlainQuorumCheck(turn);
  const usualMs = usualQuorumCheckDueMs(state, time);
  // The longer wait of an unfit or starved leader can end at any time, so it is added only once the usual wait is over.
  const deadlineMs = time.runningMs < usualMs ? usualMs : usualMs + longerQuorumWaitMs(state, time);
  // The timer was armed with exactly this value, so equality means that the deadline has passed.
  if (time.runningMs >= deadlineMs) becomeFollower(turn, 'quorumLost', 'electionTimer');
  else if (isStuck(turn)) stepDownWithoutProgress(turn);
  else armTimerAt(turn, 'quorumCheck', deadlineMs, deadlineMs - time.runningMs, 'running');
}

function handlePlainQuorumCheck(turn: Turn): void {
  if (turn.time.runningMs < patienceEndMs(turn)) armPlainQuorumCheck(turn);
  else becomeFollower(turn, 'quorumLost', 'electionTimer');
}

/**
 * A leader that gets replies but commits nothing steps down after this multiple of the quorum check timeout.
 */
const noProgressFactor = 10;

/**
 * Whether replication has made no progress for too long while entries are uncommitted. A peer makes progress
 * when it gets closer to the next entry to commit, receives more of a snapshot, or is installing one. Later
 * entries do not count: one fast follower out of four does not make up for three that accept nothing.
 */
function isStuck({ state, time }: Turn): boolean {
  const { commitIndex, leadership, log } = state;
  if (leadership === null) return false;
  const next = Math.max(commitIndex + 1, leadership.firstIndex);
  const heldBy = ({ matchIndex, receipt }: Progress): number =>
    Math.min(matchIndex, next) + (receipt?.bytes ?? 0);
  const held = leadership.peers.reduce((sum, peer) => sum + heldBy(peer), 0);
  const installs = leadership.peers.some((peer) => isInstalling(state, time, peer));
  if (commitIndex === lastIndexOf(log) || installs) leadership.stuck = null;
  else if (leadership.stuck?.held !== held) leadership.stuck = { held, since: time };
  // On the shared clock, a pause of all nodes would turn one lost batch into a failed leadership.
  const sinceMs = leadership.stuck?.since.runningMs ?? time.runningMs;
  const quorumTimeoutMs = commitTimeoutMs(state, extraCommitWaitMs(state, time));
  // Allow extra time on slow links, where a large entry counts as progress only once it has fully arrived. A
  // connection that keeps dropping gets no extra time.
  const linksMs = leadership.peers.map((peer) => (peer.matchIndex < next ? peer.linkPatienceMs : 0));
  return time.runningMs - sinceMs >= noProgressFactor * quorumTimeoutMs + Math.max(0, ...linksMs);
}

/** Returns how long one commit may take. `extraMs` is the longer wait of an unfit leader. */
function commitTimeoutMs(state: RaftState, extraMs: number): number {
  return Math.max(state.options.quorumPatience * state.timeoutMs + extraMs, quorumWriteTimeoutMs(state));
}

function stepDownWithoutProgress(turn: Turn): void {
  const { state, time } = turn;
  const since = state.leadership?.stuck?.since ?? time;
  // An unfit period may have ended during the wait, which is then shorter than it was allowed to be.
  const allowedMs = noProgressFactor * commitTimeoutMs(state, extraCommitWaitMs(state, since));
  const waitedMs = Math.min(allowedMs, time.runningMs - since.runningMs);
  reportUnfitWait(turn, 'commit', waitedMs - noProgressFactor * commitTimeoutMs(state, 0));
  becomeFollower(turn, 'noProgress', 'electionTimer');
}

export function handleAppendEntriesReply(turn: Turn, message: AppendEntriesReply): void {
  const { state, time } = turn;
  if (state.leadership === null) recordLateReply(state, message, time);
  if (message.term > state.currentTerm) {
    adoptTerm(turn, message.term, message.from);
    return;
  }
  const { leadership } = state;
  // A reply to a request from an earlier term says nothing about the current leader's log.
  if (leadership === null || message.requestTerm !== state.currentTerm) return;
  const peer = findPeer(leadership.peers, message.from, message.fromStore);
  const matched = message.prevLogIndex + message.entryCount;
  if (peer === undefined || message.sent.nowMs > time.nowMs || matched > lastIndexOf(state.log)) return;
  if (isOutdated(peer, message)) return;

  const sinceMs = state.gaps !== null || state.unfit !== null ? quorumContactMs(state, time, 'runningMs') : 0;
  recordPeerContact(turn, peer, message);
  if (state.unfit !== null)
    judgeQuorumReply(state, state.unfit, sinceMs, quorumContactMs(state, time, 'runningMs'), time);
  if (state.isReplica) shortenHeartbeatInterval(turn);
  if (leadership.replied !== null) recordAcknowledgement(turn, peer.id);
  if (state.gaps !== null) {
    recordQuorumGap(state, sinceMs, time);
    recordGapReport(turn, peer, message);
    // Followers grant a longer lease only after they learn the new timeout, so announce it immediately.
    if (adaptTimeout(turn)) for (const other of leadership.peers) sendHeartbeat(turn, other);
  }
  if (message.entryCount === 0) {
    peer.heartbeatsAnswered += 1;
    peer.delayMs = message.delayMs ?? Infinity;
    sampleRoundTrip(state, peer.id, message.sent.nowMs, time.nowMs, heartbeatSamples);
    recordSurvey(state, peer, message);
    peer.linkPatienceMs = 2 * (message.backlogMs ?? 0);
    resendIfLost(turn, peer);
  } else if (message.success) {
    // Ignore the reply to a duplicate batch whose other copy was already acknowledged: its latency would be
    // misleading.
    if (matched <= peer.matchIndex) return;
    peer.repliedInMs = time.nowMs - message.sent.nowMs;
    advance(peer, matched);
    if (matched > state.commitIndex) advanceCommit(turn);
    replicate(turn, peer);
  } else if (message.hint !== null && message.prevLogIndex > peer.matchIndex && isInFlight(peer, message)) {
    // Only a mismatch for a batch in flight is handled. Others reply to an abandoned batch, or come from a
    // peer that lost entries and will detect that on its next heartbeat. The search for the last common entry
    // therefore always moves backwards and terminates.
    const { hint, prevLogIndex } = message;
    retreat(peer, prevLogIndex, lastPossibleMatch(state.log, prevLogIndex, hint) + 1);
    replicate(turn, peer);
  }
}

/**
 * Whether a rejection concerns a batch in flight. Any copy of the oldest batch counts, because nothing in flight can
 * repair the log before that batch, and slow entries may always be resent before their rejection arrives. Of a later
 * batch, only the newest copy counts: otherwise each batch behind a lost one would resend the whole window again.
 */
function isInFlight({ inFlight }: Progress, { prevLogIndex, sent }: AppendEntriesReply): boolean {
  return inFlight.some(
    ({ prevIndex, sentMs }, at) => prevIndex === prevLogIndex && (at === 0 || sentMs <= sent.nowMs),
  );
}

/**
 * Returns the last index before a mismatch at which the follower's log may still match (§5.3, figure 7). From
 * the hinted index on, the follower has entries of the hinted term, and before it only earlier terms. One
 * rejection is therefore enough, however many terms conflict.
 */
function lastPossibleMatch(log: RaftLog, mismatch: number, { term, index }: ConflictHint): number {
  if (term === null) return index - 1;
  const mayMatch = (at: number): boolean => {
    const own = termAt(log, asLogIndex(at)) ?? 0;
    return at < index ? own < term : own === term;
  };
  let at = mismatch - 1;
  while (at > 0 && !mayMatch(at)) at -= 1;
  return at;
}

/**
 * Records the send time of the newest message that a peer has replied to, and the lease that the peer
 * granted.
 */
function recordPeerContact({ state, time }: Turn, peer: Progress, message: AppendEntriesReply): void {
  const { adaptiveTimeout, electionTimeoutMs, rules } = state.options;
  if (rules.plainQuorumCheck) peer.lastReply = time;
  const { isWilling = true, promiseMs, report, sent } = message;
  const { nowMs: beforeMs } = peer.contact ?? sent;
  if (promiseMs !== undefined) {
    // Keep the latest expiry of any single reply. Combining the newest contact with the longest lease would
    // exceed what the peer granted.
    const newestMs = Math.max(beforeMs, sent.nowMs);
    const keptMs = peer.promisedMs - (newestMs - beforeMs);
    peer.promisedMs = Math.max(keptMs, promiseMs - (newestMs - sent.nowMs));
  }
  // A newer reply has already arrived.
  if (peer.contact !== null && sent.nowMs < peer.contact.nowMs) return;
  peer.contact = peer.contact === null ? sent : laterOf(peer.contact, sent);
  peer.hasExited = false;
  if (message.stoppedTerm !== undefined) recordStoppedJob(state, message.stoppedTerm);
  peer.isWilling = isWilling;
  peer.isHalted = message.isHalted ?? false;
  peer.isUnfit = message.isUnfit ?? false;
  peer.wasSlow = message.wasSlow ?? false;
  peer.unapplied = message.unapplied ?? 0;
  peer.reportedMs = promiseMs ?? 0;
  if (promiseMs !== undefined) return;
  peer.promisedMs =
    adaptiveTimeout === null || report === null
      ? electionTimeoutMs
      : Math.min(report.electionTimeoutMs, adaptiveTimeout.maxMs);
}

/** Appends client proposals and replicates them immediately, with one write and one message per peer. */
export function handlePropose(turn: Turn, requests: readonly ProposalRequest[]): void {
  const { state } = turn;
  const { leadership } = state;
  // A replica accepts proposals while it is unconfirmed. On a starved machine a round trip takes longer than
  // a lease, so it would refuse all of them. Its clients have sessions, and retry if the outcome is unknown.
  if (leadership === null || !(state.isReplica || acceptsProposals(turn, leadership))) {
    const outcome: ProposalOutcome =
      leadership === null ? { type: 'notLeader', leaderId: state.leaderId } : { type: 'leaderUnconfirmed' };
    for (const { requestId } of requests) reply(turn, requestId, outcome);
    return;
  }
  const accepted = refuseOtherTerms(turn, requests);
  if (accepted.length === 0) return;
  recordAppend(turn, leadership);
  replicateAndPersist(turn, leadership, appendProposals(turn, leadership, accepted));
}

/**
 * Refuses the proposals for another term, and returns the rest. A proposal waits in several queues, so this node may
 * have lost that term and won a later one since it was made.
 */
function refuseOtherTerms(turn: Turn, requests: readonly ProposalRequest[]): readonly ProposalRequest[] {
  const { currentTerm, leaderId } = turn.state;
  const fits = ({ term = currentTerm }: ProposalRequest): boolean => term === currentTerm;
  if (requests.every(fits)) return requests;
  for (const request of requests)
    if (!fits(request)) reply(turn, request.requestId, { type: 'notLeader', leaderId });
  return requests.filter(fits);
}

/**
 * An unconfirmed leader refuses proposals, but only until a quorum has replied to a later message. With frequent stalls
 * or slow replies, it may be unconfirmed whenever a client retries.
 */
function acceptsProposals(turn: Turn, leadership: Leadership): boolean {
  const { state, time } = turn;
  const isConfirmed = isLeaderConfirmed(state, time);
  // An old refusal belongs to another stall, and this leader may have been replaced since.
  if (
    (isConfirmed && hasAwaitedRetries(turn, leadership)) ||
    time.nowMs - leadership.refusedMs > 10 * state.timeoutMs
  )
    leadership.refusedMs = Infinity;
  if (isConfirmed) return true;
  leadership.refusedMs = Math.min(leadership.refusedMs, time.nowMs);
  return quorumContactMs(state, time, 'nowMs') >= leadership.refusedMs && isLeaderActive(state, time);
}

/**
 * Whether the refused clients have had time to retry at the confirmed leader. They wait for up to a heartbeat interval.
 * If a newer proposal ended the refusal sooner, their retries could meet a new refusal after every stall.
 */
function hasAwaitedRetries({ state, time }: Turn, { refusedMs }: Leadership): boolean {
  if (refusedMs === Infinity) return true;
  return quorumContactMs(state, time, 'nowMs') >= refusedMs + 2 * state.options.heartbeatMs;
}

/** Releases held proposals once leadership is settled. A node that is not the leader rejects them. */
export function releaseProposals(turn: Turn): void {
  const { waiting } = turn.state;
  turn.state.waiting = [];
  handlePropose(turn, waiting);
}
