/** Tests direct channels: which pairs get one, that they close at once, and that no message bypasses a fault. */
import test from 'ava';
import { Gate } from '../../../../src/runtime/actor/transport/direct-channel.js';
import type { ChannelEnd } from '../../../../src/runtime/actor/node-ports.js';
import { SharedCounters } from '../../../../src/runtime/actor/shared-counters.js';
import { resolveLinkPolicy } from '../../../../src/runtime/supervision/routing/link.js';
import { Router } from '../../../../src/runtime/supervision/routing/router.js';
import { asNodeId, type NodeId } from '../../../../src/raft/brands.js';

const ids = ['a', 'b', 'c'].map(asNodeId);
const [a, b] = ids as [NodeId, NodeId, NodeId];

class Bench {
  /** The channel ends given to each node, as `peer:incarnation`, with `!` if the channel has since closed. */
  readonly #ends = new Map<NodeId, ChannelEnd[]>(ids.map((id) => [id, []]));
  readonly router = new Router(ids, 1, { nowMs: () => 0, setAlarm: () => () => {}, onRejected: () => {} });

  connect(id: NodeId, incarnation = 1, sentDirect = 0): void {
    const counters = new SharedCounters(SharedCounters.allocate());
    for (let sent = 0; sent < sentDirect; sent += 1) counters.countDirect();
    this.router.connect({
      id,
      incarnation,
      counters: counters,
      deliver: () => {},
      join: (end) => {
        end.port.close();
        this.#ends.get(id)?.push(end);
      },
    });
  }

  /** Simulates messages that were sent on the newest channel to the peer but not yet received. */
  send(from: NodeId, to: NodeId, messages: number): void {
    const outgoing = this.#ends.get(from)?.findLast(({ peer }) => peer === to)?.outgoing;
    const gate = new Gate(outgoing ?? Gate.allocate());
    for (let sent = 0; sent < messages; sent += 1) gate.enter();
  }

  at(id: NodeId): string {
    return (this.#ends.get(id) ?? [])
      .map(({ peer, incarnation, outgoing, incoming }) => {
        const isOpen = [outgoing, incoming].every((memory) => new Gate(memory).enter(0));
        return `${peer}:${incarnation}${isOpen ? '' : '!'}`;
      })
      .join(' ');
  }
}

function connected(): Bench {
  const bench = new Bench();
  for (const id of ids) bench.connect(id);
  return bench;
}

test('each pair of running nodes has one channel, and both ends get the peer’s incarnation', (t) => {
  const bench = connected();
  t.deepEqual(
    ids.map((id) => bench.at(id)),
    ['b:1 c:1', 'a:1 c:1', 'a:1 b:1'],
  );
});

test('a link policy in either direction closes the channel, and removing the last policy opens a new one', (t) => {
  const bench = connected();
  bench.router.setLink(a, b, resolveLinkPolicy({ cut: true }));
  bench.router.setLink(b, a, resolveLinkPolicy({ loss: 0.5 }));
  t.is(bench.at(a), 'b:1! c:1');
  bench.router.setLink(a, b, resolveLinkPolicy({ cut: false }));
  t.is(bench.at(a), 'b:1! c:1', 'the other direction still loses');
  bench.router.setLink(b, a, resolveLinkPolicy({}));
  t.is(bench.at(a), 'b:1! c:1 b:1');
  t.is(bench.at(b), 'a:1! c:1 a:1');
});

for (const policy of [
  { cut: true },
  { delay: { type: 'fixed', ms: 1 } },
  { loss: 0.1 },
  { duplication: 0.1 },
  { entriesLost: true },
  { reordering: { share: 0.1, withinMs: 1 } },
] as const) {
  test(`a link with ${JSON.stringify(policy)} has no direct channel until it is healed`, (t) => {
    const bench = connected();
    bench.router.setLink(a, b, resolveLinkPolicy(policy));
    t.is(bench.at(a), 'b:1! c:1');
    bench.router.setLink(a, b, resolveLinkPolicy({}));
    t.is(bench.at(a), 'b:1! c:1 b:1');
  });
}

test('channels close with their incarnation, and the next incarnation gets new ones', (t) => {
  const bench = connected();
  t.true(bench.router.disconnect(a, 1));
  t.deepEqual([bench.at(a), bench.at(b)], ['b:1! c:1!', 'a:1! c:1']);
  bench.connect(a, 2);
  t.is(bench.at(b), 'a:1! c:1 a:2');
});

test('messages that bypassed the router are counted, including those of past incarnations', (t) => {
  const bench = new Bench();
  bench.connect(a, 1, 5);
  bench.router.disconnect(a, 1);
  bench.connect(a, 2, 7);
  t.is(bench.router.metrics().direct, 12);
});

test('messages in flight on a closed channel are lost only if their receiver is gone', (t) => {
  const bench = new Bench();
  bench.connect(a, 1, 7);
  bench.connect(b);
  const lost = (): unknown => {
    const { dropped, direct } = bench.router.metrics();
    return { ...dropped, direct };
  };
  bench.send(a, b, 2);
  bench.send(b, a, 1);
  bench.router.setLink(a, b, resolveLinkPolicy({ cut: true }));
  t.like(lost(), { cut: 0, dead: 0, direct: 7 });
  bench.router.setLink(a, b, resolveLinkPolicy({ cut: false }));
  bench.send(b, a, 1);
  bench.router.setLink(b, a, resolveLinkPolicy({ loss: 0.5 }));
  t.like(lost(), { cut: 0, dead: 0, direct: 7 });
  bench.router.setLink(b, a, resolveLinkPolicy({}));
  bench.send(a, b, 1);
  bench.send(b, a, 2);
  bench.router.disconnect(b, 1);
  t.like(lost(), { cut: 0, dead: 1, direct: 6 });
});
