/** Each fault twenty times in a row: a healed cluster behaves like a new one. */
import test from 'ava';
import { Cluster, type ClusterOptions } from '../../../src/index.js';

const T = 150;
const rounds = 20;

function start(options: ClusterOptions = {}): Promise<Cluster> {
  return Cluster.start({ engine: 'simulation', seed: 1, nodes: 3, heartbeatMs: 50, ...options });
}

async function timeoutsOf(cluster: Cluster, call: Promise<unknown>): Promise<number> {
  const startMs = cluster.now();
  await call;
  return (cluster.now() - startMs) / T;
}

/** Writes once in each election timeout, for as long as this node leads. */
async function writeWhileLeading(cluster: Cluster, id: string, timeouts: number): Promise<boolean> {
  for (let passed = 0; passed < timeouts; passed += 1) {
    await Promise.all([cluster.propose(0), cluster.sleep(T)]);
    if ((await cluster.waitForLeader()).id !== id) return false;
  }
  return true;
}

type Fault = (cluster: Cluster, id: string) => Promise<unknown>;

const faults: Record<string, Fault> = {
  'is isolated': (cluster, id) => cluster.isolate(id),
  'goes deaf': (cluster, id) => cluster.isolate(id, 'in'),
  'goes mute': (cluster, id) => cluster.isolate(id, 'out'),
  'has a hung disk': (cluster, id) => cluster.stallDisk(id),
  hangs: (cluster, id) => cluster.hang(id),
};

for (const [what, inject] of Object.entries(faults)) {
  test(`regression: each failover is fast if the leader ${what} between hung disks`, async (t) => {
    await using cluster = await start();
    for (let round = 0; round < 2 * rounds; round += 1) {
      const { id } = await cluster.settle();
      await writeWhileLeading(cluster, id, 6);
      await (round % 2 === 0 ? cluster.stallDisk(id) : inject(cluster, id));
      const timeouts = await timeoutsOf(cluster, cluster.propose(0));
      t.true(timeouts < 2.5, `${timeouts} T in round ${round}`);
      await Promise.all([cluster.heal(), cluster.resume(id)]);
    }
  });

  test(`regression: a preferred node that serves and then ${what} always leads again within 100 T`, async (t) => {
    await using cluster = await start({ priorities: { n1: 1 } });
    for (let round = 0; round < rounds; round += 1) {
      await writeWhileLeading(cluster, 'n1', 6);
      await inject(cluster, 'n1');
      await cluster.propose(0);
      await Promise.all([cluster.heal(), cluster.resume('n1')]);
      const timeouts = await timeoutsOf(cluster, cluster.waitFor('ready', { node: 'n1' }));
      t.true(timeouts <= 100, `${timeouts} T in round ${round}`);
    }
  });
}

test('regression: the unfit period stays the same if the node is healthy between its failed progress checks', async (t) => {
  await using cluster = await start({ priorities: { n1: 1 } });
  for (let round = 0; round < rounds; round += 1) {
    await cluster.sleep(55 * T);
    await cluster.setLink('n1', '*', { entriesLost: true });
    const [{ reason, forMs }] = await Promise.all([cluster.waitFor('becameUnfit'), cluster.propose(0)]);
    t.true(reason === 'noProgress' && forMs < 50 * T, `${reason}, ${forMs} ms in round ${round}`);
    await cluster.heal();
    await cluster.waitFor('ready', { node: 'n1' });
  }
});

const rules = { slowLeaderHandover: true };

test('regression: slowLeaderHandover acts in every slow episode', async (t) => {
  await using cluster = await start({ rules });
  for (let round = 0; round < rounds; round += 1) {
    const { id } = await cluster.settle();
    await cluster.slowDisk(id, 50);
    t.false(await writeWhileLeading(cluster, id, 25), `round ${round}`);
    await cluster.heal();
    await cluster.sleep(25 * T);
    await cluster.propose(0);
    await cluster.sleep(105 * T);
  }
});

