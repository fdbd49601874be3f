/** One node on its own worker thread or on the real event loop: behaviour that virtual time cannot show. */
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import test, { type ExecutionContext } from 'ava';
import { sharedNowMs, nodeEventLoop } from '../../../src/base/time/clock.js';
import type { NodeInit } from '../../../src/runtime/actor/node-ports.js';
import { asNodeId, asTerm } from '../../../src/raft/brands.js';
import { command } from '../storage/stores.js';
import { testRequiring } from '../../support/requirements.js';
import { startThread, startLocal, slow } from './harness.js';
import { heartbeat, voteRequest } from './messages.js';

function diskStore(t: ExecutionContext): Pick<NodeInit, 'store'> {
  const folder = mkdtempSync(join(tmpdir(), 'electorate-actor-'));
  t.teardown(() => rmSync(folder, { recursive: true, force: true }));
  return { store: { kind: 'disk', path: join(folder, 'n1'), founded: false } };
}

test.serial(
  'a node whose port is closed releases all resources, and its thread exits with code 0',
  async (t) => {
    for (const init of [{}, diskStore(t)]) {
      const node = await startThread(t, init);
      node.deliver(voteRequest(), heartbeat());
      await node.until(() => node.sent.length === 2);
      await node.control.status();
      node.close();
      t.deepEqual(await node.exited, { code: 0, error: null });
    }
  },
);

test.serial('a node closed before it has opened its store exits with 0', async (t) => {
  const node = await startThread(t, diskStore(t), { closed: true });
  t.deepEqual(await node.exited, { code: 0, error: null });
});

test.serial('pitfall 5: a vote on disk survives when its thread is terminated or stopped', async (t) => {
  const init = diskStore(t);
  for (const [incarnation, end] of ['terminate', 'close'].entries()) {
    const term = asTerm(incarnation + 1);
    const node = await startThread(t, { ...init, incarnation: incarnation + 1 });
    node.deliver(voteRequest({ term }));
    t.like(await node.until(() => node.sent[0]), { type: 'voteReply', granted: true });
    if (end === 'terminate') await node.worker.terminate();
    else node.close();
    await node.exited;

    const next = await startThread(t, { ...init, incarnation: incarnation + 2 });
    t.like(next.received[0], { type: 'opened', term });
    next.deliver(voteRequest({ term, from: asNodeId('n3') }));
    const reply = await next.until(() => next.sent[0]);
    t.like(reply, { type: 'voteReply', granted: false, reason: 'votedForAnother' });
    next.close();
    await next.exited;
  }
});

test.serial('a vote in a memory store survives its thread', async (t) => {
  const node = await startThread(t);
  node.deliver(voteRequest());
  await node.until(() => node.sent[0]);
  await node.worker.terminate();
  const next = await startThread(t, { store: node.init.store, incarnation: 2 });
  t.like(next.received[0], { type: 'opened', term: 1 });
  next.deliver(voteRequest({ from: asNodeId('n3') }));
  t.like(await next.until(() => next.sent[0]), { granted: false, reason: 'votedForAnother' });
});

test.serial(
  'a second opener of a store is refused: openFailed with storeLocked, and its thread exits with 0',
  async (t) => {
    const init = diskStore(t);
    await startThread(t, init);
    const second = await startThread(t, init);
    t.like(second.received[0], { type: 'openFailed', failure: { code: 'storeLocked' } });
    t.deepEqual(await second.exited, { code: 0, error: null });
  },
);

testRequiring('/proc').serial('a node reports its operating system thread id when it opens', async (t) => {
  const node = await startThread(t);
  const [opened] = node.received;
  if (opened?.type !== 'opened') return t.fail('the node did not open');
  t.true(Number.isInteger(opened.threadId));
  t.not(opened.threadId, process.pid);
});

test.serial('a hung node does nothing until it is resumed', async (t) => {
  const node = await startThread(t);
  const gate = new Int32Array(node.init.hangGate);
  Atomics.store(gate, 0, 1);
  node.tell({ type: 'hang' });
  // No waiter means that the thread has not reached the gate yet. A woken thread checks the gate again and
  // keeps waiting.
  while (Atomics.notify(gate, 0) === 0);
  node.deliver(voteRequest());
  const asked = node.control.status().then(() => sharedNowMs());
  while (Atomics.notify(gate, 0) === 0);
  t.deepEqual(node.sent, []);

  const resumedMs = sharedNowMs();
  Atomics.store(gate, 0, 0);
  Atomics.notify(gate, 0);
  t.like(await node.until(() => node.sent[0]), { type: 'voteReply', granted: true });
  t.true((await asked) >= resumedMs);
  const granted = await node.until(() => node.events.find(({ type }) => type === 'voteGranted'));
  t.true(Number(granted.cause.arrivedMs) >= resumedMs);
});

test.serial('a bug takes the thread down with its error', async (t) => {
  const node = await startThread(t);
  node.deliver(heartbeat({ entries: [command(1, 1)], leaderCommit: command(1, 1).index }));
  await node.until(() => node.sent.length === 1);
  // A leader overwrites a committed entry, which cannot happen in a correct group.
  node.deliver(heartbeat({ term: asTerm(2), entries: [command(1, 2)] }));
  const { code, error } = await node.exited;
  t.is(code, 1);
  t.is(error?.name, 'InvariantError');
});

test('the shared clock has one origin in every thread', async (t) => {
  const clock = JSON.stringify(new URL('../../../src/base/time/clock.js', import.meta.url));
  const program = `import(${clock}).then(({ sharedNowMs }) => require('node:worker_threads').parentPort.postMessage(sharedNowMs()))`;
  const beforeMs = sharedNowMs();
  const worker = new Worker(program, { eval: true });
  // On a busy machine the thread may be gone by the time its message is read.
  const exited = once(worker, 'exit');
  const [thereMs] = (await once(worker, 'message')) as [number];
  t.true(beforeMs < thereMs);
  t.true(thereMs < sharedNowMs());
  await exited;
});

test.serial('injected load never prevents a node from stopping, and ends when it stops', async (t) => {
  const node = await startLocal(
    t,
    { options: { ...slow, electionTimeoutMs: 60, electionJitterMs: 0, heartbeatMs: 20 } },
    { loop: nodeEventLoop },
  );
  node.tell({ type: 'burden', burden: { type: 'hog', forMs: 20, everyMs: 20.001, random: true } });
  node.tell({ type: 'burden', burden: { type: 'memory', megabytesPerSecond: 10 } });
  node.tell({ type: 'burden', burden: { type: 'flood', fill: 0.1 } });
  await node.until(() => node.events.some((event) => event.type === 'stalled' && event.burdenMs > 0));
  node.close();
  await t.notThrowsAsync(node.done);
});
