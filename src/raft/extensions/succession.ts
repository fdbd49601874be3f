/**
 * Ranked successors. The leader ranks the voters and sends each its rank in every AppendEntries. When the
 * leader fails, they campaign one time slot apart and so avoid split votes. Randomized timeouts (§5.2) need a
 * long wait to make split votes rare, whereas ranks cost only one slot for each successor that is also dead.
 * This file decides the order, and `slots.ts` the times.
 *
 * A rank only delays a candidacy and never forbids one, because the lowest-ranked node may be the only one that
 * can win. It does not affect voting, so a wrong rank costs time but never safety.
 */
import type { NodeId } from '../brands.js';
import { isVoter } from '../configuration.js';
import { configurationInForce } from '../log.js';
import type { Progress } from '../progress.js';
import type { RaftState } from '../state.js';
import type { Time } from '../time.js';
import { estimateDistances, isFaster } from './distances.js';
import { assignSlots } from './slots.js';

/** Recomputes the successors' ranks. Learners get no rank, and no peer does if `rankedSuccessors` is off. */
export function rankSuccessors(state: RaftState, time: Time): void {
  estimateDistances(state, time);
  if (!state.options.rules.rankedSuccessors) return;
  const successors = successorsOf(state, time);
  for (const peer of state.leadership?.peers ?? []) peer.successorWaitMs = null;
  assignSlots(state, successors);
}

/**
 * Returns the other voters, best successor first. The criteria, in order, are: replied within the election
 * timeout, state machine not halted; among up-to-date peers, state machine not far behind, willing to lead and
 * higher priority, and on long links the faster election; then longer log,
 * fewer unapplied entries, and order in the configuration.
 */
export function successorsOf(state: RaftState, time: Time): Progress[] {
  const { configuration } = configurationInForce(state.log);
  const ranked: Progress[] = [];
  for (const peer of state.leadership?.peers ?? []) {
    if (!isVoter(configuration, peer.id)) continue;
    const next = ranked.findIndex((other) => goesBefore(state, time, peer, other));
    if (next === -1) ranked.push(peer);
    else ranked.splice(next, 0, peer);
  }
  return ranked;
}

function goesBefore(state: RaftState, time: Time, a: Progress, b: Progress): boolean {
  const silent = isUnresponsive(state, time, a);
  if (silent !== isUnresponsive(state, time, b)) return !silent;
  if (a.isHalted !== b.isHalted) return b.isHalted;
  if (isUpToDate(state, a) && isUpToDate(state, b)) {
    if ((a.unapplied === 0) !== (b.unapplied === 0)) return a.unapplied === 0;
    if (a.isWilling !== b.isWilling) return a.isWilling;
  }
  const preference = preferenceOf(state, a) - preferenceOf(state, b);
  if (preference !== 0) return preference > 0;
  if (a.distance !== null && b.distance !== null && isUpToDate(state, a) && a.unapplied === b.unapplied) {
    if (keepsUp(state, time, a) !== keepsUp(state, time, b)) return keepsUp(state, time, a);
    const isAhead = (a.successorWaitMs ?? Infinity) < (b.successorWaitMs ?? Infinity);
    if (keepsUp(state, time, a)) return isFaster(state.options, a.distance, b.distance, isAhead);
  }
  return a.matchIndex === b.matchIndex ? a.unapplied < b.unapplied : a.matchIndex > b.matchIndex;
}

/**
 * Whether no entries to a distant peer are overdue. Its `matchIndex` then only reflects the length of its link,
 * because entries on their way arrive even if the leader fails now.
 */
function keepsUp({ options }: RaftState, time: Time, { distance, inFlight, isResending }: Progress): boolean {
  const waitedMs = time.nowMs - (inFlight[0]?.sentMs ?? time.nowMs);
  return (
    !isResending && waitedMs <= (distance?.leaderMs ?? 0) + (distance?.jitterMs ?? 0) + options.heartbeatMs
  );
}

/** Returns the best successor that has reported its state in this term and could take over at once, if any. */
export function findReadySuccessor(state: RaftState, time: Time): Progress | undefined {
  return successorsOf(state, time).find(
    (peer) => peer.heartbeatsAnswered > 0 && isUpToDate(state, peer) && mayTakeOver(state, time, peer),
  );
}

/** Returns the peer's priority, or the lowest possible value if the peer is not up to date. */
function preferenceOf(state: RaftState, peer: Progress): number {
  return isUpToDate(state, peer) ? priorityOf(state, peer.id) : -Number.MAX_VALUE;
}

/** Whether the peer lacks at most one batch of committed entries, which may be in flight. */
export function isUpToDate({ commitIndex, options }: RaftState, { matchIndex }: Progress): boolean {
  return matchIndex + options.maxAppendEntries >= commitIndex;
}

/** Returns a node's leadership priority from the options, or 0 by default. */
export function priorityOf({ options: { priorities } }: RaftState, id: NodeId): number {
  return Object.hasOwn(priorities, id) ? (priorities[id] ?? 0) : 0;
}

/**
 * Whether leadership can be transferred to a peer: it remains a voter, has replied within the election
 * timeout, and its state machine is running. A new leader assumes that peers it has not heard from yet are
 * alive. Any other target would leave the group without a working leader.
 */
export function mayTakeOver(
  state: RaftState,
  time: Time,
  { contact, distance, id, isHalted }: Progress,
): boolean {
  if (isHalted) return false;
  const heard = contact ?? state.leadership?.since ?? null;
  return (
    configurationInForce(state.log).configuration.voters.includes(id) &&
    !isUnresponsive(state, time, { contact: heard, distance })
  );
}

function isUnresponsive(
  { timeoutMs }: RaftState,
  time: Time,
  { contact, distance }: Pick<Progress, 'contact' | 'distance'>,
): boolean {
  // The contact is a send time, so on a long link it is already one round trip old when the reply arrives.
  return contact === null || time.nowMs - contact.nowMs >= timeoutMs + (distance?.leaderMs ?? 0);
}
