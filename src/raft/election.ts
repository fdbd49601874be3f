/**
 * The candidate's side of an election: timing out on the leader, starting rounds, counting votes and retrying
 * after a loss. The voter's side is in `votes.ts`.
 */
import { hasVoted, isLost, isWon, recordVote } from './ballot.js';
import type { NodeId } from './brands.js';
import { isSameStore, isSoleVoter, matchesStore, otherVoters } from './configuration.js';
import type { RoundLossReason } from './events.js';
import { recordHeartbeatGap } from './replication/follower.js';
import type { Input, WaitingContact } from './inputs.js';
import { backdatingOf, dateContact, heardAtMs } from './extensions/backdating.js';
import { recordExit } from './extensions/claim.js';
import { dropFollowerLease, extendFollowerLease, followerLeaseLeftMs } from './extensions/follower-lease.js';
import { configurationInForce, lastPositionOf } from './log.js';
import type { PreVoteReply, VoteReply } from './messages.js';
import { findPeer } from './replication/progress.js';
import { restartLeaseMs } from './extensions/stored-lease.js';
import { drawBetween } from './random.js';
import {
  adoptTerm,
  armRetryWait,
  becomeCandidate,
  becomeFollower,
  becomeLeader,
  closeRound,
  openPreVote,
  reportLoss,
  winPreVote,
} from './roles.js';
import {
  resetElectionTimer,
  deferAfterOwnStall,
  isTimerRepeating,
  repeatWhileHeard,
} from './extensions/failure-detection.js';
import type { OpenRound, RaftState } from './state.js';
import { resumeFromSnapshot } from './replication/snapshots.js';
import { firstTimeout } from './extensions/slots.js';
import { laterOf } from './time.js';
import {
  armElectionTimer,
  armTimer,
  armTimerAt,
  drawRetryWait,
  isVotingMember,
  observe,
  reply,
  type Turn,
} from './turn.js';
import { reportUnfitWait } from './extensions/unfit-events.js';
import { takeHoldBackMs } from './extensions/unfit-waits.js';

/** Starts the node as a follower that honors any lease granted before the restart. */
export function handleStart(turn: Turn): void {
  const { state, time } = turn;
  const { rules } = state.options;
  resumeFromSnapshot(turn);
  const { configuration } = configurationInForce(state.log);
  const soleVoter = isSoleVoter(configuration, state.id, state.storeName);
  const leaseMs = rules.lease && rules.restartWait ? restartLeaseMs(state) : 0;
  if (leaseMs > 0) state.followerLeaseUntilMs = time.nowMs + leaseMs;
  const lastLog = lastPositionOf(state.log);
  observe(turn, {
    type: 'started',
    term: state.currentTerm,
    lastLog,
    restartWaitMs: followerLeaseLeftMs(state, time),
    ...(state.snapshot && { snapshotIndex: state.snapshot.position.index }),
  });
  if (soleVoter) {
    if (leaseMs > 0) armTimer(turn, 'election', leaseMs);
    else becomeCandidate(turn);
    return;
  }
  const isBrandNew = state.currentTerm === 0 && lastLog.index === 0;
  if (rules.promptStart && isBrandNew) {
    if (isVotingMember(state)) armTimer(turn, 'election', firstTimeout(state));
    return;
  }
  armElectionTimer(turn);
}

/**
 * Handles the election timer, which fires when the leader's heartbeats have stopped or a retry backoff has
 * ended.
 */
export function handleElectionTimeout(turn: Turn, waiting: WaitingContact | null): void {
  const { state, time } = turn;
  // After a stall, timers fire before queued messages are read. A heartbeat waiting in the mailbox cancels the
  // timeout.
  if (waiting !== null && state.leaderId !== null && isNewer(waiting, state)) {
    const { arrived, sentMs, stalledSinceMs } = waiting;
    recordHeartbeatGap(turn, state.leaderId, arrived);
    state.contact = state.contact === null ? arrived : laterOf(state.contact, arrived);
    dateContact(state, sentMs, arrived.nowMs, stalledSinceMs);
    extendFollowerLease(state, heardAtMs(state));
    if (!isTimerRepeating(state)) return resetElectionTimer(turn, heardAtMs(state));
  }
  if (isTimerRepeating(state) ? repeatWhileHeard(turn) : deferAfterOwnStall(turn)) return;
  // A node must not campaign while its own lease is live. The timer can fire early because some timers use
  // the running clock, while the lease uses the shared clock.
  const leaseMs = followerLeaseLeftMs(state, time);
  if (leaseMs > 0) {
    armTimer(turn, 'election', leaseMs);
    return;
  }
  if (state.leaderId !== null) {
    observe(turn, {
      type: 'suspected',
      term: state.currentTerm,
      leaderId: state.leaderId,
      silentMs: time.runningMs - (state.contact?.runningMs ?? time.runningMs),
      sharedSilentMs: time.nowMs - (state.contact?.nowMs ?? time.nowMs),
      ...backdatingOf(state),
      timeoutMs: isTimerRepeating(state) ? state.timeoutMs : state.timers.election.delayMs,
    });
    state.leaderId = null;
  }
  const holdBackMs = takeHoldBackMs(state, time);
  if (holdBackMs === 0) return campaign(turn);
  reportUnfitWait(turn, 'rivals', holdBackMs);
  // The rivals also campaign while this node is stalled. On the running clock, its stalls would multiply the wait.
  armTimerAt(turn, 'election', time.nowMs + holdBackMs, holdBackMs, 'now');
}

