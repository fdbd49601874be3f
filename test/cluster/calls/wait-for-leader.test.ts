/** Which leaders `waitForLeader` accepts, in virtual time. */
import test from 'ava';
import { Cluster } from '../../../src/index.js';

type Inject = (cluster: Cluster, leader: string, followers: string[]) => Promise<unknown>;

const options = { engine: 'simulation', seed: 1, nodes: 3 } as const;
const each = (ids: string[], inject: (id: string) => Promise<unknown>) => Promise.all(ids.map(inject));

async function faulty(cluster: Cluster, inject: Inject) {
  const leader = await cluster.settle();
  const voters = cluster.nodeIds.filter((id) => id.startsWith('n') && id !== leader.id);
  await inject(cluster, leader.id, voters);
  return leader;
}

const withoutQuorum: Record<string, Inject> = {
  'every link is cut': (cluster) => cluster.partition(cluster.nodeIds.map((id) => [id])),
  'every message is lost': (cluster) => cluster.setLink('*', '*', { loss: 1 }),
  'its followers have crashed': (cluster, _, followers) => each(followers, (id) => cluster.crash(id)),
  'its followers hang': (cluster, _, followers) => each(followers, (id) => cluster.hang(id)),
  'its followers cannot send': (cluster, _, followers) => each(followers, (id) => cluster.isolate(id, 'out')),
  'only learners are left': async (cluster, _, followers) => {
    for (const id of ['l1', 'l2', 'l3']) await cluster.addNode(id, { learner: true });
    await each(followers, (id) => cluster.crash(id));
  },
};

for (const design of ['standard', 'vanilla'] as const)
  for (const [what, inject] of Object.entries(withoutQuorum))
    test.serial(`${design}: waitForLeader finds no leader if ${what}`, async (t) => {
      await using cluster = await Cluster.start({ ...options, design });
      await faulty(cluster, inject);
      await t.throwsAsync(cluster.waitForLeader({ timeoutMs: 2000 }), { code: 'timedOut' });
    });

const withQuorum: Record<string, Inject> = {
  'one follower has crashed': (cluster, _, [follower = '']) => cluster.crash(follower),
  'its entries are lost': (cluster, id) => cluster.setLink(id, '*', { messages: 'entries', loss: 1 }),
  'its heartbeats are lost': (cluster, id) => cluster.setLink(id, '*', { messages: 'heartbeat', loss: 1 }),
  'three learners have crashed': async (cluster) => {
    for (const id of ['l1', 'l2', 'l3']) await cluster.addNode(id, { learner: true });
    await each(['l1', 'l2', 'l3'], (id) => cluster.crash(id));
  },
};

for (const [what, inject] of Object.entries(withQuorum))
  test.serial(`waitForLeader returns the leader at once if ${what}`, async (t) => {
    await using cluster = await Cluster.start(options);
    const leader = await faulty(cluster, inject);
    const beforeMs = cluster.now();
    t.deepEqual([await cluster.waitForLeader(), cluster.now()], [leader, beforeMs]);
  });

/** Changes the members while n3 lags. That node then reports the change's first configuration, and crashes. */
async function changeAheadOfFollower(cluster: Cluster, change: () => Promise<void>) {
  const leader = await cluster.settle();
  await cluster.setLink('*', '*', { delay: { type: 'fixed', ms: 2 } });
  await cluster.setLink(leader.id, 'n3', { messages: 'entries', delay: { type: 'fixed', ms: 1000 } });
  await change();
  await cluster.waitFor('configurationInForce', { node: 'n3' });
  await cluster.crash('n3');
  return leader;
}

const changes: Record<string, (cluster: Cluster) => Promise<void>> = {
  'a replacement': (cluster) => cluster.replaceNode('n2', 'n4'),
  'a removal': (cluster) => cluster.changeMembers({ voters: ['n1'], learners: ['n3'] }),
  'a change of several voters': (cluster) => cluster.changeMembers({ voters: ['n1', 'n3', 'n4', 'n5'] }),
};

for (const [what, change] of Object.entries(changes))
  test.serial(`regression: after ${what}, a lagging follower's configuration hides no leader`, async (t) => {
    await using cluster = await Cluster.start(options);
    const leader = await changeAheadOfFollower(cluster, () => change(cluster));
    t.deepEqual(await cluster.waitForLeader({ timeoutMs: 10 }), leader);
  });

test.serial(
  "regression: after an addition, a lagging follower's configuration feigns no quorum",
  async (t) => {
    await using cluster = await Cluster.start(options);
    await changeAheadOfFollower(cluster, () =>
      cluster.changeMembers({ voters: ['n1', 'n2', 'n3', 'n4', 'n5'] }),
    );
    await each(['n4', 'n5'], (id) => cluster.crash(id));
    await t.throwsAsync(cluster.waitForLeader({ timeoutMs: 10 }), { code: 'timedOut' });
  },
);

test.serial(
  "regression: an old leader's uncommitted configuration does not hide its successor",
  async (t) => {
    await using cluster = await Cluster.start(options);
    for (const id of ['n4', 'n5']) await cluster.addNode(id, { learner: true });
    const old = await cluster.settle();
    await cluster.setLink('*', '*', { delay: { type: 'fixed', ms: 2 } });
    for (const id of ['n2', 'n3']) await cluster.setLink(old.id, id, { messages: 'entries', loss: 1 });
    const change = cluster.changeMembers({ voters: ['n1', 'n2', 'n3', 'n4', 'n5'] });
    await cluster.waitFor('configurationInForce', { node: old.id });
    await cluster.partition([[old.id, 'n4', 'n5']]);
    const { node } = await cluster.waitFor('ready');
    t.like(await cluster.waitForLeader({ timeoutMs: 10 }), { id: node });
    await t.throwsAsync(change, { code: 'catchUpFailed' });
  },
);

test.serial('waitForLeader skips an isolated leader, and returns its successor', async (t) => {
  await using cluster = await Cluster.start(options);
  const old = await faulty(cluster, (_, id) => cluster.isolate(id));
  t.true((await cluster.waitForLeader()).term > old.term);
});

test.serial('a pending waitForLeader returns the old leader as soon as its links heal', async (t) => {
  await using cluster = await Cluster.start(options);
  const old = await faulty(cluster, (_, id) => cluster.isolate(id));
  const found = cluster.waitForLeader();
  await cluster.heal();
  t.deepEqual(await found, old);
});

test.serial('waitForLeader leaves a seeded run as it is', async (t) => {
  const runs = [];
  for (const waits of [false, true]) {
    await using cluster = await Cluster.start(options);
    await faulty(cluster, (_, __, [follower = '']) => cluster.crash(follower));
    const events: string[] = [];
    cluster.subscribe(({ atMs, node, type }) => events.push(`${atMs} ${node} ${type}`));
    if (waits) await cluster.waitForLeader();
    await cluster.propose(1);
    await cluster.sleep(100);
    runs.push([...events]);
  }
  t.not(runs[0]?.length, 0);
  t.deepEqual(runs[1], runs[0]);
});

test.serial('regression: the timeout says that the leader reaches no quorum', async (t) => {
  await using cluster = await Cluster.start(options);
  await faulty(cluster, (_, id) => cluster.isolate(id));
  await t.throwsAsync(cluster.waitForLeader({ timeoutMs: 10 }), {
    message: /No leader was found in time\. The leader reaches no quorum\./u,
  });
});
