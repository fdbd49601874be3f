/** Contention from within a node's thread, on real threads. */
import test from 'ava';
import { sharedNowMs } from '../../../src/base/time/clock.js';
import { Cluster } from '../../../src/cluster/cluster.js';
import { shareOfLane, supervisorStopMs } from '../../../src/base/limits.js';
import type { NodeId } from '../../../src/raft/brands.js';
import type { NodeEvent } from '../../../src/runtime/actor/node-events.js';
import type { Strain } from '../../../src/runtime/actor/node-status.js';
import { eventually, followersOf, quick, Watch } from '../support.js';
import { testRequiring } from '../../support/requirements.js';

const telling: ReadonlySet<string> = new Set([
  'suspected',
  'elected',
  'steppedDown',
  'termAdopted',
  'roundOpened',
]);

type Stall = Extract<NodeEvent, { type: 'stalled' }>;

function stallsOf(watch: Watch, node: NodeId, incarnation: number): Stall[] {
  return watch.all('stalled', { node, incarnation }).filter(({ burdenMs }) => burdenMs > 0);
}

test.serial(
  'hog: a follower blocked for three election timeouts suspects no leader, and each stall reports its injected share',
  async (t) => {
    await using cluster = await Cluster.start(quick);
    const watch = new Watch(cluster);
    const leader = await cluster.settle();
    const [hogged] = await followersOf(cluster, leader.id);
    // Earlier events may still be delivered after this point.
    const fromMs = sharedNowMs();
    await cluster.burden(hogged, { type: 'hog', forMs: 1500, everyMs: 1700, random: false });
    t.like(watch.all('burdened')[0], { node: hogged, incarnation: 1, burden: { type: 'hog', forMs: 1500 } });
    const stall = await cluster.waitFor('stalled', {
      node: hogged,
      where: ({ burdenMs }) => burdenMs > 0 && stallsOf(watch, hogged, 1).length >= 2,
    });
    t.true(stall.burdenMs >= 1500 && stall.durationMs >= stall.burdenMs);
    t.true((await cluster.node(hogged).status()).strain.blockedMs >= 3000);
    t.deepEqual(
      watch.events.filter(({ atMs, type }) => atMs >= fromMs && telling.has(type)),
      [],
    );
  },
);

test.serial('hog: injected load survives a restart until heal, and combines with other kinds', async (t) => {
  await using cluster = await Cluster.start(quick);
  const watch = new Watch(cluster);
  const leader = await cluster.settle();
  const [hogged] = await followersOf(cluster, leader.id);
  await cluster.burden(hogged, { type: 'hog', forMs: 30, everyMs: 100, random: true });
  await cluster.burden(hogged, { type: 'memory', megabytesPerSecond: 20 });
  await cluster.restart(hogged);
  await cluster.waitFor('stalled', {
    node: hogged,
    where: ({ incarnation, burdenMs }) => incarnation === 2 && burdenMs > 0,
  });
  const strainOf = async (): Promise<Strain> => (await cluster.node(hogged).status()).strain;
  await eventually(async () => (await strainOf()).allocatedMb > 0);

  await cluster.heal();
  await strainOf();
  // The status request follows the heal, so the node has processed the heal.
  await eventually(async () => {
    const { blockedMs, allocatedMb } = await strainOf();
    return blockedMs === 0 && allocatedMb === 0;
  });
  await cluster.restart(hogged);
  t.is((await cluster.node(hogged).status()).incarnation, 3);
  t.deepEqual(stallsOf(watch, hogged, 3), []);
});

testRequiring('/proc').serial(
  'the cluster status reports the supervisor thread, which differs from every node thread',
  async (t) => {
    await using cluster = await Cluster.start(quick);
    const { nodes, supervisorThreadId } = await cluster.status();
    const threads = [supervisorThreadId, ...nodes.map(({ threadId }) => threadId)];
    t.true(threads.every((id) => Number.isInteger(id)));
    t.is(new Set([...threads, process.pid]).size, 5);
  },
);

test.serial('burden(null) removes all injected load and emits an event', async (t) => {
  await using cluster = await Cluster.start({ ...quick, nodes: 1 });
  const watch = new Watch(cluster);
  await cluster.burden('n1', { type: 'hog', forMs: 20, everyMs: 50, random: false });
  await cluster.burden('n1', { type: 'memory', megabytesPerSecond: 1 });
  await eventually(async () => (await cluster.node('n1').status()).strain.blockedMs > 0);
  await cluster.burden('n1', null);
  await eventually(async () => (await cluster.node('n1').status()).strain.blockedMs === 0);
  t.deepEqual(
    watch.all('burdened').map(({ burden }) => burden?.type ?? null),
    ['hog', 'memory', null],
  );
});

