/**
 * Transfers leadership to a preferred voter: one whose service is willing to lead while the leader's is not, or else one
 * with a higher priority. In a `Cluster`, all nodes are willing.
 */
import { priorityOf } from '../options.js';
import type { Progress } from '../replication/progress.js';
import type { RaftState } from '../state.js';
import { beginTransfer } from '../transfer.js';
import type { Turn } from '../turn.js';
import { canKeepLead, isUpToDate, mayTakeOver, successorsOf } from './succession.js';

/** A preferred voter must have been fit for this many election timeouts, which rules out flapping nodes. */
const steadyTimeouts = 10;
/** The maximum backoff. It resets after twice this time without a transfer. */
const longestWaitMs = 3_600_000;

/**
 * Starts the transfer once a preferred voter has been fit for long enough. Called with every heartbeat. The wait doubles
 * with each transfer, so that a target that loses the lead, or work that fails on every replica, causes few elections.
 */
export function transferIfPreferred(turn: Turn): void {
  const { state, time } = turn;
  const { leadership, preferredTransfers, service, transfer } = state;
  if (time.nowMs - (preferredTransfers?.lastMs ?? 0) > 2 * longestWaitMs) state.preferredTransfers = null;
  const peers = leadership?.peers ?? [];
  for (const peer of peers) peer.fitSinceMs = isFit(turn, peer) ? (peer.fitSinceMs ?? time.nowMs) : null;
  const isTarget = (peer: Progress): boolean => peer.fitSinceMs !== null && isPreferred(state, peer);
  if (transfer !== null || !peers.some(isTarget)) return;
  const successor = successorsOf(state, time).find(isTarget);
  if (successor === undefined) return;
  const isByPriority = service.will !== 'unwilling' || !successor.isWilling;
  // A backoff for another reason or another preferred voter says nothing about this transfer.
  if (preferredTransfers?.to !== (isByPriority ? successor.id : null)) state.preferredTransfers = null;
  const waitMs = steadyTimeouts * state.timeoutMs * 2 ** (state.preferredTransfers?.times ?? 0);
  if (time.nowMs - (successor.fitSinceMs ?? 0) < Math.min(waitMs, longestWaitMs)) return;
  // Restart the wait, so that a failed transfer is not retried immediately. Proposals are held during each attempt.
  successor.fitSinceMs = null;
  beginTransfer(turn, successor, null, isByPriority ? 'priority' : 'unwilling');
}

/** Ends the backoff once the target of a transfer by priority has led for a while. Called with its heartbeats. */
export function endBackoffIfSteady({ state, time }: Turn): void {
  const ledMs = time.nowMs - (state.preferredTransfers?.lastMs ?? 0);
  if (ledMs > (steadyTimeouts / 2) * state.timeoutMs) state.preferredTransfers = null;
}

function isPreferred(state: RaftState, peer: Progress): boolean {
  const { id, isWilling, unapplied } = peer;
  const { will } = state.service;
  if (will !== (isWilling ? 'willing' : 'unwilling')) return will === 'unwilling';
  return (
    unapplied === 0 &&
    priorityOf(state.options, id) > priorityOf(state.options, state.id) &&
    canKeepLead(state, peer)
  );
}

function isFit({ state, time }: Turn, peer: Progress): boolean {
  // The wait of a willing replica runs in advance, because this node's service can become unwilling at any time.
  if (!isPreferred(state, peer) && !(state.isReplica && peer.isWilling)) return false;
  // A peer that is far behind will catch up, unless the load keeps this node behind too.
  const keepsUp = peer.unapplied === 0 || state.unapplied > 0;
  return keepsUp && isUpToDate(state, peer) && mayTakeOver(state, time, peer);
}
