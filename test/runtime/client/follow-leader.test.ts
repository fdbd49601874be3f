/** Tests which node gets a request when the leader stops replying. The nodes are stubs on this thread. */
import { EventEmitter, on } from 'node:events';
import { MessageChannel } from 'node:worker_threads';
import test, { type ExecutionContext } from 'ava';
import { Membership } from '../../../src/cluster/membership.js';
import { transfer } from '../../../src/cluster/transfer.js';
import { resolveClusterOptions } from '../../../src/base/options/cluster-options.js';
import { asNodeId, asTerm } from '../../../src/raft/brands.js';
import { changeMembers } from '../../../src/replica/change-members.js';
import type { NodeEvent } from '../../../src/runtime/actor/node-events.js';
import { transferFrom } from '../../../src/runtime/client/follow-leader.js';
import { KeepAlive } from '../../../src/runtime/client/keep-alive.js';
import { Nodes } from '../../../src/runtime/client/nodes.js';
import type { Reply } from '../../../src/runtime/actor/node-requests.js';
import { SteppedLoop } from '../actor/stepped-loop.js';
import { controlOn } from '../actor/control-on-ports.js';

const a = asNodeId('a');
const b = asNodeId('b');
const c = asNodeId('c');
const changed = { type: 'membersChanged' } as const;
const places = Object.fromEntries([a, b, c].map((id) => [id, { address: id, store: id }]));
const configuration = { voters: [a, b, c], oldVoters: null, learners: [], places };

interface Received {
  readonly node: string;
  readonly type: string;
  reply(reply: Reply): void;
}

/** Creates the client of three nodes. Node a leads term 1. */
function stubbed(t: ExecutionContext) {
  const held = {
    isHeld: false,
    ref: () => void (held.isHeld = true),
    unref: () => void (held.isHeld = false),
  };
  const options = resolveClusterOptions({ nodes: [a, b, c], electionTimeoutMs: 30_000 });
  const loop = new SteppedLoop();
  const nodes = new Nodes(options, new KeepAlive(held), null, loop.platform);
  t.teardown(() => nodes.close());
  const arrivals = new EventEmitter();
  const queue = on(arrivals, 'request');
  for (const node of [a, b, c]) {
    const control = new MessageChannel();
    const requests = new MessageChannel();
    const events = new MessageChannel();
    const enqueue = ({ type, requestId }: { type: string; requestId: number }): null => {
      arrivals.emit('request', { node, type, reply: (reply: Reply) => stub.reply(requestId, reply) });
      return null;
    };
    const ports = { controlPort: control.port2, requestPort: requests.port2 };
    const actor = { enqueue, status: () => ({ configuration, strain: null }) };
    const stub = controlOn(loop, ports, actor as never);
    const ends = { controlPort: control.port1, requestPort: requests.port1, eventPort: events.port1 };
    nodes.add({ node, incarnation: 1, ...ends }, () => {});
  }
  const next = async (): Promise<Received> => (await queue.next()).value?.[0] as Received;
  const elect = (node: string, term: number): void =>
    nodes.publish([{ type: 'ready', incarnation: 1, node, term } as NodeEvent]);
  elect(a, 1);
  return { nodes, next, elect, held };
}

const identify = (): Promise<never> => Promise.reject(new Error('No member is new'));

function removeAsReplica(nodes: Nodes, signal?: AbortSignal): Promise<void> {
  const members = { a, b };
  return changeMembers(members, nodes, { id: b, store: b, members, identify }, { signal });
}

const calls: Record<string, (nodes: Nodes) => Promise<unknown>> = {
  'a read': (nodes) => nodes.toLeader.query(null, {}),
  'a transfer': (nodes) => transfer(nodes, c, {}),
  "a cluster's membership change": (nodes) =>
    new Membership([a, b, c], nodes, () => new Promise(() => {})).remove(c, {}),
  "a replica's membership change": (nodes) => removeAsReplica(nodes),
};

for (const [name, call] of Object.entries(calls)) {
  test(`regression: ${name} moves from a silent leader to its successor`, async (t) => {
    const { nodes, next, elect } = stubbed(t);
    void call(nodes);
    const { node, type } = await next();
    t.is(node, a);
    elect(b, 2);
    t.like(await next(), { node: b, type });
  });

  test(`regression: ${name} fails with the majority, and the leader is still known after the repair`, async (t) => {
    const { nodes, next } = stubbed(t);
    const failed = t.throwsAsync(call(nodes), { message: /b and c have failed/u });
    await next();
    for (const id of [b, c]) nodes.failures.set(id, { code: 'nodeDown', reason: 'A bug', state: 'failed' });
    await failed;
    nodes.failures.set(b, null);
    t.like(await nodes.wait(), { id: a, term: 1 });
  });
}

test('a refusal by a leader that no quorum confirms does not count once that leader is replaced', async (t) => {
  const { nodes, next, elect } = stubbed(t);
  const change = removeAsReplica(nodes);
  (await next()).reply({ type: 'newQuorumMissing' });
  t.like(await next(), { node: a, type: 'read' });
  elect(b, 2);
  (await next()).reply(changed);
  await change;
});

test('a transfer whose target loses the election is tried once more at the winner', async (t) => {
  const { nodes, next, elect } = stubbed(t);
  const failed = t.throwsAsync(transfer(nodes, c, {}), { code: 'transferFailed' });
  for (const [leader, term, winner] of [
    [a, 1, b],
    [b, 2, a],
  ] as const) {
    const request = await next();
    t.is(request.node, leader);
    request.reply({ type: 'handedOver', to: c, term: asTerm(term) });
    await nodes.remote(leader).status();
    elect(winner, term + 1);
  }
  await failed;
});

test('the transfer before a shutdown ends when the silent leader is replaced', async (t) => {
  const { nodes, next, elect } = stubbed(t);
  const ended = transferFrom(nodes, await nodes.wait(), null, {});
  await next();
  elect(b, 2);
  await t.notThrowsAsync(ended);
});

test('regression: a repeated change waits until the leader has finished the aborted one', async (t) => {
  const { nodes, next } = stubbed(t);
  const caller = new AbortController();
  const aborted = t.throwsAsync(removeAsReplica(nodes, caller.signal));
  const first = await next();
  caller.abort(new Error('enough'));
  const repeated = removeAsReplica(nodes);
  await aborted;
  const second = next();
  // A port keeps its order, so a premature request would arrive before one of these replies.
  for (let trip = 0; trip < 3; trip += 1)
    t.like(await Promise.race([second, nodes.remote(a).status()]), { configuration });
  first.reply(changed);
  (await second).reply(changed);
  await repeated;
});

test('the cleanup after an aborted change does not keep the process alive', async (t) => {
  const { nodes, next, elect, held } = stubbed(t);
  const caller = new AbortController();
  const members = new Membership([a, b, c], nodes, () => new Promise(() => {}));
  const aborted = t.throwsAsync(members.remove(c, { signal: caller.signal }));
  await next();
  t.true(held.isHeld);
  caller.abort(new Error('enough'));
  await aborted;
  elect(b, 2);
  t.like(await next(), { node: b });
  t.false(held.isHeld);
});
