/** Which messages a send window admits, and how it reports the others. */
import test from 'ava';
import { staleReply } from '../../../../src/runtime/actor/burdens/flood.js';
import type { Delivery } from '../../../../src/runtime/actor/node-ports.js';
import {
  droppedBefore,
  SendWindow,
  windowedPipe,
} from '../../../../src/runtime/actor/transport/send-window.js';
import { flattenMessage, type FlatMessage } from '../../../../src/base/flat-entries.js';
import { maxUnreadData } from '../../../../src/base/limits.js';
import { asNodeId, asTerm } from '../../../../src/raft/brands.js';
import type { Message } from '../../../../src/raft/messages.js';
import { append, appendReply, heartbeat, timeoutNow, voteReply, voteRequest } from '../messages.js';

/** With two peers, the quotas are 10 messages in the control lane and 20 in the data lane. */
const settings = { mailbox: { control: 80, data: 160 }, roster: ['n1', 'n2', 'n3'].map(asNodeId) };

function times(count: number, message: Message): Delivery[] {
  return Array.from({ length: count }, () => ({ message: flattenMessage(message), sentMs: 0 }));
}

function malformed(changes: object): Delivery[] {
  return [{ message: { ...heartbeat(), ...changes }, sentMs: 0 }];
}

/** A window whose receiver reads only when the test lowers `unread`. */
class Port {
  readonly #window = new SendWindow(settings, 'from');
  unread = 0;

  send(...deliveries: readonly Delivery[][]): FlatMessage[] {
    const admitted = this.#window.admit(deliveries.flat(), this.unread);
    this.unread += admitted.length;
    return admitted.map(({ message }) => message);
  }
}

test('a send window admits as many unread messages as the quota in the mailbox, by lane', (t) => {
  const port = new Port();
  t.is(port.send(times(7, heartbeat())).length, 7);
  t.is(port.send(times(1000, heartbeat())).length, 3);
  t.is(port.send(times(1000, append(1))).length, 20);
  t.deepEqual(port.send(times(1, heartbeat()), times(1, append(1))), []);
});

test('a large data lane does not widen a send window beyond what replication can use', (t) => {
  const window = new SendWindow({ ...settings, mailbox: { control: 4096, data: 4096 } }, 'from');
  t.is(window.admit(times(1000, append(1)), 0).length, maxUnreadData);
});

test('a send window frees the quotas of the oldest messages as the receiver reads', (t) => {
  const port = new Port();
  port.send(times(10, heartbeat()), times(10, voteRequest()));
  port.unread -= 4;
  t.is(port.send(times(10, voteRequest())).length, 0);
  t.is(port.send(times(10, heartbeat())).length, 4);
  port.unread = 0;
  t.is(port.send(times(99, heartbeat()), times(99, voteRequest())).length, 20);
});

test('a flood of any one kind leaves room in a send window for every other kind and peer', (t) => {
  const kinds = [
    heartbeat(),
    heartbeat({ from: asNodeId('n3') }),
    append(1),
    appendReply(),
    appendReply({ entryCount: 1 }),
    staleReply(heartbeat(), 0),
    staleReply(heartbeat(), 1),
    voteRequest(),
    voteReply(),
    timeoutNow(),
  ];
  for (const flood of kinds) {
    const port = new Port();
    port.send(times(100, flood));
    const others = kinds.filter((kind) => kind !== flood);
    t.is(port.send(...others.map((kind) => times(1, kind))).length, others.length, JSON.stringify(flood));
  }
});

test('a new term makes the previous one stale in a send window, and a pre-vote request does not', (t) => {
  const port = new Port();
  port.send(times(10, staleReply(heartbeat(), 0)));
  const preVote: Message = { ...voteRequest({ term: asTerm(2) }), type: 'preVoteRequest' };
  t.is(port.send(times(1, preVote), times(1, appendReply())).length, 2);
  t.is(port.send(times(1, appendReply({ term: asTerm(2) })), times(1, appendReply())).length, 1);
});

test('a send window stays bounded through any number of terms', (t) => {
  const port = new Port();
  for (let term = 1; term <= 100; term += 1) port.send(times(1, voteRequest({ term: asTerm(term) })));
  t.is(port.unread, 10);
});

test('the last admitted message of a peer reports its drops once, and later drops wait for the next', (t) => {
  const port = new Port();
  const other = heartbeat({ from: asNodeId('n3') });
  const sent = port.send(times(12, heartbeat()), times(25, append(1)), times(1, other)).map(droppedBefore);
  t.deepEqual(sent, [...Array.from({ length: 29 }, () => null), { control: 2, data: 5 }, null]);
  port.send(times(3, heartbeat()));
  t.deepEqual(port.send(times(1, voteRequest())).map(droppedBefore), [{ control: 3, data: 0 }]);
  t.deepEqual(port.send(times(1, voteRequest())), [voteRequest()]);
});

test('the drops of send windows in a row add up, whether the reporting message is dropped or not', (t) => {
  const reporting = { ...heartbeat(), dropped: { control: 100, data: 200 } };
  const port = new Port();
  const sent = port.send(times(9, heartbeat()), times(2, reporting));
  t.deepEqual(sent.map(droppedBefore).at(-1), { control: 201, data: 400 });
  t.deepEqual(reporting.dropped, { control: 100, data: 200 });
});

test('a send window bounds malformed messages, and ignores malformed drop counts', (t) => {
  const port = new Port();
  for (let at = 0; at < 100; at += 1) {
    port.send(malformed({ type: `type ${at}` }), malformed({ entries: null, term: Infinity }));
  }
  t.is(port.unread, 40);
  for (const dropped of [null, 7, {}, { control: -1, data: 0 }, { control: 1, data: '1' }])
    t.deepEqual(new Port().send(malformed({ dropped })).map(droppedBefore), [null]);
});

test('a pipe counts messages as unread until their write has finished', (t) => {
  const writes: { count: number; done: () => void }[] = [];
  const send = windowedPipe(new SendWindow(settings, 'to'), ({ length }, done) =>
    writes.push({ count: length, done }),
  );
  for (let round = 0; round < 5; round += 1) send(times(6, heartbeat()));
  writes[0]?.done();
  send(times(100, heartbeat()));
  t.deepEqual(
    writes.map(({ count }) => count),
    [6, 4, 6],
  );
});

test('a message that finds the window empty still uses its quota, reports drops and records its term', (t) => {
  const port = new Port();
  const sendAlone = (message: Message): FlatMessage[] => {
    port.unread = 0;
    return port.send(times(1, message));
  };
  sendAlone(heartbeat());
  sendAlone(heartbeat());
  t.is(port.send(times(12, heartbeat())).length, 9);
  port.send(times(2, heartbeat()));
  t.deepEqual(sendAlone(heartbeat()).map(droppedBefore), [{ control: 2, data: 0 }]);
  const current = heartbeat({ term: asTerm(2) });
  sendAlone(current);
  port.unread = 0;
  t.is(port.send(times(20, heartbeat()), times(1, current)).length, 11);
});
