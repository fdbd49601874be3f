/** Tests crashes and restarts: which state survives and which peers are notified. */
import { cp, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import test from 'ava';
import { Cluster, startWith } from '../../../src/cluster/cluster.js';
import { supervisorStopMs } from '../../../src/base/limits.js';
import { explode } from '../entries/bomb.js';
import { damageRecord, segmentsOf } from './log-files.js';
import { eventually, followersOf, quick, temporaryFolder, valuesAt, Watch } from '../support.js';

const failing = {
  node: new URL('../entries/node.js', import.meta.url).href,
  supervisor: new URL('../entries/supervisor.js', import.meta.url).href,
};

for (const store of ['disk', 'memory'] as const) {
  test.serial(`${store}: committed entries and terms survive a crash of every node`, async (t) => {
    await using cluster = await Cluster.start({ ...quick, store });
    const values = ['one', { two: [2, null] }, 'three'];
    await cluster.settle();
    for (const value of values) await cluster.propose(value);
    const { term } = await cluster.waitForLeader();

    for (const id of cluster.nodeIds) await cluster.crash(id);
    for (const id of cluster.nodeIds) await cluster.restart(id);
    const leader = await cluster.settle();
    t.true(leader.term > term);
    await cluster.propose('four');
    await cluster.settle();
    for (const id of cluster.nodeIds) {
      t.deepEqual(await valuesAt(cluster, id), [...values, 'four']);
    }
  });
}

const notified = { ...quick, rules: { exitNotice: true } };

test.serial('disk: a new cluster in the same directory continues where the last one stopped', async (t) => {
  await using folder = await temporaryFolder();
  const options = { ...quick, store: 'disk', dataDir: folder.path } as const;
  const first = await Cluster.start(options);
  await first.settle();
  await first.propose('kept');
  const { term } = await first.waitForLeader();
  await first.stop();

  await using second = await Cluster.start(options);
  const leader = await second.waitForLeader();
  t.true(leader.term > term);
  t.deepEqual(await valuesAt(second, leader.id), ['kept']);
});

test.serial(
  'disk: a node whose store was damaged or lost stays down, says why, and overwrites nothing',
  async (t) => {
    await using folder = await temporaryFolder();
    await using cluster = await Cluster.start({ ...quick, store: 'disk', dataDir: folder.path });
    const watch = new Watch(cluster);
    await cluster.settle();
    await cluster.propose('x');
    const exited = cluster.waitFor('exited');
    await cluster.crash('n1');
    await exited;

    const store = join(folder.path, 'n1');
    const repair = damageRecord(store, '{"mark":');
    const before = await dataIn(store);
    const failed = cluster.waitFor('failed');
    await t.throwsAsync(cluster.restart('n1'), { code: 'storeLost', message: /^Node n1 did not start: / });
    t.like(await failed, { node: 'n1', code: 'storeLost', incarnation: 2 });
    t.deepEqual(watch.all('restarting'), []);
    t.deepEqual(await dataIn(store), before);

    repair();
    const [segment = ''] = segmentsOf(store);
    await rm(segment);
    await t.throwsAsync(cluster.restart('n1'), { code: 'storeLost', message: /log has no segment/u });
    await writeFile(segment, '');
    await t.throwsAsync(cluster.restart('n1'), { code: 'storeLost', message: /is damaged/u });
    await rm(dirname(segment), { recursive: true });
    await t.throwsAsync(cluster.restart('n1'), { code: 'storeLost', message: /log is missing/u });
    await rm(store, { recursive: true });
    await t.throwsAsync(cluster.restart('n1'), { code: 'storeLost' });
    const [lost] = (await cluster.status()).nodes;
    t.like(lost, { lifecycle: 'failed', failure: { code: 'storeLost' } });
    await cluster.settle();
    await cluster.propose('without it');
  },
);

test.serial(
  'disk: a node that comes back with a copy of its running store leaves the group for good',
  async (t) => {
    await using folder = await temporaryFolder();
    await using cluster = await Cluster.start({
      ...quick,
      store: 'disk',
      dataDir: folder.path,
      electionTimeoutMs: 3000,
    });
    const leader = await cluster.settle();
    const [id] = await followersOf(cluster, leader.id);
    const store = join(folder.path, id);
    const copy = `${store}.copy`;
    // A copy from before the node's latest start would be refused when it opens (old-copy.real.test.ts).
    await cp(store, copy, { recursive: true });
    await cluster.propose('acknowledged');
    await cluster.settle();

    await cluster.shutDown(id);
    await rm(store, { recursive: true });
    await rename(copy, store);
    const lost = cluster.waitFor('storeLost', { node: id, where: (event) => event.incarnation === 2 });
    await cluster.restart(id);
    await lost;
    const failureOf = async (): Promise<unknown> =>
      (await cluster.status()).nodes.find((node) => node.id === id)?.failure;
    await eventually(async () => (await failureOf()) !== null);
    t.like(await failureOf(), { code: 'storeLost' });
    await t.throwsAsync(cluster.restart(id), { code: 'storeLost' });
    t.is((await cluster.waitForLeader()).term, leader.term);
    await cluster.propose('without it');
  },
);

test.serial(
  'a node that throws is disconnected, its peers are notified, and it restarts after a backoff',
  async (t) => {
    await using cluster = await startWith(
      { ...notified, restart: { backoffMs: 20 } },
      { node: failing.node },
    );
    const watch = new Watch(cluster);
    const old = await cluster.settle();

    explode(old.id);
    const [exited, restarting, restarted] = await Promise.all([
      cluster.waitFor('exited'),
      cluster.waitFor('restarting'),
      cluster.waitFor('restarted'),
    ]);
    t.like(exited, { node: old.id, planned: false, reason: 'it threw: boom', noticed: true, term: old.term });
    t.like(restarting, { node: old.id, delayMs: 20, cause: exited.id });
    t.like(restarted, { node: old.id, incarnation: 2, cause: restarting.id });
    t.true(restarted.atMs - exited.atMs >= 20);
    for (const { atMs } of watch.all('exitNoticed')) t.true(atMs < restarted.atMs);

    const next = await cluster.waitForLeader({ afterTerm: old.term });
    if (next.id !== old.id)
      while (watch.all('leaderKnown', { node: old.id, incarnation: 2 }).length === 0)
        await cluster.waitFor('leaderKnown');
    await cluster.settle();
    await cluster.propose('again');
    t.is((await cluster.status()).nodes.find(({ id }) => id === old.id)?.restarts, 1);
  },
);

test.serial('a node that keeps throwing is marked failed, and restart() starts it again', async (t) => {
  // All three exits count, however long a busy machine takes to start a thread.
  const restart = { maxRestarts: 2, backoffMs: 1, withinMs: 600_000 };
  await using cluster = await startWith({ ...quick, restart }, { node: failing.node });
  const watch = new Watch(cluster);
  for (const incarnation of [1, 2]) {
    explode('n3');
    const events = await Promise.all([cluster.waitFor('exited'), cluster.waitFor('restarted')]);
    t.like(events, [
      { node: 'n3', incarnation },
      { node: 'n3', incarnation: incarnation + 1 },
    ]);
  }
  explode('n3');
  const [exited, failed] = await Promise.all([cluster.waitFor('exited'), cluster.waitFor('failed')]);
  t.like(exited, { node: 'n3', incarnation: 3 });
  t.like(failed, { node: 'n3', code: 'nodeDown', incarnation: 3 });
  t.regex(failed.reason, /unplanned exit number 3: it threw: boom/u);
  t.deepEqual(
    watch.all('restarting').map(({ delayMs }) => delayMs),
    [1, 2],
  );
  t.like((await cluster.status()).nodes[2], { lifecycle: 'failed', failure: { code: 'nodeDown' } });
  await cluster.settle();
  await cluster.propose('without it');

  await cluster.restart('n3');
  t.like((await cluster.status()).nodes[2], { lifecycle: 'up', incarnation: 4, failure: null });
});

test.serial('with restarts off, a node stays down after its first unplanned exit', async (t) => {
  await using cluster = await startWith({ ...quick, restart: false }, { node: failing.node });
  const watch = new Watch(cluster);
  explode('n2');
  t.like(await cluster.waitFor('failed'), { node: 'n2', incarnation: 1 });
  t.deepEqual(watch.all('restarting'), []);
});

test.serial('exit notice: the peers of a crashed leader elect long before their timeout', async (t) => {
  await using cluster = await Cluster.start({
    ...notified,
    electionTimeoutMs: 20_000,
    electionJitterMs: 20,
  });
  const watch = new Watch(cluster);
  const old = await cluster.settle();
  const exited = cluster.waitFor('exited');
  const { atMs } = await cluster.crash(old.id);
  const next = await cluster.waitForLeader();
  const elected =
    watch.all('elected', { node: next.id, term: next.term })[0] ??
    (await cluster.waitFor('elected', { node: next.id }));
  t.true(elected.atMs - atMs < 10_000);
  t.is((await exited).noticed, true);
  t.true(watch.all('exitNoticed', { leaderId: old.id }).length > 0);
});

test.serial('exit notice off: the peers detect the crash by election timeout', async (t) => {
  await using cluster = await Cluster.start(quick);
  const watch = new Watch(cluster);
  const old = await cluster.settle();
  const exited = cluster.waitFor('exited');
  await cluster.crash(old.id);
  await cluster.waitForLeader();
  t.is((await exited).noticed, false);
  t.deepEqual(watch.all('exitNoticed'), []);
  t.true(watch.all('suspected', { leaderId: old.id }).length > 0);
});

test.serial('exit notice: none for a node that only hangs or is cut off', async (t) => {
  await using cluster = await Cluster.start(notified);
  const watch = new Watch(cluster);
  const first = await cluster.settle();
  const [follower] = await followersOf(cluster, first.id);
  await cluster.isolate(follower);
  await cluster.heal();
  await cluster.hang(first.id);
  await cluster.waitForLeader();
  await cluster.resume(first.id);
  t.deepEqual(watch.all('exitNoticed'), []);
  t.deepEqual(watch.all('exited'), []);
});

test.serial(
  'a node that does not exit by itself is terminated, and can be restarted or stopped',
  async (t) => {
    await using cluster = await startWith(quick, { node: failing.node });
    const watch = new Watch(cluster);
    explode('n1', 'spin');
    await cluster.restart('n1');
    t.like(watch.all('exited')[0], { node: 'n1', planned: true, incarnation: 1 });
    t.like(await cluster.node('n1').status(), { incarnation: 2 });
    explode('n2', 'spin');
    await cluster.stop();
    t.like(watch.all('exited', { node: 'n2' })[0], { planned: true });
  },
);

test.serial(
  'a node that takes too long to open its store is marked failed, and not restarted for ever',
  async (t) => {
    const node = new URL('../entries/late.js', import.meta.url).href;
    await using cluster = await startWith(quick, { node });
    const watch = new Watch(cluster);
    const failed = cluster.waitFor('failed', { timeoutMs: 120_000 });
    explode('n1');
    // This waits for the full start timeout.
    t.like(await failed, { node: 'n1', code: 'startFailed' });
    t.is(watch.all('restarting').length, 1);
  },
);

test.serial('stop does not wait for a scheduled restart', async (t) => {
  const restart = { backoffMs: 60_000 };
  const cluster = await startWith({ ...quick, restart }, { node: failing.node });
  explode('n1');
  await cluster.waitFor('restarting');
  const beganMs = performance.now();
  await cluster.stop();
  t.true(performance.now() - beganMs < supervisorStopMs);
});

test.serial(
  'when the supervisor dies, every call settles, a proposal has an unknown outcome, and stop still cleans up',
  async (t) => {
    const cluster = await startWith({ ...quick, store: 'disk' }, { supervisor: failing.supervisor });
    const leader = await cluster.waitForLeader();
    await cluster.hang(leader.id);
    const { dataDir } = cluster.options;
    const pending = [
      t.throwsAsync(cluster.node(leader.id).status(), { code: 'clusterFailed' }),
      t.throwsAsync(cluster.node(leader.id).propose('x'), { code: 'outcomeUnknown' }),
      t.throwsAsync(cluster.waitForLeader({ afterTerm: 1_000_000 }), { code: 'clusterFailed' }),
    ];
    const failed = cluster.waitFor('clusterFailed');
    explode('supervisor');
    await Promise.all(pending);
    t.regex((await failed).reason, /boom/u);

    await t.throwsAsync(cluster.crash('n1'), { code: 'clusterFailed' });
    await t.throwsAsync(cluster.status(), { code: 'clusterFailed' });
    await t.throwsAsync(cluster.propose('y'), { code: 'clusterFailed' });
    await cluster.stop();
    await t.throwsAsync(readdir(String(dataDir)), { code: 'ENOENT' });
  },
);

/** Reads every file of a store's log. */
async function dataIn(store: string): Promise<(readonly [name: string, content: string])[]> {
  const folder = join(store, 'wal');
  const names = (await readdir(folder)).toSorted();
  return await Promise.all(
    names.map(async (name) => [name, await readFile(join(folder, name), 'base64')] as const),
  );
}
