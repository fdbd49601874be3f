import test from 'ava';
import { maxDurationMs } from '../../../../src/base/limits.js';
import * as fc from 'fast-check';
import { parseMessage } from '../../../../src/runtime/actor/transport/parse-message.js';
import { flattenEntries, flattenMessage } from '../../../../src/base/flat-entries.js';
import { asNodeId, asTerm } from '../../../../src/raft/brands.js';
import type { Entry } from '../../../../src/raft/log.js';
import type { Message } from '../../../../src/raft/messages.js';
import { baseAt, command } from '../../storage/stores.js';
import { append, appendReply, heartbeat, timeoutNow, voteReply, voteRequest } from '../messages.js';
import { seeded } from '../../../support/seeded.js';

const peers = new Set(['n2', 'n3']);

/** A vote request from the target of a leadership transfer. */
const standing = voteRequest({
  term: asTerm(2),
  token: { leaderId: asNodeId('n3'), term: asTerm(1), counter: 1 },
});

const probes = (['probe', 'probeReply'] as const).map((type): Message => {
  const { group, from, to, incarnation, term } = heartbeat();
  return { type, group, from, to, incarnation, term, probedMs: 12.5 };
});
const surveying = heartbeat({ longLinks: { quorumMs: 80.5 }, survey: [asNodeId('n3')] });

const wellFormed: readonly Message[] = [
  voteRequest(),
  standing,
  timeoutNow(),
  { ...voteRequest(), type: 'preVoteRequest' },
  voteReply(),
  { ...voteReply(), type: 'preVoteReply' },
  voteReply({ granted: false, reason: 'leaseLive' }),
  voteReply({ granted: false, reason: 'staleLog' }),
  heartbeat(),
  append(3),
  appendReply(),
  appendReply({ success: false, hint: { term: null, index: command(4, 1).index } }),
  appendReply({ success: false }),
  heartbeat({ electionTimeoutMs: 17.5 }),
  ...probes,
  surveying,
  heartbeat({ survey: [] }),
  appendReply({ roundTrips: [] }),
  appendReply({ roundTrips: [[asNodeId('n3'), 0]] }),
  appendReply({
    report: { electionTimeoutMs: 30, heard: { gapMs: 12.5, ageMs: 0 }, answered: { gapMs: 0, ageMs: 0 } },
  }),
];

const reporting = appendReply({
  report: { electionTimeoutMs: 30, heard: { gapMs: 1, ageMs: 1 }, answered: { gapMs: 1, ageMs: 1 } },
});

/** A copy of the message with the field at `path` replaced. */
function changed(message: Message, path: string, value: unknown): unknown {
  const [name = '', ...rest] = path.split('.');
  const fields: Record<string, unknown> = { ...message };
  fields[name] = rest.length === 0 ? value : changed(fields[name] as Message, rest.join('.'), value);
  return fields;
}

function reasonOf(value: unknown): string {
  const parsed = parseMessage(value, peers);
  return 'reason' in parsed ? parsed.reason : 'accepted';
}

function detailOf(value: unknown): string {
  const parsed = parseMessage(value, peers);
  return 'detail' in parsed ? parsed.detail : '';
}

test('the detail of a rejection names the field, the expectation and the content of an object', (t) => {
  t.is(
    detailOf({ ...heartbeat(), prevLog: { term: 0, index: 3 } }),
    'Expected `prevLog` of appendEntries to be a log position with `term` and `index`, got {"term": 0, "index": 3}',
  );
  t.is(detailOf({ ...heartbeat(), to: null }), 'Expected `to` of appendEntries to be a string, got null');
  t.is(detailOf(['a secret']), 'Expected a message to be an object, got a list of length 1');
  t.regex(detailOf({ ...heartbeat(), entries: ['a secret'] }), /`entries` .* got a list of length 1$/u);
});

test('the detail of a rejection is one short line of plain text, whatever the value', (t) => {
  const cyclic: Record<string, unknown> = { toString: 1, ['\n\u009b2J'.repeat(1000)]: 10n ** 1000n };
  cyclic['self'] = cyclic;
  for (const to of [cyclic, 10n ** 1000n, new Uint8Array(100_000), Object.create(null)])
    t.regex(
      detailOf({ ...heartbeat(), to }),
      /^Expected `to` of appendEntries to be a string, got \P{Cc}{1,100}$/u,
    );
});

test('every kind of message passes as it was sent', (t) => {
  for (const message of wellFormed) t.deepEqual(parseMessage(flattenMessage(message), peers), { message });
});

