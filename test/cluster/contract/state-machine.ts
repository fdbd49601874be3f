/** A state machine: results, errors, reads, snapshots and sessions. */
import test from 'ava';
import { Cluster, type ClusterOptions } from '../../../src/index.js';
import { bringFarBehind, count, counter } from '../counting.js';
import type Counter from '../entries/counter.js';
import { calmCluster } from '../calm.js';
import { fakeRealLimits } from '../fake-limits.js';
import { followersOf, poll } from '../support.js';

export function testStateMachine(options: ClusterOptions): void {
  const calm = calmCluster<Counter>({ ...options, ...counter });

  test.serial('a proposal resolves with its result, and a read sees every earlier proposal', async (t) => {
    const { cluster, leader } = await calm(t);
    const before = await cluster.read(null);
    t.like(await cluster.propose({ add: 2 }), { result: before + 2 });
    t.is(await cluster.read(null), before + 2);
    const [follower] = await followersOf(cluster, leader.id);
    await cluster.propose({ add: 3 });
    t.is((await cluster.node(follower).read(null)).answer, before + 5);
    const { index, answer } = await cluster.node(leader.id).read(null, { consistency: 'local' });
    t.is(answer, before + 5);
    t.true(index > 0);
  });

  test.serial(
    'an error thrown by a command is its result on every node, and the cluster continues',
    async (t) => {
      const { cluster } = await calm(t);
      const before = await cluster.read(null);
      await t.throwsAsync(cluster.propose({ fail: 'no' }), { code: 'commandFailed', message: /no/u });
      t.is(await count(cluster, 1), before + 1);
    },
  );

  for (const fault of ['crash', 'shutDown'] as const)
    test.serial(
      `without a leader, the calls of a node reject with nodeDown after its ${fault}`,
      async (t) => {
        if (options.engine === 'simulation') fakeRealLimits(t);
        await using cluster = await Cluster.start<Counter>({ ...options, ...counter, nodes: 2 });
        const leader = await cluster.waitForLeader();
        const follower = leader.id === 'n1' ? 'n2' : 'n1';
        const node = cluster.node(follower);
        await cluster.crash(leader.id);
        const pending = t.throwsAsync(node.read(null), { code: 'nodeDown' });
        await cluster[fault](follower);
        await pending;
        for (const call of [
          () => node.read(null),
          () => node.read(null, { consistency: 'local' }),
          () => node.propose({ add: 1 }),
          () => node.status(),
          () => node.log(),
        ])
          await t.throwsAsync(call, { code: 'nodeDown' }, String(call));
      },
    );

  test.serial('a follower that is far behind gets a snapshot and continues from it', async (t) => {
    await bringFarBehind(t, (await calm(t)).cluster);
  });

  test.serial('a module that is missing, or has no class, is refused when the cluster starts', async (t) => {
    if (options.engine === 'simulation') fakeRealLimits(t);
    for (const module of ['../entries/nowhere.js', '../support.js']) {
      const stateMachine = new URL(module, import.meta.url);
      await t.throwsAsync(Cluster.start({ ...options, nodes: 1, stateMachine }), {
        code: 'stateMachineFailed',
      });
    }
    await t.throwsAsync(Cluster.start({ ...options, stateMachine: './counter.js' }), {
      code: 'invalidOption',
    });
  });

  test.serial(
    'hundreds of increments add up while leaders crash, and each gets a distinct result',
    async (t) => {
      if (options.engine === 'simulation') fakeRealLimits(t);
      // A restarted node grants no vote for one election timeout, and an extra election does no harm.
      await using cluster = await Cluster.start<Counter>({
        ...options,
        ...counter,
        snapshotAfter: 50,
        electionTimeoutMs: 500,
      });
      const results: number[] = [];
      const client = async (): Promise<void> => {
        for (let written = 0; written < 40; written += 1) {
          results.push((await cluster.propose({ add: 1 })).result);
        }
      };
      const clients = Promise.all(Array.from({ length: 10 }, client));
      for (const reached of [50, 150, 250]) {
        await poll(cluster, () => results.length >= reached);
        const leader = await cluster.waitForLeader();
        await cluster.crash(leader.id);
        await cluster.restart(leader.id);
      }
      await clients;
      t.deepEqual(
        results.toSorted((a, b) => a - b),
        Array.from({ length: 400 }, (_, at) => at + 1),
      );
      t.is(await cluster.read(null), 400);
    },
  );
}
