/** No message that passes validation makes the core throw, even a fabricated one. */
import assert from 'node:assert/strict';
import test from 'ava';
import * as fc from 'fast-check';
import { parseMessage } from '../../../../src/runtime/actor/transport/parse-message.js';
import { maxDurationMs } from '../../../../src/base/limits.js';
import { asNodeId } from '../../../../src/raft/brands.js';
import type { Input, TimerName } from '../../../../src/raft/inputs.js';
import { brokenInvariants } from '../../../../src/checks/oracles/node-invariants.js';
import {
  standardRules,
  vanillaRules,
  type AdaptiveTimeout,
  type Rules,
} from '../../../../src/raft/options.js';
import { createState } from '../../../../src/raft/state.js';
import { step } from '../../../../src/raft/step.js';
import { maxCount } from '../../../../src/base/guards.js';
import { nothing } from '../../storage/stores.js';
import { slow } from '../harness.js';
import { seedCount, seeded } from '../../../support/seeded.js';

const ids = ['n1', 'n2', 'n3'];
const peers = new Set(['n2', 'n3']);

// Small numbers, so that terms, indexes and rounds often match the node's.
const count = fc.nat({ max: 6 });
const some = fc.integer({ min: 1, max: 6 });
/**
 * Occasionally the highest term that validation accepts. A node that adopted it could never campaign again.
 */
const orHighest = (usual: fc.Arbitrary<number>): fc.Arbitrary<number> =>
  fc.oneof({ weight: 9, arbitrary: usual }, { weight: 1, arbitrary: fc.constant(maxCount) });
const finite = fc.double({ noNaN: true, noDefaultInfinity: true });
const envelope = {
  group: fc.constant('group'),
  from: fc.constantFrom(...peers),
  to: fc.constant('n1'),
  incarnation: some,
};
const span = fc.double({ noNaN: true, noDefaultInfinity: true, min: 0 });
const positive = fc.double({ noNaN: true, min: 0.001, max: maxDurationMs });
const gap = fc.record({ gapMs: span, ageMs: span });
const round = fc.record({ incarnation: some, counter: count });
const sent = fc.record({ nowMs: finite, runningMs: finite });
const position = fc
  .tuple(count, count)
  .map(([term, index]) => (term === 0 || index === 0 ? { term: 0, index: 0 } : { term, index }));

const request = fc.record({
  ...envelope,
  type: fc.constantFrom('preVoteRequest', 'voteRequest'),
  term: orHighest(some),
  round,
  lastLog: position,
});

const refusal = fc.constantFrom('notInConfiguration', 'staleTerm', 'leaderActive', 'leaseLive', 'staleLog');
const reply = fc
  .record({
    ...envelope,
    type: fc.constantFrom('preVoteReply', 'voteReply'),
    term: orHighest(count),
    requestTerm: some,
    round,
    granted: fc.boolean(),
    reason: refusal,
  })
  .map(({ reason, ...rest }) => ({ ...rest, reason: rest.granted ? null : reason }));

const payload = fc.oneof(
  fc.record({ type: fc.constant('command'), json: fc.json() }),
  fc.record({
    type: fc.constant('command'),
    json: fc.json(),
    ticket: fc.record({ session: fc.nat(), number: fc.nat(), unanswered: fc.nat() }),
  }),
  fc.record({ type: fc.constant('session'), limit: fc.nat() }),
  fc.record({
    type: fc.constant('configuration'),
    configuration: fc.record({
      voters: fc.subarray([...ids, 'n9', '__proto__']),
      oldVoters: fc.option(fc.subarray(ids)),
      learners: fc.subarray(ids),
    }),
  }),
);
const append = fc
  .record({
    ...envelope,
    type: fc.constant('appendEntries'),
    term: orHighest(some),
    prevLog: position,
    payloads: fc.array(payload, { maxLength: 3 }),
    leaderCommit: count,
    successorWaitMs: fc.option(fc.nat(100), { nil: null }),
    electionTimeoutMs: fc.option(positive, { nil: null }),
    sent,
  })
  // Most heartbeats match any log. One that does not makes the node leave the group, so later messages would
  // go untested.
  .map(({ prevLog, ...rest }) => ({
    ...rest,
    prevLog: rest.payloads.length > 0 || rest.leaderCommit === 0 ? prevLog : { term: 0, index: 0 },
  }))
  .map(({ payloads, ...rest }) => ({
    ...rest,
    entries: payloads.flatMap((content, at) => {
      const term = Math.max(1, rest.prevLog.term, Math.min(rest.term, rest.prevLog.term + at));
      return [rest.prevLog.index + at + 1, term, content, 0, 0, 0];
    }),
  }));