test('each field of each kind of message is checked, and the wrong one is named', (t) => {
  const { group, from, to, incarnation, term } = heartbeat();
  const envelope = { group, from, to, incarnation, term };
  const snapshot = { ...baseAt(1, 1), bytes: 1 };
  const messages = [
    ...wellFormed.map(flattenMessage),
    appendReply({ writeMs: 1, backlogMs: 1, promiseMs: 1, isWilling: true, isHalted: true }),
    { ...timeoutNow(), isProvisional: true },
    { ...heartbeat(), outcomes: { asked: null, told: null } },
    { ...envelope, type: 'snapshotPart', snapshot, offset: 0, data: new Uint8Array(1) },
    {
      ...envelope,
      type: 'snapshotPartReply',
      position: snapshot.position,
      receivedBytes: 0,
      installed: false,
    },
  ];
  for (const message of messages) {
    t.is(reasonOf(message), 'accepted');
    // A clock may be negative, so -1 is a valid `probedMs`.
    const unchecked = new Set([
      'type',
      'from',
      'probedMs',
      ...(message.type === 'preVoteRequest' ? ['token'] : []),
    ]);
    for (const field of Object.keys(message).filter((name) => !unchecked.has(name))) {
      const wrong = { ...message, [field]: -1 };
      t.is(reasonOf(wrong), 'malformed');
      t.regex(
        detailOf(wrong),
        new RegExp(`^Expected \`${field}\` of ${message.type} to be .+, got -1$`, 'u'),
      );
    }
  }
});

test('a message without a sender, from a non-member or from the node itself is rejected as from an unknown sender', (t) => {
  for (const from of [undefined, null, 7, 'n1', 'n9', '']) {
    t.is(reasonOf({ ...heartbeat(), from }), 'unknownSender');
  }
});

test('a message of an unknown type is rejected as such', (t) => {
  for (const type of [undefined, 'gossip', 'toString', '__proto__', 3]) {
    t.is(reasonOf({ ...heartbeat(), type }), 'unknownType');
  }
});

test('a value that is not a plain object is malformed', (t) => {
  for (const value of [undefined, null, 1, 'x', [], new Map(), new Date(), heartbeat]) {
    t.is(reasonOf(value), 'malformed');
  }
});

const noCount = [-1, 1.5, Number.NaN, Number.POSITIVE_INFINITY, 2 ** 53, '1', null, undefined, 1n];

test('terms, indexes and incarnations are integers from 0 or 1 on', (t) => {
  const counts: readonly (readonly [Message, ...string[]])[] = [
    [
      voteRequest(),
      'term',
      'incarnation',
      'round.incarnation',
      'round.counter',
      'lastLog.term',
      'lastLog.index',
    ],
    [standing, 'token.term', 'token.counter'],
    [timeoutNow(), 'term', 'counter', 'incarnation'],
    [voteReply(), 'term', 'requestTerm', 'incarnation', 'round.incarnation', 'round.counter'],
    [heartbeat(), 'term', 'prevLog.term', 'prevLog.index', 'leaderCommit'],
    [append(1), 'entries'],
    [appendReply(), 'term', 'requestTerm', 'prevLogIndex', 'entryCount'],
  ];
  for (const [message, ...paths] of counts) {
    for (const path of paths) {
      for (const value of noCount)
        t.is(reasonOf(changed(message, path, value)), 'malformed', `${path}: ${value}`);
    }
  }
});

test('missing, mistyped or mutually inconsistent fields are malformed', (t) => {
  const wrong: readonly unknown[] = [
    changed(heartbeat(), 'group', 1),
    changed(heartbeat(), 'to', null),
    changed(heartbeat(), 'sent', { nowMs: 1 }),
    changed(heartbeat(), 'sent.nowMs', Number.NaN),
    changed(heartbeat(), 'entries', 'none'),
    changed(heartbeat(), 'successorWaitMs', undefined),
    changed(heartbeat(), 'successorWaitMs', -1),
    // This would let the sender keep a follower from campaigning for any length of time.
    changed(heartbeat(), 'successorWaitMs', maxDurationMs + 1),
    changed(heartbeat(), 'electionTimeoutMs', undefined),
    changed(heartbeat(), 'electionTimeoutMs', 0),
    changed(heartbeat(), 'electionTimeoutMs', '15'),
    changed(heartbeat(), 'electionTimeoutMs', Number.POSITIVE_INFINITY),
    changed(heartbeat(), 'electionTimeoutMs', maxDurationMs + 1),
    changed(heartbeat(), 'prevLog', { term: 0, index: 3 }),
    changed(heartbeat(), 'prevLog', { term: 3, index: 0 }),
    changed(voteRequest(), 'term', 0),
    changed(voteRequest(), 'token', undefined),
    changed(standing, 'token.leaderId', 3),
    // This token would bypass the lease of a leader in the very term that is requested.
    changed(standing, 'token.term', 2),
    changed(voteReply(), 'granted', 'yes'),
    changed(voteReply(), 'reason', 'staleLog'),
    voteReply({ granted: false, reason: null }),
    { ...voteReply({ granted: false }), reason: 'mood' },
    changed(appendReply(), 'success', 1),
    appendReply({ success: true, hint: { term: null, index: command(1, 1).index } }),
    changed(appendReply({ success: false }), 'hint', { term: 0, index: 1 }),
    changed(appendReply({ success: false }), 'hint', { term: null, index: 0 }),
    changed(appendReply(), 'report', undefined),
    changed(reporting, 'report.electionTimeoutMs', null),
    changed(reporting, 'report.electionTimeoutMs', -1),
    changed(reporting, 'report.heard', null),
    changed(reporting, 'report.heard.gapMs', -1),
    changed(reporting, 'report.heard.ageMs', Number.NaN),
    changed(reporting, 'report.answered.gapMs', '1'),
    changed(reporting, 'report.answered.ageMs', undefined),
  ];
  for (const value of wrong) t.is(reasonOf(value), 'malformed', JSON.stringify(value));
});

