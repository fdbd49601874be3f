/** Mutants of failure detection and timeouts. */
import type { MutantsByFile } from './mutant.js';

export const raftTimeouts: MutantsByFile = {
  'raft/random.ts': [
    [
      'pitfall 13: whole milliseconds',
      '((high * 0x400_0000 + low) / 0x20_0000_0000_0000) * width',
      'Math.floor((high / 0x800_0000) * width)',
    ],
    ['the seed’s upper half is ignored', 'Math.floor(seed / 0x1_0000_0000) >>> 0', '0'],
  ],
  'raft/time.ts': [
    ['the later of two is the last on one clock', 'Math.max(a.runningMs, b.runningMs)', 'b.runningMs'],
  ],
  'raft/extensions/peak.ts': [
    ['a peak is not held', 'nowMs - atMs - holdMs', 'nowMs - atMs'],
    [
      'a peak never fades',
      'if (gapMs === 0 || halvings <= 0) return gapMs;',
      'if (gapMs >= 0) return gapMs;',
    ],
    ['between two halvings nothing fades', ' * (1 - (halvings - whole) / 2)', ''],
    [
      'the higher peak wins, however faded',
      'return left > right ? a : b;',
      'return a.gapMs > b.gapMs ? a : b;',
    ],
    ['of equal peaks the earlier counts', 'a.atMs >= b.atMs ? a : b', 'a.atMs >= b.atMs ? b : a'],
  ],
  'raft/extensions/gaps.ts': [
    [
      'gaps of less than the floor bridges count',
      'timeoutFor(gapMs, heartbeatMs) > electionTimeoutMs',
      'gapMs > 0',
    ],
    ['a failure counts as a gap', 'gapMs < adaptiveTimeout.maxMs &&', 'true &&'],
    ['no margin', 'const margin = 3;', 'const margin = 1;'],
    ['an interval counts as a gap', 'heartbeatMs + margin * (gapMs - heartbeatMs)', 'margin * gapMs'],
    [
      'the leader’s own stalls are gaps of its quorum',
      'recordOwnQuorumGap(state, time.runningMs - sinceMs, time)',
      'recordOwnQuorumGap(state, time.nowMs - sinceMs, time)',
    ],
    [
      'a leader learns gaps from less than a quorum',
      "quorumContactMs(state, time, 'runningMs') <= sinceMs",
      'false',
    ],
    [
      'a deposed leader does not know for how long',
      "recordOwnQuorumGap(state, time.nowMs - quorumContactMs(state, time, 'nowMs'), time)",
      "recordOwnQuorumGap(state, time.runningMs - quorumContactMs(state, time, 'runningMs'), time)",
    ],
    ['a leader that was rightly deposed complains', ' || !isLeaderActive(state, time)', ''],
    ['late replies of another term count', ' || message.requestTerm !== openGap.term', ''],
    [
      'late replies to what was acknowledged before count',
      'message.sent.runningMs <= openGap.sinceMs || ',
      '',
    ],
    [
      'one late reply is a quorum',
      'isQuorum(configurationInForce(state.log).configuration, [state.id, ...replied])',
      'true',
    ],
    [
      'what a deposed leader tells does not count',
      'if (higher !== peak) return;',
      'if (from !== state.id) return;',
    ],
    ['a report begins anew with each reply', 'ageMs: Math.max(0, time.nowMs - peak.atMs)', 'ageMs: 0'],
    ['a told gap begins anew', 'time.nowMs - gap.ageMs }', 'time.nowMs }'],
    [
      'lease: a follower says the floor',
      'electionTimeoutMs: state.timeoutMs,',
      'electionTimeoutMs: state.options.electionTimeoutMs,',
    ],
  ],
  'raft/extensions/adaptive-timeout.ts': [
    [
      'a T of whatever length is taken',
      'Math.min(\n    options.adaptiveTimeout.maxMs,\n',
      'Math.max(\n    0,\n',
    ],
    [
      'a T below the floor is taken',
      'Math.max(options.electionTimeoutMs, message.electionTimeoutMs)',
      'message.electionTimeoutMs',
    ],
    [
      'an overtaken message takes T back',
      '  if (!isNewLeader && message.sent.nowMs < gaps.adoptedMs) return;\n',
      '',
    ],
    ['a new leader is judged by the clock of the last', '!isNewLeader && message.sent', 'message.sent'],
    ['nobody’s report is taken', '  peer.heard = {', '  const _heard = {'],
    ['a reported gap begins anew', 'time.nowMs - report.heard.ageMs', 'time.nowMs'],
    [
      'what a leader heard before it led is forgotten',
      'id === state.id ? state.gaps?.heard : findVoter',
      'findVoter',
    ],
    [
      'T grows in steps of any size',
      'Math.max(wantedMs, Math.ceil(fromMs * (1 + minChangeRatio)))',
      'wantedMs',
    ],
    ['T falls in steps of any size', 'wantedMs <= fromMs * (1 - minChangeRatio)', 'wantedMs < fromMs'],
    ['T stops short of the floor', 'wantedMs === minMs || ', ''],
    ['a new leader forgets the T it knows', 'Math.min(fromMs, Math.ceil(inheritedMs))', '0'],
    [
      'a new leader never forgets the T it knew',
      '{ ...adaptiveTimeout, holdMs: 0 }',
      '{ ...adaptiveTimeout, holdMs: 1e9 }',
    ],
    ['T falls below its floor', 'Math.max(minMs, askedMs,', 'Math.max(askedMs,'],
    ['T has no bound', 'Math.min(adaptiveTimeout.maxMs, Math.max', 'Math.max(0, Math.max'],
    [
      'a change is not told',
      "  observe(turn, { type: 'timeoutChanged'",
      "  if (false) observe(turn, { type: 'timeoutChanged'",
    ],
    [
      'the quorum check stays where the longer T put it',
      'if (armed && deadlineMs > time',
      'if (false && deadlineMs > time',
    ],
    ['a quorum check that is due is put off', 'armed && deadlineMs > time.runningMs + dueInMs', 'armed'],
    ['a raise is not told at once', 'return toMs > fromMs;', 'return false;'],
    [
      'the shorter of the two gaps is bridged',
      'if (heardMs > quorumMs) {',
      'if (heardMs > 0 && heardMs <= quorumMs) {',
    ],
  ],
  'raft/extensions/failure-detection.ts': [
    [
      'ranks are not read by who waits for a leader',
      'const delayMs = detectionTimeout(turn.state);',
      'const delayMs = turn.state.timeoutMs + turn.state.options.electionJitterMs;',
    ],
    [
      'pitfall 1: a silence is no shorter for a standstill',
      "nowMs), delayMs, 'now')",
      "nowMs), delayMs, 'running')",
    ],
    [
      'the silence counts on the running clock',
      'fromMs + delayMs',
      '(turn.state.contact?.runningMs ?? fromMs) + delayMs',
    ],
    [
      'the grace is longer than the timeout',
      'Math.min(timeoutMs, options.stallGraceMs)',
      'options.stallGraceMs',
    ],
    ['the grace is all of the timeout', 'Math.min(timeoutMs, options.stallGraceMs)', 'timeoutMs'],
    ['the grace counts while the node stands still', "delayMs, 'running')", "delayMs, 'now')"],
    ['the grace counts from now', 'turn.time.runningMs + leftMs', 'turn.time.runningMs + delayMs'],
    ['a grace forgets its timeout', "leftMs, delayMs, 'running'", "leftMs, 0, 'running'"],
  ],
};
