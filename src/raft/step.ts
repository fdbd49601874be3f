/**
 * The entry points of the Raft core. `step` handles every input, and `stepWhileWriting` handles heartbeats
 * during a pending write. Figure 2 of the Raft paper maps to the code as follows:
 *
 * | Figure 2 | Code | File |
 * | --- | --- | --- |
 * | State | `RaftState`, `Progress` | `state.ts`, `progress.ts` |
 * | RequestVote RPC, receiver | `handleVoteRequest` | `votes.ts` |
 * | AppendEntries RPC, receiver | `handleAppendEntries` | `follower.ts` |
 * | … 2. the log contains the previous entry | `checkLog` | `follower.ts` |
 * | … 3 and 4. delete conflicts, append | `appendEntries` | `follower.ts` |
 * | … 5. set the commit index | `followLeaderCommit` | `follower.ts` |
 * | All servers: apply committed entries | the driver, `Applier` | `runtime/actor/apply/applier.ts` |
 * | All servers: adopt a higher term | `adoptTerm` | `roles.ts` |
 * | Followers: the election timeout elapses | `handleElectionTimeout` | `election.ts` |
 * | Candidates: start an election | `becomeCandidate` | `roles.ts` |
 * | Candidates: a majority has voted | `handleVoteReply`, `becomeLeader` | `election.ts`, `roles.ts` |
 * | Candidates: a new leader is heard | `handleAppendEntries` | `follower.ts` |
 * | Candidates: the election times out | `handleVoteTimeout` | `election.ts` |
 * | Leaders: send heartbeats | `handleHeartbeatTimeout` | `leader.ts` |
 * | Leaders: append a client's command | `handlePropose` | `leader.ts` |
 * | Leaders: send entries from `nextIndex` | `replicate` | `replicator.ts` |
 * | Leaders: success, or retry further back | `handleAppendEntriesReply` | `leader.ts` |
 * | Leaders: advance the commit index | `advanceCommit` | `replicator.ts` |
 *
 * The design `lease-only` (docs/benchmark.md) models a design note of an election in C++, whose steps map as
 * follows. docs/reference/models.md lists where the model departs from it.
 *
 * | Design note | Code | File |
 * | --- | --- | --- |
 * | `mtx_`, the lock of the handlers | one turn at a time, `MailboxLoop` | `runtime/actor/mailbox-loop.ts` |
 * | A node starts as a follower | `handleStart` | `election.ts` |
 * | The election timer fires | `handleElectionTimeout`, `openPreVote` | `election.ts`, `roles.ts` |
 * | The lease lasts until `election_timeout_` is set | `isLeaseHeldByTimer` | `follower-lease.ts` |
 * | A leader with an active majority refuses | `claimsQuorum` | `votes.ts` |
 * | Pre-vote request and response | `handlePreVoteRequest`, `handlePreVoteReply` | `votes.ts`, `election.ts` |
 * | The pre-vote timer is ignored | `handlePreVoteTimeout`, which retries | `election.ts` |
 * | A node becomes a candidate, and requests votes | `becomeCandidate` | `roles.ts` |
 * | Vote request and response | `handleVoteRequest`, `handleVoteReply` | `votes.ts`, `election.ts` |
 * | A response must match the saved term to count | `countVoteReply` | `election.ts` |
 * | The vote times out, and the election timer restarts | `handleVoteTimeout`, `loseVote` | `election.ts` |
 * | Step down | `adoptTerm`, `becomeFollower` | `roles.ts` |
 * | A candidate becomes the leader | `becomeLeader` | `roles.ts` |
 * | The heartbeat timer fires | `handleHeartbeatTimeout` | `leader.ts` |
 * | Heartbeat request, with `leader_commit_index` | `handleAppendEntries`, `followLeaderCommit` | `follower.ts` |
 *
 * The design `sofajraft` models SOFAJRaft, whose names map as follows:
 *
 * | SOFAJRaft | Code | File |
 * | --- | --- | --- |
 * | `writeLock` | one turn at a time, `MailboxLoop` | `runtime/actor/mailbox-loop.ts` |
 * | `preVote` | `openPreVote` | `roles.ts` |
 * | `electSelf` | `becomeCandidate` | `roles.ts` |
 * | `electionTimer`, `voteTimer` | `handleElectionTimeout`, `handleVoteTimeout` | `election.ts` |
 * | `stepDownTimer` | `handleQuorumCheck` | `leader.ts` |
 * | `prevVoteCtx`, `voteCtx`, which count votes | `Ballot` | `ballot.ts` |
 * | `ballotBox`, which counts the copies of each entry | `matchIndex`, `advanceCommit` | `replicator.ts` |
 *
 * The dissertation adds pre-vote (`votes.ts`), `snapshots.ts`, `membership.ts`, `reads.ts` and `transfer.ts`.
 *
 * `extensions/` holds the additions that can be read on their own, such as follower leases, ranked successors and
 * adaptive timeouts. Other additions are part of the handlers that they change: for example, exit notices and
 * rounds that end early (`election.ts`), the retry backoff (`roles.ts`) and store
 * identities (`configuration.ts`).
 */
