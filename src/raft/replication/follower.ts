/**
 * The follower's side of replication: receiving heartbeats and entries. `handleAppendEntries` handles both,
 * because a heartbeat is an AppendEntries without entries. The sending side is in `leader.ts` and
 * `replicator.ts`.
 */
import { adoptTimeout } from '../extensions/adaptive-timeout.js';
import { asLogIndex, asTerm, type LogIndex, type NodeId } from '../brands.js';
import { isSameConfiguration, type Configuration } from '../configuration.js';
import { stoppedClaimOf } from '../extensions/claim.js';
import { recordFollowerGap, reportGaps } from '../extensions/gaps.js';
import { invariant } from '../invariant.js';
import { extendFollowerLease, isFromTermLeader } from '../extensions/follower-lease.js';
import {
  appendToLog,
  configurationInForce,
  firstIndexOfTermAt,
  holds,
  lastIndexOf,
  termAt,
  truncateLog,
  type Entry,
} from '../log.js';
import type { AppendEntries, AppendEntriesReply, ConflictHint } from '../messages.js';
import { adoptTerm, becomeFollower, closeRound, leaveGroup, reportLoss } from '../roles.js';
import type { Arrival } from '../inputs.js';
import { dateContact, heardAtMs } from '../extensions/backdating.js';
import { resetElectionTimer } from '../extensions/failure-detection.js';
import { takeSurvey } from '../extensions/survey.js';
import { laterOf, type Time } from '../time.js';
import {
  armElectionTimer,
  clearTimer,
  isVotingMember,
  observe,
  persistLog,
  send,
  type Turn,
} from '../turn.js';
import { isUnfit } from '../extensions/fitness.js';
import { fadeRecord } from '../extensions/fading.js';
import { remeasureDisk } from '../extensions/remeasure.js';
import { timeFollower } from '../extensions/slow-leader.js';

/**
 * Receives a heartbeat or a batch of entries from the leader (AppendEntries, §5.2 and §5.3). Any message with
 * a current term resets the election timer, whether or not the log consistency check passes.
 */
export function handleAppendEntries(turn: Turn, message: AppendEntries, arrival: Arrival): void {
  const { state } = turn;
  if (message.term < state.currentTerm) {
    sendAppendEntriesReply(turn, message, false, null);
    return;
  }
  if (message.term > state.currentTerm) adoptTerm(turn, message.term, message.from);
  if (state.role === 'leader' || (state.termLeader !== null && !isFromTermLeader(state, message))) {
    reportTwoLeaders(turn, message);
    return;
  }
  if (state.role === 'candidate') {
    if (state.round !== null) reportLoss(turn, state.round, 'leaderHeard', null);
    becomeFollower(turn, 'leaderHeard', 'callerArms');
  }
  recordLeaderContact(turn, message, arrival);

  const hint = checkLog(turn, message);
  const lacksCommitted = message.leaderCommit > lastIndexOf(state.log);
  if (message.entries.length === 0 && (hint !== null || lacksCommitted)) {
    leaveAfterDataLoss(turn, asLogIndex(Math.max(message.prevLog.index, message.leaderCommit)));
    return;
  }
  if (hint !== null) {
    sendAppendEntriesReply(turn, message, false, hint);
    return;
  }
  const before = configurationInForce(state.log);
  if (lacksCommitted) state.missedIndex = message.leaderCommit;
  appendEntries(turn, message.entries);
  const inForce = configurationInForce(state.log);
  if (inForce !== before) applyConfiguration(turn, before.configuration);
  const { commitIndex } = state;
  followLeaderCommit(turn, message);
  if (state.commitIndex > commitIndex && inForce.position.index > commitIndex) campaignOnlyAsVoter(turn);
  sendAppendEntriesReply(turn, message, true, null);
  if (state.flushMs >= state.timeoutMs && message.entries.length === 0) remeasureDisk(turn, message.from);
}

/**
 * Receives a heartbeat from the current leader while a write is pending. Returns false if the message needs
 * more than a reply and must wait for the write.
 */
export function handleHeartbeatWhileWriting(turn: Turn, message: AppendEntries, arrival: Arrival): boolean {
  const { state } = turn;
  const isHeartbeat = message.entries.length === 0 && message.term === state.currentTerm;
  if (!isHeartbeat || state.role !== 'follower' || state.leaderId !== message.from) return false;
  if (checkLog(turn, message) !== null) return false;
  recordLeaderContact(turn, message, arrival);
  sendAppendEntriesReply(turn, message, true, null);
  return true;
}

/**
 * Reports two leaders in one term, which never happens in a correct group, and moves both nodes to the next
 * term.
 */
