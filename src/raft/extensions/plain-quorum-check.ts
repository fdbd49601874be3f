/** The timing of the quorum check in other implementations, for the rule `plainQuorumCheck`. */
import { armTimerAt, type Turn } from '../turn.js';
import { quorumContactMs } from './follower-lease.js';

/**
 * Returns the time on the running clock from which the check fails. It ignores the leases that the peers have reported:
 * they lag behind a rising adaptive timeout, so a patience below 1 could end before the last reply.
 */
export function patienceEndMs({ state, time }: Turn): number {
  return quorumContactMs(state, time, 'runningMs') + state.options.quorumPatience * state.timeoutMs;
}

/** Arms the leader's next check: after `quorumCheckMs`, or else for the moment when its patience would run out. */
export function armPlainQuorumCheck(turn: Turn): void {
  const { state, time } = turn;
  const { quorumCheckMs = 0 } = state.options;
  const nextMs = quorumCheckMs === 0 ? patienceEndMs(turn) : time.runningMs + quorumCheckMs;
  armTimerAt(turn, 'quorumCheck', nextMs, nextMs - time.runningMs, 'running');
}