import { isSameStore } from './configuration.js';
import { advanceClaim } from './extensions/claim.js';
import { recordWriteLatency, writeMsOf, heartbeatWhileWritingLimitMs } from './extensions/disks.js';
import { recordLongStall } from './extensions/failure-detection.js';
import type { Effect } from './effects.js';
import {
  handleCampaign,
  handleElectionTimeout,
  handlePeerExited,
  handlePreVoteReply,
  handlePreVoteTimeout,
  handleStart,
  handleVoteReply,
  handleVoteTimeout,
} from './election.js';
import { handleHeartbeatWhileWriting, handleAppendEntries } from './replication/follower.js';
import type { Input, ProposalRequest } from './inputs.js';
import { invariant, unreachable } from './invariant.js';
import {
  sendHeartbeatsWhileWriting,
  handleAppendEntriesReply,
  handleHeartbeatTimeout,
  handlePropose,
  handleQuorumCheck,
  releaseProposals,
  handleHeartbeatReplyWhileWriting,
} from './replication/leader.js';
import { advanceChange, handleChangeMembers } from './membership.js';
import { markLeaseDurable, persistLeaseDuration } from './extensions/stored-lease.js';
import { handleResendTimeout, stopResendingIfDone } from './extensions/resend.js';
import { collectsProposals } from './extensions/starvation.js';
import { handleProbe } from './extensions/survey.js';
import { reportLateSilence } from './extensions/unfit-events.js';
import { handleMissingEntries } from './extensions/voter-entries.js';
import { leaveGroup } from './roles.js';
import { stepDownAfterLeaderLease } from './extensions/service.js';
import {
  handleSnapshotDiscarded,
  handleSnapshotInstalled,
  handleSnapshotPart,
  handleSnapshotPartReply,
  handleSnapshotTaken,
} from './replication/snapshots.js';
import { resolveReads, handleRead } from './reads.js';
import type { RaftState } from './state.js';
import type { Time } from './time.js';
import { continueTransfer, handleTimeoutNow, handleTransfer, holdProposals, mustHold } from './transfer.js';
import { observe, persistHardState, reply, type Turn } from './turn.js';
import { handlePreVoteRequest, handleVoteRequest } from './votes.js';

/**
 * Processes one input as an atomic turn: mutates `state` and returns the effects that the driver must run, in
 * order. The result depends only on the state, input and time. Effects share no mutable memory with the
 * state.
 * @throws InvariantError on a bug in the core or its driver.
 */
export function step(state: RaftState, input: Input, time: Time): Effect[] {
  const turn: Turn = { state, time, cause: input.id, effects: [] };
  if (input.longStallEndMs !== undefined) recordLongStall(state, input.longStallEndMs);
  if (state.participating) {
    if (state.isReplica) markLeaseDurable(state);
    dispatchInput(turn, input);
    // Any input may advance or end the work that is in progress. Each guard sees the result of the call before it.
    // The guards are not functions, because a steady turn would pay for seven calls.
    if (state.leadership?.isChanging) advanceChange(turn);
    const { leadership } = state;
    const hasReadsToServe = leadership?.ready && leadership.reads.length > 0;
    if (hasReadsToServe) resolveReads(turn, leadership);
    if (state.transfer !== null) continueTransfer(turn, state.transfer);
    const hasLeaderLeaseEnded = state.currentTerm <= state.service.endedTerm;
    if (hasLeaderLeaseEnded) stepDownAfterLeaderLease(turn);
    if (state.isReplica) advanceClaim(turn);
    const mayReleaseProposals = state.waiting.length > 0 && !mustHold(state) && !collectsProposals(state);
    if (mayReleaseProposals) releaseProposals(turn);
    const isResending = state.timers.resend.armed || state.timeoutNow !== null;
    if (isResending) stopResendingIfDone(turn);
    const hasLeaderForStaleCandidates = state.staleCandidates.length > 0 && state.leaderId !== null;
    if (hasLeaderForStaleCandidates) state.staleCandidates = [];
  } else refuseRequests(turn, input);
  // Persist a new term even if this turn sent no message, so that no later message can reveal it before it is
  // durable.
  if (state.hardStateDirty) persistHardState(turn);
  if (state.isReplica && state.participating) persistLeaseDuration(turn);
  return turn.effects;
}

