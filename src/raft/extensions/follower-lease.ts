/**
 * Follower leases. After each heartbeat, a follower refuses for one election timeout to vote for any other
 * node, including itself. The core uses them only for elections, never for reads. "Lease" in this folder means a
 * follower lease. A replica's right to run its job, the leader lease, rests on a claim instead (`claim.ts`).
 */
import type { NodeId } from '../brands.js';
import { quorumValue } from '../ballot.js';
import { isSameStore } from '../configuration.js';
import { configurationInForce } from '../log.js';
import type { Envelope } from '../messages.js';
import type { RaftState } from '../state.js';
import { clockGrainMs, type Time } from '../time.js';
import { starvedQuorumWaitMs } from './starvation.js';
import { extraQuorumWaitMs } from './unfit-waits.js';
import { findVoter } from '../replication/progress.js';

/**
 * Returns the remaining time of this node's lease, or 0 if it has none. The lease expires exactly one
 * election timeout after the last heartbeat.
 */
export function followerLeaseLeftMs(state: RaftState, time: Time): number {
  if (!state.options.rules.lease) return 0;
  const remainingMs = state.followerLeaseUntilMs - time.nowMs;
  return remainingMs > clockGrainMs ? remainingMs : 0;
}

/**
 * Extends the lease to one election timeout after `heardMs`, the date of a heartbeat. Learners grant
 * leases too, because the leader counts them as soon as it promotes them, before they know. Clearing
 * `leaderId` does not end the lease.
 */
export function extendFollowerLease(state: RaftState, heardMs: number): void {
  state.followerLeaseUntilMs = Math.max(state.followerLeaseUntilMs, heardMs + state.timeoutMs);
}

/**
 * Whether this node's lease forbids it to vote for the candidate. A lease never blocks the leader that holds
 * it, in the same incarnation. A leader deposed by a higher term can therefore be re-elected immediately,
 * without the group waiting for leases to expire.
 */
export function isBlockedByFollowerLease(state: RaftState, request: Envelope, time: Time): boolean {
  const isItsLeader = isFromTermLeader(state, request) && request.incarnation === state.leaderIncarnation;
  return !isItsLeader && (followerLeaseLeftMs(state, time) > 0 || isLeaseHeldByTimer(state));
}

/**
 * Whether the rule `leaseUntilTimeout` keeps this node's lease alive. A learner has no timer, and would never forget
 * its leader, although it may have missed its own promotion. Its lease therefore has the usual length.
 */
export function isLeaseHeldByTimer({ options, leaderId, timers, followerLeaseUntilMs }: RaftState): boolean {
  if (!options.rules.leaseUntilTimeout || !options.rules.lease) return false;
  const wasDropped = followerLeaseUntilMs === Number.NEGATIVE_INFINITY;
  return leaderId !== null && timers.election.armed && !wasDropped;
}

/** Whether the sender is the leader of the current term, by name and by store. */
export function isFromTermLeader(state: RaftState, { from, fromStore }: Envelope): boolean {
  return from === state.termLeader && isSameStore(fromStore, state.leaderStore);
}

/**
 * Ends the lease, including one assumed after a restart. Call this only when the leader is known to have
 * stopped leading.
 */
export function dropFollowerLease(state: RaftState): void {
  state.followerLeaseUntilMs = Number.NEGATIVE_INFINITY;
}

/**
 * Returns the time of the leader's last contact with a quorum. For each voter, take the send time of the newest
 * message of this term that it acknowledged, and for the leader the current time. The result is the newest time
 * that a quorum has reached. Using the oldest would let one broken link depose a healthy leader. No contact
 * counts as older than the leader's election, or a new leader would fail the quorum check before the first reply
 * could arrive.
 */
export function quorumContactMs(state: RaftState, time: Time, clock: keyof Time): number {
  return quorumTimeMs(state, time, clock, 'contact');
}

/**
 * Returns the time at which the leader's leases from a quorum expire. With a fixed election timeout, this is
 * the last quorum contact plus the timeout. With an adaptive timeout, and between replicas, each voter counts
 * with the lease length in its newest reply.
 */
export function quorumLeaseEndMs(state: RaftState, time: Time, clock: keyof Time): number {
  return quorumTimeMs(state, time, clock, 'promise');
}

function quorumTimeMs(state: RaftState, time: Time, clock: keyof Time, of: 'contact' | 'promise'): number {
  const { leadership, options, timeoutMs } = state;
  if (leadership === null) return Number.NEGATIVE_INFINITY;
  const isPromise = of === 'promise';
  // A vote is not a lease. A new leader gets a grace period for its first replies, but may act as leader only
  // for the minimum election timeout.
  const graceMs =
    clock === 'nowMs' ? Math.min(leadership.graceMs, options.electionTimeoutMs) : leadership.graceMs;
  // Replicas may grant shorter leases than the grace period, so once a quorum has replied, only the reported
  // leases count.
  const usesReportedLeases = clock === 'nowMs' && state.isReplica && leadership.replied === null;
  const since = leadership.since[clock] + (isPromise && !usesReportedLeases ? graceMs : 0);
  const timeOf = (id: NodeId, position: number): number => {
    if (id === state.id) return time[clock] + (isPromise ? timeoutMs : 0);
    const peer = findVoter(leadership.peers, id, position);
    if (peer === undefined || peer.contact === null) return since;
    return Math.max(peer.contact[clock] + (isPromise ? peer.promisedMs : 0), since);
  };
  return quorumValue(configurationInForce(state.log).configuration, timeOf);
}

/**
 * Whether the leader still holds leases from a quorum, or is within the extra wait of an unfit or starved node. It
 * refuses candidates meanwhile. Uses the running clock.
 */
export function isLeaderActive(state: RaftState, time: Time): boolean {
  return time.runningMs < quorumLeaseEndMs(state, time, 'runningMs') + longerQuorumWaitMs(state, time);
}

/** Returns how much longer than usual this leader waits for its quorum's replies, because it is unfit or starved. */
export function longerQuorumWaitMs(state: RaftState, time: Time): number {
  const unfitMs = extraQuorumWaitMs(state, time);
  if (!state.isReplica) return unfitMs;
  const nowMs = quorumContactMs(state, time, 'nowMs');
  const runningMs = quorumContactMs(state, time, 'runningMs');
  return unfitMs + starvedQuorumWaitMs(state, time, { nowMs, runningMs });
}

/**
 * Returns the time on the running clock at which a fit leader steps down unless a quorum replies. With
 * `quorumPatience` above 1, this is after the leases expire, so that late replies do not depose the leader.
 * In between, the leader rejects clients and yields to any candidate.
 */
export function usualQuorumCheckDueMs(state: RaftState, time: Time): number {
  return quorumLeaseEndMs(state, time, 'runningMs') + (state.options.quorumPatience - 1) * state.timeoutMs;
}

/**
 * Whether the leader may serve clients. This uses the `now` clock: after a stall longer than the election
 * timeout, it is false until a quorum has replied to a message sent after the stall, because another leader may
 * have been elected meanwhile.
 */
export function isLeaderConfirmed(state: RaftState, time: Time): boolean {
  // This is `hasFullQuorumCheck`, without a call for each write.
  if (!state.options.rules.quorumCheck || state.options.rules.plainQuorumCheck) return true;
  return time.nowMs < quorumLeaseEndMs(state, time, 'nowMs');
}
