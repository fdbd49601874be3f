/** A fault means the same in a script and in `bench`: both give the same mean failover in virtual time. */
import test from 'ava';
import { Cluster, type ClusterOptions, type Fault } from '../../../src/index.js';
import { runExperiment } from '../../../src/lab.js';
import type { FaultName } from '../../../src/lab/model/faults.js';
import { createRandom, drawBetween } from '../../../src/raft/random.js';

const elections = 200;

/** Injects a fault, and returns when it began and how to undo it. */
type Script = (
  cluster: Cluster,
  leader: string,
) => Promise<readonly [atMs: number, undo: () => Promise<unknown>]>;

function healed(inject: (cluster: Cluster, leader: string) => Promise<Fault>): Script {
  return async (cluster, leader) => {
    const atMs = cluster.now();
    const fault = await inject(cluster, leader);
    return [atMs, () => cluster.heal(fault)];
  };
}

/** `kill` is the crash of a process, which virtual time does not have, and `start` injects nothing. */
const scripts: Readonly<Record<Exclude<FaultName, 'kill' | 'start'>, Script>> = {
  crash: healed((cluster, leader) => cluster.crash(leader)),
  hang: healed((cluster, leader) => cluster.hang(leader)),
  isolate: healed((cluster, leader) => cluster.isolate(leader)),
  'cut-out': healed((cluster, leader) => cluster.isolate(leader, 'out')),
  'cut-in': healed((cluster, leader) => cluster.isolate(leader, 'in')),
  shutdown: healed((cluster, leader) => cluster.shutDown(leader)),
  'disk-stall': healed(async (cluster, leader) => {
    const fault = await cluster.stallDisk(leader);
    // A stall shows only once the leader writes. The outcome of that write does not matter.
    cluster
      .node(leader)
      .propose(null)
      .catch(() => {});
    return fault;
  }),
  transfer: async (cluster) => {
    const atMs = cluster.now();
    await cluster.transferLeadership();
    return [atMs, async () => {}];
  },
  remove: async (cluster, leader) => {
    // The leader serves until it steps down, so the failover counts from then.
    const [{ atMs }] = await Promise.all([
      cluster.waitFor('steppedDown', { node: leader }),
      cluster.removeNode(leader),
    ]);
    return [atMs, () => cluster.addNode(leader)];
  },
};

async function meanFailoverMs(script: Script, options: ClusterOptions): Promise<number> {
  await using cluster = await Cluster.start({ ...options, engine: 'simulation' });
  const { electionTimeoutMs, heartbeatMs } = cluster.options;
  const random = createRandom(1);
  let totalMs = 0;
  for (let election = 0; election < elections; election += 1) {
    await cluster.settle();
    await cluster.sleep(2 * electionTimeoutMs + drawBetween(random, 0, heartbeatMs));
    const { id } = await cluster.waitForLeader();
    const [elected, [atMs, undo]] = await Promise.all([cluster.waitFor('elected'), script(cluster, id)]);
    totalMs += elected.atMs - atMs;
    await undo();
  }
  return totalMs / elections;
}

for (const [fault, script] of Object.entries(scripts))
  test.serial(`the mean failover after ${fault} is the same in a script and in bench`, async (t) => {
    const options = { nodes: 3, seed: 1 };
    const { cells } = await runExperiment('bench', [
      { engine: 'simulation', fault: fault as FaultName, elections, cluster: options },
    ]);
    const benchMs = Number(cells[0]?.summary.electedMs?.mean);
    const scriptMs = await meanFailoverMs(script, options);
    const about = `${scriptMs} ms in a script, ${benchMs} ms in bench`;
    t.log(about);
    t.true(Math.abs(scriptMs - benchMs) <= Math.max(1, 0.1 * benchMs), about);
  });