/** A node whose store has failed still replies to its clients, so that none waits for ever. */
function refuseRequests(turn: Turn, input: Input): void {
  if (input.type === 'propose') {
    for (const { requestId } of input.requests) reply(turn, requestId, { type: 'storeFailed' });
  } else if (input.type === 'transfer' || input.type === 'campaign') {
    reply(turn, input.requestId, { type: 'storeFailed' });
  } else if (input.type === 'read') {
    for (const requestId of input.requestIds) reply(turn, requestId, { type: 'notLeader', leaderId: null });
  } else if (input.type === 'changeMembers') {
    reply(turn, input.requestId, { type: 'notLeader', leaderId: null });
  }
}

/**
 * Processes the few inputs that need not wait for a pending write of entries: a leader sends heartbeats, and
 * a follower replies to them. A slow disk therefore does not trigger an election, while all other inputs
 * still see only durable state. These messages never reveal a term, vote or commit that is being written.
 * Returns null if the input must wait.
 * @param writingMs how long the write has been pending. A node whose disk hangs goes silent (`disks.ts`)
 */
export function stepWhileWriting(
  state: RaftState,
  input: Input,
  time: Time,
  writingMs: number,
): Effect[] | null {
  if (input.longStallEndMs !== undefined) recordLongStall(state, input.longStallEndMs);
  if (!state.participating) return null;
  // `step` rejects a message for another store once the write has finished.
  if (input.type === 'message' && !isSameStore(input.message.toStore, state.storeName)) return null;
  recordWriteLatency(state, state.id, Math.max(writeMsOf(state, state.id), writingMs), true);
  if (input.type === 'message') recordWriteLatency(state, input.message.from, input.message.writeMs ?? 0);
  if (writingMs >= heartbeatWhileWritingLimitMs(state, time)) return null;
  const turn: Turn = { state, time, cause: input.id, effects: [] };
  if (!dispatchWhileWriting(turn, input, writingMs)) return null;
  if (state.unfit !== null && state.leadership !== null) reportLateSilence(turn, state.leadership, writingMs);
  return turn.effects;
}

function dispatchWhileWriting(turn: Turn, input: Input, writingMs: number): boolean {
  const { state } = turn;
  if (input.type === 'timer')
    return input.timer === 'heartbeat' && isDue(state, input) && sendHeartbeatsWhileWriting(turn);
  if (input.type !== 'message') return false;
  const { message } = input;
  if (message.type === 'appendEntries') return handleHeartbeatWhileWriting(turn, message, input);
  // During a long write, consume heartbeat replies now, because they would otherwise overflow the mailbox.
  return (
    message.type === 'appendEntriesReply' &&
    writingMs >= state.timeoutMs &&
    handleHeartbeatReplyWhileWriting(turn, message)
  );
}

function dispatchInput(turn: Turn, input: Input): void {
  const { state } = turn;
  invariant(state.started !== (input.type === 'start'), '`start` is the first input and is sent only once');
  switch (input.type) {
    case 'start':
      state.started = true;
      return handleStart(turn);
    case 'message':
      return dispatchMessage(turn, input);
    case 'timer':
      return dispatchTimer(turn, input);
    case 'propose':
      return dispatchProposals(turn, input.requests);
    case 'transfer':
      // A leader that shuts down must first commit the proposals that it has collected.
      if (state.waiting.length > 0 && !mustHold(state)) releaseProposals(turn);
      return handleTransfer(turn, input);
    case 'campaign':
      return handleCampaign(turn, input.requestId);
    case 'read':
      return handleRead(turn, input);
    case 'changeMembers':
      return handleChangeMembers(turn, input);
    case 'service':
      state.service = input.service;
      return;
    case 'halted':
      state.haltedMs = turn.time.nowMs;
      return;
    case 'resumed':
      state.haltedMs = null;
      return;
    case 'peerExited':
      return handlePeerExited(turn, input);
    case 'snapshotTaken':
      return handleSnapshotTaken(turn, input.snapshot);
    case 'snapshotInstalled':
      return handleSnapshotInstalled(turn, input.snapshot);
    case 'snapshotDiscarded':
      return handleSnapshotDiscarded(turn, input.snapshot);
    case 'storeFailed':
      observe(turn, { type: 'storeFailed', error: input.error });
      return leaveGroup(turn);
    default:
      return unreachable(input);
  }
}

