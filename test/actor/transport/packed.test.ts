import test from 'ava';
import { pack, unpack } from '../../../src/actor/transport/packed.js';
import { asLogIndex, asNodeId, asTerm } from '../../../src/raft/brands.js';
import type { Message } from '../../../src/raft/messages.js';
import { append, appendReply, heartbeat, voteRequest } from '../messages.js';

const common = { incarnation: 2, term: asTerm(9), sent: { nowMs: 3.5, runningMs: 2.5 } };
const position = { term: asTerm(4), index: asLogIndex(5) };

const n3 = asNodeId('n3');
const optional = {
  fromStore: 'a',
  toStore: 'b',
  writeMs: 90,
  outcomes: { asked: [1, 2], told: null },
  dropped: { control: 3, data: 4 },
} as const;
const gap = { gapMs: 1, ageMs: 2 };
const {
  token: _token,
  lastLog: _lastLog,
  ...vote
} = voteRequest({ term: asTerm(9), round: { incarnation: 2, counter: 3 } });

const frequent: Message[] = [
  heartbeat({
    ...common,
    prevLog: position,
    leaderCommit: asLogIndex(3),
    successorWaitMs: 8,
    electionTimeoutMs: 20,
    longLinks: { quorumMs: 30, leewayMs: 1 },
    survey: [n3],
  }),
  append(3),
  appendReply(),
  appendReply({
    ...common,
    requestTerm: asTerm(8),
    prevLogIndex: asLogIndex(7),
    entryCount: 6,
    success: false,
    hint: position,
    report: { electionTimeoutMs: 20, heard: gap, answered: gap },
    backlogMs: 11,
    promiseMs: 12,
    isWilling: false,
    isHalted: true,
    unapplied: 13,
    isUnfit: true,
    delayMs: 15,
    roundTrips: [[n3, 14]],
  }),
  { ...vote, type: 'preVoteRequest', lastLog: position, isStaged: true },
  { ...vote, lastLog: position, token: null },
  { ...vote, lastLog: position, token: { leaderId: n3, term: asTerm(8), counter: 1 } },
  { ...vote, type: 'preVoteReply', requestTerm: asTerm(10), granted: true, reason: null },
  { ...vote, type: 'voteReply', requestTerm: asTerm(8), granted: false, reason: 'staleTerm' },
];

test('the messages of replication and elections cross threads as arrays, with all their optional fields', (t) => {
  for (const message of frequent.flatMap((each) => [each, { ...each, ...optional }])) {
    const packed = structuredClone(pack({ message, sentMs: 1.5 }));
    t.true(Array.isArray(packed));
    // JSON leaves out the fields that are undefined.
    t.deepEqual(JSON.parse(JSON.stringify(unpack(packed, message))), { message, sentMs: 1.5 });
  }
});

test('a rare message crosses threads unchanged', (t) => {
  const sent = { message: { ...vote, type: 'timeoutNow', counter: 1 } as const, sentMs: 1.5 };
  t.deepEqual(unpack(structuredClone(pack(sent)), sent.message), sent);
});
