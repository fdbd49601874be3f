/** What a node sends and accepts over a direct channel to a peer. */
import { MessageChannel } from 'node:worker_threads';
import test from 'ava';
import { Gate } from '../../../../src/runtime/actor/transport/direct-channel.js';
import { SharedCounters } from '../../../../src/runtime/actor/shared-counters.js';
import { sharedNowMs } from '../../../../src/base/time/clock.js';
import { pack, unpack } from '../../../../src/runtime/actor/transport/packed.js';
import { asNodeId } from '../../../../src/raft/brands.js';
import type { Message } from '../../../../src/raft/messages.js';
import { startLocal, type LocalNode } from '../harness.js';
import { heartbeat } from '../messages.js';

interface Bench {
  readonly node: LocalNode;
  /** The gates for messages from n2 and to n2. */
  readonly gates: readonly [Gate, Gate];
  /** The messages received at the peer's end. */
  readonly heard: Message[];
  say(message: Message): void;
}

/** n2 is at the other end of the channel, in its first incarnation. */
async function withLine(t: Parameters<typeof startLocal>[0]): Promise<Bench> {
  const node = await startLocal(t);
  const { port1, port2 } = new MessageChannel();
  const outgoing = Gate.allocate();
  const incoming = Gate.allocate();
  const gates = [new Gate(incoming), new Gate(outgoing)] as const;
  const heard: Message[] = [];
  port2.on('message', (packed: unknown) => {
    const { group, id: from, incarnation } = node.init;
    heard.push(unpack(packed, { group, from, to: asNodeId('n2'), incarnation }).message);
    node.notify();
  });
  t.teardown(() => port2.close());
  // The port is transferred even when it is posted within one thread.
  node.join({ peer: asNodeId('n2'), incarnation: 1, outgoing, incoming, port: port1 });
  return {
    node,
    gates,
    heard,
    say: (message) => {
      gates[0].enter();
      port2.postMessage(pack({ message, sentMs: sharedNowMs() }));
    },
  };
}

test.serial(
  'a message over a direct channel is answered over it and counted, and its term is recorded',
  async (t) => {
    const { node, heard, say } = await withLine(t);
    say(heartbeat());
    const answer = await node.until(() => heard[0]);
    t.like(answer, { type: 'appendEntriesReply', to: 'n2', term: 1 });
    t.deepEqual(node.sent, []);
    const counters = new SharedCounters(node.init.counters);
    t.deepEqual([counters.sentDirect, Number(counters.highestSentTerm)], [1, 1]);
  },
);

test.serial(
  'a direct channel with closed gates drops messages in flight, and the next message goes through the router',
  async (t) => {
    const { node, gates, heard, say } = await withLine(t);
    say(heartbeat());
    t.deepEqual(
      gates.map((gate) => gate.close()),
      [1, 0],
      'lost, and counted by who closed it',
    );
    node.deliver(heartbeat());
    await node.until(() => node.sent[0]);
    t.like(node.sent[0], { type: 'appendEntriesReply', to: 'n2' });
    t.deepEqual(heard, []);
  },
);
