import test from 'ava';
import { pack, unpack } from '../../../../src/runtime/actor/transport/packed.js';
import { asLogIndex, asNodeId, asTerm } from '../../../../src/raft/brands.js';
import type { Message } from '../../../../src/raft/messages.js';
import { append, appendReply, heartbeat, voteRequest } from '../messages.js';

const position = { term: asTerm(4), index: asLogIndex(5) };

const n3 = asNodeId('n3');
const {
  token: _token,
  lastLog: _lastLog,
  ...vote
} = voteRequest({ term: asTerm(9), round: { incarnation: 2, counter: 3 } });

const frequent: Message[] = [
  heartbeat(),
  append(3),
  appendReply(),
  { ...vote, type: 'preVoteRequest', lastLog: position },
  { ...vote, lastLog: position, token: null },
  { ...vote, lastLog: position, token: { leaderId: n3, term: asTerm(8), counter: 1 } },
  { ...vote, type: 'preVoteReply', requestTerm: asTerm(10), granted: true, reason: null },
  { ...vote, type: 'voteReply', requestTerm: asTerm(8), granted: false, reason: 'staleTerm' },
];

test('the messages of replication and elections cross threads as arrays, and gain no optional field', (t) => {
  for (const message of frequent) {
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
