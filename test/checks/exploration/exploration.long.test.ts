import test from 'ava';
import type { Effect } from '../../../src/raft/effects.js';
import type { Input } from '../../../src/raft/inputs.js';
import { designNames } from '../../../src/base/options/designs.js';
import type { RaftState } from '../../../src/raft/state.js';
import { step } from '../../../src/raft/step.js';
import type { Time } from '../../../src/raft/time.js';
import { exploreInParts, type ExplorationResult } from '../../../src/checks/exploration/explore.js';
import { TupleSet } from '../../../src/checks/exploration/tuple-set.js';

function explore(...given: Parameters<typeof exploreInParts>): ExplorationResult {
  const parts = exploreInParts(...given);
  for (;;) {
    const part = parts.next(false);
    if (part.done === true) return part.value;
  }
}

test('a tuple set numbers each distinct tuple once, in insertion order', (t) => {
  const set = new TupleSet();
  const tuples = Array.from({ length: 50_000 }, (_, at) =>
    Array.from({ length: 1 + (at % 7) }, (__, k) => at * 31 + k),
  );
  const numbers = tuples.map((_, at) => at);
  t.deepEqual(
    tuples.map((tuple) => set.add(tuple)),
    numbers,
  );
  t.deepEqual(
    tuples.map((tuple) => set.add(tuple)),
    numbers,
  );
  t.is(set.size, tuples.length);
  t.deepEqual(set.get(12_345), tuples[12_345]);
});

for (const design of designNames) {
  test(`the first 30,000 states of a fresh group of three are safe (${design})`, (t) => {
    const result = explore({ design, maxStates: 30_000 });
    t.is(result.violation, null);
    t.true(result.states >= 30_000);
    t.false(result.exhausted);
  });

  test(`the first 30,000 states from a settled leader are safe (${design})`, (t) => {
    const result = explore({ design, from: 'settled', maxInFlight: 2, maxStates: 30_000 });
    t.is(result.violation, null);
    t.true(result.reached.term >= 2);
    t.true(result.reached.committed >= 2, 'the leader has committed, and so do others');
  });
}

test('the first 30,000 states are safe with an adaptive T, from a fresh group and from a settled leader', (t) => {
  for (const from of ['fresh', 'settled'] as const) {
    const result = explore({ from, maxInFlight: 2, maxStates: 30_000, adaptive: true });
    t.is(result.violation, null);
    const fixed = explore({ from, maxInFlight: 2, maxStates: 30_000 });
    t.true(result.local.states > fixed.local.states, 'a node is also what T it has');
  }
});

test('§3.10 the first 50,000 states from a settled leader that may transfer leadership once are safe', (t) => {
  const bounds = {
    from: 'settled',
    maxTerm: 2,
    maxInFlight: 2,
    crashes: 0,
    proposals: 1,
    maxStates: 50_000,
  } as const;
  const result = explore({ ...bounds, transfers: 1 });
  t.is(result.violation, null);
  t.true(result.local.messages > explore(bounds).local.messages, 'votes have tokens, too');
});

/**
 * The change keeps one of three voters. That voter is a quorum of the new configuration, and the other two of
 * the old one.
 */
const changing = {
  from: 'settled',
  maxTerm: 2,
  maxInFlight: 2,
  proposals: 0,
  duplicates: 0,
  changes: 1,
} as const;

test('§4.3 the first 50,000 states from a settled leader that changes the voters, with a crash, are safe', (t) => {
  const result = explore({ ...changing, maxStates: 50_000 });
  t.is(result.violation, null);
  t.true(result.reached.committed >= 3, 'the new voter decides alone');
});

test('a small enough group is explored exhaustively', (t) => {
  const bounds = {
    nodes: 2,
    maxTerm: 1,
    maxInFlight: 1,
    crashes: 0,
    proposals: 0,
    duplicates: 0,
    maxLogLength: 1,
  };
  const result = explore(bounds);
  t.true(result.exhausted);
  t.is(result.violation, null);
  t.is(explore(bounds).states, result.states);
});

