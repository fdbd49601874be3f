/**
 * Membership changes (§4). New voters first catch up as learners. The group then enters joint consensus
 * (§4.3), and once that is committed, the new voters decide alone. Each step is a configuration entry that
 * takes effect as soon as it is appended.
 */
import { isQuorum } from './ballot.js';
import { asLogIndex, type LogIndex, type NodeId } from './brands.js';
import {
  hasPlaces,
  isSameConfiguration,
  isSameSet,
  isVoter,
  matchesStore,
  otherMembers,
  placesOfMembers,
  storeOf,
  type Configuration,
  type Members,
} from './configuration.js';
import { quorumWriteTimeoutMs, writeMsOf } from './extensions/disks.js';
import type { MembershipOutcome } from './effects.js';
import type { Input } from './inputs.js';
import { invariant } from './invariant.js';
import { isLeaderConfirmed } from './extensions/follower-lease.js';
import { appendToLog, configurationInForce, lastIndexOf } from './log.js';
import { createProgress, findPeer, type Progress } from './replication/progress.js';
import { replicateAndPersist } from './replication/replicator.js';
import { isInstalling } from './replication/snapshots.js';
import type { CatchUp, Leadership, MembershipChange, RaftState } from './state.js';
import { rankSuccessors, successorsOf } from './extensions/succession.js';
import { planTransfer } from './extensions/planned-transfer.js';
import { becomeFollower } from './roles.js';
import { observe, reply, type Turn } from './turn.js';

/**
 * A new voter fails to catch up after this many rounds, or after `catchUpTimeouts` election timeouts without
 * progress.
 */
const maxRounds = 10;
const catchUpTimeouts = 10;

/**
 * The leader keeps replicating to a removed node for this many election timeouts, so that the node learns of
 * its removal.
 */
const removalNoticeTimeouts = 3;

/** A wait allows for this many writes or round trips, because the awaited one may queue behind another. */
const stepsPerWait = 2;

export function handleChangeMembers(turn: Turn, request: Extract<Input, { type: 'changeMembers' }>): void {
  const { state, time } = turn;
  const { requestId, target, known } = request;
  const { leadership, leaderId } = state;
  if (leadership === null) return reply(turn, requestId, { type: 'notLeader', leaderId });
  // Until it commits an entry of its own term, a leader may not know which configuration is committed.
  if (!leadership.ready || !isLeaderConfirmed(state, time))
    return reply(turn, requestId, { type: 'leaderUnconfirmed' });
  if (leadership.change !== null) return reply(turn, requestId, { type: 'changeInProgress' });
  // The entry of a claim is no membership change, so the client only has to retry.
  if (leadership.claimIndex !== null) return reply(turn, requestId, { type: 'leaderUnconfirmed' });
  const { configuration } = configurationInForce(state.log);
  // A removed leader that has not transferred leadership yet could assign its own name to a new store, and
  // then count itself as that store.
  if (!isVoter(configuration, state.id)) return reply(turn, requestId, refusalOfRemoved(leadership));
  // A delayed request may list a store that has since been discarded. A store becomes a voter only through a
  // joint configuration.
  const isReplaced = (id: NodeId): boolean => !matchesStore(target, id, storeOf(configuration, id));
  if ([...configuration.voters, ...(configuration.oldVoters ?? [])].some(isReplaced))
    return reply(turn, requestId, { type: 'configurationChanged' });
  leadership.isChanging = true;
  const outcome = { type: 'membersChanged' } as const;
  if (
    isSameConfiguration({ ...configuration, oldVoters: null }, { ...target, oldVoters: null }) &&
    hasPlaces(configuration, target)
  ) {
    // The target is already in effect, or an earlier leader started this change and this leader completes it.
    leadership.change = { requestId, catchUp: null, outcome };
    return;
  }
  if (!mayStartChange(state)) return reply(turn, requestId, { type: 'changeInProgress' });
  if (!isSameSet(configuration.voters, known.voters))
    return reply(turn, requestId, { type: 'configurationChanged' });

  const newVoters = target.voters.filter((id) => !isVoter(configuration, id));
  const missing = newVoters.filter((id) => !configuration.learners.includes(id));
  const replaced: readonly string[] = newVoters.filter(isReplaced);
  if (missing.length > 0 || replaced.length > 0) {
    const { places = configuration.places } = target;
    // Existing members keep their addresses for now, because the change may still be aborted.
    const unmoved = Object.fromEntries(
      [...placesOfMembers(configuration)].filter(([id]) => !replaced.includes(id)),
    );
    appendConfiguration(turn, {
      ...configuration,
      learners: [...configuration.learners, ...missing],
      ...(places === undefined ? {} : { places: { ...places, ...unmoved } }),
    });
  }
  // An earlier leader may already have added these learners for the same change, so compare with the client's
  // view.
  const added = newVoters.filter((id) => !known.learners.includes(id));
  leadership.change = { requestId, outcome, catchUp: beginRound(turn, { target, added, round: 1 }) };
}

