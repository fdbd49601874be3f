/**
 * Keeps Raft leadership on a replica whose service can act. A leader steps down when its service's leader lease for
 * the term has ended, and transfers leadership if its own service is unwilling to lead and another one is
 * willing. In a `Cluster`, all nodes are willing.
 */
import { recordGapOnDeposal, recordQuorumLoss } from './gaps.js';
import { armRetryWait, becomeFollower } from '../roles.js';
import { isUpToDate, mayTakeOver, successorsOf } from './succession.js';
import { beginTransfer, steadyTimeouts } from '../transfer.js';
import { armTimer, drawElectionTimeout, isVotingMember, type Turn } from '../turn.js';

/**
 * The maximum backoff before an unwilling leader transfers leadership. The backoff resets after twice this
 * time without a transfer.
 */
const longestWaitMs = 3_600_000;

/**
 * Steps down and campaigns again if the service's leader lease (`Mandate`) for this term has ended, because only a
 * new term brings a new one. Called after every turn.
 */
export function stepDownIfMandateEnded(turn: Turn): void {
  const { state, time } = turn;
  const { currentTerm, leadership, service, transfer } = state;
  if (leadership === null || currentTerm > service.endedTerm) return;
  // Keep leading during a graceful shutdown or transfer: the heartbeats stop other replicas from starting
  // work before this one has finished.
  if (service.will === 'shuttingDown' || transfer !== null) return;
  const othersGoFirst =
    service.will === 'unwilling' &&
    leadership.peers.some((peer) => peer.isWilling && mayTakeOver(state, time, peer));
  // An adaptive election timeout must grow to cover the gap that ended the leader lease.
  recordGapOnDeposal(state, time);
  recordQuorumLoss(state, time);
  becomeFollower(turn, 'mandateEnded', 'callerArms');
  if (!othersGoFirst) armRetryWait(turn);
  else if (isVotingMember(state)) {
    // Wait for the followers' leases to expire first, because the leases block all candidates except this
    // node.
    const leaseMs = Math.max(...leadership.peers.map(({ promisedMs }) => promisedMs));
    armTimer(turn, 'election', leaseMs + drawElectionTimeout(state));
  }
}

/**
 * Transfers leadership from an unwilling leader to a willing voter that has been up to date for long enough.
 * Called with every heartbeat. The wait doubles with each transfer, so that work that fails on every replica
 * does not rotate leadership constantly.
 */
export function transferIfUnwilling(turn: Turn): void {
  const { state, time } = turn;
  const { leadership, service, transfer } = state;
  if (leadership === null || !state.isReplica) return;
  for (const peer of leadership.peers) {
    // A peer that is far behind will catch up, unless the load keeps this node behind too.
    const keepsUp = peer.unapplied === 0 || state.unapplied > 0;
    const isFit = peer.isWilling && keepsUp && isUpToDate(state, peer) && mayTakeOver(state, time, peer);
    peer.fitSinceMs = isFit ? (peer.fitSinceMs ?? time.nowMs) : null;
  }
  if (service.will !== 'unwilling' || transfer !== null) return;
  if (time.nowMs - state.unwillingTransfers.lastMs > 2 * longestWaitMs)
    state.unwillingTransfers = { times: 0, lastMs: time.nowMs };
  const waitMs = Math.min(
    steadyTimeouts * state.timeoutMs * 2 ** state.unwillingTransfers.times,
    longestWaitMs,
  );
  const successor = successorsOf(state, time).find(
    ({ fitSinceMs }) => time.nowMs - (fitSinceMs ?? time.nowMs) >= waitMs,
  );
  if (successor === undefined) return;
  // Restart the wait, so that a failed transfer is not retried immediately. Proposals are held during each
  // attempt.
  successor.fitSinceMs = null;
  beginTransfer(turn, successor, null, 'unwilling');
}
