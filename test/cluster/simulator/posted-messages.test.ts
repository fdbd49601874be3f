/** What a fault does to the heartbeats that a paused follower has not read yet, with the real actors in virtual time. */
import test from 'ava';
import { Cluster, type ClusterOptions } from '../../../src/index.js';

type Inject = (cluster: Cluster, leader: string) => Promise<unknown>;

const faults: Readonly<Record<string, Inject>> = {
  crash: (cluster, leader) => cluster.crash(leader),
  isolate: (cluster, leader) => cluster.isolate(leader),
  'cut-out': (cluster, leader) => cluster.isolate(leader, 'out'),
};

/** Injects the fault during a follower's pause, and returns the time from that pause's end to the election. */
async function failoverMs(inject: Inject, options: ClusterOptions = {}): Promise<number> {
  const rules = { backdateHeartbeats: false, ...options.rules };
  await using cluster = await Cluster.start({
    engine: 'simulation',
    nodes: 3,
    seed: 1,
    electionTimeoutMs: 1000,
    ...options,
    rules,
  });
  const { id, term } = await cluster.settle();
  const followers = cluster.nodeIds.filter((other) => other !== id);
  for (const follower of followers) await cluster.hang(follower);
  await cluster.sleep(300);
  await inject(cluster, id);
  await cluster.sleep(650);
  const resumedMs = cluster.now();
  for (const follower of followers) await cluster.resume(follower);
  await cluster.waitForLeader({ afterTerm: term });
  return cluster.now() - resumedMs;
}

for (const [name, inject] of Object.entries(faults)) {
  test.serial(
    `regression: ${name} leaves a follower its unread heartbeats, as the router does`,
    async (t) => {
      t.true((await failoverMs(inject)) >= 1000);
      t.true((await failoverMs(inject, { routing: 'supervisor' })) >= 1000);
    },
  );
}

async function crashAndRestart(cluster: Cluster, leader: string): Promise<void> {
  await cluster.crash(leader);
  await cluster.restart(leader);
}

test.serial('a new channel discards no heartbeat of the previous one', async (t) => {
  t.true((await failoverMs(crashAndRestart)) >= 1000);
});

test.serial('unread heartbeats do not outlive the exit notice of their leader', async (t) => {
  const heard: string[] = [];
  const crashAndWatch: Inject = async (cluster, leader) => {
    await cluster.crash(leader);
    cluster.subscribe(
      (event) => event.type === 'leaderKnown' && event.leaderId === leader && heard.push(event.node),
    );
  };
  t.true((await failoverMs(crashAndWatch, { rules: { exitNotice: true } })) < 20);
  t.deepEqual(heard, []);
});