/** A removed replica still commits while it waits for its job, and `notLeader` would stop the client's proposals. */
function refusalOfRemoved({ plannedTransfer }: Leadership): MembershipOutcome {
  return plannedTransfer === null ? { type: 'notLeader', leaderId: null } : { type: 'leaderUnconfirmed' };
}

/** Advances a membership change as far as possible. Called after every turn while the leader `isChanging`. */
export function advanceChange(turn: Turn): void {
  const { state } = turn;
  const { leadership } = state;
  if (leadership === null) return;
  dropRemovedPeers(turn, leadership);
  const { change } = leadership;
  if (change !== null && change.catchUp !== null) {
    advanceCatchUp(turn, leadership, change, change.catchUp);
    return;
  }
  const { configuration, position } = configurationInForce(state.log);
  if (position.index > state.commitIndex) return;
  if (configuration.oldVoters !== null) {
    // The committed joint entry is from this leader's own term, because a new leader repeats the
    // configuration. An entry from an earlier term could be committed without the leader knowing.
    appendConfiguration(turn, { ...configuration, oldVoters: null });
    advanceChange(turn);
    return;
  }
  if (change !== null) {
    leadership.change = null;
    reply(turn, change.requestId, change.outcome);
  }
  // A removed leader has managed the group until now without counting itself in quorums (§4.2.2).
  if (!isVoter(configuration, state.id)) stopLeading(turn, leadership);
  else leadership.isChanging = leadership.peers.some((peer) => peer.removedUntilMs !== null);
}

/**
 * Makes a leader that is no longer a voter transfer leadership, or step down if it has no successor (§4.2.2).
 */
function stopLeading(turn: Turn, leadership: Leadership): void {
  const { state, time } = turn;
  if (state.transfer !== null) return;
  const [peer] = successorsOf(state, time);
  if (peer === undefined) becomeFollower(turn, 'notVoter', 'electionTimer');
  else planTransfer(turn, leadership, peer, 'removed');
}

/** Whether the current configuration is committed and not joint, so that the next change may start. */
function mayStartChange({ log, commitIndex }: RaftState): boolean {
  const { configuration, position } = configurationInForce(log);
  return configuration.oldVoters === null && position.index <= commitIndex;
}

