/**
 * `blocked-pool.js SCENARIO FOLDER` uses a cluster or replicas while no thread of libuv's pool can take a job, and
 * prints each step that has completed. It needs `UV_THREADPOOL_SIZE=1`, and `fifo` and `sum.mjs` in the folder.
 */
import { strictEqual } from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { ForkedReplica } from '../../bench/support/replica-process.js';
import { Cluster, Replica } from '../../src/index.js';
import type { ReplicaOptions } from '../../src/replica/options.js';
import { makeAuthority, makeCredentials } from '../../src/runtime/network/tls/certificates.js';
import { eventually, followersOf, quick, Watch } from '../cluster/support.js';
import { freePorts } from '../runtime/network/support.js';
import { nextMandate } from '../replica/group.js';
import { blockPool } from './pool-block.js';

const [scenario = '', folder = ''] = process.argv.slice(2);
const snapshotAfter = 8;

const stateMachine = pathToFileURL(join(folder, 'sum.mjs'));

type Addresses = [string, string, string, string];

interface Sum {
  apply(amount: number): number;
  query(query: null): number;
}

function done(step: string): void {
  console.log(step);
}

/** Writes enough for every running node to take a snapshot and drop the start of its log. */
async function writeMany(client: { propose(amount: number): Promise<unknown> }): Promise<void> {
  for (let write = 0; write < 40 * snapshotAfter; write += 1) await client.propose(1);
}

async function awaitSum(cluster: Cluster<Sum>, id: string, sum: number): Promise<void> {
  await cluster.settle();
  strictEqual((await cluster.node(id).read(null, { consistency: 'local' })).answer, sum);
}

async function useCluster(): Promise<void> {
  const dataDir = join(folder, 'data');
  const options = { ...quick, nodes: 4, store: 'disk', dataDir, stateMachine, snapshotAfter } as const;
  await using cluster = await Cluster.start<Sum>(options);
  const first = await cluster.settle();
  const [behind] = await followersOf(cluster, first.id);
  using _ = blockPool(join(folder, 'fifo'));

  await cluster.propose(1);
  done('write');
  // The follower's state machine has then been used, so the snapshot needs a new thread.
  await awaitSum(cluster, behind, 1);
  done(`read ${await cluster.read(null)}`);
  await cluster.isolate(behind);
  const taken = cluster.waitFor('snapshotTaken');
  await writeMany(cluster);
  await taken;
  done('snapshot');
  const installed = cluster.waitFor('snapshotInstalled', { node: behind });
  await cluster.heal();
  await installed;
  await awaitSum(cluster, behind, await cluster.read(null));
  done('snapshot transfer');
  const { id: leader } = await cluster.transferLeadership();
  done('leadership transfer');
  await cluster.crash(leader);
  await cluster.propose(1);
  done('failover');
  await cluster.removeNode(leader);
  const { removed } = JSON.parse(readFileSync(join(dataDir, 'electorate.json'), 'utf8')) as {
    removed: string[];
  };
  done(`membership change, recorded: ${removed.includes(leader)}`);
  await cluster.shutDown((await cluster.waitForLeader()).id);
  await cluster.propose(1);
  done('shutdown');
  await cluster.stop();
  done('stop');
}

async function startThreads(): Promise<void> {
  await using cluster = await Cluster.start<Sum>({
    ...quick,
    store: 'disk',
    dataDir: join(folder, 'data'),
    stateMachine,
  });
  await cluster.propose(1);
  using _ = blockPool(join(folder, 'fifo'));
  await cluster.restart('n1');
  await awaitSum(cluster, 'n1', 1);
  done('restart');
  await cluster.addNode('n4');
  done('new node');
  await cluster.burden('n2', { type: 'memory', megabytesPerSecond: 1 });
  await eventually(async () => (await cluster.node('n2').status()).strain.allocatedMb > 0);
  done('injected load');
}

async function useReplicas(): Promise<void> {
  const ports = await freePorts(4);
  // Only the new member has a host name, so that its first lookup happens while the pool is blocked.
  const [a, b, c, d] = ports.map((port, at) => `${at < 3 ? '127.0.0.1' : 'localhost'}:${port}`) as Addresses;
  const authority = await makeAuthority('g', 1);
  const optionsOf = async (id: string, members: Record<string, string>): Promise<ReplicaOptions> => ({
    id,
    group: 'g',
    members,
    dataDir: join(folder, id),
    tls: await makeCredentials(authority, { group: 'g', id, days: 1 }),
    stateMachine: stateMachine.href,
    snapshotAfter,
    stopOnSigterm: false,
  });
  const victim = new ForkedReplica(import.meta.url, [
    'victim',
    folder,
    JSON.stringify(await optionsOf('c', { a, b, c })),
  ]);
  await using first = await Replica.start(await optionsOf('a', { a, b, c }));
  await using second = await Replica.start(await optionsOf('b', { a, b, c }));
  const watches = [new Watch(first), new Watch(second)] as const;
  await first.waitForLeader();
  await using added = await Replica.start(await optionsOf('d', { a, b, c, d }));
  const addedWatch = new Watch(added);
  const all = [first, second, added];
  for (const replica of all)
    await eventually(async () => (await replica.status()).supervised.lifecycle === 'up');
  using _ = blockPool(join(folder, 'fifo'));

  await first.propose(1);
  done('write');
  done(`read ${await second.read(null as never)}`);
  await writeMany(first);
  await eventually(async () => watches.every((watch) => watch.all('snapshotTaken').length > 0));
  done('snapshot');
  await first.changeMembers({ a, b, c, d });
  done('membership change');
  await eventually(async () => addedWatch.all('snapshotInstalled').length > 0);
  done('snapshot transfer');
  // A busy machine can make another replica win, so try until the intended one leads.
  const transferTo = (to: string): Promise<void> =>
    eventually(async () => {
      const { id } = await first.waitForLeader();
      if (id !== to)
        await all
          .find((replica) => replica.id === id)
          ?.transferLeadership(to)
          .catch(() => {});
      return id === to;
    });
  await transferTo('c');
  done('leadership transfer');
  await victim.kill();
  await added.propose(1);
  done('failover');
  await first.changeMembers({ a, b, d });
  await transferTo('b');
  const { mandate } = await nextMandate([second]);
  void second.stop();
  const next = await nextMandate([first, added]);
  done(`hand-over: ${next.mandate.term > mandate.term}`);
  // The peers learn of the shutdown at this event. `stop` itself also waits for the jobs that are already queued.
  await eventually(async () => watches[1].all('exited').length > 0);
  done('shutdown');
}

/** Runs a replica in a process of its own, until it is killed or its parent exits. */
async function runVictim(): Promise<void> {
  process.once('disconnect', () => process.exit());
  await Replica.start(JSON.parse(process.argv[4] ?? '') as ReplicaOptions);
}

const scenarios = { cluster: useCluster, threads: startThreads, replicas: useReplicas, victim: runVictim };
await scenarios[scenario as keyof typeof scenarios]();
