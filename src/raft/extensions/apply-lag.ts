/**
 * Handling of a state machine that is far behind its log, as while it replays the stored log or applies
 * what its node has missed. Such a node votes and stores entries like any other, but as leader it would make every
 * client wait. It therefore ranks last as a successor (`succession.ts`), and passes leadership on if it wins an
 * election anyway.
 */
import { termAt } from '../log.js';
import type { RaftState } from '../state.js';
import { findReadySuccessor } from './succession.js';
import { beginTransfer } from '../transfer.js';
import type { Turn } from '../turn.js';

/**
 * Records how far the state machine is behind. The driver calls this before each turn.
 *
 * @param entries The number of entries that wait for the state machine.
 * @param waitedMs How long the oldest of them has waited. Infinity while the stored log is replayed.
 */
export function recordApplyLag(state: RaftState, entries: number, waitedMs: number): void {
  const { commitIndex, currentTerm, log, missedIndex, options, role, timeoutMs } = state;
  const appliedIndex = commitIndex - entries;
  // The peers have had a head start on missed entries, so a short wait already shows that they are ahead.
  const limitMs = appliedIndex < missedIndex ? options.heartbeatMs : timeoutMs;
  state.unapplied = waitedMs > limitMs ? entries : 0;
  if (state.unapplied > 0 || role === 'candidate') return;
  if (role === 'follower') state.yieldsLeadership = true;
  // A backlog from earlier terms may yet turn out to be long. After it, any lag comes from the leader's own load.
  else if (entries === 0 || termAt(log, appliedIndex + 1) === currentTerm) state.yieldsLeadership = false;
}

/**
 * Starts a leadership transfer if this leader is far behind because of a backlog from before its election. A
 * leader that falls behind later stays, because its successor would get the same load. Called with every heartbeat.
 */
export function transferIfBehind(turn: Turn): void {
  const { state, time } = turn;
  const { leadership, service, timeoutMs, transfer } = state;
  if (leadership === null || state.unapplied === 0 || !state.yieldsLeadership) return;
  // A short backlog ends sooner than a transfer would pay.
  if (transfer !== null || service.will === 'shuttingDown' || time.nowMs - leadership.since.nowMs < timeoutMs)
    return;
  const successor = findReadySuccessor(state, time);
  if (successor?.unapplied === 0) beginTransfer(turn, successor, null, 'behind');
}
