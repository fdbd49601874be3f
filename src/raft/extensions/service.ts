/**
 * Keeps Raft leadership on a replica whose service can act. A leader steps down when its service's leader lease for
 * the term has ended. `review.ts` handles a service that is unwilling to lead.
 */
import { recordGapOnDeposal, recordQuorumLoss } from './gaps.js';
import { armRetryWait, becomeFollower } from '../roles.js';
import { beginPlannedTransfer } from './planned-transfer.js';
import { mayTakeOver } from './succession.js';
import { armTimer, drawElectionTimeout, isVotingMember, type Turn } from '../turn.js';

/**
 * Steps down and campaigns again once the service's leader lease (`Mandate`) for this term has ended, because only a
 * new term brings a new one. A leader that has planned a transfer begins that instead.
 */
export function stepDownAfterLeaderLease(turn: Turn): void {
  const { state, time } = turn;
  const { leadership, service, transfer } = state;
  if (leadership === null) return;
  // Keep leading during a graceful shutdown or transfer: the heartbeats stop other replicas from starting
  // work before this one has finished.
  if (service.will === 'shuttingDown' || transfer !== null) return;
  const { plannedTransfer } = leadership;
  if (plannedTransfer !== null && beginPlannedTransfer(turn, leadership, plannedTransfer)) return;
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
