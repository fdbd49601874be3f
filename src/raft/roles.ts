/** Role transitions between follower, candidate and leader. No other file changes a node's role. */
import { adaptTimeout } from './extensions/adaptive-timeout.js';
import { asLogIndex, asTerm, type NodeId, type Term } from './brands.js';
import { createBallot, hasVoted, isWon, recordVote } from './ballot.js';
import { isSoleVoter, otherMembers, storeOf } from './configuration.js';
import type { Phase, RoundLossReason, StepDownReason } from './events.js';
import { recordGapOnDeposal, recordQuorumLoss, recordVoteGap } from './extensions/gaps.js';
import { recordStoppedJob, withClaim } from './extensions/claim.js';
import { invariant } from './invariant.js';
import { followerLeaseLeftMs } from './extensions/follower-lease.js';
import { appendToLog, configurationInForce, lastIndexOf, lastPositionOf } from './log.js';
import type { TransferToken } from './messages.js';
import { createProgress } from './replication/progress.js';
import { appendProposals, recordAcknowledgement, replicateAndPersist } from './replication/replicator.js';
import type { OpenRound, RaftState } from './state.js';
import { requestVotes } from './extensions/resend.js';
import { rankSuccessors } from './extensions/succession.js';
import {
  armElectionTimer,
  armTimer,
  clearTimer,
  drawRetryWait,
  drawVoteTimeout,
  isVotingMember,
  observe,
  persistHardState,
  reply,
  type Turn,
} from './turn.js';
import { judgeLeadership } from './extensions/fitness.js';
import { reportFitness, reportLateStepDown } from './extensions/unfit-events.js';
import { armPlainQuorumCheck } from './extensions/plain-quorum-check.js';
import { restoreTimedOutTransfers } from './extensions/transfer-backoff.js';
import { hasFullQuorumCheck } from './options.js';

/**
 * Starts a pre-vote, which asks the voters whether this node could win an election. It does not increment the
 * term or write to disk.
 */
export function openPreVote(turn: Turn, isStaged = false): void {
  const { state } = turn;
  const limitMs = drawVoteTimeout(turn);
  clearTimer(turn, 'election');
  state.responsive = [];
  const round = openRound(turn, 'preVote', nextTerm(state), null, isStaged);
  recordVote(round.ballot, state.id, true);
  if (isWon(round.ballot)) {
    winPreVote(turn, round);
    return;
  }
  armTimer(turn, 'preVote', limitMs);
}

/** Starts the real election after a quorum has granted the pre-vote. */
export function winPreVote(turn: Turn, round: OpenRound): void {
  observe(turn, {
    type: 'roundWon',
    phase: 'preVote',
    term: round.term,
    round: round.round,
    grants: [...round.ballot.granted],
  });
  becomeCandidate(turn);
}

/**
 * Increments the term, votes for this node and requests votes (§5.2). The requests are sent while the node's own
 * vote is being persisted, which is safe because a request commits the sender to nothing. After a crash in
 * between, the node may campaign in the same term again, but with a new incarnation, and replies name the
 * incarnation that asked, so a vote for the earlier campaign does not count in the new one. The node's own vote
 * counts only after the write.
 */
export function becomeCandidate(turn: Turn, token: TransferToken | null = null): void {
  const { state } = turn;
  invariant(followerLeaseLeftMs(state, turn.time) === 0, 'a candidate broke its own lease');
  clearTimer(turn, 'election');
  clearTimer(turn, 'preVote');
  state.round = null;
  state.leaderId = null;
  if (token !== null) recordStoppedJob(state, token.term);
  // A node outside the configuration may be asked to vote, but must not campaign.
  if (!isVotingMember(state)) return;

  state.role = 'candidate';
  state.yieldedTo = [];
  state.currentTerm = nextTerm(state);
  state.votedFor = state.id;
  state.termLeader = null;
  state.noticedLeader = null;
  armTimer(turn, 'vote', drawVoteTimeout(turn));
  const { askWhileWriting } = state.options.rules;
  // `send` persists a dirty vote before it sends. With `askWhileWriting`, the vote is therefore marked dirty
  // only after all requests are sent.
  if (!askWhileWriting) state.hardStateDirty = true;
  const round = openRound(turn, 'vote', state.currentTerm, token);
  if (askWhileWriting) state.hardStateDirty = true;
  if (state.hardStateDirty) persistHardState(turn);
  recordVote(round.ballot, state.id, true);
  if (isWon(round.ballot)) becomeLeader(turn);
}

/**
 * Makes a candidate that has won its election the leader, and immediately replicates the first entry of its
 * term.
 */
