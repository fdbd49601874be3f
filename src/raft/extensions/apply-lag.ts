/**
 * Handling of a state machine that is far behind its log, as while it replays the stored log or applies
 * what its node has missed. Such a node votes and stores entries like any other, but as leader it would make every
 * client wait. It therefore ranks last as a successor (`succession.ts`), and passes leadership on if it wins an
 * election anyway (`review.ts`).
 */
import { termAt } from '../log.js';
import type { RaftState } from '../state.js';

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
