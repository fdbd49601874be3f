/** The leader's review, through the actors and the client. */
import test from 'ava';
import { Cluster, type ClusterOptions } from '../../../src/index.js';

const rules = { slowLeaderHandover: true };

async function start(options: ClusterOptions) {
  const cluster = await Cluster.start({ engine: 'simulation', seed: 1, nodes: 3, ...options });
  await cluster.settle();
  const reasons: string[] = [];
  cluster.subscribe((event) => void (event.type === 'transferBegun' && reasons.push(event.reason)));
  const write = async (forMs: number, everyMs: number) => {
    const writes = [];
    for (const endMs = cluster.now() + forMs; cluster.now() < endMs; await cluster.sleep(everyMs))
      writes.push(cluster.propose(0));
    await Promise.all(writes);
  };
  return { cluster, reasons, write, [Symbol.asyncDispose]: () => cluster.stop() };
}

test('regression: a leader that is always writing transfers to the preferred node', async (t) => {
  await using run = await start({ priorities: { n1: 1 } });
  await run.cluster.transferLeadership('n2');
  for (const id of run.cluster.nodeIds) await run.cluster.slowDisk(id, 6);
  await run.write(1800, 5);
  t.deepEqual(run.reasons, ['requested', 'priority']);
});

test('an unfit node gets no automatic transfer, but a caller can name it', async (t) => {
  await using run = await start({ priorities: { n1: 1 } });
  await run.cluster.setLink('n1', '*', { entriesLost: true });
  await run.cluster.propose(0);
  await run.cluster.heal();
  await run.cluster.sleep(3000);
  t.deepEqual(run.reasons, []);
  await run.cluster.transferLeadership('n1');
  t.like(await run.cluster.waitForLeader(), { id: 'n1' });
});

test('one slow write does not move the leader, even if it is the last', async (t) => {
  await using run = await start({ rules });
  await run.write(500, 50);
  await run.cluster.stallDisk('n1', 140);
  await run.cluster.propose(0);
  await run.cluster.sleep(5000);
  t.deepEqual(run.reasons, []);
});

for (const [what, everyMs] of [
  ['is idle', 6000],
  ['writes rarely', 400],
] as const) {
  test(`regression: a leader that was briefly slow and then ${what} stays`, async (t) => {
    await using run = await start({ rules });
    await run.write(1500, 30);
    await run.cluster.slowDisk('n1', 50);
    for (let count = 0; count < 10; count += 1) await run.cluster.propose(0);
    await run.cluster.heal();
    await run.write(6000, everyMs);
    t.deepEqual(run.reasons, []);
  });
}

test('a slow leader hands over even if it writes only once a second', async (t) => {
  await using run = await start({ rules });
  await run.cluster.slowDisk('n1', 50);
  await run.write(20_000, 1000);
  t.deepEqual(run.reasons, ['slow']);
});

test('a load that follows the leader moves it ever more rarely', async (t) => {
  await using run = await start({ rules });
  const load = (leader: string) =>
    Promise.all(run.cluster.nodeIds.map((id) => run.cluster.slowDisk(id, id === leader ? 50 : 0)));
  run.cluster.subscribe((event) => void (event.type === 'elected' && load(event.node)));
  await load('n1');
  await run.write(25_000, 100);
  t.deepEqual(run.reasons, ['slow', 'slow']);
  await run.write(60_000, 100);
  t.true(run.reasons.length <= 5, String(run.reasons));
});

/** Makes n1 the preferred follower of an idle cluster, with a last write of 600 ms and a disk that is still slow. */
async function withSlowPreferredNode(options: ClusterOptions, termsToo: boolean) {
  const run = await start({ electionTimeoutMs: 500, priorities: { n1: 1 }, ...options });
  await run.cluster.slowDisk('n1', 600, { termsToo });
  await run.cluster.shutDown('n1');
  await run.cluster.sleep(5000);
  await run.cluster.restart('n1');
  await run.cluster.settle();
  return run;
}

for (const [what, options] of Object.entries<ClusterOptions>({
  'the default rules': {},
  slowLeaderHandover: { rules },
  'five nodes': { nodes: 5 },
}))
  test(`regression: with ${what}, a preferred node leads an idle cluster again after each slow write`, async (t) => {
    await using run = await withSlowPreferredNode(options, true);
    const { cluster } = run;
    for (let times = 0; times < 20; times += 1) {
      await cluster.heal();
      t.like(await cluster.waitFor('elected', { timeoutMs: 40 * 500 }), { node: 'n1' });
      await cluster.sleep(30_000);
      await cluster.transferLeadership('n2');
      await cluster.settle();
      await cluster.slowDisk('n1', 600);
      await cluster.propose(0);
      await cluster.settle();
    }
  });

for (const [what, termsToo, isNeeded] of [
  ['all its writes', true, false],
  ['its entries', false, false],
  ['all its writes, although the quorum needs it', true, true],
] as const)
  test(`a preferred node whose disk stays slow for ${what} causes no election in an idle hour`, async (t) => {
    await using run = await withSlowPreferredNode({}, termsToo);
    const { cluster } = run;
    const leader = await cluster.settle();
    if (isNeeded) await cluster.crash(leader.id === 'n2' ? 'n3' : 'n2');
    await cluster.sleep(3_600_000);
    t.like(await cluster.settle(), leader);
  });
