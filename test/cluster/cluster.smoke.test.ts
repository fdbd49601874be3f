/**
 * A script drives a local cluster on real threads and disk. A stall may cause an election at any moment, so the tests
 * expect no particular term, and leave it to the cluster to find its leader.
 */
import { existsSync } from 'node:fs';
import { readdir, rm } from 'node:fs/promises';
import type { Worker } from 'node:worker_threads';
import test from 'ava';
import { Cluster, type ClusterOptions } from '../../src/index.js';
import type ReplicatedMap from '../../src/runtime/machine/map.js';
import { calmCluster } from './calm.js';
import { followersOf, patient, quick, temporaryFolder, timersLeft } from './support.js';

type Texts = ReplicatedMap<string>;

const stateMachine = import.meta.resolve('electorate/map');
const calm = calmCluster<Texts>({ ...patient, store: 'disk', stateMachine });
const single: ClusterOptions = { ...quick, nodes: 1, store: 'disk' };

/** The threads that this thread has started. */
const threads: Worker[] = [];
process.on('worker', (thread) => threads.push(thread));

/** Reads a key from one node's own state machine, once the node has caught up. */
async function valueAt(cluster: Cluster<Texts>, id: string, key: string): Promise<string | undefined> {
  await cluster.settle();
  const { answer } = await cluster.node(id).read({ get: key }, { consistency: 'local' });
  return answer[key];
}

test.serial('three nodes elect one leader, and the other two follow it', async (t) => {
  const { cluster, leader } = await calm(t);
  t.is(cluster.nodeIds.join(), 'n1,n2,n3');
  const statuses = await Promise.all(cluster.nodeIds.map((id) => cluster.node(id).status()));
  t.deepEqual(statuses.map(({ role }) => role).toSorted(), ['follower', 'follower', 'leader']);
  for (const status of statuses) t.like(status, { leaderId: leader.id, term: leader.term });
});

test.serial('a write can be read at once, and reaches every node', async (t) => {
  const { cluster } = await calm(t);
  await cluster.propose({ set: 'color', to: 'red' });
  t.deepEqual(await cluster.read({ get: 'color' }), { color: 'red' });
  for (const id of cluster.nodeIds) t.is(await valueAt(cluster, id, 'color'), 'red');
});

test.serial('by default, nodes exchange messages directly', async (t) => {
  const { cluster } = await calm(t);
  await cluster.propose({ set: 'greeting', to: 'hello' });
  t.true((await cluster.status()).router.direct > 0);
});

test.serial(
  'a proposal resolves with the result of the state machine, or rejects with its error',
  async (t) => {
    const { cluster } = await calm(t);
    t.like(await cluster.propose({ set: 'lock', to: 'mine', if: null }), { result: true });
    t.like(await cluster.propose({ set: 'lock', to: 'yours', if: null }), { result: false });
    await t.throwsAsync(cluster.propose({ delete: 1 } as never), { code: 'commandFailed' });
    t.deepEqual(await cluster.read({ get: 'lock' }), { lock: 'mine' });
  },
);

test.serial('after a crash of the leader, another node leads and has its writes', async (t) => {
  const { cluster, leader } = await calm(t);
  await cluster.propose({ set: 'crash', to: 'before' });
  await cluster.crash(leader.id);
  t.not((await cluster.waitForLeader({ afterTerm: leader.term })).id, leader.id);
  t.like(await cluster.propose({ set: 'crash', to: 'after', if: 'before' }), { result: true });
});

test.serial('a restarted node has its earlier writes, and gets those that it missed', async (t) => {
  const { cluster, leader } = await calm(t);
  const [follower] = await followersOf(cluster, leader.id);
  await cluster.propose({ set: 'earlier', to: 'kept' });
  await cluster.crash(follower);
  await cluster.propose({ set: 'missed', to: 'received' });
  await cluster.restart(follower);
  t.is(await valueAt(cluster, follower, 'earlier'), 'kept');
  t.is(await valueAt(cluster, follower, 'missed'), 'received');
});

test.serial('the majority replaces an isolated leader, which catches up once healed', async (t) => {
  const { cluster, leader } = await calm(t);
  await cluster.isolate(leader.id);
  const { term } = await cluster.propose({ set: 'side', to: 'majority' });
  t.true(term > leader.term);
  t.is(await valueAt(cluster, leader.id, 'side'), undefined);
  await cluster.heal();
  t.is(await valueAt(cluster, leader.id, 'side'), 'majority');
});

test.serial('a chosen follower takes over leadership, and accepts writes', async (t) => {
  const { cluster, leader } = await calm(t);
  const [chosen] = await followersOf(cluster, leader.id);
  const next = await cluster.transferLeadership(chosen);
  t.is(next.id, chosen);
  t.true((await cluster.propose({ set: 'leader', to: chosen })).term >= next.term);
});

test.serial('an added node gets the earlier writes, and can be removed again', async (t) => {
  const { cluster } = await calm(t);
  await cluster.propose({ set: 'size', to: 'three' });
  await cluster.addNode('n4');
  t.is(await valueAt(cluster, 'n4', 'size'), 'three');
  await cluster.removeNode('n4');
  t.is(cluster.nodeIds.join(), 'n1,n2,n3');
});

test.serial('a new cluster on the same data folder has the writes of the last one', async (t) => {
  await using folder = await temporaryFolder();
  const options = { ...single, stateMachine, dataDir: folder.path };
  {
    await using first = await Cluster.start<Texts>(options);
    await first.propose({ set: 'run', to: 'first' });
  }
  await using second = await Cluster.start<Texts>(options);
  t.deepEqual(await second.read({ get: 'run' }), { run: 'first' });
});

test.serial('a temporary folder is used and removed; a kept one stays', async (t) => {
  const going = await Cluster.start(single);
  const path = String(going.options.dataDir);
  await going.stop();
  await t.throwsAsync(readdir(path), { code: 'ENOENT' });

  const kept = await Cluster.start({ ...single, keep: true });
  await kept.stop();
  const keptPath = String(kept.options.dataDir);
  t.deepEqual(await readdir(keptPath), ['.gitignore', 'electorate.json', 'n1']);
  await rm(keptPath, { recursive: true });
});

// This test comes last, because it stops the shared cluster.
test.serial('a stopped cluster leaves no thread, timer or folder behind', async (t) => {
  const { cluster, watch } = await calm(t);
  await cluster.stop();
  t.like(watch.all('exited'), [{ planned: true }, { planned: true }, { planned: true }]);
  // The id of a thread that has ended is -1. The nodes are children of the supervisor's thread, and end with it.
  t.deepEqual(new Set(threads.map(({ threadId }) => threadId)), new Set([-1]));
  t.is(timersLeft(), 0);
  t.false(existsSync(String(cluster.options.dataDir)));
});
