/** The faults that the random calls have found, each as a script of its own. */
import { on } from 'node:events';
import { MessageChannel } from 'node:worker_threads';
import test, { type ExecutionContext } from 'ava';
import { Cluster, type ClusterOptions, type ElectorateError, type EventOf } from '../../../src/index.js';
import { CurrentCall } from '../../../src/runtime/machine/call-watch.js';
import { serveMachine } from '../../../src/runtime/machine/serve-machine.js';
import { StateMachineHost } from '../../../src/runtime/machine/state-machine-host.js';
import { fakeRealLimits } from '../fake-limits.js';
import { collectWarnings } from '../warnings.js';
import { runUntil } from './caller.js';
import List, { repair, shared } from './machine.js';

const stateMachine = new URL('machine.js', import.meta.url);

/** The tests are serial, because their clusters share the defects of the state machine. */
async function start(t: ExecutionContext, options: ClusterOptions = {}): Promise<Cluster> {
  collectWarnings(t);
  fakeRealLimits(t);
  t.teardown(repair);
  const cluster = await Cluster.start({ engine: 'simulation', seed: 1, nodes: 3, ...options });
  t.teardown(() => cluster.stop());
  return cluster;
}

test.serial("a membership change waits until the leader's full mailbox has room", async (t) => {
  const cluster = await start(t, { mailbox: { data: 4 } });
  const { id } = await cluster.settle();
  await cluster.stallDisk(id, 20);
  const writes = [];
  for (let count = 0; count < 8; count += 1) {
    writes.push(
      cluster
        .node(id)
        .propose(count)
        .catch(({ code }: ElectorateError) => code),
    );
    await cluster.sleep(1);
  }
  await t.notThrowsAsync(cluster.addNode('n4'));
  t.is(await writes.at(-1), 'mailboxFull');
});

test.serial('an outage ends when a change that was under way removes the failed voter', async (t) => {
  const cluster = await start(t, { nodes: 2, profile: 'vanilla', stateMachine, snapshotAfter: 2 });
  for (let id = 0; id < 4; id += 1) await cluster.propose({ id, kind: 'plain' });
  const leader = await cluster.settle();
  const follower = leader.id === 'n1' ? 'n2' : 'n1';
  // The follower stores the joint configuration, and fails while the leader is still writing it.
  await cluster.stallDisk(leader.id, 100);
  const removal = t.throwsAsync(cluster.removeNode(follower), { code: 'stateMachineFailed' });
  await cluster.sleep(10);
  shared.defects.add('restore');
  await t.throwsAsync(cluster.restart(follower), { code: 'stateMachineFailed' });
  await removal;
  await cluster.sleep(200);
  t.deepEqual(cluster.nodeIds, [leader.id]);
  await t.notThrowsAsync(cluster.propose({ id: 4, kind: 'plain' }));
});

test.serial(
  'a read of a halted leader names the halt, although another node is about to take over',
  async (t) => {
    const cluster = await start(t, { stateMachine });
    const { id } = await cluster.settle();
    await cluster.crash(cluster.nodeIds.find((other) => other !== id) ?? '');
    shared.defects.add('halt');
    const halted = cluster.waitFor('machineHalted', { node: id });
    cluster.propose({ id: 0, kind: 'halt' }).catch(() => {});
    await halted;
    repair();
    await t.throwsAsync(cluster.node(id).read('plain' as never, { consistency: 'local' }), {
      code: 'unknownCommand',
    });
  },
);

test.serial(
  'a restart that the removal of its node interrupts does not say that the cluster was stopped',
  async (t) => {
    const cluster = await start(t, { nodes: 4 });
    await cluster.transferLeadership('n1');
    await cluster.crash('n4');
    const removal = cluster.removeNode('n4');
    await cluster.waitFor('configurationInForce', {
      where: ({ configuration }) => configuration.oldVoters === null,
    });
    await t.throwsAsync(cluster.restart('n4'), { code: 'startFailed', message: /it was removed/u });
    await removal;
  },
);

test.serial(
  'an instance whose `restore` has failed gets none of the calls that were queued behind it',
  async (t) => {
    t.teardown(repair);
    const parts = (await new StateMachineHost(new List()).snapshot()) as Uint8Array[];
    shared.defects.add('restore');
    const { port1, port2 } = new MessageChannel();
    t.teardown(() => port1.close());
    serveMachine(port2, new List());
    port1.postMessage(new CurrentCall().memory);
    port1.postMessage({ type: 'restore', parts });
    port1.postMessage({ type: 'query', queries: ['"plain"'], receivedLength: 0 });
    const replies = on(port1, 'message');
    const restored = await replies.next();
    const queried = await replies.next();
    t.like(restored.value?.[0], { failure: { source: 'stateMachine' } });
    t.deepEqual(queried.value, restored.value);
  },
);

test.serial('a node that is restarted just after it has died still reports why it died', async (t) => {
  /** The run repeats, so the second one can restart the node at the time that the first has reported. */
  const exitOf = async (restartAtMs: number | null): Promise<EventOf<'exited'>> => {
    repair();
    const cluster = await start(t, { stateMachine, snapshotAfter: 2 });
    await cluster.transferLeadership('n1');
    await cluster.isolate('n3');
    for (let id = 0; id < 20; id += 1) await cluster.propose({ id, kind: 'plain' });
    shared.defects.add('restore');
    const exited = cluster.waitFor('exited', { node: 'n3' });
    await cluster.heal();
    if (restartAtMs !== null) {
      await runUntil(cluster, restartAtMs);
      await cluster.restart('n3').catch(() => {});
    }
    return await exited;
  };
  const { closedAtMs, reason } = await exitOf(null);
  t.like(await exitOf(closedAtMs), { planned: false, reason });
});

test.serial('a shutDown that times out during its leadership transfer leaves the node running', async (t) => {
  const cluster = await start(t);
  const { id } = await cluster.settle();
  await cluster.isolate(id);
  await t.throwsAsync(cluster.shutDown(id, { timeoutMs: 10 }), { code: 'timedOut' });
  await cluster.sleep(1_000);
  t.is((await cluster.status()).nodes.find((node) => node.id === id)?.lifecycle, 'up');
});
