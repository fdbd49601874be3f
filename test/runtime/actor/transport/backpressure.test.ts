/** What a node sends to a receiver that does not read, and what it accepts beside a flood. */
import { MessageChannel, receiveMessageOnPort } from 'node:worker_threads';
import test, { type ExecutionContext } from 'ava';
import { staleReply } from '../../../../src/runtime/actor/burdens/flood.js';
import { DirectChannel, Gate } from '../../../../src/runtime/actor/transport/direct-channel.js';
import type { FromNode, NodeInit } from '../../../../src/runtime/actor/node-ports.js';
import { droppedBefore } from '../../../../src/runtime/actor/transport/send-window.js';
import { SharedCounters } from '../../../../src/runtime/actor/shared-counters.js';
import { Transport } from '../../../../src/runtime/actor/transport/transport.js';
import type { FlatMessage } from '../../../../src/base/flat-entries.js';
import { asNodeId } from '../../../../src/raft/brands.js';
import type { Message } from '../../../../src/raft/messages.js';
import { HeldStore, startLocal } from '../harness.js';
import { append, appendReply, heartbeat, voteRequest } from '../messages.js';

const n1 = asNodeId('n1');
const n2 = asNodeId('n2');
/** The quota of one sender is 10 messages in each lane. */
const mailbox = { control: 80, data: 80 };

function flood(count: number, entryCount: 0 | 1): Message[] {
  return Array.from({ length: count }, () => staleReply(heartbeat(), entryCount));
}

function reporting(message: Message, control: number, data: number): Message {
  return Object.assign(message, { dropped: { control, data } });
}

interface Link {
  readonly transport: Transport;
  /** Takes everything that is waiting at the other end. */
  read(): FlatMessage[];
}

function routedLink(t: ExecutionContext): Link & { readonly init: NodeInit } {
  const { port1, port2 } = new MessageChannel();
  const counters = SharedCounters.allocate();
  const roster = [n1, n2, asNodeId('n3')];
  const init = {
    id: n2,
    group: 'group',
    roster,
    mailbox,
    counters,
    raftPort: port1,
  } as Partial<NodeInit> as NodeInit;
  const transport = new Transport(init);
  t.teardown(() => transport.close());
  const read = (): FlatMessage[] => {
    const posted = receiveMessageOnPort(port2)?.message as FromNode | undefined;
    if (posted?.type !== 'outgoing') return [];
    new SharedCounters(counters).fromNode.leave(posted.messages.length);
    return [...posted.messages, ...read()];
  };
  return { init, transport, read };
}

function directLink(t: ExecutionContext): Link {
  const { init, transport } = routedLink(t);
  const { port1, port2 } = new MessageChannel();
  const there = Gate.allocate();
  const back = Gate.allocate();
  transport.join({ peer: n1, incarnation: 1, outgoing: there, incoming: back, port: port1 });
  const end = { peer: n2, incarnation: 1, outgoing: back, incoming: there, port: port2 };
  const far = new DirectChannel(end, { ...init, id: n1 });
  const read = (): FlatMessage[] => {
    const taken = far.take();
    return taken === undefined ? [] : [...taken.map(({ message }) => message), ...read()];
  };
  return { transport, read };
}

for (const [name, linkOf] of [
  ['a direct channel', directLink],
  ['the port to the supervisor', routedLink],
] as const) {
  test.serial(`regression: a flood on ${name} puts only its quota ahead of votes and heartbeats`, (t) => {
    const { transport, read } = linkOf(t);
    const real = [heartbeat(), appendReply(), voteRequest()];
    for (let burst = 0; burst < 3; burst += 1) transport.send([...flood(500, 0), ...flood(500, 1)], 0);
    transport.send(real, 0);
    const messages = read();
    t.is(messages.length, 23);
    t.like(messages.slice(20), real);
    t.deepEqual(
      messages.flatMap((message) => droppedBefore(message) ?? []),
      [
        { control: 490, data: 490 },
        { control: 1000, data: 1000 },
      ],
    );
  });

  test.serial(
    `regression: ${name} holds a bounded backlog for a hung receiver, and reopens when it reads`,
    (t) => {
      const { transport, read } = linkOf(t);
      for (let round = 0; round < 3; round += 1) {
        for (let sent = 0; sent < 1000; sent += 1) transport.send([heartbeat()], 0);
        t.is(read().length, 10);
      }
    },
  );
}

test.serial(
  'regression: stale replies that wait for a write do not use the quota of current ones',
  async (t) => {
    const store = new HeldStore();
    const node = await startLocal(t, { mailbox }, { openStore: () => store });
    node.deliver(voteRequest());
    await store.begun;
    node.deliver(...flood(15, 0), ...flood(15, 1), appendReply(), appendReply({ entryCount: 1 }));
    let status = await node.control.status();
    while (status.mailbox.data === 0) status = await node.control.status();
    store.succeed();
    t.like(status.mailbox, { control: 11, data: 11, droppedControl: 5, droppedData: 5 });
  },
);

test.serial('a node counts and reports the drops of its senders as drops of its mailbox', async (t) => {
  const node = await startLocal(t, { mailbox });
  node.deliver(reporting(heartbeat(), 3, 0), reporting(append(1), 0, 40));
  await node.until(() => node.sent.length === 2);
  t.like((await node.control.status()).mailbox, { droppedControl: 3, droppedData: 40, rejected: 0 });
  const reports = (): unknown[] =>
    node.events.flatMap((event) => (event.type === 'mailboxFull' ? [[event.lane, event.dropped]] : []));
  await node.loop.runUntil(node.until(() => node.events.some(({ type }) => type === 'written')));
  t.deepEqual(reports(), [
    ['control', 3],
    ['data', 40],
  ]);
  t.is(new SharedCounters(node.init.counters).toNode.inFlight, 0);
});
