/** The supervisor keeps a bounded backlog for a node that does not read. */
import { EventEmitter } from 'node:events';
import test from 'ava';
import type { Delivery } from '../../src/actor/protocol.js';
import type { ToHosted } from '../../src/cluster/hosts/hosted-node.js';
import { NodeProcess } from '../../src/cluster/hosts/node-process.js';
import { NodeThread, type NodeSettings, type NodeThreadListener } from '../../src/supervision/node-thread.js';
import { asNodeId } from '../../src/raft/brands.js';
import { createJournal } from '../../src/storage/memory-store.js';
import { slow } from '../actor/harness.js';
import { heartbeat } from '../actor/messages.js';
import { eventually } from '../cluster/support.js';

const roster = ['n1', 'n2', 'n3'].map(asNodeId);
/** The quota of one sender is 10 messages in each lane. */
const settings: NodeSettings = {
  id: asNodeId('n1'),
  group: 'group',
  incarnation: 1,
  roster,
  configuration: { voters: roster, oldVoters: null, learners: [] },
  options: slow,
  seed: 1,
  store: { kind: 'memory', journal: createJournal() },
  stateMachine: null,
  stateMachineTimeoutMs: 20_000,
  snapshotAfter: 10_000,
  mailbox: { control: 80, data: 80 },
  voteLog: null,
};
const ignoring: NodeThreadListener = {
  onOutgoing: () => {},
  onMembers: () => {},
  onStoreFailed: () => {},
  onClosed: () => {},
  onExited: () => {},
};
const oneHeartbeat = [{ message: heartbeat(), sentMs: 0 }];

test.serial(
  'regression: the port of a hung thread holds only the quota, and reopens afterwards',
  async (t) => {
    let replies = 0;
    const onOutgoing = (messages: readonly unknown[]): void => void (replies += messages.length);
    const thread = new NodeThread(settings, null, { ...ignoring, onOutgoing });
    t.teardown(async () => {
      await thread.stop('the test has ended');
      for (const port of [thread.controlPort, thread.requestPort, thread.eventPort]) port.close();
    });
    await thread.opened;
    thread.begin();
    for (const round of [1, 2, 3]) {
      thread.hang();
      for (let sent = 0; sent < 1000; sent += 1) thread.deliver(oneHeartbeat);
      t.is(thread.counters.toNode.inFlight, 10);
      thread.resume();
      await eventually(async () => replies === 10 * round);
    }
  },
);

test.serial('regression: the pipe of a stopped process holds only the quota, and reopens afterwards', (t) => {
  const unwritten: (() => void)[] = [];
  let messages = 0;
  const child = Object.assign(new EventEmitter(), {
    connected: true,
    kill: () => true,
    send(message: ToHosted, done: () => void): void {
      if (message.type === 'call') messages += (message.values[0] as readonly Delivery[]).length;
      unwritten.push(done);
    },
  });
  const node = new NodeProcess(settings, ignoring, child, {
    host: '127.0.0.1',
    name: '127.0.0.1',
    credentials: null,
  });
  t.teardown(() => child.emit('exit', 0, null));
  for (const round of [1, 2]) {
    for (let sent = 0; sent < 1000; sent += 1) node.deliver(oneHeartbeat);
    t.is(messages, 10 * round);
    for (const done of unwritten.splice(0)) done();
  }
});
