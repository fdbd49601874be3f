/** Followers catch up although one kind of message is slower than heartbeats. `bench/late-messages.ts` combines such delays. */
import test, { type ExecutionContext } from 'ava';
import { Cluster, type MessageKind } from '../../../src/index.js';

const limit = { timeoutMs: 2000 };

async function start(t: ExecutionContext, messages: MessageKind) {
  const hasSnapshots = messages.startsWith('snapshot');
  const options = hasSnapshots ? { snapshotAfter: 2 } : {};
  const cluster = await Cluster.start({ engine: 'simulation', seed: 1, nodes: 3, ...options });
  t.teardown(() => cluster.stop());
  const { id: first } = await cluster.settle();
  const installed = new Set<string>();
  cluster.subscribe((event) => {
    if (event.type === 'snapshotInstalled') installed.add(event.node);
  });
  return {
    cluster,
    first,
    async writeAndSlowDown(): Promise<void> {
      for (const command of [1, 2, 3, 4]) await cluster.propose(command);
      await cluster.sleep(100);
      await cluster.setLink('*', '*', { messages, delay: 60 }, { mode: 'add' });
    },
    async expectCaughtUp(id: string): Promise<void> {
      await cluster.propose(5, limit);
      await cluster.settle(limit);
      t.is(installed.has(id), hasSnapshots);
    },
  };
}

for (const kind of ['entries', 'entriesReply', 'snapshotPart', 'snapshotPartReply'] as const) {
  test(`regression: a new node joins although each ${kind} message is late`, async (t) => {
    const { cluster, writeAndSlowDown, expectCaughtUp } = await start(t, kind);
    await writeAndSlowDown();
    await cluster.addNode('n4', limit);
    await expectCaughtUp('n4');
  });

  for (const follower of ['lagging', 'diverged']) {
    test(`regression: a write that needs a ${follower} follower commits although each ${kind} message is late`, async (t) => {
      const { cluster, first, writeAndSlowDown, expectCaughtUp } = await start(t, kind);
      const cut = await cluster.isolate(first);
      if (follower === 'diverged') await t.throwsAsync(cluster.node(first).propose(0));
      await cluster.sleep(600);
      await writeAndSlowDown();
      await cluster.crash((await cluster.waitForLeader()).id);
      await cluster.heal(cut);
      await expectCaughtUp(first);
    });
  }
}
