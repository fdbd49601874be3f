/** What a fault does to the heartbeats that a paused follower has not read yet, with the real actors in virtual time. */
import test from 'ava';
import { startWith, type Cluster } from '../../../src/cluster/cluster.js';
import type { ClusterOptions } from '../../../src/index.js';

type Inject = (cluster: Cluster, leader: string) => Promise<unknown>;

const faults: Readonly<Record<string, Inject>> = {
  crash: (cluster, leader) => cluster.crash(leader),
  isolate: (cluster, leader) => cluster.isolate(leader),
  'cut-out': (cluster, leader) => cluster.isolate(leader, 'out'),
};

/** Injects the fault during a follower's pause, and returns the time from that pause's end to the election. */
async function failoverMs(
  inject: Inject,
  isMeasured: boolean,
  options: ClusterOptions = {},
): Promise<number> {
  const rules = { exitNotice: false, backdateHeartbeats: false, ...options.rules };
  await using cluster = await startWith(
    { engine: 'simulation', nodes: 3, seed: 1, electionTimeoutMs: 1000, ...options, rules },
    { isMeasured },
  );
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
    `regression: in a benchmark, ${name} leaves a follower its unread heartbeats, as the router does`,
    async (t) => {
      t.true((await failoverMs(inject, true)) >= 1000);
      t.true((await failoverMs(inject, true, { routing: 'supervisor' })) >= 1000);
    },
  );

  test.serial(`in a script, ${name} discards the unread heartbeats of a direct channel`, async (t) => {
    t.true((await failoverMs(inject, false)) < 200);
  });
}

async function crashAndRestart(cluster: Cluster, leader: string): Promise<void> {
  await cluster.crash(leader);
  await cluster.restart(leader);
}

test.serial('in a benchmark, a new channel discards no heartbeat of the previous one', async (t) => {
  t.true((await failoverMs(crashAndRestart, true)) >= 1000);
});

test.serial('in a benchmark, unread heartbeats do not outlive the exit notice of their leader', async (t) => {
  const heard: string[] = [];
  const crashAndWatch: Inject = async (cluster, leader) => {
    await cluster.crash(leader);
    cluster.subscribe(
      (event) => event.type === 'leaderKnown' && event.leaderId === leader && heard.push(event.node),
    );
  };
  t.true((await failoverMs(crashAndWatch, true, { rules: { exitNotice: true } })) < 20);
  t.deepEqual(heard, []);
});