for (const [forMs, everyMs, stays] of [
  [120, 500, false],
  [100, 1000, false],
  [100, 3000, false],
  [20, 1000, true],
] as const)
  test(`regression: a leader that pauses for ${forMs} of every ${everyMs} ms ${stays ? 'stays' : 'hands over'}`, async (t) => {
    await using cluster = await start({ rules, heartbeatMs: 25 });
    const reasons: string[] = [];
    cluster.subscribe((event) => void (event.type === 'transferBegun' && reasons.push(event.reason)));
    await cluster.burden('n1', { type: 'hog', forMs, everyMs });
    await writeWhileLeading(cluster, 'n1', (10 * everyMs) / T);
    t.deepEqual(reasons, stays ? [] : ['slow']);
  });

test('pauses on every node move no leader', async (t) => {
  await using cluster = await start({ rules, heartbeatMs: 30 });
  for (const id of cluster.nodeIds) {
    await cluster.burden(id, { type: 'hog', forMs: 90, everyMs: 1010 });
    await cluster.sleep(300);
  }
  t.true(await writeWhileLeading(cluster, 'n1', 400));
});

for (const [what, leave] of Object.entries<Fault>({
  'shuts down': (cluster, id) => cluster.shutDown(id),
  'is removed': (cluster, id) => cluster.removeNode(id),
  'transfers to any voter': (cluster) => cluster.transferLeadership(),
  crashes: (cluster, id) => cluster.crash(id),
}))
  test(`regression: a throttled, preferred follower does not succeed a leader that ${what}`, async (t) => {
    await using cluster = await start({ rules, nodes: 5, priorities: { n1: 2, n2: 1 } });
    await cluster.burden('n2', { type: 'hog', forMs: 80, everyMs: 100 });
    await writeWhileLeading(cluster, 'n1', 15);
    const leaders: string[] = [];
    cluster.subscribe((event) => void (event.type === 'elected' && leaders.push(event.node)));
    await leave(cluster, 'n1');
    await cluster.sleep(20 * T);
    t.true(leaders.length > 0 && !leaders.includes('n2'), String(leaders));
  });

test('a preferred node that was slow leads again in an idle cluster', async (t) => {
  await using cluster = await start({ rules, priorities: { n1: 1 } });
  await cluster.slowDisk('n1', 50);
  await writeWhileLeading(cluster, 'n1', 30);
  await cluster.heal();
  await t.notThrowsAsync(cluster.waitFor('ready', { node: 'n1', timeoutMs: 210 * T }));
});

test('regression: a load that follows the leader in bursts moves it ever more rarely', async (t) => {
  await using cluster = await start({ rules });
  const transfers = [];
  for (let burst = 0; burst < rounds; burst += 1) {
    const { term } = await cluster.waitForLeader();
    for (let stays = false; !stays; await cluster.heal()) {
      const { id } = await cluster.waitForLeader();
      await cluster.slowDisk(id, 60);
      stays = await writeWhileLeading(cluster, id, 20);
    }
    for (let write = 0; write < 8; write += 1) await Promise.all([cluster.propose(0), cluster.sleep(20 * T)]);
    transfers.push((await cluster.waitForLeader()).term - term);
  }
  t.true(transfers[0] !== 0 && transfers.includes(0), String(transfers));
});

test('an adaptive timeout learns from late replies of followers whose pauses outlast the quorum check', async (t) => {
  await using cluster = await Cluster.start({
    engine: 'simulation',
    seed: 1,
    nodes: 3,
    electionTimeoutMs: 'adaptive',
  });
  const first = await cluster.settle();
  for (let times = 0; times < 20; times += 1) {
    const { id } = await cluster.settle();
    const followers = cluster.nodeIds.filter((each) => each !== id);
    const hangs = await Promise.all(followers.map((each) => cluster.hang(each)));
    await cluster.sleep(400);
    for (const hang of hangs) await cluster.heal(hang);
    await cluster.sleep(1600);
  }
  // Without the gaps of late replies, each pause causes an election.
  t.true((await cluster.settle()).term - first.term <= 2);
});