const after = (entries: readonly Entry[]): unknown => ({
  ...heartbeat({
    prevLog: { term: command(4, 2).term, index: command(4, 2).index },
    term: command(4, 3).term,
  }),
  entries: flattenEntries(entries),
});

test('entries must follow the previous position without a gap, with terms that never decrease or exceed the leader’s', (t) => {
  t.is(reasonOf(after([command(5, 2), command(6, 3)])), 'accepted');
  for (const entries of [
    [command(4, 2)],
    [command(6, 2)],
    [command(5, 2), command(7, 2)],
    [command(5, 1)],
    [command(5, 3), command(6, 2)],
    [command(5, 4)],
  ]) {
    t.is(reasonOf(after(entries)), 'malformed');
  }
  t.is(reasonOf({ ...heartbeat(), entries: [null] }), 'malformed');
});

const carrying = (payload: unknown): unknown => ({
  ...heartbeat(),
  entries: [1, 1, payload, 0, 0, 0],
});

const configuration = (changes: object): unknown => ({
  type: 'configuration',
  configuration: { voters: ['n1', 'n2'], oldVoters: null, learners: [], ...changes },
});

test('payloads are commands as text, with or without a ticket, sessions, or configurations that name each node once', (t) => {
  const ticket = { session: 1, number: 2, unanswered: 1 };
  t.is(reasonOf(carrying({ type: 'command', json: '[1]' })), 'accepted');
  t.is(reasonOf(carrying({ type: 'command', json: '[1]', ticket })), 'accepted');
  t.is(reasonOf(carrying({ type: 'session', limit: 10 })), 'accepted');
  t.is(reasonOf(carrying(configuration({}))), 'accepted');
  t.is(reasonOf(carrying(configuration({ oldVoters: ['n3'], learners: ['n4'] }))), 'accepted');

  for (const payload of [
    null,
    { type: 'noop' },
    { type: 'command', json: [1] },
    { type: 'command', json: '1', ticket: null },
    { type: 'command', json: '1', ticket: { ...ticket, session: '1' } },
    { type: 'command', json: '1', ticket: { ...ticket, number: -1 } },
    { type: 'command', json: '1', ticket: { session: 1, number: 1 } },
    { type: 'session' },
    configuration({ voters: 'n1' }),
    configuration({ voters: ['n1', 'n1'] }),
    configuration({ voters: [1] }),
    configuration({ oldVoters: undefined }),
    configuration({ learners: null }),
  ]) {
    t.is(reasonOf(carrying(payload)), 'malformed');
  }
});

test('no input value makes the parser throw', async (t) => {
  const anything = fc.anything({ withBigInt: true, withDate: true, withMap: true, withSparseArray: true });
  const spoilt = fc
    .tuple(
      fc.constantFrom(...wellFormed),
      fc.dictionary(fc.string(), anything),
      fc.nat({ max: 20 }),
      anything,
    )
    .map(([message, extra, at, value]) => {
      const names = Object.keys(message);
      return { ...message, ...extra, [names[at % names.length] ?? '']: value };
    });
  await fc.assert(
    fc.property(fc.oneof(anything, spoilt), (value) => {
      t.notThrows(() => parseMessage(value, peers));
    }),
    seeded(500),
  );
});

test('measurements of links are finite, and those that delay a campaign are within the timer limit', (t) => {
  const noTime = [Number.NaN, Infinity, '1', null];
  const noWait = [...noTime, undefined, -1, maxDurationMs + 1];
  for (const [message, path, values] of [
    ...probes.map((probe) => [probe, 'probedMs', [...noTime, undefined]] as const),
    [surveying, 'longLinks', [null, []]],
    [surveying, 'longLinks.quorumMs', noWait],
    [
      heartbeat({ outcomes: { asked: null, told: [1, 2, 0], values: 3 } }),
      'outcomes.values',
      [undefined, 0.5],
    ],
    [surveying, 'survey', [null, 'n3', [3]]],
    [appendReply(), 'roundTrips', [null, {}, ['n3', 1], [[3, 1]], ...noWait.map((ms) => [['n3', ms]])]],
  ] as const) {
    for (const value of values)
      t.is(reasonOf(changed(message, path, value)), 'malformed', `${path}: ${value}`);
  }
});
