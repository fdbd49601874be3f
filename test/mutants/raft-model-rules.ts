/** Mutants of the rules that model other implementations: `npm run mutations -- 'model '`. */
import type { MutantsByFile } from './mutant.js';

export const raftModelRules: MutantsByFile = {
  'raft/election.ts': [
    [
      'model timer: the stall grace cuts a period short',
      'isTimerRepeating(state) ? repeatWhileHeard(turn) : deferAfterOwnStall(turn)',
      'deferAfterOwnStall(turn) || (isTimerRepeating(state) && repeatWhileHeard(turn))',
    ],
    ['model timer: a waiting heartbeat restarts it', 'if (!isTimerRepeating(state))', 'if (true)'],
    [
      'model timer: its period is reported as the timeout',
      'timeoutMs: isTimerRepeating(state)',
      'timeoutMs: false',
    ],
    ['model retry: a backoff follows a pre-vote', 'if (turn.state.options.rules.preVoteRetry)', 'if (false)'],
    ['model retry: adaptive rounds never grow', 'turn.state.failedRounds += 1;', ''],
    ['model retry: a candidate skips the pre-vote', '!preVote || !preVoteRetry', 'true'],
    ['model retry: it acts without preVote', '!preVote || !preVoteRetry', '!preVoteRetry'],
    [
      'model retry: no pre-vote follows a lost vote',
      'null) {\n    campaignAgain(turn);',
      'null) {\n    becomeCandidate(turn);',
    ],
    [
      'model retry: no pre-vote follows a split vote',
      '0);\n    campaignAgain(turn);',
      '0);\n    becomeCandidate(turn);',
    ],
  ],
  'raft/extensions/disks.ts': [
    ['model retry: a vote waits for a slow voter', 'state.options.rules.preVoteRetry', 'false'],
    ['model disk: a paused leader sends heartbeats', 'if (pauseWhileWriting)', 'if (false)'],
    ['model disk: a hung disk stops the heartbeats', 'if (heartbeatsIgnoreDisk)', 'if (false)'],
  ],
  'raft/extensions/failure-detection.ts': [
    ['model timer: it ignores a recent heartbeat', 'isHeard = leftMs > clockGrainMs ||', 'isHeard ='],
    ['model timer: it ignores an own stall', ' || stallGraceLeftMs(turn, state.timeoutMs) > 0', ''],
    [
      'model timer: a period starts at the heartbeat',
      'resetElectionTimer(turn, time.nowMs)',
      'resetElectionTimer(turn, heardAtMs(state))',
    ],
    ['model timer: it repeats without a leader', ' && leaderId !== null', ''],
  ],
  'raft/extensions/fitness.ts': [
    [
      'model check: a leader judges itself',
      '!hasFullQuorumCheck(state.options)',
      '!state.options.rules.quorumCheck',
    ],
  ],
  'raft/extensions/follower-lease.ts': [
    ['model lease: it ends after T', ' || isLeaseHeldByTimer(state)', ''],
    ['model lease: a learner never forgets its leader', ' && timers.election.armed', ''],
    ['model lease: a token does not release it', ' && !wasDropped', ''],
    ['model lease: it holds without a leader', 'leaderId !== null && ', ''],
    ['model lease: it acts without lease', ' || !options.rules.lease)', ')'],
    ['model check: a leader refuses clients', ' || state.options.rules.plainQuorumCheck', ''],
  ],
  'raft/extensions/gaps.ts': [
    [
      'model check: a partition passes for a stall',
      '!isLeaderActive(state, time)',
      '!(state.options.rules.plainQuorumCheck || isLeaderActive(state, time))',
    ],
  ],
  'raft/extensions/plain-quorum-check.ts': [
    ['model check: it ignores the patience', 'state.options.quorumPatience * ', ''],
    ['model check: it ignores the interval', 'quorumCheckMs === 0', 'true'],
    [
      'model check: a rising timeout shortens the patience',
      'state.options.quorumPatience * state.timeoutMs',
      'state.options.electionTimeoutMs + (state.options.quorumPatience - 1) * state.timeoutMs',
    ],
  ],
  'raft/extensions/unfit-events.ts': [
    [
      'model disk: an endless wait is reported as a longer one',
      'state.options.rules.heartbeatsIgnoreDisk',
      'false',
    ],
  ],
  'raft/replication/follower.ts': [
    ['model timer: every heartbeat restarts it', 'wasFollowing && ', 'false && '],
    [
      'model timer: a wait of the election outlasts it',
      'wasFollowing && ',
      'state.timers.election.armed && ',
    ],
  ],
  'raft/replication/leader.ts': [
    ['model check: the full check runs', 'if (state.options.rules.plainQuorumCheck)', 'if (false)'],
    [
      'model check: a reply counts from its request',
      'peer.lastReply = time',
      'peer.lastReply = message.sent',
    ],
    ['model check: it passes at the deadline', '< patienceEndMs(turn)', '<= patienceEndMs(turn)'],
  ],
  'raft/roles.ts': [
    [
      'model check: the first one comes after T',
      'hasFullQuorumCheck(state.options)',
      'state.options.rules.quorumCheck',
    ],
  ],
  'raft/votes.ts': [
    ['model lease: a refusal reports its end', ' && !isLeaseHeldByTimer(state)', ''],
    ['model retry: a pre-vote prompts a heartbeat', 'state.options.rules.preVoteRetry', 'false'],
    ['model check: a leader yields between two checks', '(quorumCheck && plainQuorumCheck)', 'false'],
    ['model check: it acts without quorumCheck', '(quorumCheck && plainQuorumCheck)', 'plainQuorumCheck'],
  ],
};
