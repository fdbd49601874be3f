/** Which messages pass between a replica's node and its peers. */
import test from 'ava';
import { asNodeId } from '../../src/raft/brands.js';
import type { AppendEntries } from '../../src/raft/messages.js';
import { ReplicaRouter } from '../../src/replica/router.js';
import { heartbeat } from '../runtime/actor/messages.js';

const [n1, n2] = [asNodeId('n1'), asNodeId('n2')];

function connected() {
  const seen: string[] = [];
  const router = new ReplicaRouter(n1, (_, reason) => seen.push(reason));
  router.connectNode({ incarnation: 1, deliver: (all) => seen.push(...all.map(() => 'received')) });
  router.connectPeer({ id: n2, incarnation: 1, deliver: (all) => seen.push(...all.map(() => 'sent')) });
  return {
    router,
    seen,
    receive: (changes: object = {}) =>
      router.receive(n2, 1, [{ message: heartbeat(changes as Partial<AppendEntries>), sentMs: 0 }]),
    send: (incarnation = 1) => router.send([heartbeat({ from: n1, to: n2, incarnation })], 0),
  };
}

for (const [changes, outcome] of [
  [{}, 'received'],
  [{ from: 'n3' }, 'spoofedSender'],
  [{ incarnation: 2 }, 'spoofedSender'],
  [{ to: 'n3' }, 'unknownAddressee'],
  [{ to: 7 }, 'malformed'],
] as const)
  test(`a replica's router takes a message with ${JSON.stringify(changes)} as ${outcome}`, (t) => {
    const { receive, seen } = connected();
    receive(changes);
    t.deepEqual(seen, [outcome]);
  });

for (const [what, end] of [
  ['the node is disconnected', (router) => router.disconnect(n1, 1)],
  ['the peer is disconnected', (router) => router.disconnect(n2, 1)],
  ['it is closed', (router) => router.close()],
] satisfies [string, (router: ReplicaRouter) => unknown][])
  test(`a replica's router passes nothing once ${what}`, (t) => {
    const { router, receive, send, seen } = connected();
    end(router);
    receive();
    send();
    t.deepEqual(seen, []);
  });

test("a replica's router ignores the end and the held messages of an earlier incarnation", (t) => {
  const { router, send, seen } = connected();
  router.connectNode({ incarnation: 2, deliver: () => {} });
  t.false(router.disconnect(n1, 1));
  send(1);
  send(2);
  t.deepEqual(seen, ['sent']);
});
