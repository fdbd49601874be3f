/** The timing of the quorum check in other implementations, for the rule `plainQuorumCheck`. */
import { armTimerAt, type Turn } from '../turn.js';
import { usualQuorumCheckDueMs } from './follower-lease.js';

/** Arms the leader's next check: after `quorumCheckMs`, or else for the moment when its patience would run out. */
export function armPlainQuorumCheck(turn: Turn): void {
  const { state, time } = turn;
  const { quorumCheckMs = 0 } = state.options;
  const nextMs = quorumCheckMs === 0 ? usualQuorumCheckDueMs(state, time) : time.runningMs + quorumCheckMs;
  armTimerAt(turn, 'quorumCheck', nextMs, nextMs - time.runningMs, 'running');
}
