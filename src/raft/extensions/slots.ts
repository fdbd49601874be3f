/** When each ranked successor campaigns. `succession.ts` decides their order. */
import { configurationInForce } from '../log.js';
import type { Progress } from '../replication/progress.js';
import { drawBetween } from '../random.js';
import type { RaftState } from '../state.js';
import { drawElectionTimeout } from '../turn.js';
import { roundTripBetween } from './distances.js';
import { staggerMs } from './pacing.js';

/** Sets how long each of the leader's successors, given best first, waits after the first. */
export function assignSlots(state: RaftState, successors: readonly Progress[]): void {
  let waitMs = 0;
  let previous: Progress | undefined;
  for (const peer of successors) {
    if (previous !== undefined) waitMs += state.options.successorSlotMs + longSlotMs(state, previous, peer);
    peer.successorWaitMs = waitMs;
    previous = peer;
  }
}

/**
 * Returns how much long links add to the slot between two successors. The first one's pre-vote request must arrive
 * before the second times out, or the tie-break would decide by id. A first successor that is slower, and was chosen for
 * its priority, also gets the difference.
 */
function longSlotMs({ timeoutMs }: RaftState, first: Progress, second: Progress): number {
  const a = first.distance;
  const b = second.distance;
  const betweenMs = roundTripBetween(first, second);
  if (a === null || b === null || betweenMs + a.quorumMs === Infinity) return 0;
  const requestMs = Math.max(0, a.leaderMs + betweenMs - b.leaderMs) / 2 + a.jitterMs + b.jitterMs;
  return Math.min(timeoutMs, requestMs + Math.max(0, a.quorumMs - b.quorumMs));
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
 * Returns the first election timeout of a brand-new node, which has granted no lease. It is drawn from
 * [0, R]. With ranks, the first voter campaigns at once, at least one slot before the others.
 */
export function firstTimeout(state: RaftState): number {
  const { electionJitterMs, rules, successorSlotMs } = state.options;
  if (!rules.rankedSuccessors) return drawBetween(state.random, 0, electionJitterMs);
  if (configurationInForce(state.log).configuration.voters[0] === state.id) return 0;
  return Math.max(successorSlotMs, drawBetween(state.random, 0, electionJitterMs)) + staggerMs(state);
}

/**
 * Returns how far into its slot a successor campaigns: one eighth. It does not shrink with a short election
 * timeout, because a busy machine then has more false elections ("Why these defaults" in docs/internals/protocol.md).
 */
export function leewayMs(successorSlotMs: number): number {
  return successorSlotMs / 8;
}
