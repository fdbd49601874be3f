/** A gate counts the messages in flight, and drops them when it closes. */
import { MessageChannel } from 'node:worker_threads';
import test from 'ava';
import { DirectChannel, Gate } from '../../../../src/runtime/actor/transport/direct-channel.js';
import type { ChannelEnd, NodeInit } from '../../../../src/runtime/actor/node-ports.js';
import { asNodeId, type NodeId } from '../../../../src/raft/brands.js';
import { heartbeat } from '../messages.js';

test('messages that enter an open gate can leave it', (t) => {
  const gate = new Gate(Gate.allocate());
  t.true(gate.enter());
  t.true(gate.leave());
  t.is(gate.close(), 0);
});

test('closing a gate returns the number of messages in flight, and lets none leave or enter', (t) => {
  const memory = Gate.allocate();
  const sender = new Gate(memory);
  const receiver = new Gate(memory);
  const supervisor = new Gate(memory);
  for (let sent = 0; sent < 5; sent += 1) sender.enter();
  receiver.leave();
  t.is(supervisor.close(), 4);
  for (let more = 0; more < 10; more += 1) t.false(receiver.leave());
  for (let more = 0; more < 20; more += 1) t.false(sender.enter());
  t.is(supervisor.close(), 0, 'once only');
});

test('a sealed gate lets the messages in flight leave, and none enter', (t) => {
  const gate = new Gate(Gate.allocate());
  gate.enter(2);
  gate.seal();
  t.false(gate.enter(3));
  t.is(gate.inFlight, 2);
  t.true(gate.leave(2));
  t.false(gate.enter());
  t.is(gate.inFlight, 0);
});

test('once a batch has been received, none of its messages counts as in flight', (t) => {
  const { port1, port2 } = new MessageChannel();
  t.teardown(() => port1.close());
  const n1 = asNodeId('n1');
  const n2 = asNodeId('n2');
  const toN1 = Gate.allocate();
  const toN2 = Gate.allocate();
  const init = { group: 'group', roster: [n1, n2], mailbox: { control: 16, data: 16 } };
  const open = (id: NodeId, end: Omit<ChannelEnd, 'incarnation'>): DirectChannel =>
    new DirectChannel({ ...end, incarnation: 1 }, { ...init, id } as unknown as NodeInit);
  const sender = open(n2, { peer: n1, outgoing: toN1, incoming: toN2, port: port1 });
  const receiver = open(n1, { peer: n2, outgoing: toN2, incoming: toN1, port: port2 });
  const delivery = { message: heartbeat(), sentMs: 0 };
  t.is(sender.send([delivery, delivery, delivery]), 3);
  t.is(receiver.take()?.length, 3);
  t.is(new Gate(toN1).inFlight, 0);
});