function reportTwoLeaders(turn: Turn, message: AppendEntries): void {
  const { state } = turn;
  observe(turn, {
    type: 'invariantViolated',
    rule: 'election safety: at most one leader per term (§5.2)',
    detail: `${message.from} and ${state.termLeader ?? state.id} both lead term ${message.term}`,
  });
  adoptTerm(turn, asTerm(message.term + 1), message.from, 'electionSafetyBroken');
  sendAppendEntriesReply(turn, message, false, null);
}

/**
 * Applies the heartbeat part of every AppendEntries: follows the sender, renews the lease and resets the
 * election timer.
 */
function recordLeaderContact(turn: Turn, message: AppendEntries, { arrived, stalledSinceMs }: Arrival): void {
  const { state } = turn;
  const isNewLeader = state.termLeader !== message.from;
  state.termLeader = message.from;
  state.leaderStore = message.fromStore;
  // An exit notice reported this leader dead. Its last messages may still be applied, but must not delay the
  // election.
  if (state.noticedLeader === message.from) return;

  const { contact } = state;
  // The same leader was heard again in the same term, so the missed heartbeats were a gap and not a failure.
  if (!isNewLeader) recordHeartbeatGap(turn, message.from, arrived);
  const wasFollowing = state.leaderId === message.from;
  if (!wasFollowing) {
    observe(turn, { type: 'leaderKnown', term: state.currentTerm, leaderId: message.from });
    state.leaderId = message.from;
  }
  state.leaderIncarnation = message.incarnation;
  state.contact = contact === null ? arrived : laterOf(contact, arrived);
  dateContact(state, message.sent.nowMs, arrived.nowMs, stalledSinceMs);
  // Adopt the timeout before extending the lease, because the reply reports a lease of that length.
  if (state.gaps !== null) adoptTimeout(state, message, isNewLeader);
  extendFollowerLease(state, heardAtMs(state));
  state.failedRounds = 0;
  if (state.unfit !== null && message.entries.length === 0) fadeRecord(turn, state.unfit);
  if (state.yieldedTo.length > 0) state.yieldedTo = [];
  // Close any open round, which could depose this leader while this node's lease is live. The election timer must
  // then be armed again, or the node would never campaign if this leader failed.
  if (state.round !== null) reportLoss(turn, closeRound(turn), 'leaderHeard', null);
  // Only a voter has an election timer.
  if (!state.timers.election.armed && !isVotingMember(state)) return;
  state.successorWaitMs = message.successorWaitMs;
  if (message.entries.length === 0) state.roundTripMs = message.longLinks?.quorumMs ?? 0;
  // Only the first heartbeat starts a repeating timer. It replaces a wait of the election, which may be very long.
  if (wasFollowing && state.options.rules.repeatingTimer) return;
  resetElectionTimer(turn, heardAtMs(state));
}

/**
 * Records the heartbeat gap that has just ended, and reports it if it came close to the election timeout.
 * Call this before updating `contact`, and not for a leader's first message of a term.
 */
export function recordHeartbeatGap(turn: Turn, leaderId: NodeId, arrived: Time): void {
  const { contact, currentTerm, gaps, timeoutMs } = turn.state;
  const gapMs = contact === null ? 0 : arrived.runningMs - contact.runningMs;
  if (gaps !== null) recordFollowerGap(turn.state, gapMs, turn.time);
  const share = gapMs / timeoutMs;
  if (share < nearMissShare || turn.state.leaderId !== leaderId) return;
  observe(turn, { type: 'heartbeatNearMiss', term: currentTerm, leaderId, gapMs, share });
}

/** A heartbeat gap of at least this fraction of the election timeout is reported as a near miss. */
const nearMissShare = 0.8;

/**
 * Leaves the group permanently after data loss. A heartbeat refers only to entries that this node has
 * acknowledged to the same leader. If the node lacks them, its store is an older copy or its disk lost a
 * flushed write. Its votes may be lost too, so it must never take part again, even after a restart.
 */
function leaveAfterDataLoss(turn: Turn, index: LogIndex): void {
  const { currentTerm, votedFor } = turn.state;
  const hardState = { currentTerm, votedFor, lost: true } as const;
  turn.effects.push({ type: 'persist', hardState, truncateFrom: null, entries: [], base: null });
  observe(turn, { type: 'storeLost', index });
  leaveGroup(turn);
}

/**
 * The log consistency check (§5.3). Returns null if the log contains `message.prevLog`, and otherwise a
 * conflict hint.
 */
function checkLog(turn: Turn, message: AppendEntries): ConflictHint | null {
  const { log } = turn.state;
  const { index } = message.prevLog;
  if (holds(log, message.prevLog)) return null;
  const ownTerm = termAt(log, index);
  if (ownTerm === undefined) return { term: null, index: asLogIndex(lastIndexOf(log) + 1) };
  return { term: ownTerm, index: firstIndexOfTermAt(log, index) };
}