test.serial(
  'flood: mailboxes fill to a limit and drop the rest, no leader is suspected, and failover still works',
  async (t) => {
    // On a busy machine a flooded thread also waits for a CPU. Small mailboxes need less work to fill.
    const small = { control: 256, data: 256 };
    await using cluster = await Cluster.start({ ...quick, electionTimeoutMs: 4000, mailbox: small });
    const watch = new Watch(cluster);
    const leader = await cluster.settle();
    const [flooder, flooded] = await followersOf(cluster, leader.id);
    const fromMs = sharedNowMs();
    await cluster.burden(flooder, { type: 'flood', fill: 1 });
    for (const id of [leader.id, flooded]) {
      await eventually(async () => {
        const { mailbox, strain } = await cluster.node(id).status();
        const isFilled = (['control', 'data'] as const).every(
          (lane) => strain.maxWaiting[lane] >= shareOfLane(cluster.options.mailbox[lane], 2),
        );
        return isFilled && mailbox.droppedControl > 0 && mailbox.droppedData > 0;
      });
    }
    t.is((await cluster.node(leader.id).status()).mailbox.rejected, 0);
    const { index } = await cluster.propose('value');
    while (watch.all('committed', { node: flooded, index }).length === 0) await cluster.sleep(5);
    t.deepEqual(
      watch.events.filter(({ atMs, type }) => atMs >= fromMs && telling.has(type)),
      [],
    );

    await cluster.crash(leader.id);
    const next = await cluster.waitForLeader({ afterTerm: leader.term });
    t.not(next.id, leader.id);
    await cluster.propose('another');
  },
);

test.serial(
  'pitfall 18: after a stall, a hogged leader responds with leaderUnconfirmed until a follower responds to it',
  async (t) => {
    // With two nodes, neither can win alone, so the leader still leads after its stall.
    await using cluster = await Cluster.start({
      ...quick,
      nodes: 2,
      electionTimeoutMs: 400,
      electionJitterMs: 50,
      heartbeatMs: 20,
      seed: 5,
    });
    const watch = new Watch(cluster);
    const leader = await cluster.settle();
    const follower = leader.id === 'n1' ? 'n2' : 'n1';
    const suspected = cluster.waitFor('suspected', { node: follower });
    await cluster.burden(leader.id, { type: 'hog', forMs: 2000, everyMs: 3000, random: false });
    // One election timeout after the last heartbeat, the leader is stalled and stays so for more than a second.
    await suspected;
    // Cut the link so that no heartbeat response arrives before the request.
    await cluster.cut(follower, leader.id, { oneWay: true });
    await t.throwsAsync(cluster.node(leader.id).propose('too early'), { code: 'leaderUnconfirmed' });
    await cluster.heal();
    await cluster.propose('confirmed');
    t.is((await cluster.waitForLeader()).id, leader.id);
    t.deepEqual(watch.all('steppedDown', { from: 'leader' }), []);
  },
);

test.serial('neither a hogged nor a flooding node keeps the cluster from stopping', async (t) => {
  await using cluster = await Cluster.start(quick);
  const watch = new Watch(cluster);
  const stalled = cluster.waitFor('stalled', { node: 'n1', where: ({ burdenMs }) => burdenMs > 0 });
  await cluster.burden('n1', { type: 'hog', forMs: 400, everyMs: 410, random: false });
  await stalled;
  const flooded = cluster.waitFor(
    (event) =>
      event.type === 'mailboxFull' || (event.type === 'stalled' && event.node === 'n2' && event.burdenMs > 0),
  );
  // Flood last: on a busy machine, a node that is hogged and flooded may never emit its events.
  await cluster.burden('n2', { type: 'flood', fill: 2 });
  await flooded;
  const startMs = performance.now();
  await cluster.stop();
  t.true(performance.now() - startMs < supervisorStopMs);
  t.is(watch.all('exited', { planned: true, reason: 'the cluster was stopped' }).length, 3);
});

test.serial('injected load can be removed from a node that is down, but not added to it', async (t) => {
  await using cluster = await Cluster.start(quick);
  const { id } = await cluster.settle();
  await cluster.burden(id, { type: 'memory', megabytesPerSecond: 1 });
  await cluster.crash(id);
  await t.throwsAsync(cluster.burden(id, { type: 'flood', fill: 1 }), { code: 'nodeDown' });
  await t.notThrowsAsync(cluster.burden(id, null));
});