function advanceCatchUp(
  turn: Turn,
  leadership: Leadership,
  change: MembershipChange,
  catchUp: CatchUp,
): void {
  const { state } = turn;
  const { runningMs } = turn.time;
  const { target, round, sinceMs } = catchUp;
  const behind = laggingVoters(turn, leadership, catchUp);
  // When all disks are slow, a round takes two writes: the new voter's before it replies, and the leader's
  // before it reads the reply.
  const roundMs = Math.max(replyTimeoutMs(state), 2 * quorumWriteTimeoutMs(state));
  if (behind.length > 0) {
    const timeoutMsOf = (id: NodeId): number =>
      catchUpTimeouts * roundMs + (leadership.peers.find((peer) => peer.id === id)?.linkPatienceMs ?? 0);
    const silent = behind.filter((each) => runningMs - each.sinceMs >= timeoutMsOf(each.id));
    if (silent.length > 0) abortChange(turn, change, catchUp, catchUpFailed(silent));
    else leadership.change = { ...change, catchUp: { ...catchUp, behind } };
    return;
  }
  const doneMs = catchUp.doneMs ?? runningMs;
  if (doneMs - sinceMs >= roundMs) {
    // The round took too long: so much was appended meanwhile that the new voters would delay commits.
    if (round < maxRounds)
      leadership.change = { ...change, catchUp: beginRound(turn, { ...catchUp, round: round + 1 }) };
    else abortChange(turn, change, catchUp, catchUpFailed(catchUp.behind));
    return;
  }
  const { configuration } = configurationInForce(state.log);
  const isSame = isSameSet(target.voters, configuration.voters);
  if (isSame || hasLiveQuorum(turn, leadership, catchUp)) {
    leadership.change = { ...change, catchUp: null };
    // Copy the old configuration first, so that `firstTerm`, `generation` and `claim` survive every change.
    appendConfiguration(turn, {
      ...configuration,
      ...withOutgoingPlaces(target, configuration),
      oldVoters: isSame ? null : configuration.voters,
    });
    advanceChange(turn);
  } else if (runningMs - doneMs >= newQuorumTimeoutMs(turn, leadership, catchUp, roundMs)) {
    abortChange(turn, change, catchUp, { type: 'newQuorumMissing' });
  } else {
    leadership.change = { ...change, catchUp: { ...catchUp, doneMs } };
  }
}

/** The outgoing voters of a joint configuration still count, so their stores stay listed even if the target omits them. */
function withOutgoingPlaces(target: Members, configuration: Configuration): Members {
  if (target.places === undefined) return target;
  return { ...target, places: { ...Object.fromEntries(placesOfMembers(configuration)), ...target.places } };
}

function beginRound(
  { state, time }: Turn,
  { target, added, round }: Pick<CatchUp, 'target' | 'added' | 'round'>,
): CatchUp {
  const goal = lastIndexOf(state.log);
  return { target, added, round, goal, sinceMs: time.runningMs, doneMs: null, behind: [] };
}

/** Returns the new voters that still lack entries from before the start of this catch-up round. */
function laggingVoters({ state, time }: Turn, leadership: Leadership, catchUp: CatchUp): CatchUp['behind'] {
  const { configuration } = configurationInForce(state.log);
  const { target, goal } = catchUp;
  return leadership.peers.flatMap((peer) => {
    const { id, matchIndex, receipt } = peer;
    if (!target.voters.includes(id) || isVoter(configuration, id) || matchIndex >= goal) return [];
    const has = matchIndex + (receipt?.bytes ?? 0);
    const before = catchUp.behind.find((each) => each.id === id);
    const moves = before?.has !== has || isInstalling(state, time, peer);
    return [moves ? { id, has, sinceMs: time.runningMs } : before];
  });
}

/**
 * Whether a quorum of the target voters has caught up and has replied to a message sent during this round,
 * within `replyTimeoutMs`. Otherwise the group might never commit again: if c is removed from {a, b,
 * c} while b is dead, a alone is not a quorum of {a, b}. An older reply is not enough, because b may have
 * died since.
 */
function hasLiveQuorum(turn: Turn, leadership: Leadership, catchUp: CatchUp): boolean {
  const ready = livePeers(turn, leadership, catchUp).filter(({ matchIndex }) => matchIndex >= catchUp.goal);
  return isQuorumWithLeader(turn.state, catchUp.target, ready);
}

/**
 * Returns how long the leader waits for `hasLiveQuorum`. Silent voters get one round. A quorum that replies is
 * only behind, so it gets as many rounds as a new voter, at the pace of its slowest disk and link.
 */
function newQuorumTimeoutMs(turn: Turn, leadership: Leadership, catchUp: CatchUp, roundMs: number): number {
  const { state } = turn;
  const live = livePeers(turn, leadership, catchUp);
  if (!isQuorumWithLeader(state, catchUp.target, live)) return roundMs;
  const pacesMs = live.map(({ id, linkPatienceMs }) => stepsPerWait * writeMsOf(state, id) + linkPatienceMs);
  return maxRounds * Math.max(roundMs, ...pacesMs);
}

