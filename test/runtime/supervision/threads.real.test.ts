/** Supervision on real threads: the backlog of a node that does not read, priorities, flags and direct channels. */
import { EventEmitter, once } from 'node:events';
import { readFileSync } from 'node:fs';
import { Worker } from 'node:worker_threads';
import test from 'ava';
import { NodeThread, type NodeThreadListener } from '../../../src/runtime/supervision/node-thread.js';
import type { Delivery, NodeSettings } from '../../../src/runtime/actor/node-ports.js';
import type { ToHosted } from '../../../src/cluster/hosts/hosted-messages.js';
import { NodeProcess } from '../../../src/cluster/hosts/node-process.js';
import { lowerPriority } from '../../../src/runtime/supervision/priority.js';
import { acceptedByWorkers } from '../../../src/base/process/node-flags.js';
import { Cluster } from '../../../src/cluster/cluster.js';
import { nodeSettings } from '../actor/harness.js';
import { heartbeat } from '../actor/messages.js';
import { eventually, quick } from '../../cluster/support.js';
import { testRequiring } from '../../support/requirements.js';

/** The quota of one sender is 10 messages in each lane. */
const settings: NodeSettings = { ...nodeSettings(), mailbox: { control: 80, data: 80 } };
const ignoring: NodeThreadListener = {
  onOutgoing: () => {},
  onMembers: () => {},
  onStoreFailed: () => {},
  onClosed: () => {},
  onExited: () => {},
};
const oneHeartbeat: readonly Delivery[] = [{ message: heartbeat(), sentMs: 0 }];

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

/** Reads the 19th field of /proc/…/stat. The second field is a name in parentheses. */
function niceOf(threadId: number): number {
  const fields = readFileSync(`/proc/self/task/${threadId}/stat`, 'utf8').split(') ')[1]?.split(' ') ?? [];
  return Number(fields[16]);
}

test('a thread without an id keeps its priority', (t) => {
  t.notThrows(() => lowerPriority(null));
});

testRequiring('/proc')(
  'lowering a thread’s priority affects only that thread, and an exited thread is no error',
  async (t) => {
    const source = `const { readlinkSync } = require('node:fs');
    const { parentPort } = require('node:worker_threads');
    parentPort.on('message', () => {}).postMessage(Number(readlinkSync('/proc/thread-self').split('/').at(-1)));`;
    const worker = new Worker(source, { eval: true });
    const [threadId] = (await once(worker, 'message')) as [number];
    const before = niceOf(process.pid);
    lowerPriority(threadId);
    t.is(niceOf(threadId), Math.min(19, before + 10));
    t.is(niceOf(process.pid), before);
    await worker.terminate();
    t.notThrows(() => lowerPriority(threadId));
  },
);

test('flags that a worker refuses are left out, and the others keep their order', (t) => {
  const kept = ['--require=./missing.cjs', '--enable-source-maps', '--dns-result-order=ipv4first'];
  t.deepEqual(acceptedByWorkers(['--max-old-space-size=900', ...kept, '--title=a, b']), kept);
});

/** These tests name the leader, so its timeout must outlast a stall of the machine. */
const steady = { ...quick, electionTimeoutMs: 3_000 };

/** Messages go through the router until both nodes have their channel ends, which takes longer on a busy machine. */
async function untilMostGoDirect(cluster: Cluster): Promise<void> {
  await eventually(async () => {
    const { routed, direct } = (await cluster.status()).router;
    return routed < direct;
  });
}

test.serial(
  'elections and entries bypass the supervisor, and an isolated leader is still replaced',
  async (t) => {
    await using cluster = await Cluster.start(steady);
    const old = await cluster.settle();
    const { index } = await cluster.propose('over lines');
    await untilMostGoDirect(cluster);

    const steppedDown = cluster.waitFor('steppedDown', {
      node: old.id,
      where: (event) => event.reason === 'quorumLost',
    });
    await cluster.isolate(old.id);
    await steppedDown;
    const next = await cluster.waitForLeader();
    t.not(next.id, old.id);
    t.true((await cluster.status()).router.dropped.cut > 0, 'what it then says is routed, and cut there');

    const follows = cluster.waitFor('leaderKnown', {
      node: old.id,
      where: (event) => event.leaderId === next.id,
    });
    await cluster.heal();
    await follows;
    t.true((await cluster.node(next.id).status()).commitIndex >= index);
  },
);

test.serial(
  'the exit notice of a crashed leader has its term, and its next incarnation follows',
  async (t) => {
    await using cluster = await Cluster.start({ ...steady, rules: { exitNotice: true } });
    const old = await cluster.settle();
    const exited = cluster.waitFor('exited', { node: old.id });
    const noticed = cluster.waitFor('exitNoticed', { where: (event) => event.leaderId === old.id });
    await cluster.crash(old.id);
    t.like(await exited, { term: old.term, noticed: true });
    await noticed;
    const next = await cluster.waitForLeader();
    const follows = cluster.waitFor('leaderKnown', {
      node: old.id,
      where: (event) => event.leaderId === next.id,
    });
    await cluster.restart(old.id);
    await follows;
    await untilMostGoDirect(cluster);
  },
);
