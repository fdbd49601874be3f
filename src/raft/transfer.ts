/**
 * Leadership transfer (dissertation §3.10). The leader brings the target up to date, sends it TimeoutNow and
 * steps down. The target campaigns without a timeout or pre-vote. Its vote requests carry a token that
 * releases the voters from their leases.
 */
import { otherVoters } from './configuration.js';
import { quorumWriteTimeoutMs, writeMsOf } from './extensions/disks.js';
import type { TransferOutcome } from './effects.js';
import type { TransferReason } from './events.js';
import type { Input, ProposalRequest } from './inputs.js';
import { dropFollowerLease } from './extensions/follower-lease.js';
import { bytesOf, configurationInForce, lastIndexOf, maxBatchBytes } from './log.js';
import type { TimeoutNow } from './messages.js';
import type { Progress } from './replication/progress.js';
import { sendHeartbeat } from './replication/replicator.js';
import { becomeCandidate, becomeFollower } from './roles.js';
import type { RaftState, Transfer } from './state.js';
import { expectedReplyMs } from './extensions/pacing.js';
import { armResend } from './extensions/resend.js';
import { mayTakeOver, successorsOf } from './extensions/succession.js';
import { recordCompletedTransfer, recordTimedOutTransfer } from './extensions/transfer-backoff.js';
import { addressTo, isVotingMember, observe, reply, send, type Turn } from './turn.js';

/** Limits on the number and total size of held proposals, which are later written in a single batch. */
const maxWaiting = { count: 1024, bytes: 4 * maxBatchBytes };

/** Handles a client's request to transfer leadership to a given voter, or to the best successor. */
export function handleTransfer(turn: Turn, { requestId, to }: Extract<Input, { type: 'transfer' }>): void {
  const { state, time } = turn;
  if (state.leadership === null) {
    reply(turn, requestId, { type: 'notLeader', leaderId: state.leaderId });
    return;
  }
  if (state.transfer !== null) {
    reply(turn, requestId, { type: 'transferFailed', reason: 'inProgress' });
    return;
  }
  const { voters } = configurationInForce(state.log).configuration;
  // A dead target costs a whole timeout, and a dead successor only a slot, so one missed heartbeat counts here.
  const successors = successorsOf(state, time, state.options.heartbeatMs + state.options.successorSlotMs);
  const peer = successors.find(({ id }) => voters.includes(id) && (to === null || id === to));
  if (peer === undefined) reply(turn, requestId, { type: 'transferFailed', reason: 'noSuchVoter' });
  else if (peer.isHalted) reply(turn, requestId, { type: 'transferFailed', reason: 'halted' });
  // A replica fails fast, because its service has already stopped and is waiting. In a `Cluster`, the target
  // may have just been started, so it gets one election timeout to reply.
  else if (state.isReplica && !mayTakeOver(state, time, peer))
    reply(turn, requestId, { type: 'transferFailed', reason: 'notAnswering' });
  else beginTransfer(turn, peer, requestId, 'requested', to === null);
}

/** Starts a leadership transfer, which `continueTransfer` completes. */
export function beginTransfer(
  turn: Turn,
  target: Progress,
  requestId: number | null,
  reason: TransferReason,
  isForAnyVoter: boolean = reason === 'removed' || reason === 'halted',
): void {
  const { state, time } = turn;
  const { distance, id, linkPatienceMs, unapplied } = target;
  // With slow disks or a slow link, the last entries take longer than one election timeout to replicate.
  const disksMs = 2 * Math.max(quorumWriteTimeoutMs(state), writeMsOf(state, state.id));
  const slowMs = disksMs + linkPatienceMs + (distance?.leaderMs ?? 0);
  const deadlineMs = slowMs + time.runningMs + state.timeoutMs;
  const isProvisional = isForAnyVoter && unapplied === 0;
  state.transfer = { to: id, reason, isProvisional, requestId, deadlineMs };
  observe(turn, { type: 'transferBegun', term: state.currentTerm, to: id, reason });
  // A target that has just restarted obeys only a leader that it has heard.
  // The review's round of heartbeats follows anyway.
  if (reason === 'requested' || reason === 'removed') sendHeartbeat(turn, target);
}

/**
 * Whether proposals must be held until leadership is settled: on a leader during a transfer, and on a
 * candidate, to which clients turn after a transfer. Without `stepDownOnVoteTimeout`, a partitioned candidate
 * could campaign forever, so it holds none.
 */
export function mustHold({ options, role, transfer }: RaftState): boolean {
  return transfer !== null || (role === 'candidate' && options.rules.stepDownOnVoteTimeout);
}

