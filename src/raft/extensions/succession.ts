/**
 * Ranked successors. The leader ranks the voters and sends each its rank in every AppendEntries. When the
 * leader fails, they campaign one time slot apart and so avoid split votes. Randomized timeouts (§5.2) need a
 * long wait to make split votes rare, whereas ranks cost only one slot for each successor that is also dead.
 * This file decides the order, and `slots.ts` the times.
 *
 * A rank only delays a candidacy and never forbids one, because the lowest-ranked node may be the only one that
 * can win. It does not affect voting, so a wrong rank costs time but never safety.
 */
import { isQuorum } from '../ballot.js';
import { isVoter } from '../configuration.js';
import { configurationInForce } from '../log.js';
import { longestTimeout, priorityOf } from '../options.js';
import type { Progress, Distance } from '../replication/progress.js';
import type { RaftState } from '../state.js';
import type { Time } from '../time.js';
import { fitLeaderLimitMs, writeMsOf } from './disks.js';
import { estimateDistances, roundTripBetween } from './distances.js';
import { assignSlots } from './slots.js';
import { commitMs, isMuchSlower } from './slow-leader.js';

/** Recomputes the successors' ranks. Learners get no rank, and no peer does if `rankedSuccessors` is off. */
export function rankSuccessors(state: RaftState, time: Time): void {
  estimateDistances(state, time);
  if (!state.options.rules.rankedSuccessors) return;
  const successors = successorsOf(state, time);
  for (const peer of state.leadership?.peers ?? []) peer.successorWaitMs = null;
  assignSlots(state, successors);
}

/**
 * Returns the other voters, best successor first. `docs/internals/protocol.md` lists the criteria of
 * `goesBefore`.
 * @param overdueMs among equals, a peer goes last if its newest reply is this much older than its round trip
 */
export function successorsOf(state: RaftState, time: Time, overdueMs: number = Infinity): Progress[] {
  const { configuration } = configurationInForce(state.log);
  const ranked: Progress[] = [];
  for (const peer of state.leadership?.peers ?? []) {
    if (!isVoter(configuration, peer.id)) continue;
    const next = ranked.findIndex((other) => goesBefore(state, time, peer, other, overdueMs));
    if (next === -1) ranked.push(peer);
    else ranked.splice(next, 0, peer);
  }
  return ranked;
}

function goesBefore(state: RaftState, time: Time, a: Progress, b: Progress, overdueMs: number): boolean {
  const silent = isSilentFor(state.timeoutMs, time, a);
  if (silent !== isSilentFor(state.timeoutMs, time, b)) return !silent;
  if (a.isHalted !== b.isHalted) return b.isHalted;
  const upToDate = isUpToDate(state, a);
  if (upToDate !== isUpToDate(state, b)) return upToDate;
  const hasFailed = a.isUnfit && !a.wasSlow;
  if (hasFailed !== (b.isUnfit && !b.wasSlow)) return !hasFailed;
  if (!upToDate) return hasMore(a, b);
  if ((a.unapplied === 0) !== (b.unapplied === 0)) return a.unapplied === 0;
  if (a.isWilling !== b.isWilling) return a.isWilling;
  if (state.options.rules.slowLeaderHandover) {
    if (isMuchSlower(b, commitMs(a))) return true;
    if (isMuchSlower(a, commitMs(b))) return false;
  }
  // Present slowness counts before past slowness.
  if (a.wasSlow !== b.wasSlow) return b.wasSlow;
  const preference = priorityOf(state.options, a.id) - priorityOf(state.options, b.id);
  if (preference !== 0 && canKeepLead(state, preference > 0 ? a : b)) return preference > 0;
  const overdue = isSilentFor(overdueMs, time, a);
  if (!silent && overdue !== isSilentFor(overdueMs, time, b)) return !overdue;
  if (a.unapplied !== b.unapplied) return hasMore(a, b);
  // A new leader writes its vote and its first entry.
  let leadMs = 2 * (writeMsOf(state, b.id) - writeMsOf(state, a.id));
  if (a.distance !== null && b.distance !== null) {
    if (keepsUp(state, time, a) !== keepsUp(state, time, b)) return keepsUp(state, time, a);
    if (!keepsUp(state, time, a)) return hasMore(a, b);
    leadMs += electionMs(state, b.distance) - electionMs(state, a.distance);
    leadMs -= Math.max(a.distance.jitterMs, b.distance.jitterMs);
  } else if (a.matchIndex !== b.matchIndex) return hasMore(a, b);
  // A smaller lead is noise.
  return leadMs > state.options.successorSlotMs / 2;
}