function dispatchProposals(turn: Turn, requests: readonly ProposalRequest[]): void {
  const { state } = turn;
  if (mustHold(state)) holdProposals(turn, requests);
  // A proposal must not overtake those that wait. If their wait is over, the end of this turn releases all of them.
  else if (state.waiting.length > 0 || collectsProposals(state))
    state.waiting = [...state.waiting, ...requests];
  else handlePropose(turn, requests);
}

/**
 * The most terms that a node can plausibly have missed: at one election every 15 ms, they take two years. A
 * term further ahead is corrupt. Adopting it would spread it to the whole group, which might then run out of
 * terms.
 */
const maxMissedTerms = 2 ** 32;

function dispatchMessage(turn: Turn, input: Extract<Input, { type: 'message' }>): void {
  const { state } = turn;
  const { message } = input;
  if (message.group !== state.group) {
    return observe(turn, { type: 'messageRefused', from: message.from, reason: 'wrongGroup' });
  }
  if (message.to !== state.id || message.from === state.id) {
    return observe(turn, { type: 'messageRefused', from: message.from, reason: 'misaddressed' });
  }
  // A heartbeat meant for this store's predecessor would look like proof that this node lost acknowledged
  // entries.
  if (!isSameStore(message.toStore, state.storeName)) {
    return observe(turn, { type: 'messageRefused', from: message.from, reason: 'misaddressed' });
  }
  if (message.term > state.currentTerm + maxMissedTerms) {
    return observe(turn, { type: 'messageRefused', from: message.from, reason: 'impossibleTerm' });
  }
  if (message.writeMs !== undefined || state.slowWrites !== null)
    recordWriteLatency(state, message.from, message.writeMs ?? 0);
  switch (message.type) {
    case 'preVoteRequest':
      return handlePreVoteRequest(turn, message);
    case 'preVoteReply':
      if (message.missing !== undefined) return handleMissingEntries(turn, message, message.missing);
      return handlePreVoteReply(turn, message);
    case 'voteRequest':
      return handleVoteRequest(turn, message);
    case 'voteReply':
      return handleVoteReply(turn, message);
    case 'timeoutNow':
      return handleTimeoutNow(turn, message);
    case 'probe':
    case 'probeReply':
      return handleProbe(turn, message);
    case 'appendEntries':
      return handleAppendEntries(turn, message, input);
    case 'appendEntriesReply':
      return handleAppendEntriesReply(turn, message);
    case 'snapshotPart':
      return handleSnapshotPart(turn, message);
    case 'snapshotPartReply':
      return handleSnapshotPartReply(turn, message);
    default:
      return unreachable(message);
  }
}

/** Whether a timer expiry is still valid. It is not if the timer has since been re-armed or cleared. */
function isDue({ timers }: RaftState, input: Extract<Input, { type: 'timer' }>): boolean {
  const timer = timers[input.timer];
  return timer.armed && timer.generation === input.generation;
}

function dispatchTimer(turn: Turn, input: Extract<Input, { type: 'timer' }>): void {
  if (!isDue(turn.state, input)) return;
  switch (input.timer) {
    case 'election':
      return handleElectionTimeout(turn, input.waitingContact);
    case 'preVote':
      return handlePreVoteTimeout(turn);
    case 'vote':
      return handleVoteTimeout(turn);
    case 'heartbeat':
      return handleHeartbeatTimeout(turn);
    case 'resend':
      return handleResendTimeout(turn);
    case 'quorumCheck':
      return handleQuorumCheck(turn);
    default:
      return unreachable(input.timer);
  }
}
