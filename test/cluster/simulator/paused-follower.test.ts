/** A follower's pause around the failure of its leader, with the real actors in virtual time. */
import test from 'ava';
import { Cluster, type ClusterOptions } from '../../../src/index.js';
import { Watch } from '../support.js';

/** Pauses a follower, then hangs the leader, and returns the election latency in timeouts. */
async function failoverIn(options: ClusterOptions, seed: number): Promise<number> {
  const timeoutMs = 1000;
  await using cluster = await Cluster.start({
    engine: 'simulation',
    nodes: 3,
    electionTimeoutMs: timeoutMs,
    seed,
    ...options,
  });
  const leader = await cluster.settle();
  await cluster.sleep(300 + 37 * seed);
  const pause = await cluster.hang(cluster.nodeIds.filter((id) => id !== leader.id)[seed % 2] as string);
  await cluster.sleep(250);
  const elected = cluster.waitFor('elected');
  const { atMs } = await cluster.hang(leader.id);
  await cluster.sleep(700);
  await cluster.heal(pause);
  return ((await elected).atMs - atMs) / timeoutMs;
}

test.serial('regression: a paused follower does not delay the failover, twenty times in a row', async (t) => {
  for (let seed = 1; seed <= 20; seed += 1) t.true((await failoverIn({}, seed)) < 1.1, `seed ${seed}`);
  t.true((await failoverIn({ rules: { backdateHeartbeats: false } }, 1)) > 1.6);
});

for (const [who, count] of [
  ['one follower', 1],
  ['both followers', 2],
] as const)
  for (const electionTimeoutMs of [150, 'adaptive'] as const)
    test.serial(
      `a leader that pauses together with ${who} stays, at a timeout of ${electionTimeoutMs}`,
      async (t) => {
        await using cluster = await Cluster.start({
          engine: 'simulation',
          nodes: 3,
          seed: 1,
          electionTimeoutMs,
        });
        const { id, term } = await cluster.settle();
        const followers = cluster.nodeIds.filter((other) => other !== id).slice(0, count);
        for (let round = 0; round < 20; round += 1) {
          await cluster.sleep(200 + 7 * round);
          // The followers pause first, so that a heartbeat waits for them.
          const pauses = await Promise.all(followers.map((other) => cluster.hang(other)));
          await cluster.sleep(31);
          const ofLeader = await cluster.hang(id);
          await cluster.sleep(400);
          for (const pause of pauses) await cluster.heal(pause);
          await cluster.sleep(10);
          await cluster.heal(ofLeader);
        }
        t.like(await cluster.settle(), { id, term });
      },
    );

test.serial('the status of a follower has the real arrival of a backdated heartbeat', async (t) => {
  await using cluster = await Cluster.start({
    engine: 'simulation',
    nodes: 3,
    seed: 1,
    electionTimeoutMs: 1000,
  });
  const leader = await cluster.settle();
  const id = cluster.nodeIds.find((other) => other !== leader.id) as string;
  const pause = await cluster.hang(id);
  await cluster.sleep(250);
  await cluster.hang(leader.id);
  await cluster.sleep(500);
  await cluster.heal(pause);
  await cluster.sleep(10);
  t.true(Number((await cluster.node(id).status()).lastContactMs) < 20);
});

test.serial(
  'regression: a backdated timer reports no lateness after the pause that explains it',
  async (t) => {
    await using cluster = await Cluster.start({ engine: 'simulation', nodes: 3, seed: 1 });
    const leader = await cluster.settle();
    const id = cluster.nodeIds.find((other) => other !== leader.id) as string;
    await cluster.hang(id);
    await cluster.sleep(100);
    await cluster.hang(leader.id);
    await cluster.sleep(900);
    const watch = new Watch(cluster);
    await cluster.resume(id);
    await cluster.sleep(500);
    const latenessMs = watch.all('timerFired', { node: id }).map(({ lateMs }) => lateMs);
    t.true(latenessMs.length > 0 && Math.max(...latenessMs) < 2, String(latenessMs));
  },
);