/** A core with one injected bug: `tamper` modifies the state after each step. */
function broken(tamper: (state: RaftState, input: Input) => void): typeof step {
  return (state: RaftState, input: Input, time: Time): Effect[] => {
    tamper(state, input);
    return step(state, input, time);
  };
}

test('§5.2 a vote lost in a restart is detected as two votes in one term, with a shortest trace', (t) => {
  const forgetful = broken((state, input) => {
    if (input.type === 'start') state.votedFor = null;
  });
  const bounds = { design: 'vanilla', maxTerm: 1, proposals: 0, duplicates: 0, maxStates: 100_000 } as const;
  const { violation } = explore(bounds, forgetful);
  t.is(violation?.rule, 'two votes in one term');
  // The trace: start, a campaign, a crash, and the restart that loses the vote.
  t.is(violation?.trace.length, 4);
  t.regex(violation?.trace.at(-1) ?? '', /^n\d restarts → two votes in one term$/);
  t.is(explore(bounds).violation, null);
});

test('§5.4.1 a vote for a candidate with an older log loses a committed entry', (t) => {
  const careless = broken((_state, input) => {
    if (input.type !== 'message' || input.message.type !== 'voteRequest') return;
    Object.assign(input.message, { lastLog: { term: 9, index: 9 } });
  });
  const bounds = {
    design: 'vanilla',
    from: 'settled',
    maxTerm: 2,
    maxInFlight: 2,
    proposals: 1,
    duplicates: 0,
  } as const;
  const { violation } = explore({ ...bounds, maxStates: 400_000 }, careless);
  t.regex(violation?.rule ?? '', /leader completeness/);
});

/** The step function of a core that changes voters without a joint configuration. */
function hasty(state: RaftState, input: Input, time: Time): Effect[] {
  const effects = step(state, input, time);
  for (const { payload } of state.log.entries)
    if (payload.type === 'configuration') Object.assign(payload.configuration, { oldVoters: null });
  return effects;
}

test('§4.3 without a joint configuration the old voters and the new one elect a leader each', (t) => {
  // The new voter commits a proposal alone, and the other two elect a leader that lacks it. Leases would make
  // the trace longer.
  const bounds = { ...changing, design: 'vanilla', crashes: 0, proposals: 1, maxStates: 20_000 } as const;
  t.is(explore(bounds, hasty).violation?.rule.split(':')[0], 'leader completeness');
  t.is(explore(bounds).violation, null);
});

/** The step function of a core that acts as if the rule were off. */
function ignoring(rule: string): typeof step {
  return (state, input, time) => {
    const { options } = state;
    Object.assign(state, { options: { ...options, rules: { ...options.rules, [rule]: false } } });
    const effects = step(state, input, time);
    Object.assign(state, { options });
    return effects;
  };
}

for (const [rule, expected] of [
  ['repeatingTimer', 'a heartbeat restarts a repeating timer'],
  ['leaseUntilTimeout', 'a vote granted while another leader holds the lease'],
  ['preVoteRetry', 'a pre-vote is not retried at once'],
  ['plainQuorumCheck', 'a leader steps down although no plain quorum check has failed'],
] as const) {
  test(`an exploration detects a core that ignores the rule ${rule}`, (t) => {
    t.is(
      explore({ design: 'hashicorp', from: 'settled', maxStates: 30_000 }, ignoring(rule)).violation?.rule,
      expected,
    );
  });
}

for (const design of ['sofajraft', 'hashicorp'] as const) {
  test(`an exploration of ${design} reaches each outcome of its timers`, (t) => {
    const seen = new Set<string>();
    explore({ design, from: 'settled', maxInFlight: 2, maxStates: 30_000 }, (state, input, time) => {
      const effects = step(state, input, time);
      if (input.type === 'timer') seen.add(`${input.timer} → ${state.round?.phase ?? state.role}`);
      return effects;
    });
    t.deepEqual([...seen].toSorted(), [
      'election → follower',
      'election → preVote',
      'heartbeat → leader',
      'preVote → preVote',
      'quorumCheck → follower',
      'quorumCheck → leader',
      'vote → preVote',
    ]);
  });
}