/**
 * Starts an election for a script, as if this node's timers had run out: its lease and its open round end. The voters
 * keep their leases.
 */
export function handleCampaign(turn: Turn, requestId: number): void {
  const { state } = turn;
  const { role, currentTerm: term, leaderId, incarnation } = state;
  if (role === 'leader') return reply(turn, requestId, { type: 'alreadyLeader', term });
  // A replica must never drop its lease early, because the leader's service relies on it.
  if (state.isReplica || !isVotingMember(state)) return reply(turn, requestId, { type: 'notVoter' });
  if (state.round !== null) reportLoss(turn, closeRound(turn), 'timedOut', 0);
  becomeFollower(turn, 'voteTimedOut', 'callerArms');
  observe(turn, { type: 'campaignRequested', term, leaderId });
  state.leaderId = null;
  dropFollowerLease(turn.state);
  reply(turn, requestId, { type: 'campaigning', round: { incarnation, counter: state.roundCounter + 1 } });
  campaign(turn, true);
}

/** Handles the pre-vote timer: the round ends without a quorum, and the node retries, at once or after a backoff. */
export function handlePreVoteTimeout(turn: Turn): void {
  const lost = closeRound(turn);
  if (turn.state.options.rules.preVoteRetry) {
    // With an adaptive timeout, the rounds must grow until the replies fit in.
    turn.state.failedRounds += 1;
    reportLoss(turn, lost, 'timedOut', 0);
    openPreVote(turn);
  } else reportLoss(turn, lost, 'timedOut', armRetryWait(turn));
}

/**
 * Handles the vote timer. It ends the open round or, if the node stayed a candidate after losing, the backoff
 * before the next one.
 */
export function handleVoteTimeout(turn: Turn): void {
  const { round, options } = turn.state;
  if (round === null) {
    campaignAgain(turn);
  } else if (!round.waitBegun) {
    loseVote(turn, round, 'timedOut');
  } else if (options.rules.stepDownOnVoteTimeout) {
    becomeFollower(turn, 'roundLost', 'callerArms');
    reportLoss(turn, round, 'onlySilentLeft', 0);
    openPreVote(turn);
  } else {
    reportLoss(turn, round, 'onlySilentLeft', 0);
    campaignAgain(turn);
  }
}

/** Starts the next round of a node that has stayed a candidate. */
function campaignAgain(turn: Turn): void {
  const { preVote, preVoteRetry } = turn.state.options.rules;
  if (!preVote || !preVoteRetry) return becomeCandidate(turn);
  becomeFollower(turn, 'voteTimedOut', 'callerArms');
  if (isVotingMember(turn.state)) openPreVote(turn);
}

export function handlePreVoteReply(turn: Turn, message: PreVoteReply): void {
  const round = countVoteReply(turn, 'preVote', message);
  if (round === null) return;
  if (isWon(round.ballot)) {
    winPreVote(turn, round);
    return;
  }
  const { failedRounds, gaps, noticedLeader, options, timeoutMs } = turn.state;
  if (noticedLeader !== null && (message.reason === 'leaseLive' || message.reason === 'leaderActive')) {
    // The voter has no exit notice, and would keep its lease until the timeout.
    reportLoss(turn, closeRound(turn), 'onlySilentLeft', 0);
    campaignAfterExit(turn, noticedLeader);
    return;
  }
  // A lease ends within T, and only a new round asks its voter again, so a round that has grown must not run its course.
  const hasGrown = gaps !== null && failedRounds > 0 && options.voteTimeoutMs === null;
  if (hasGrown && message.reason === 'leaseLive') armTimer(turn, 'preVote', timeoutMs);
  if (!turn.state.options.rules.earlyLoss) return;
  const isImpossible = isLost(round.ballot);
  if (!isImpossible && !dependsOnLostLeader(turn.state, round, message)) return;
  closeRound(turn);
  reportLoss(turn, round, isImpossible ? 'quorumImpossible' : 'onlySilentLeft', armRetryWait(turn));
}