export function becomeLeader(turn: Turn): void {
  const { state, time } = turn;
  invariant(state.role === 'candidate', 'only a candidate becomes leader');
  clearTimer(turn, 'vote');
  const { round } = state;
  invariant(round !== null, 'a leader has won a vote');
  const { asked, ballot } = round;
  observe(turn, {
    type: 'elected',
    term: state.currentTerm,
    round: round.round,
    votes: [...ballot.granted],
  });

  const { configuration } = configurationInForce(state.log);
  const lastIndex = lastIndexOf(state.log);
  const firstIndex = asLogIndex(lastIndex + 1);
  state.round = null;
  state.role = 'leader';
  state.leaderId = state.id;
  state.leaderIncarnation = state.incarnation;
  state.termLeader = state.id;
  state.leaderStore = state.storeName;
  state.failedRounds = 0;
  recordVoteGap(state, time.runningMs - asked.runningMs, time);
  state.leadership = {
    since: time,
    isByTransfer: (round.token?.counter ?? 0) > 0,
    hasReportedDiskWait: false,
    settledSinceMs: time.nowMs,
    graceMs: state.timeoutMs,
    peers: otherMembers(configuration, state.id).map((id) => {
      const peer = createProgress(id, lastIndex, storeOf(configuration, id));
      // A vote reply counts as contact. Otherwise the dead previous leader could rank as the first successor.
      if (hasVoted(ballot, id)) peer.contact = asked;
      return peer;
    }),
    surveyAge: 0,
    durableIndex: lastIndex,
    writeBegan: time,
    firstIndex,
    replied: [state.id],
    ready: false,
    claimIndex: null,
    stuck: null,
    pending: [],
    commitMs: 0,
    lastAppend: null,
    refusedMs: Infinity,
    plannedTransfer: null,
    change: null,
    isChanging: true,
    reads: [],
    readRoundMs: Number.NEGATIVE_INFINITY,
  };

  if (state.keptBackoffs.length > 0) restoreTimedOutTransfers(state, state.leadership);

  // The first entry repeats the current configuration, even a joint one. Committing it also commits all
  // earlier entries (§5.4.2; dissertation §6.4). Proposals that were held during the election go into the
  // same batch.
  const entry = {
    index: firstIndex,
    term: state.currentTerm,
    payload: { type: 'configuration', configuration: withClaim(turn, state.leadership, configuration) },
  } as const;
  appendToLog(state.log, [entry]);
  const proposed = appendProposals(turn, state.leadership, state.waiting);
  state.waiting = [];
  rankSuccessors(state, time);
  if (adaptTimeout(turn)) state.leadership.graceMs = state.timeoutMs;
  armTimer(turn, 'heartbeat', state.options.heartbeatMs);
  if (hasFullQuorumCheck(state.options)) armTimer(turn, 'quorumCheck', state.leadership.graceMs);
  else if (state.options.rules.quorumCheck) armPlainQuorumCheck(turn);
  recordAcknowledgement(turn, state.id);
  // Send to all peers now, without waiting for the first heartbeat interval, in which a follower could time out
  // and campaign. The term is already durable.
  replicateAndPersist(turn, state.leadership, [entry, ...proposed]);
}

/**
 * Makes a candidate or leader a follower in the same term, keeping its vote. Restarts the election timer,
 * unless the caller arms a retry backoff instead.
 */
export function becomeFollower(
  turn: Turn,
  reason: StepDownReason,
  next: 'electionTimer' | 'callerArms',
): void {
  const { state } = turn;
  const from = state.role;
  if (from === 'follower') return;
  clearTimer(turn, 'vote');
  clearTimer(turn, 'heartbeat');
  clearTimer(turn, 'quorumCheck');
  if (reason === 'quorumLost') recordQuorumLoss(state, turn.time);
  const record = state.unfit;
  if (state.leadership !== null) {
    reportLateStepDown(turn);
    judgeLeadership(state, state.leadership, reason, turn.time);
  }
  const { pending = [], reads = [], change = null } = state.leadership ?? {};
  state.round = null;
  state.role = 'follower';
  state.leadership = null;
  state.leaderId = null;
  observe(turn, { type: 'steppedDown', term: state.currentTerm, from, reason });
  reportFitness(turn, record);
  for (const { requestId } of pending) reply(turn, requestId, { type: 'outcomeUnknown' });
  const undone = reads.flatMap(({ requestIds }) => requestIds);
  for (const requestId of change === null ? undone : [...undone, change.requestId])
    reply(turn, requestId, { type: 'notLeader', leaderId: null });
  if (next === 'electionTimer') armElectionTimer(turn);
}