export function holdProposals(turn: Turn, requests: readonly ProposalRequest[]): void {
  const waiting = [...turn.state.waiting];
  let bytes = 0;
  for (const { proposal } of waiting) bytes += bytesOf({ payload: proposal });
  for (const request of requests) {
    bytes += bytesOf({ payload: request.proposal });
    if (waiting.length < maxWaiting.count && bytes <= maxWaiting.bytes) waiting.push(request);
    else reply(turn, request.requestId, { type: 'leaderUnconfirmed' });
  }
  turn.state.waiting = waiting;
}

/**
 * Completes or aborts the leadership transfer in progress. Called after every turn, so at least once per
 * heartbeat interval.
 */
export function continueTransfer(turn: Turn, transfer: Transfer): void {
  const { state, time } = turn;
  const { leadership } = state;
  const lastIndex = lastIndexOf(state.log);
  const peer = leadership?.peers.find(({ id }) => id === transfer.to);
  if (leadership === null) {
    // The node lost leadership for another reason during the transfer.
    end(turn, transfer, { type: 'notLeader', leaderId: state.leaderId });
  } else if (
    state.commitIndex === lastIndex &&
    peer?.matchIndex === lastIndex &&
    mayTakeOver(state, time, peer)
  ) {
    sendTimeoutNow(turn, transfer, peer);
  } else if (time.runningMs >= transfer.deadlineMs) {
    observe(turn, { type: 'transferFailed', term: state.currentTerm, to: transfer.to });
    if (peer !== undefined && transfer.requestId === null) recordTimedOutTransfer(peer, time);
    if (!isVotingMember(state)) becomeFollower(turn, 'notVoter', 'electionTimer');
    end(turn, transfer, { type: 'transferFailed', reason: 'notCaughtUp' });
  }
}

/**
 * Sends TimeoutNow and steps down in the same turn, without waiting to hear from the next leader. The
 * target's election overrides all leases, so this node can no longer rely on them.
 */
function sendTimeoutNow(turn: Turn, transfer: Transfer, target: Progress): void {
  const { state } = turn;
  const { to } = transfer;
  const term = state.currentTerm;
  recordCompletedTransfer(state, transfer, turn.time);
  holdBackSuccessors(turn, target);
  state.roundCounter += 1;
  state.timeoutNow = addressTo<TimeoutNow>(target.store, {
    type: 'timeoutNow',
    group: state.group,
    from: state.id,
    to,
    incarnation: state.incarnation,
    term,
    counter: state.roundCounter,
    ...(transfer.isProvisional && { isProvisional: true }),
  });
  send(turn, undefined, state.timeoutNow);
  armResend(turn, expectedReplyMs(state, 'vote'));
  observe(turn, { type: 'handedOver', term, to });
  // This node grants no lease until it hears from the next leader. If the target is down, the successors
  // campaign in rank order, and this node after them.
  becomeFollower(turn, 'handedOver', 'electionTimer');
  end(turn, transfer, { type: 'handedOver', to, term });
}

/**
 * Makes this node expect the target's round trip, and all other voters too if they would otherwise time out first.
 * That is common with an adaptive timeout, which follows the nearest quorum.
 */
function holdBackSuccessors(turn: Turn, target: Progress): void {
  const { state } = turn;
  const { leadership, timeoutMs } = state;
  state.roundTripMs = target.distance?.leaderMs ?? 0;
  if (leadership === null || 2 * state.roundTripMs <= timeoutMs) return;
  for (const peer of leadership.peers) {
    // Without a rank, a voter waits for longer than its round trip.
    peer.successorWaitMs = null;
    peer.distance &&= { ...peer.distance, quorumMs: state.roundTripMs };
    if (peer !== target) sendHeartbeat(turn, peer);
  }
}

function end(turn: Turn, transfer: Transfer, outcome: TransferOutcome): void {
  turn.state.transfer = null;
  if (transfer.requestId !== null) reply(turn, transfer.requestId, outcome);
}

/**
 * Handles TimeoutNow by campaigning immediately. A delayed message must not depose a newer leader, so it is
 * accepted only from the current leader in the current term. Campaigning raises the term, so a duplicate is
 * ignored.
 */
export function handleTimeoutNow(
  turn: Turn,
  { from, incarnation, term, counter, isProvisional }: TimeoutNow,
): void {
  const { state } = turn;
  // The sender may repeat its message before it hears of the campaign.
  if (state.currentTerm === term + 1 && state.votedFor === state.id) return;
  const isFollowed = state.leaderId === from && state.leaderIncarnation === incarnation;
  if (!isFollowed || term !== state.currentTerm || !isVotingMember(state)) {
    observe(turn, { type: 'messageRefused', from, reason: 'lateTransfer' });
    return;
  }
  observe(turn, { type: 'takingOver', term, leaderId: from });
  dropFollowerLease(state);
  state.yieldsLeadership = isProvisional === true;
  // There was no pre-vote to show which peers are responsive, so assume that all are.
  state.responsive = otherVoters(configurationInForce(state.log).configuration, state.id);
  becomeCandidate(turn, { leaderId: from, term, counter });
}