/**
 * Whether a voter refused because of its lease, so that a quorum now needs the vote of the suspected leader.
 * Usually that voter only received the last heartbeat slightly later, so retrying is faster than waiting for
 * the next successor.
 */
function dependsOnLostLeader(
  { options, termLeader }: RaftState,
  { ballot }: OpenRound,
  { reason }: PreVoteReply,
): boolean {
  if (!options.rules.retryWait || reason !== 'leaseLive' || termLeader === null) return false;
  return !hasVoted(ballot, termLeader) && isLost({ ...ballot, refused: [...ballot.refused, termLeader] });
}

export function handleVoteReply(turn: Turn, message: VoteReply): void {
  const round = countVoteReply(turn, 'vote', message);
  if (round === null) return;
  if (isWon(round.ballot)) {
    observe(turn, {
      type: 'roundWon',
      phase: 'vote',
      term: round.term,
      round: round.round,
      grants: [...round.ballot.granted],
    });
    becomeLeader(turn);
  } else if (turn.state.options.rules.earlyLoss && isLost(round.ballot)) {
    loseVote(turn, round, 'quorumImpossible');
  } else if (!round.waitBegun && dependsOnUnresponsivePeers(turn.state, round)) {
    // After a split vote, only peers that are probably dead could complete a quorum, and the candidate must not
    // wait for them. Start the backoff now, but keep the round open in case one of them replies.
    const { state, time } = turn;
    const waitMs = drawRetryWait(turn, false);
    if (time.runningMs + waitMs >= state.timers.vote.deadlineMs) return;
    state.failedRounds += 1;
    round.waitBegun = true;
    armTimer(turn, 'vote', waitMs);
  }
}

/**
 * Whether every peer that replied to the pre-vote has also replied to the vote, so that only unresponsive
 * peers could complete a quorum.
 */
function dependsOnUnresponsivePeers(state: RaftState, round: OpenRound): boolean {
  const { preVote, earlyLoss, retryWait } = state.options.rules;
  if (!preVote || !earlyLoss || !retryWait) return false;
  return state.responsive.every((id) => hasVoted(round.ballot, id));
}

/**
 * Handles an exit notice, by which the supervisor reports that a peer's thread or process has ended. If the
 * peer is the current leader, with the same incarnation and term, the follower drops its lease and starts an
 * election.
 */
export function handlePeerExited(turn: Turn, notice: Extract<Input, { type: 'peerExited' }>): void {
  const { state } = turn;
  const peer = findPeer(state.leadership?.peers, notice.node, notice.fromStore);
  if (peer !== undefined) peer.hasExited = true;
  // An exit does not show that the node is unfit to lead.
  if (state.preferredTransfers?.to === notice.node) state.preferredTransfers = null;
  if (!state.options.rules.exitNotice) return;
  recordExit(state, notice.node, notice.fromStore, notice.incarnation);
  if (state.role !== 'follower') return;
  if (notice.node !== state.termLeader) {
    // The dead node may rank before this one. Halving every wait saves most of its slot, and keeps the order.
    if (state.successorWaitMs !== null) state.successorWaitMs /= 2;
    const expected = state.timeoutNow?.to ?? (state.termLeader === null ? state.votedFor : null);
    if ((state.noticedLeader !== null || expected === notice.node) && state.timers.election.armed)
      armTimer(turn, 'election', waitAfterExitNoticeMs(state));
  }
  if (state.leaderId !== notice.node) return;
  if (!isSameStore(state.leaderStore, notice.fromStore)) return;
  if (state.leaderIncarnation !== notice.incarnation || state.currentTerm !== notice.term) return;
  dropFollowerLease(state);
  state.noticedLeader = notice.node;
  state.leaderId = null;
  observe(turn, { type: 'exitNoticed', term: state.currentTerm, leaderId: notice.node });
  if (!isVotingMember(state)) return;
  if (state.successorWaitMs === 0) {
    // Skip the pre-vote: the leader is known to be dead and the other successors wait their turn, so there is
    // no leader to disrupt. If this round fails, the next one starts with a pre-vote.
    const { configuration } = configurationInForce(state.log);
    state.responsive = otherVoters(configuration, state.id).filter((id) => id !== notice.node);
    campaignAfterExit(turn, notice.node);
    return;
  }
  armTimer(turn, 'election', waitAfterExitNoticeMs(state));
}