/** Adopts a higher term seen in another node's message, and clears the vote (§5.1). */
export function adoptTerm(turn: Turn, term: Term, from: NodeId, reason: StepDownReason = 'higherTerm'): void {
  const { state } = turn;
  invariant(term > state.currentTerm, 'only a higher term is adopted');
  if (state.role === 'follower') {
    // A follower keeps its election deadline. Resetting it would let an unelectable candidate keep the whole
    // group from campaigning. An open pre-vote ends, because the term that it asked for is now taken.
    if (state.round !== null) {
      const lost = closeRound(turn);
      reportLoss(turn, lost, 'higherTerm', armRetryWait(turn));
    }
  } else {
    if (state.role === 'candidate' && state.round !== null) reportLoss(turn, state.round, 'higherTerm', null);
    if (state.role === 'leader') recordGapOnDeposal(state, turn.time);
    // A deposed leader retries after a short backoff, because its followers' leases block every candidate
    // except itself. This needs pre-vote: without it, the node would depose a new leader that it has not
    // heard from yet, and two nodes could do so to each other forever.
    const asksAgain = state.role === 'leader' && state.options.rules.preVote;
    becomeFollower(turn, reason, asksAgain ? 'callerArms' : 'electionTimer');
    if (asksAgain) armRetryWait(turn);
    // A sole voter campaigns immediately, because no other node can lead.
    const { configuration } = configurationInForce(state.log);
    if (isSoleVoter(configuration, state.id, state.storeName)) armTimer(turn, 'election', 0);
  }
  state.currentTerm = term;
  state.votedFor = null;
  state.leaderId = null;
  state.termLeader = null;
  state.noticedLeader = null;
  state.hardStateDirty = true;
  observe(turn, { type: 'termAdopted', term, from });
}

/**
 * Stops taking part in the group after a store failure. The node no longer knows which of its votes and
 * acknowledgements are durable, so it must not give any more.
 */
export function leaveGroup(turn: Turn): void {
  const { state } = turn;
  if (state.round !== null) reportLoss(turn, closeRound(turn), 'storeFailed', null);
  becomeFollower(turn, 'storeFailed', 'callerArms');
  clearTimer(turn, 'election');
  state.leaderId = null;
  state.participating = false;
  // The failed write may have included the term and vote, and nothing more will be written.
  state.hardStateDirty = false;
}

/** Discards the open election round and clears its pre-vote timer. The caller arms the next timer. */
export function closeRound(turn: Turn): OpenRound {
  const { round } = turn.state;
  invariant(round !== null, 'a round is open');
  clearTimer(turn, 'preVote');
  turn.state.round = null;
  return round;
}

export function reportLoss(
  turn: Turn,
  lost: OpenRound,
  reason: RoundLossReason,
  retryInMs: number | null,
): void {
  observe(turn, {
    type: 'roundLost',
    phase: lost.phase,
    term: lost.term,
    round: lost.round,
    reason,
    retryInMs,
  });
}

/**
 * Arms the election timer with a random backoff whose range doubles with each failure, and returns the delay.
 * This spreads colliding candidates further apart each time. A follower that is cut off only from its leader, and
 * is refused because of leases, retries less and less often.
 */
export function armRetryWait(turn: Turn): number {
  const waitMs = drawRetryWait(turn, true);
  if (isVotingMember(turn.state)) armTimer(turn, 'election', waitMs);
  return waitMs;
}

/**
 * Returns the term to campaign for. A stored term can be between 0 and `firstTerm`, if the group's first leader
 * did not know that field.
 */
function nextTerm({ currentTerm, log }: RaftState): Term {
  const { firstTerm = 0 } = configurationInForce(log).configuration;
  return asTerm(Math.max(currentTerm, firstTerm) + 1);
}

/**
 * Starts an election round and sends requests to all other voters at once, so that no single peer can delay it.
 */
function openRound(
  turn: Turn,
  phase: Phase,
  term: Term,
  token: TransferToken | null,
  isStaged = false,
): OpenRound {
  const { state } = turn;
  const { configuration } = configurationInForce(state.log);
  state.roundCounter += 1;
  const round: OpenRound = {
    phase,
    round: { incarnation: state.incarnation, counter: state.roundCounter },
    term,
    ballot: createBallot(configuration),
    lastLog: lastPositionOf(state.log),
    token,
    asked: turn.time,
    attempts: 0,
    waitBegun: false,
    isStaged,
  };
  state.round = round;
  observe(turn, { type: 'roundOpened', phase, term, round: round.round });
  requestVotes(turn, round);
  return round;
}
