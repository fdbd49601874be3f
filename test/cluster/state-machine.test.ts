/** Tests a state machine on real threads: results, reads, snapshots, and isolation of a faulty state machine. */
import test, { type ExecutionContext } from 'ava';
import { Cluster } from '../../src/cluster/cluster.js';
import type Counter from './entries/counter.js';
import { shareCluster } from './shared.js';
import { followersOf, quick, temporaryFolder, Watch } from './support.js';

const counting = {
  ...quick,
  stateMachine: new URL('entries/counter.js', import.meta.url),
  snapshotAfter: 20,
};
const calm = shareCluster<Counter>(counting);

async function count(cluster: Cluster<Counter>, times: number): Promise<number> {
  let result = 0;
  for (let time = 0; time < times; time += 1) ({ result } = await cluster.propose({ add: 1 }));
  return result;
}

test.serial('a proposal resolves with its result, and a read sees every earlier proposal', async (t) => {
  const { cluster, leader } = await calm();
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
    const { cluster } = await calm();
    const before = await cluster.read(null);
    await t.throwsAsync(cluster.propose({ fail: 'no' }), { code: 'commandFailed', message: /no/u });
    t.is(await count(cluster, 1), before + 1);
  },
);

test.serial('a command that blocks for longer than the election timeout causes no election', async (t) => {
  const { cluster, watch, leader } = await calm();
  const { term } = await cluster.propose({ blockMs: 3 * Number(quick.electionTimeoutMs) });
  t.is(term, leader.term);
  t.deepEqual(watch.all('suspected'), []);
});

async function bringFarBehind(
  t: ExecutionContext,
  { cluster, leader }: Awaited<ReturnType<typeof calm>>,
): Promise<void> {
  const [follower] = await followersOf(cluster, leader.id);
  await cluster.crash(follower);
  const counted = await count(cluster, 100);
  const installed = cluster.waitFor('snapshotInstalled', { node: follower, timeoutMs: 60_000 });
  await cluster.restart(follower);
  t.is((await cluster.node(follower).read(null)).answer, counted);
  await installed;
  const log = await cluster.node(leader.id).log();
  t.true(log.length < 50, `${log.length} entries are kept`);
}

test.serial('a follower that is far behind gets a snapshot and continues from it', async (t) => {
  await bringFarBehind(t, await calm());
});

test.serial('snapshots work on disk, and a restarted cluster resumes from them', async (t) => {
  await using folder = await temporaryFolder();
  const options = { ...counting, store: 'disk', dataDir: folder.path } as const;
  const first = await Cluster.start<Counter>(options);
  await bringFarBehind(t, { cluster: first, watch: new Watch(first), leader: await first.settle() });
  await first.stop();
  await t.throwsAsync(Cluster.start({ ...options, stateMachine: undefined }), { code: 'stateMachineFailed' });
  await using second = await Cluster.start<Counter>(options);
  t.is(await second.read(null), 100);
  t.is(await count(second, 1), 101);
});

test.serial('a module that is missing, or has no class, is refused when the cluster starts', async (t) => {
  for (const module of ['entries/nowhere.js', 'support.js']) {
    const stateMachine = new URL(module, import.meta.url);
    await t.throwsAsync(Cluster.start({ ...quick, nodes: 1, stateMachine }), {
      code: 'stateMachineFailed',
    });
  }
  await t.throwsAsync(Cluster.start({ ...quick, stateMachine: './counter.js' }), { code: 'invalidOption' });
});
