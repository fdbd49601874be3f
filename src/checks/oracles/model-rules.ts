/**
 * Checks single steps against the rules that model other implementations, for histories and explorations alike. The
 * lease checks cover `leaseUntilTimeout`, which needs a node's past.
 */
import type { Effect } from '../../raft/effects.js';
import type { Input } from '../../raft/inputs.js';
import type { CoreOptions } from '../../raft/options.js';
import { clockGrainMs } from '../../raft/time.js';

/** Returns how a step violated one of those rules, or null. */
export function brokenModelRule(
  { rules, electionTimeoutMs }: CoreOptions,
  input: Input,
  effects: readonly Effect[],
): string | null {
  if (!rules.repeatingTimer && !rules.preVoteRetry && !rules.plainQuorumCheck) return null;
  const events = effects.filter((effect) => effect.type === 'observe').map(({ event }) => event);
  const has = (wanted: (typeof events)[number]['type']): boolean =>
    events.some(({ type }) => type === wanted);
  const timer = input.type === 'timer' ? input.timer : null;
  if (rules.repeatingTimer) {
    const isArmed = effects.some((effect) => effect.type === 'setTimer' && effect.timer === 'election');
    if (isArmed && isHeartbeat(input) && !has('leaderKnown')) return 'a heartbeat restarts a repeating timer';
    // The lease checker verifies by how much a node backdates.
    const { sharedSilentMs = Infinity, backdatedMs = 0 } =
      events.find((event) => event.type === 'suspected') ?? {};
    const silentMs = sharedSilentMs + backdatedMs;
    // The second grain allows for rounding.
    if (silentMs < electionTimeoutMs - 2 * clockGrainMs)
      return 'a repeating timer suspects a leader too early';
  }
  if (rules.preVote && rules.preVoteRetry) {
    const opened = events.find((event) => event.type === 'roundOpened')?.phase;
    if (timer === 'vote' && opened === 'vote') return 'a candidate retries without a pre-vote';
    if (timer === 'preVote' && has('roundLost') && opened !== 'preVote')
      return 'a pre-vote is not retried at once';
  }
  if (rules.plainQuorumCheck) {
    const reason = events.find((event) => event.type === 'steppedDown')?.reason;
    if (reason === 'noProgress' || (reason === 'quorumLost' && timer !== 'quorumCheck'))
      return 'a leader steps down although no plain quorum check has failed';
  }
  return null;
}

function isHeartbeat(input: Input): boolean {
  return (
    input.type === 'message' && input.message.type === 'appendEntries' && input.message.entries.length === 0
  );
}
