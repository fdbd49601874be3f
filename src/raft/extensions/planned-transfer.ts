/**
 * Makes a replica's own transfers wait for its job. The leader announces the transfer and keeps committing, while its
 * service shuts the job down as it does for `stop()`. The transfer begins when the service has ended its leader lease
 * and is no longer shutting down.
 *
 * The decision is not reviewed after the wait. The job may itself be what makes the leader slow, and it would then be
 * interrupted again and again on the same replica.
 */
import type { TransferReason } from '../events.js';
import type { Progress } from '../replication/progress.js';
import type { Leadership, PlannedTransfer } from '../state.js';
import { beginTransfer, continueTransfer } from '../transfer.js';
import { isVotingMember, observe, type Turn } from '../turn.js';
import { mayTakeOver, successorsOf } from './succession.js';
import { keepTimedOutTransfers, recordTimedOutTransfer } from './transfer-backoff.js';

/** Starts a transfer that no client has requested: at once in a `Cluster`, and after the job on a replica. */
export function planTransfer(
  turn: Turn,
  leadership: Leadership,
  target: Progress,
  reason: TransferReason,
): void {
  const { state } = turn;
  if (!state.isReplica) return beginTransfer(turn, target, null, reason);
  if (leadership.plannedTransfer !== null) return;
  leadership.plannedTransfer = { to: target.id, reason, wasWilling: target.isWilling, hasBegun: false };
  observe(turn, { type: 'transferPlanned', term: state.currentTerm, to: target.id, reason });
}

/**
 * Begins the planned transfer, now that the job has ended. Returns false if it has no target left or has timed out.
 * The leader must then step down, because its service needs a new term.
 */
export function beginPlannedTransfer(turn: Turn, leadership: Leadership, plan: PlannedTransfer): boolean {
  const { state, time } = turn;
  if (!plan.hasBegun) {
    const target = findTarget(turn, plan);
    if (target !== undefined) {
      leadership.plannedTransfer = { ...plan, hasBegun: true };
      beginTransfer(turn, target, null, plan.reason);
      if (state.transfer !== null) continueTransfer(turn, state.transfer);
      return true;
    }
    const lost = leadership.peers.find(({ id }) => id === plan.to);
    if (lost !== undefined) recordTimedOutTransfer(lost, time);
  }
  keepTimedOutTransfers(state, leadership);
  return false;
}

function findTarget(
  { state, time }: Turn,
  { to, reason, wasWilling }: PlannedTransfer,
): Progress | undefined {
  const successors = successorsOf(state, time).filter((peer) => mayTakeOver(state, time, peer));
  // A leader that cannot serve any longer takes the best successor that is left.
  if (reason === 'halted' || !isVotingMember(state)) return successors[0];
  // A target that has become unwilling meanwhile would not run the job.
  return successors.find((peer) => peer.id === to && (peer.isWilling || !wasWilling));
}