const appendReply = fc
  .record({
    ...envelope,
    type: fc.constant('appendEntriesReply'),
    term: orHighest(count),
    requestTerm: some,
    prevLogIndex: count,
    entryCount: count,
    sent,
    success: fc.boolean(),
    hint: fc.option(fc.record({ term: fc.option(some), index: some })),
    report: fc.option(fc.record({ electionTimeoutMs: positive, heard: gap, answered: gap })),
  })
  .map((message) => ({ ...message, hint: message.success ? null : message.hint }));

const timers: readonly TimerName[] = ['election', 'preVote', 'vote', 'heartbeat', 'quorumCheck'];
const happenings = fc.oneof(
  { weight: 4, arbitrary: fc.record({ message: fc.oneof(request, reply, append, appendReply) }) },
  fc.record({ timer: fc.constantFrom(...timers) }),
);

/**
 * A leader that overwrites committed entries is the one violation that no parser can detect, and it must stop
 * the node.
 */
const committedTakenBack = /truncates at/u;

const bounds: AdaptiveTimeout = { minMs: 150, maxMs: 600, holdMs: 500, halfLifeMs: 50 };

for (const [profile, rules, adaptiveTimeout] of [
  ['standard', standardRules, null],
  ['vanilla', vanillaRules, null],
  ['standard, T adapts', standardRules, bounds],
] as const) {
  test(`no message that is well-formed makes the core throw (${profile})`, async (t) => {
    let accepted = 0;
    await fc.assert(
      fc.property(fc.array(happenings, { minLength: 20, maxLength: 40 }), (drawn) => {
        accepted += runThrough({ rules, adaptiveTimeout }, drawn);
      }),
      seeded(400),
    );
    t.true(accepted > 7.5 * seedCount(400));
  });
}

/** Returns how many messages the core received while it was still participating. */
function runThrough(
  options: { readonly rules: Rules; readonly adaptiveTimeout: AdaptiveTimeout | null },
  drawn: readonly ({ message: unknown } | { timer: TimerName })[],
): number {
  const state = createState({
    id: asNodeId('n1'),
    group: 'group',
    incarnation: 1,
    options: { ...slow, electionTimeoutMs: 150, electionJitterMs: 150, heartbeatMs: 30, ...options },
    configuration: { voters: ids.map(asNodeId), oldVoters: null, learners: [] },
    seed: 1,
    ...nothing,
  });
  let nowMs = 1000;
  let id = 1;
  let accepted = 0;
  const time = (): { nowMs: number; runningMs: number } => ({ nowMs, runningMs: nowMs });
  step(state, { type: 'start', id }, time());
  for (const happening of drawn) {
    nowMs += 40;
    id += 1;
    let input: Input;
    if ('timer' in happening) {
      const { generation, deadlineMs } = state.timers[happening.timer];
      nowMs = Math.max(nowMs, deadlineMs);
      input = { type: 'timer', id, timer: happening.timer, generation, waitingContact: null };
    } else {
      const parsed = parseMessage(happening.message, peers);
      if (!('message' in parsed)) continue;
      if (state.participating) accepted += 1;
      input = { type: 'message', id, message: parsed.message, arrived: time() };
    }
    try {
      step(state, input, time());
      assert.deepEqual(brokenInvariants(state), []);
      assert.ok(state.currentTerm < maxCount, 'no term is left to stand for');
    } catch (error) {
      if (committedTakenBack.test(String(error))) return accepted;
      throw error;
    }
  }
  return accepted;
}