/**
 * Appends the missing entries. Truncates the log only on a real conflict, because a reordered message must
 * not remove later entries.
 */
function appendEntries(turn: Turn, entries: readonly Entry[]): void {
  const { log, commitIndex } = turn.state;
  const lastIndex = lastIndexOf(log);
  const first = entries.find((entry) => entry.index > lastIndex || !holds(log, entry));
  if (first === undefined) return;
  const missing = entries.slice(entries.indexOf(first));
  const conflict = first.index <= lastIndex;
  if (conflict) {
    invariant(
      first.index > commitIndex,
      () => `leader ${turn.state.termLeader} truncates at ${first.index}, committed is ${commitIndex}`,
    );
    truncateLog(log, first.index);
  }
  appendToLog(log, missing);
  persistLog(turn, conflict ? first.index : null, missing);
}

/**
 * Advances `commitIndex`. It never moves backwards, even if messages are reordered, or past the entries that this
 * message has shown to match.
 */
function followLeaderCommit(turn: Turn, message: AppendEntries): void {
  const { state } = turn;
  const agreed = message.prevLog.index + message.entries.length;
  const index = asLogIndex(Math.min(message.leaderCommit, agreed));
  if (index <= state.commitIndex) return;
  state.commitIndex = index;
  // The last transfer has succeeded once its target commits.
  if (state.preferredTransfers?.to === message.from) state.preferredTransfers = null;
  observe(turn, { type: 'committed', term: state.currentTerm, index });
}

/**
 * Reacts to a new configuration, which applies from the moment it is appended until it is truncated (§4.1).
 */
export function applyConfiguration(turn: Turn, before: Configuration): void {
  const { state } = turn;
  const { position, configuration } = configurationInForce(state.log);
  // A new leader appends the unchanged configuration again. Emit an event only for a real change.
  if (!isSameConfiguration(configuration, before)) {
    observe(turn, { type: 'configurationInForce', index: position.index, configuration });
  }
  campaignOnlyAsVoter(turn);
}

/**
 * Arms the election timer if this node is a voter, and clears it otherwise. Call this whenever a
 * configuration is appended, truncated or committed.
 */
function campaignOnlyAsVoter(turn: Turn): void {
  const { state } = turn;
  // A candidate that gets here through a late snapshot from its last leader checks its membership when its
  // round ends.
  if (state.role !== 'follower') return;
  if (isVotingMember(state)) {
    if (!state.timers.election.armed && !state.timers.preVote.armed) armElectionTimer(turn);
    return;
  }
  clearTimer(turn, 'election');
  if (state.round !== null) reportLoss(turn, closeRound(turn), 'notVoter', null);
}

/**
 * Sends the AppendEntries reply after the acknowledged entries are flushed. The reply echoes the request's
 * position and send time.
 */
function sendAppendEntriesReply(
  turn: Turn,
  message: AppendEntries,
  success: boolean,
  hint: ConflictHint | null,
): void {
  const { state, time } = turn;
  const { isReplica, storedLease, service, timeoutMs } = state;
  const reply: { -readonly [K in keyof AppendEntriesReply]: AppendEntriesReply[K] } = {
    type: 'appendEntriesReply',
    group: state.group,
    from: state.id,
    to: message.from,
    incarnation: state.incarnation,
    term: state.currentTerm,
    requestTerm: message.term,
    prevLogIndex: message.prevLog.index,
    entryCount: message.entries.length,
    sent: message.sent,
    success,
    hint,
    report: state.gaps && reportGaps(state, state.gaps, time),
  };
  if (message.survey !== undefined && success) reply.roundTrips = takeSurvey(turn, message.survey);
  if (state.unapplied > 0) reply.unapplied = state.unapplied;
  if (state.unfit !== null && isUnfit(state, time)) {
    reply.isUnfit = true;
    if (state.unfit.cause === 'slowLeader') reply.wasSlow = true;
  }
  if (state.options.rules.slowLeaderHandover && reply.entryCount === 0)
    reply.delayMs = timeFollower(state, time);
  if (isReplica)
    reply.promiseMs = state.leaderId === message.from ? Math.min(timeoutMs, storedLease.durableMs) : 0;
  if (isReplica) reply.isWilling = service.will === 'willing';
  const stoppedTerm = isReplica ? stoppedClaimOf(state) : null;
  if (stoppedTerm !== null) reply.stoppedTerm = stoppedTerm;
  if (state.haltedMs !== null) [reply.isHalted, reply.isWilling] = [true, false];
  send(turn, message.fromStore, reply);
}
