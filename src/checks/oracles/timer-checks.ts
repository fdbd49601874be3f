/** Checks that a node has the timers of its role, and that a leader's quorum check does its job. */
import { isQuorum } from '../../raft/ballot.js';
import type { Input } from '../../raft/inputs.js';
import { brokenInvariants } from './node-invariants.js';
import { configurationInForce } from '../../raft/log.js';
import type { RaftState } from '../../raft/state.js';
import type { Time } from '../../raft/time.js';
import { isVotingMember } from '../../raft/turn.js';
import { fail } from './violation.js';
import { longerQuorumWaitMs } from '../../raft/extensions/follower-lease.js';

/** Called after each step. */
export function checkTimers(state: RaftState, input: Input, time: Time): void {
  if (input.type === 'timer' && input.timer === 'quorumCheck') checkStillHeard(state, input.generation, time);
  if (!holdsTimers(state)) fail('timers', brokenInvariants(state).join('; '));
}

/**
 * Checks that a leader that survives its quorum check has had replies from a quorum in time (dissertation
 * §6.2).
 */
function checkStillHeard(state: RaftState, generation: number, time: Time): void {
  const { id, leadership, log, timers } = state;
  // A stale timer expiry performs no quorum check.
  if (leadership === null || timers.quorumCheck.generation !== generation + 1) return;
  const { quorumPatience, rules } = state.options;
  const extraMs = (quorumPatience - 1) * state.timeoutMs + longerQuorumWaitMs(state, time);
  const isFresh = (at: Time | null, promisedMs: number): boolean =>
    at !== null &&
    time.runningMs <
      (rules.plainQuorumCheck
        ? at.runningMs + quorumPatience * state.timeoutMs
        : at.runningMs + promisedMs + extraMs);
  const heard = leadership.peers
    .filter(({ contact, lastReply, promisedMs }) =>
      isFresh(rules.plainQuorumCheck ? lastReply : contact, promisedMs),
    )
    .map((peer) => peer.id);
  if (
    isFresh(leadership.since, leadership.graceMs) ||
    isQuorum(configurationInForce(log).configuration, [id, ...heard])
  )
    return;
  fail(
    'quorum check',
    `${id} still leads, although only ${heard.join(' ') || 'itself'} replied within the election timeout`,
  );
}

/**
 * Whether the node has the timers armed that its role requires. This is cheap enough to
 * run after every step.
 */
function holdsTimers(state: RaftState): boolean {
  const { timers, role, options, participating } = state;
  const { election, preVote, vote, heartbeat, quorumCheck } = timers;
  if (role === 'leader') {
    return (
      heartbeat.armed &&
      quorumCheck.armed === options.rules.quorumCheck &&
      !(election.armed || preVote.armed || vote.armed)
    );
  }
  if (heartbeat.armed || quorumCheck.armed || vote.armed !== (role === 'candidate')) return false;
  if (role === 'candidate' || !participating) return !election.armed && !preVote.armed;
  return isVotingMember(state) ? election.armed !== preVote.armed : !election.armed && !preVote.armed;
}
