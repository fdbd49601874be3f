/** The timing of the quorum check in other implementations, for the rule `plainQuorumCheck`. */
import { armTimerAt, type Turn } from '../turn.js';
import { quorumValue } from '../ballot.js';
import { configurationInForce } from '../log.js';
import { findVoter } from '../replication/progress.js';

/**
 * Returns the time on the running clock from which the check fails. A reply counts from its arrival, so that a long link
 * costs no patience. That would be wrong for a lease, but nothing relies on this check.
 */
export function patienceEndMs({ state, time }: Turn): number {
  const { peers = [], since = time } = state.leadership ?? {};
  const repliedMs = quorumValue(configurationInForce(state.log).configuration, (id, position) =>
    id === state.id ? time.runningMs : (findVoter(peers, id, position)?.lastReply ?? since).runningMs,
  );
  return repliedMs + state.options.quorumPatience * state.timeoutMs;
}

/** Arms the leader's next check: after `quorumCheckMs`, or else for the moment when its patience would run out. */
export function armPlainQuorumCheck(turn: Turn): void {
  const { state, time } = turn;
  const { quorumCheckMs = 0 } = state.options;
  const nextMs = quorumCheckMs === 0 ? patienceEndMs(turn) : time.runningMs + quorumCheckMs;
  armTimerAt(turn, 'quorumCheck', nextMs, nextMs - time.runningMs, 'running');
}