function hasMore(a: Progress, b: Progress): boolean {
  return a.matchIndex === b.matchIndex ? a.unapplied < b.unapplied : a.matchIndex > b.matchIndex;
}

/** The delay of the last heartbeat, plus a pre-vote and a vote. Without a quorum, both rounds time out. */
function electionMs({ options }: RaftState, { leaderMs, quorumMs }: Distance): number {
  return leaderMs / 2 + 2 * Math.min(quorumMs, 2 * longestTimeout(options));
}

/** Whether a peer, as leader, would pass its quorum checks, and its disk would not keep it from sending heartbeats. */
export function canKeepLead(state: RaftState, peer: Progress): boolean {
  const { leadership, log, options } = state;
  if (state.slowWrites !== null && writeMsOf(state, peer.id) >= fitLeaderLimitMs(state)) return false;
  if (peer.distance === null || leadership === null) return true;
  const patience = options.rules.quorumCheck ? options.quorumPatience : Infinity;
  const limitMs = patience * longestTimeout(options) - options.heartbeatMs - peer.distance.jitterMs;
  const near = leadership.peers
    .filter((other) => roundTripBetween(peer, other) < limitMs)
    .map(({ id }) => id);
  if (peer.distance.leaderMs < limitMs) near.push(state.id);
  return isQuorum(configurationInForce(log).configuration, near);
}

/**
 * Whether no entries to a distant peer are overdue. Its `matchIndex` then only reflects the length of its link,
 * because entries on their way arrive even if the leader fails now.
 */
function keepsUp({ commitIndex, options }: RaftState, time: Time, peer: Progress): boolean {
  const { distance, inFlight, isResending, matchIndex } = peer;
  const waitedMs = time.nowMs - (inFlight[0]?.sentMs ?? time.nowMs) - options.heartbeatMs;
  // If no quorum has the entries either, the fault may well be the leader's.
  return (
    !isResending &&
    (matchIndex >= commitIndex || waitedMs <= (distance?.leaderMs ?? 0) + (distance?.jitterMs ?? 0))
  );
}

/** Whether the peer lacks at most one batch of committed entries, which may be in flight. */
export function isUpToDate(state: RaftState, { matchIndex }: Progress): boolean {
  return matchIndex + state.options.maxAppendEntries >= state.commitIndex;
}

/**
 * Whether leadership can be transferred to a peer: it remains a voter, has replied within the election
 * timeout, and its state machine is running. A new leader assumes that peers it has not heard from yet are
 * alive. Any other target would leave the group without a working leader.
 * @param clock the clock that measures the peer's silence
 */
export function mayTakeOver(
  state: RaftState,
  time: Time,
  peer: Progress,
  clock: keyof Time = 'nowMs',
): boolean {
  if (peer.isHalted || !configurationInForce(state.log).configuration.voters.includes(peer.id)) return false;
  return !isSilentFor(state.timeoutMs, time, peer, peer.contact ?? state.leadership?.since, clock);
}

function isSilentFor(
  ms: number,
  time: Time,
  peer: Progress,
  contact = peer.contact,
  clock: keyof Time = 'nowMs',
): boolean {
  if (peer.hasExited || contact === null) return true;
  // The contact is a send time, so on a long link it is already one round trip old when the reply arrives.
  return time[clock] - contact[clock] >= ms + (peer.distance?.leaderMs ?? 0) + (peer.distance?.jitterMs ?? 0);
}
