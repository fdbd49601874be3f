/**
 * Persists the lease length of a replica. A leader without a claim lets its service act for as long as it holds leases
 * from a quorum, and replicas may have different election timeouts. Each reply therefore states its lease length,
 * which never exceeds the length on disk. After a restart, the replica honors that lease whatever its new
 * timeout is. The nodes of a `Cluster` share their options, so they neither report nor persist lease lengths.
 */
import { isSoleVoter } from '../configuration.js';
import { followerLeaseLeftMs } from './follower-lease.js';
import { configurationInForce } from '../log.js';
import { longestTimeout } from '../options.js';
import type { RaftState } from '../state.js';
import { clockGrainMs } from '../time.js';
import { rewriteHardState, type Turn } from '../turn.js';

/** The leader sends at least this many heartbeats within the shortest lease. */
const heartbeatsPerLease = 5;

/**
 * Returns the lease that a node must honor after a restart, because it may have granted one just before it
 * stopped.
 */
export function restartLeaseMs(state: RaftState): number {
  const { currentTerm, isReplica, options, storedLease } = state;
  if (currentTerm === 0) return 0;
  // In a `Cluster`, a broken lease costs only an election. With an adaptive timeout, waiting for the maximum
  // would cost more than it saves.
  if (!isReplica) return isAlone(state) ? 0 : options.electionTimeoutMs;
  // Wait at least one election timeout: a store that an older release wrote last records no lease, or an outdated
  // one. Without this wait, two leaders could work at once after an upgrade.
  return storedLease.writtenMs === 0 ? 0 : Math.max(storedLease.writtenMs ?? 0, options.electionTimeoutMs);
}

/**
 * Marks the last written lease length as durable. Called at the start of a turn, when all earlier writes are
 * on disk.
 */
export function markLeaseDurable({ storedLease }: RaftState): void {
  storedLease.durableMs = storedLease.writtenMs ?? 0;
}

/**
 * Persists the longest lease that this node is going to grant, if it has changed. Called at the end of a
 * turn, after the replies.
 */
export function persistLeaseDuration(turn: Turn): void {
  const { state, time } = turn;
  const { storedLease } = state;
  // A sole voter grants no leases, except while the leader that it replaces is transferring leadership.
  const followsNobody = state.leaderId === null || state.role === 'leader';
  const wantedMs = followsNobody && isAlone(state) ? 0 : roundedUpMs(state);
  if (wantedMs === storedLease.writtenMs) return;
  // Keep a longer lease on disk until the lease that was already granted has expired.
  const isShorter = storedLease.writtenMs === null || wantedMs < storedLease.writtenMs;
  if (isShorter && followerLeaseLeftMs(state, time) > wantedMs + clockGrainMs) return;
  storedLease.writtenMs = wantedMs;
  storedLease.durableMs = Math.min(storedLease.durableMs, wantedMs);
  rewriteHardState(turn);
}

/**
 * Returns the leader's heartbeat interval, shortened to fit the shortest reported lease. Learners count too,
 * because they may be promoted at any moment.
 */
export function heartbeatMsOf({ leadership, options }: RaftState): number {
  let { heartbeatMs } = options;
  for (const { reportedMs } of leadership?.peers ?? [])
    if (reportedMs > 0) heartbeatMs = Math.min(heartbeatMs, Math.max(1, reportedMs / heartbeatsPerLease));
  return heartbeatMs;
}

/**
 * Returns the election timeout. An adaptive one is rounded up to the minimum times a power of two, so that
 * few changes need a write.
 */
function roundedUpMs({ options, timeoutMs }: RaftState): number {
  let stepMs = options.electionTimeoutMs;
  while (stepMs < timeoutMs) stepMs *= 2;
  return Math.min(stepMs, longestTimeout(options));
}

function isAlone({ id, storeName, log }: RaftState): boolean {
  return isSoleVoter(configurationInForce(log).configuration, id, storeName);
}
