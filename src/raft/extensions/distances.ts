/**
 * The leader's estimate of how soon each voter could replace it over long links. It combines the leader's own round
 * trips with those that the followers report (`survey.ts`). While all links are short, there is no estimate.
 */
import { quorumValue } from '../ballot.js';
import type { NodeId } from '../brands.js';
import { isVoter } from '../configuration.js';
import { configurationInForce } from '../log.js';
import type { CoreOptions } from '../options.js';
import type { Progress } from '../progress.js';
import type { RaftState } from '../state.js';
import type { Time } from '../time.js';
import { samplesOf } from './round-trips.js';

/** A link from the leader. All times here are round trips, in ms. */
interface Link {
  readonly leaderMs: number;
  /** How much longer than `leaderMs` a round trip often takes. */
  readonly jitterMs: number;
}

/** The position of one voter in the network. */
export interface Distance extends Link {
  /** The round trip to its nearest quorum without the leader. */
  readonly quorumMs: number;
  /** How much later than its own lease the leases of that quorum may end, when its request reaches them. */
  readonly leewayMs: number;
}

type Voter = Link & { readonly peer: Progress };

/** Fewer round trips may all have met the same stall. */
const minSamples = 3;

/** Updates the `distance` of each peer. Called before each round of heartbeats. */
export function estimateDistances(state: RaftState, time: Time): void {
  const peers = state.leadership?.peers ?? [];
  if (state.roundTrips.length > peers.length)
    state.roundTrips = state.roundTrips.filter(({ id }) => peers.some((peer) => peer.id === id));
  const hasLongLink = peers.some(({ id }) => isLongLink(state.options, samplesOf(state, id)));
  const voters = hasLongLink ? measuredVoters(state, time) : null;
  for (const peer of peers) {
    const voter = voters?.get(peer.id);
    peer.distance = voters === null || voter === undefined ? null : distanceOf(state, voter, voters);
  }
}

/**
 * Whether a pre-vote and a vote over a link with these round trips take longer than `successorSlotMs`. No link
 * counts as long without a rule that would use its length.
 */
export function isLongLink({ rules, successorSlotMs }: CoreOptions, samplesMs: readonly number[]): boolean {
  if (!rules.rankedSuccessors && !rules.resendVoteRequests) return false;
  return samplesMs.length >= minSamples && samplesMs.every((ms) => 2 * ms > successorSlotMs);
}

/** Summarizes the round trips of a link. The longest is left out, because it may be due to a stall. */
export function linkOf(samplesMs: readonly number[]): Link {
  const sorted = samplesMs.toSorted((a, b) => a - b);
  const [leaderMs = 0] = sorted;
  return { leaderMs, jitterMs: (sorted.at(-2) ?? leaderMs) - leaderMs };
}

/** Returns the voters that still reply, or null if none of them is far away. */
function measuredVoters(state: RaftState, time: Time): Map<NodeId, Voter> | null {
  const { configuration } = configurationInForce(state.log);
  const voters = new Map<NodeId, Voter>();
  for (const peer of state.leadership?.peers ?? []) {
    const samplesMs = samplesOf(state, peer.id);
    if (samplesMs.length === 0 || peer.contact === null || !isVoter(configuration, peer.id)) continue;
    const link = linkOf(samplesMs);
    const silentMs = time.nowMs - peer.contact.nowMs - link.leaderMs - link.jitterMs;
    if (silentMs < state.timeoutMs) voters.set(peer.id, { peer, ...link });
  }
  return [...voters.keys()].some((id) => isLongLink(state.options, samplesOf(state, id))) ? voters : null;
}

function distanceOf(state: RaftState, voter: Voter, voters: ReadonlyMap<NodeId, Voter>): Distance {
  const { peer, leaderMs, jitterMs } = voter;
  const betweenMs = (other: Voter): number => roundTripBetween(peer, voter, other.peer, other);
  const nearestMs = -quorumValue(configurationInForce(state.log).configuration, (id) => {
    const other = voters.get(id);
    return other === undefined ? -Infinity : -betweenMs(other);
  });
  // Without a quorum of followers, the voter can win only if the leader votes too.
  const quorumMs = Number.isFinite(nearestMs)
    ? nearestMs
    : Math.max(leaderMs, ...[...voters.values()].map(betweenMs));
  let leewayMs = 0;
  for (const other of voters.values()) {
    if (other === voter || betweenMs(other) > quorumMs) continue;
    const detourMs = (leaderMs + betweenMs(other) - other.leaderMs) / 2;
    leewayMs = Math.max(leewayMs, Math.min(other.jitterMs, other.leaderMs / 2) - detourMs);
  }
  return { leaderMs, jitterMs, quorumMs, leewayMs };
}

/**
 * Returns the round trip between two followers. If neither has reported it, the longer of their links to the
 * leader stands in.
 */
export function roundTripBetween(a: Progress, toA: Link, b: Progress, toB: Link): number {
  if (a === b) return 0;
  const measuredMs = Math.min(reportedMs(a, b), reportedMs(b, a));
  return Number.isFinite(measuredMs) ? measuredMs : Math.max(toA.leaderMs, toB.leaderMs);
}

function reportedMs({ survey }: Progress, { id }: Progress): number {
  return survey?.roundTrips.find(([other]) => other === id)?.[1] ?? Infinity;
}

/**
 * Whether a successor at `a` would be elected clearly sooner than one at `b`. It needs a larger lead to overtake
 * than to stay ahead, so that noise does not swap their ranks.
 */
export function isFaster(
  { successorSlotMs }: CoreOptions,
  a: Distance,
  b: Distance,
  isAhead: boolean,
): boolean {
  const leadMs = electionMs(b) - electionMs(a);
  const toleranceMs = Math.max(successorSlotMs / 2, electionMs(a) / 25);
  const noiseMs = Math.max(a.jitterMs, b.jitterMs);
  return leadMs > (isAhead ? toleranceMs / 2 - noiseMs : toleranceMs + noiseMs);
}

/** The delay of the last heartbeat, plus a pre-vote and a vote. */
function electionMs({ leaderMs, leewayMs, quorumMs }: Distance): number {
  return leaderMs / 2 + leewayMs + 2 * quorumMs;
}
