import test from 'ava';
import { pack, unpack } from '../../src/actor/packed.js';
import { parseMessage } from '../../src/actor/parse-message.js';
import { flattenMessage } from '../../src/base/flat-entries.js';
import { asLogIndex, asTerm } from '../../src/raft/brands.js';
import { append, appendReply, heartbeat, voteRequest } from './messages.js';

const common = { incarnation: 2, term: asTerm(9), sent: { nowMs: 3.5, runningMs: 2.5 } };
const position = { term: asTerm(4), index: asLogIndex(5) };

test('requests and replies cross threads packed as arrays, other messages unpacked, and all arrive unchanged', (t) => {
  const lists = [
    heartbeat({
      ...common,
      prevLog: position,
      leaderCommit: asLogIndex(3),
      successorWaitMs: 8,
      electionTimeoutMs: 20,
    }),
    append(3),
    appendReply({
      ...common,
      requestTerm: asTerm(8),
      prevLogIndex: asLogIndex(7),
      entryCount: 6,
      success: false,
      hint: position,
    }),
  ];
  const others = [heartbeat({ writeMs: 90 }), appendReply({ isHalted: true }), voteRequest()];
  for (const message of [...lists, ...others]) {
    const delivery = { message: flattenMessage(message), sentMs: 1.5 };
    const packed = structuredClone(pack(delivery));
    t.is(
      Array.isArray(packed),
      lists.some((each) => each === message),
    );
    t.deepEqual(unpack(packed, message), delivery);
  }
});

test('a packed message with any field missing is rejected like an unpacked one', (t) => {
  for (const message of [heartbeat(), appendReply()]) {
    const list = pack({ message: flattenMessage(message), sentMs: 1 }) as readonly unknown[];
    for (let at = 2; at < list.length; at += 1)
      t.true(
        'reason' in parseMessage(unpack(list.with(at, undefined), message).message, new Set(['n2'])),
        `${at}`,
      );
  }
});
