/**
 * Ranked successors. The leader ranks the voters and sends each its rank in every AppendEntries. When the
 * leader fails, they campaign one time slot apart and so avoid split votes. Randomized timeouts (§5.2) need a
 * long wait to make split votes rare, whereas ranks cost only one slot for each successor that is also dead.
 *
 * A rank only delays a candidacy (pitfall 19). It does not affect voting, so a wrong rank costs time but
 * never safety.
 */
import type { NodeId } from '../brands.js';
import { isVoter } from '../configuration.js';
import { configurationInForce } from '../log.js';
import type { Progress } from '../progress.js';
import { drawBetween } from '../random.js';
import type { Leadership, RaftState } from '../state.js';
import type { Time } from '../time.js';
import { drawElectionTimeout } from '../turn.js';

/** The leader's estimate of the round-trip time to its peers. */
type Links = Pick<Leadership, 'roundTripMs'>;

/**
 * Recomputes the successor ranks, starting at 0. Learners get no rank, and no peer does if `rankedSuccessors`
 * is off.
 */
export function rankSuccessors(state: RaftState, time: Time): void {
  if (!state.options.rules.rankedSuccessors) return;
  for (const peer of state.leadership?.peers ?? []) peer.successorRank = null;
  successorsOf(state, time).forEach((peer, rank) => (peer.successorRank = rank));
}

/**
 * Returns the other voters, best successor first. The criteria, in order, are: replied within the election
 * timeout, state machine not halted; among up-to-date peers, state machine not far behind, willing to lead and
 * higher priority; then longer log, fewer unapplied entries, and order in the configuration.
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
  return a.matchIndex === b.matchIndex ? a.unapplied < b.unapplied : a.matchIndex > b.matchIndex;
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
export function mayTakeOver(state: RaftState, time: Time, { contact, id, isHalted }: Progress): boolean {
  if (isHalted) return false;
  const heard = contact ?? state.leadership?.since ?? null;
  return (
    configurationInForce(state.log).configuration.voters.includes(id) &&
    !isUnresponsive(state, time, { contact: heard })
  );
}

function isUnresponsive(
  { timeoutMs }: RaftState,
  time: Time,
  { contact }: Pick<Progress, 'contact'>,
): boolean {
  return contact === null || time.nowMs - contact.nowMs >= timeoutMs;
}

/**
 * Returns the time without heartbeats after which this node times out, in ms: the election timeout T plus one
 * slot for each higher-ranked successor. {@link leewayMs} is added because a node that campaigned at exactly
 * T would be refused by a voter that received the last heartbeat slightly later. Without a rank, the time is
 * drawn from [T, T+R].
 */
export function detectionTimeout(state: RaftState): number {
  const { options, successorWaitMs, timeoutMs } = state;
  return successorWaitMs === null
    ? drawElectionTimeout(state)
    : timeoutMs + leewayMs(options.successorSlotMs) + successorWaitMs;
}

/**
 * Returns the time slot between two consecutive successors. An election takes two round trips, plus half of
 * one to announce the result. With long round trips, as on a busy machine, a fixed slot would let successors
 * collide. The slot therefore grows with the measured round-trip time, up to a quarter of the election
 * timeout.
 */
export function slotMs({
  leadership,
  options,
  timeoutMs,
}: Pick<RaftState, 'options' | 'timeoutMs'> & { readonly leadership: Links | null }): number {
  const measuredMs = Math.min(3 * (leadership?.roundTripMs ?? 0), timeoutMs / 4);
  return Math.max(options.successorSlotMs, measuredMs);
}

/**
 * Updates the round-trip estimate with one heartbeat. A longer sample raises the estimate nine times as much
 * as a shorter one lowers it, so the estimate converges on the 90th percentile.
 */
export function recordRoundTrip(leadership: Links, tookMs: number): void {
  leadership.roundTripMs *= tookMs > leadership.roundTripMs ? 1 + 9 * estimateStep : 1 - estimateStep;
}

const estimateStep = 1 / 50;

/**
 * Returns the first election timeout of a brand-new node, which has granted no lease. Voters are spread over
 * the election jitter R in configuration order, so the first campaigns immediately and is heard before the
 * second starts. Without ranks, the timeout is drawn from [0, R].
 */
export function firstTimeout({ id, log, options, random }: RaftState): number {
  const { electionJitterMs, rules } = options;
  if (!rules.rankedSuccessors) return drawBetween(random, 0, electionJitterMs);
  const { configuration } = configurationInForce(log);
  const voters = [...configuration.voters, ...(configuration.oldVoters ?? [])];
  return (electionJitterMs * voters.indexOf(id)) / voters.length;
}

/**
 * Returns how far into its slot a successor campaigns: one eighth. It does not shrink with a short election
 * timeout, because a busy machine then has more false elections ("Why these defaults" in docs/measured.md).
 */
export function leewayMs(successorSlotMs: number): number {
  return successorSlotMs / 8;
}
