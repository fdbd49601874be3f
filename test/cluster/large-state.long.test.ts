/** Large answers, damaged files and slow replays, on real threads, processes and replicas. */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { Cluster } from '../../src/cluster/cluster.js';
import type ReplicatedMap from '../../src/runtime/machine/map.js';
import type LargeResults from '../state-machines/large-results.js';
import { Group } from '../replica/group.js';
import { segmentsOf } from './failures/log-files.js';
import { eventually, followersOf, quick, temporaryFolder, valuesAt, Watch } from './support.js';
import { collectWarnings } from './warnings.js';

const largeResults = new URL('../state-machines/large-results.js', import.meta.url);
const map = new URL('../../src/machine/map.js', import.meta.url);
const patient = { ...quick, store: 'disk', electionTimeoutMs: 2000 } as const;

type Client = Pick<Cluster<LargeResults>, 'read' | 'propose'>;

/** Returns the lengths of many concurrent results, of a very large one, and of the number of queries that ran. */
async function askForMuch(client: Client): Promise<unknown> {
  const read = async (length: number): Promise<number> => String(await client.read(length)).length;
  const write = async (length: number): Promise<number> => (await client.propose(length)).result.length;
  const before = Number(await client.read('count'));
  const lengths = await Promise.all([
    ...Array.from({ length: 100 }, () => read(1_000_000)),
    ...Array.from({ length: 20 }, () => write(1_000_000)),
  ]);
  return [new Set(lengths), await read(60_000_000), Number(await client.read('count')) - before];
}

/** Each query ran once. */
const expected = [new Set([1_000_000]), 60_000_000, 102];

for (const placement of ['threads', 'processes'] as const) {
  test.serial(`regression: large answers arrive, and the leader stays, in ${placement}`, async (t) => {
    await using cluster = await Cluster.start<LargeResults>({
      ...patient,
      placement,
      stateMachine: largeResults,
    });
    const leader = await cluster.settle();
    t.deepEqual(await askForMuch(cluster), expected);
    t.deepEqual(await cluster.waitForLeader(), leader);
  });
}

test.serial('regression: large answers reach the service of the leader and of a follower', async (t) => {
  await using group = await Group.create();
  const replicas = await group.startAll({ electionTimeoutMs: 2000, stateMachine: largeResults });
  for (const replica of replicas) t.deepEqual(await askForMuch(replica as unknown as Client), expected);
});

test.serial(
  'regression: a burst of large reads is run only as fast as the client takes the answers',
  async (t) => {
    await using cluster = await Cluster.start<LargeResults>({
      ...patient,
      nodes: 1,
      stateMachine: largeResults,
    });
    await cluster.read(1);
    const end = new AbortController();
    const reads = Array.from({ length: 1000 }, () => cluster.read(1_000_000, { signal: end.signal }));
    await Promise.any(reads);
    end.abort();
    await Promise.allSettled(reads);
    t.true(Number(await cluster.read('count')) < 50);
  },
);

const harms: Record<string, (path: string) => void> = {
  changed: (path) =>
    writeFileSync(path, readFileSync(path, 'latin1').replace('",1000]', '",9000]'), 'latin1'),
  'cut short': (path) => writeFileSync(path, readFileSync(path).subarray(0, 20)),
  missing: (path) => rmSync(path),
};
for (const [name, harm] of Object.entries(harms)) {
  test.serial(
    `regression: a leader's snapshot that is ${name} is replaced, and reaches no follower`,
    async (t) => {
      await using folder = await temporaryFolder();
      const options = {
        ...patient,
        dataDir: folder.path,
        stateMachine: map,
        snapshotAfter: 20,
      } as const;
      await using cluster = await Cluster.start<ReplicatedMap>(options);
      const watch = new Watch(cluster);
      const { id: leader } = await cluster.settle();
      const [follower] = await followersOf(cluster, leader);
      await cluster.shutDown(follower);
      const taken = cluster.waitFor('snapshotTaken', { node: leader });
      // Stop at the snapshot's own index, so that its replacement has the same one.
      for (let { index } = await cluster.propose({ set: 'balance', to: 1000 }); index < 20;)
        ({ index } = await cluster.propose({ set: 'other', to: index }));
      await taken;
      harm(join(folder.path, leader, 'snapshot'));
      await cluster.restart(follower);
      t.deepEqual((await cluster.node(follower).read({ get: 'balance' })).answer, { balance: 1000 });
      t.like(watch.all('snapshotDamaged'), [{ node: leader, index: 20 }]);
      t.deepEqual(watch.all('exited', { planned: false }), []);
      await cluster.restart(leader);
      t.deepEqual((await cluster.node(leader).read({ get: 'balance' })).answer, { balance: 1000 });
    },
  );
}

test.serial('regression: a shutdown hands over to the follower that is not replaying its log', async (t) => {
  await using folder = await temporaryFolder();
  const gate = join(folder.path, 'gate');
  const path = join(folder.path, 'gated.mjs');
  // Only an instance that starts while the file exists is slow, and it waits until the file is gone.
  writeFileSync(
    path,
    `import { existsSync } from 'node:fs';
    import { setTimeout } from 'node:timers/promises';
    const isHeld = () => existsSync(${JSON.stringify(gate)});
    const isSlow = isHeld();
    export default class {
      async apply() { while (isSlow && isHeld()) await setTimeout(5); }
      snapshot() { return null; }
      restore() {}
    }`,
  );
  await using cluster = await Cluster.start({ ...patient, stateMachine: path });
  const { id: leader } = await cluster.settle();
  const [replaying, ready] = await followersOf(cluster, leader);
  await cluster.propose(1);
  await cluster.settle();
  writeFileSync(gate, '');
  await cluster.restart(replaying);
  const heartbeats = async (): Promise<number> =>
    (await cluster.node(leader).status()).peers.find(({ id }) => id === replaying)?.heartbeatsAnswered ?? 0;
  const before = await heartbeats();
  await eventually(async () => (await heartbeats()) > before + 2);
  const status = await cluster.node(replaying).status();
  t.true(status.isBehind);
  t.true(Number(status.applyLagMs) > 0);
  await cluster.shutDown(leader);
  t.is((await cluster.waitForLeader()).id, ready);
  rmSync(gate);
  await eventually(async () => (await cluster.node(replaying).status()).isBehind === false);
});

test.serial('regression: a start that drops a torn write says so', async (t) => {
  const warnings = collectWarnings(t);
  await using folder = await temporaryFolder();
  await using cluster = await Cluster.start({ nodes: 1, dataDir: folder.path });
  await cluster.propose('kept');
  await cluster.crash('n1');
  const [file = ''] = segmentsOf(join(folder.path, 'n1'));
  const bytes = readFileSync(file);
  const offset = bytes.findLastIndex((byte) => byte !== 0) + 1;
  writeFileSync(file, bytes.fill('torn', offset, offset + 40));
  const dropped = cluster.waitFor('tailDropped');
  await cluster.restart('n1');
  t.like(await dropped, { node: 'n1', file, offset, bytes: 40 });
  t.deepEqual(await valuesAt(cluster, 'n1'), ['kept']);
  // A script that has crashed the node expects a torn write.
  t.deepEqual(warnings, []);
});

test.serial('a large value, which the log writer encodes, survives a restart', async (t) => {
  await using cluster = await Cluster.start({ ...patient, nodes: 1, maxValueBytes: 4_000_000 });
  const value = 'é"'.repeat(1_000_000);
  await cluster.propose(value);
  await cluster.restart('n1');
  await cluster.waitForLeader();
  t.true((await valuesAt(cluster, 'n1'))[0] === value);
});
