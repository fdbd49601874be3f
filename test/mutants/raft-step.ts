/** Mutants of `step` and the helpers that all of its handlers share. */
import type { MutantsByFile } from './mutant.js';

export const raftStep: MutantsByFile = {
  'raft/step.ts': [
    ['§6.4: a new leader serves reads at once', 'leadership?.ready', 'leadership'],
    ['takes messages of another group', 'message.group !== state.group', 'false'],
    ['takes messages addressed to another node', 'message.to !== state.id || message', 'message'],
    ['takes messages of its own', ' || message.from === state.id', ''],
    [
      'adopts a term that no group can have reached',
      'message.term > state.currentTerm + maxMissedTerms',
      'false',
    ],
    ['refuses a node that missed many elections', 'maxMissedTerms = 2 ** 32', 'maxMissedTerms = 2 ** 20'],
    [
      'a node replies however long its disk hangs',
      '  if (writingMs >= heartbeatWhileWritingLimitMs(state, time)) return null;\n',
      '',
    ],
    ['a leader with a slow disk has no room for replies', 'writingMs >= state.timeoutMs &&', 'false &&'],
    ['an outdated heartbeat leaves during a write', '&& isDue(state, input) && send', '&& send'],
    ['an outdated expiry fires', 'timer.armed && timer.generation === input.generation', 'timer.armed'],
    ['a cleared timer fires', 'timer.armed && timer', 'timer'],
    [
      'takes part after a failed write',
      'if (state.participating) {',
      "if (input.type !== 'propose' && input.type !== 'transfer') {",
    ],
    ['a life may start twice', "state.started !== (input.type === 'start')", 'true'],
    [
      'a failed write is not reported',
      "      observe(turn, { type: 'storeFailed', error: input.error });\n",
      '',
    ],
    [
      'an adopted term that nothing shows is not written',
      'if (state.hardStateDirty) persistHardState(turn);',
      '',
    ],
    [
      'identity rule 3: a message for another store is handled',
      'if (!isSameStore(message.toStore, state.storeName))',
      'if (false)',
    ],
    [
      'identity rule 3: a message for another store is handled during a write',
      '!isSameStore(input.message.toStore, state.storeName)',
      'false',
    ],
  ],
  'raft/turn.ts': [
    ['heartbeats wait for a write that keeps the term', 'keepsTerm: true,', ''],
    ['pitfall 5: sends, then writes', 'if (state.hardStateDirty) persistHardState(turn);', ''],
    ['pitfall 5: writes term and vote again and again', '  state.hardStateDirty = false;\n', ''],
    ['pitfall 5: writes no vote', '? { currentTerm, votedFor }', '? { currentTerm, votedFor: null }'],
    ['writes neither term nor vote', 'state.hardStateDirty ? ', 'false ? '],
    [
      're-arming leaves the earlier expiry valid',
      'armed = true;\n  timerState.generation += 1;',
      'armed = true;',
    ],
    ['pitfall 1: deadlines on the wall clock', "(clock === 'now' ? nowMs : runningMs)", 'nowMs'],
    ['voteTimeoutMs is not read', 'state.options.voteTimeoutMs ?? ', ''],
    ['pitfall 13: no jitter', 'minMs, state.options.electionJitterMs', 'minMs, 0'],
    ['no election waits for slow disks', 'state.timeoutMs, quorumWriteTimeoutMs(state)', 'state.timeoutMs'],
    [
      'rule retryWait is not read',
      'if (!state.options.rules.retryWait) return drawElectionTimeout(state);',
      '',
    ],
    ['every failure raises the wait', 'if (raise) state', 'state'],
    [
      '§4.2.2 a removed node leaves before its removal is committed',
      ' || position.index <= commitIndex',
      ' || true',
    ],
    ['a node that is no voter has an election timer', 'if (isVotingMember(turn.state))', 'if (true)'],
    [
      'identity rule 1: a new store campaigns as its predecessor',
      ' || !matchesStore(decisive.configuration, id, storeName)',
      '',
    ],
    [
      'identity rule 1: a store campaigns after its name was given away',
      '!matchesStore(newest, id, storeName)',
      'false',
    ],
    ['identity rule 3: messages name no store', 'if (toStore !== undefined)', 'if (false)'],
  ],
  'raft/messages.ts': [
    ['pitfall 12: heartbeats queue behind bulk', 'message.entries.length === 0', 'false'],
    ['pitfall 12: replies to heartbeats queue behind bulk', 'message.entryCount === 0', 'false'],
    ['bulk overtakes', 'message.entries.length === 0', 'true'],
  ],
};