/** Returns the target voters that have recently replied to a message of this round. */
function livePeers({ state, time }: Turn, { peers }: Leadership, { target, sinceMs }: CatchUp): Progress[] {
  return peers.filter(({ id, contact }) => {
    if (!target.voters.includes(id) || contact === null || contact.runningMs < sinceMs) return false;
    return time.nowMs - contact.nowMs < replyTimeoutMs(state);
  });
}

function isQuorumWithLeader(state: RaftState, target: Members, peers: readonly Progress[]): boolean {
  const voters = target.voters.filter((id) => id === state.id || peers.some((peer) => peer.id === id));
  return isQuorum({ ...target, oldVoters: null }, voters);
}

/** Returns how long a live peer's reply may take: it crosses the link, and then waits for the leader's write. */
function replyTimeoutMs(state: RaftState): number {
  return Math.max(state.timeoutMs, stepsPerWait * ((state.roundTripMs ?? 0) + writeMsOf(state, state.id)));
}

/**
 * Aborts a membership change. The voters stay unchanged, and the client gets its reply once the added
 * learners are removed again.
 */
function abortChange(
  turn: Turn,
  change: MembershipChange,
  { added }: CatchUp,
  outcome: MembershipOutcome,
): void {
  const { leadership, log } = turn.state;
  invariant(leadership !== null, 'only a leader aborts a membership change');
  leadership.change = { ...change, catchUp: null, outcome };
  const { configuration } = configurationInForce(log);
  const learners = configuration.learners.filter((id) => !added.includes(id));
  if (learners.length < configuration.learners.length)
    appendConfiguration(turn, { ...configuration, learners });
  advanceChange(turn);
}

function catchUpFailed(behind: CatchUp['behind']): MembershipOutcome {
  return { type: 'catchUpFailed', nodes: behind.map(({ id }) => id) };
}

function appendConfiguration(turn: Turn, configuration: Configuration): void {
  const { state, time } = turn;
  const { leadership, currentTerm, log } = state;
  invariant(leadership !== null, 'only a leader appends a configuration');
  const lastIndex = lastIndexOf(log);
  const index = asLogIndex(lastIndex + 1);
  const entry = { index, term: currentTerm, payload: { type: 'configuration', configuration } } as const;
  appendToLog(log, [entry]);
  observe(turn, { type: 'configurationInForce', index, configuration });
  updatePeers(turn, leadership, lastIndex);
  rankSuccessors(state, time);
  replicateAndPersist(turn, leadership, [entry]);
}

/**
 * Updates the leader's peer list to the current configuration, keeping known progress. Removed members stay
 * on the list for a while.
 */
function updatePeers({ state, time }: Turn, leadership: Leadership, lastIndex: LogIndex): void {
  const { peers } = leadership;
  const { configuration } = configurationInForce(state.log);
  const members = otherMembers(configuration, state.id);
  const removedUntilMs = time.nowMs + removalNoticeTimeouts * state.timeoutMs;
  // Do not reuse the progress of a removed node that is added again, because it may return with an empty
  // store.
  const known = peers.filter((peer) => peer.removedUntilMs === null);
  const added = { index: lastIndexOf(state.log), nowMs: time.nowMs };
  leadership.peers = members.map((id) => {
    const store = storeOf(configuration, id);
    return findPeer(known, id, store) ?? { ...createProgress(id, lastIndex, store), added };
  });
  for (const peer of peers) {
    if (members.includes(peer.id)) continue;
    peer.removedUntilMs ??= removedUntilMs;
    leadership.peers.push(peer);
  }
}

/**
 * Drops removed peers once their notice period ends. Until then, the leader sends them the entry that removes
 * them and its commit. Otherwise they would campaign and be refused forever.
 */
function dropRemovedPeers({ time }: Turn, leadership: Leadership): void {
  leadership.peers = leadership.peers.filter((peer) => time.nowMs < (peer.removedUntilMs ?? Infinity));
}
