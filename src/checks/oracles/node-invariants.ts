/** Invariants of a single node, which tests and simulations check after each step. */
import { isVotingMember } from '../../raft/turn.js';
import { isVoter } from '../../raft/configuration.js';
import { configurationInForce, lastIndexOf } from '../../raft/log.js';
import { timerNames } from '../../raft/inputs.js';
import { longestTimeout } from '../../raft/options.js';
import type { Leadership, RaftState } from '../../raft/state.js';
import { collectsProposals } from '../../raft/extensions/starvation.js';
import { mustHold } from '../../raft/transfer.js';

/** Returns a description of each invariant that a started node violates, or an empty array if all hold. */
export function brokenInvariants(state: RaftState): string[] {
  return [...brokenTimerInvariant(state), ...brokenRoleInvariants(state)];
}

/**
 * Checks the armed timers. A voting follower has exactly one of `election` and `preVote`. A candidate has
 * `vote`. A leader has `heartbeat` and, if that rule is on, `quorumCheck`. Other nodes have none.
 */
function brokenTimerInvariant(state: RaftState): string[] {
  const armed = timerNames.filter((name) => name !== 'resend' && state.timers[name].armed).join('+');
  return allowedTimers(state).includes(armed)
    ? []
    : [`timers: ${state.participating ? state.role : 'non-participant'} has [${armed}] armed`];
}

function allowedTimers(state: RaftState): string[] {
  if (!state.participating) return [''];
  switch (state.role) {
    case 'leader':
      return [state.options.rules.quorumCheck ? 'heartbeat+quorumCheck' : 'heartbeat'];
    case 'candidate':
      return ['vote'];
    case 'follower':
      return isVotingMember(state) ? ['election', 'preVote'] : [''];
  }
}

function brokenRoleInvariants(state: RaftState): string[] {
  const broken: string[] = [];
  const expect = (holds: boolean, sentence: string): void => {
    if (!holds) broken.push(sentence);
  };
  expect(
    (state.role === 'leader') === (state.leadership !== null),
    'exactly the leader has leadership state',
  );
  expect(state.transfer === null || state.role === 'leader', 'only a leader transfers leadership');
  expect(
    state.waiting.length === 0 || mustHold(state) || collectsProposals(state),
    'proposals are held only during a candidacy or a transfer, or for the next batch',
  );
  expect(state.role !== 'leader' || state.leaderId === state.id, 'a leader follows itself');
  expect(state.role !== 'candidate' || state.leaderId === null, 'a candidate follows nobody');
  expect(state.role === 'follower' || state.votedFor === state.id, 'a candidate or leader voted for itself');
  expect(
    state.round === null || state.round.phase === 'preVote' || state.role === 'candidate',
    'only a candidate has an open vote',
  );
  expect(
    state.round?.phase !== 'preVote' || state.role === 'follower',
    'only a follower has an open pre-vote',
  );
  expect((state.round?.phase === 'preVote') === state.timers.preVote.armed, 'an open pre-vote has its timer');
  expect(
    !state.timers.resend.armed || (state.round ?? state.timeoutNow) !== null,
    'only a request is resent',
  );
  expect(state.commitIndex <= lastIndexOf(state.log), 'commitIndex is within the log');
  const snapshotIndex = state.snapshot?.position.index ?? state.log.base.index;
  expect(
    state.log.base.index <= snapshotIndex && snapshotIndex <= state.commitIndex,
    'the snapshot covers the compacted entries, and only committed ones',
  );
  for (const { matchIndex, nextIndex } of state.leadership?.peers ?? [])
    expect(
      matchIndex < nextIndex && nextIndex <= lastIndexOf(state.log) + 1,
      'matchIndex < nextIndex <= last index + 1',
    );
  expect(
    state.timeoutMs >= state.options.electionTimeoutMs && state.timeoutMs <= longestTimeout(state.options),
    'the election timeout is within its bounds',
  );
  expect(!state.hardStateDirty, 'no turn ends with an unwritten term or vote');
  expect(
    state.leaderId === null || state.termLeader === state.leaderId,
    'the followed leader leads the current term',
  );
  expect(
    state.leadership?.isChanging !== false || isMembershipFinal(state, state.leadership),
    'a leader with unfinished membership work has `isChanging` set',
  );
  return broken;
}

/** What `isChanging: false` caches. `step` then skips `advanceChange`, so a stale value would stop a change for good. */
function isMembershipFinal({ id, log, commitIndex }: RaftState, { change, peers }: Leadership): boolean {
  const { configuration, position } = configurationInForce(log);
  const isCommitted = position.index <= commitIndex && configuration.oldVoters === null;
  const hasRemovedPeer = peers.some((peer) => peer.removedUntilMs !== null);
  return change === null && isCommitted && isVoter(configuration, id) && !hasRemovedPeer;
}