/**
 * Requests votes with a transfer token. An exit notice proves what a transfer does, that the leader of this
 * term has stopped, so voters that got no notice may drop their leases too.
 */
function campaignAfterExit(turn: Turn, leaderId: NodeId): void {
  becomeCandidate(turn, { leaderId, term: turn.state.currentTerm, counter: 0 });
}

/**
 * Returns the delay before campaigning after an exit notice. Several followers may get the notice at once, so
 * higher-ranked successors go first.
 */
export function waitAfterExitNoticeMs({ options, random, successorWaitMs }: RaftState): number {
  return successorWaitMs ?? drawBetween(random, 0, options.retryJitterMs);
}

function campaign(turn: Turn, isStaged = false): void {
  if (turn.state.options.rules.preVote) openPreVote(turn, isStaged);
  else becomeCandidate(turn);
}

/**
 * Counts a pre-vote or vote reply. Returns the round that it was counted in, or null if the reply was
 * ignored.
 */
function countVoteReply(
  turn: Turn,
  phase: OpenRound['phase'],
  message: PreVoteReply | VoteReply,
): OpenRound | null {
  const { state } = turn;
  // Adopt a higher term even from a reply to an old round: this is how terms spread with pre-vote. Otherwise a
  // node with a longer log and one with a higher term could refuse each other forever.
  if (message.term > state.currentTerm) {
    adoptTerm(turn, message.term, message.from);
    return null;
  }
  if (!state.responsive.includes(message.from)) state.responsive.push(message.from);
  // A late reply to an earlier round must not count in this one, because the voter may have heard from a leader
  // or voted for another node since.
  const { round } = state;
  if (round === null || round.phase !== phase || message.requestTerm !== round.term) return null;
  if (message.round.counter !== round.round.counter || message.round.incarnation !== round.round.incarnation)
    return null;
  // Ignore a node that has a voter's name but a different store: it has neither that voter's log nor its
  // earlier votes.
  if (!matchesStore(round.ballot.configuration, message.from, message.fromStore)) return null;
  const wasRefused = round.ballot.refused.length > 0;
  if (!recordVote(round.ballot, message.from, message.granted)) return null;
  // The first refusal shows how far away a rival is. Later ones would only lengthen the backoff.
  if (!wasRefused || message.granted) state.roundTripMs = turn.time.runningMs - round.asked.runningMs;
  observe(turn, {
    type: 'answered',
    phase,
    term: round.term,
    round: round.round,
    from: message.from,
    granted: message.granted,
    reason: message.reason,
  });
  return round;
}

/**
 * Ends a failed candidacy. The next round starts with a pre-vote, so that a partitioned node does not keep
 * raising its term.
 */
function loseVote(
  turn: Turn,
  round: OpenRound,
  reason: Extract<RoundLossReason, 'quorumImpossible' | 'timedOut'>,
): void {
  const { state } = turn;
  const { rules } = state.options;
  // If the retry backoff has already started, keep its deadline.
  const begunMs = round.waitBegun ? state.timers.vote.deadlineMs - turn.time.runningMs : null;
  if (rules.stepDownOnVoteTimeout) {
    becomeFollower(turn, reason === 'timedOut' ? 'voteTimedOut' : 'roundLost', 'callerArms');
    const retryInMs = begunMs ?? drawRetryWait(turn, true);
    if (isVotingMember(state)) armTimer(turn, 'election', retryInMs);
    reportLoss(turn, round, reason, retryInMs);
    return;
  }
  state.round = null;
  if (rules.retryWait) {
    const retryInMs = begunMs ?? drawRetryWait(turn, true);
    armTimer(turn, 'vote', retryInMs);
    reportLoss(turn, round, reason, retryInMs);
    return;
  }
  // In the Raft paper, one timer covers both the round and the backoff. When it fires, the candidate
  // campaigns again.
  reportLoss(turn, round, reason, null);
  if (reason === 'timedOut') campaignAgain(turn);
}

/** The messages that waited during one stall arrive together, so among those the send time decides. */
function isNewer(
  { arrived, sentMs, stalledSinceMs }: WaitingContact,
  { contact, datedContact }: RaftState,
): boolean {
  if (contact === null || arrived.runningMs > contact.runningMs) return true;
  return stalledSinceMs !== undefined && datedContact !== null && sentMs > datedContact.sentMs;
}
