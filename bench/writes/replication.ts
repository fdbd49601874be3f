/**
 * Measures write and read throughput with three nodes, 100-byte values and closed-loop clients. Each cluster
 * run is followed by a baseline run of bare threads that only forward and write the same values, which shows
 * the limit of this machine.
 */
import { Cluster } from '../../src/cluster/cluster.js';
import { fixedDelay } from '../../src/base/options/delay.js';
import { median } from '../../src/lab/result/statistics/statistics.js';
import { after, callAgain } from '../../src/lab/client/call-loops.js';
import type ReplicatedMap from '../../src/runtime/machine/map.js';
import type { NodeStatus } from '../../src/runtime/actor/node-status.js';
import { BareReplication } from '../support/bare-replication.js';
import { checkTarget, printHeader, figure, size } from '../support/harness.js';

type Client = (client: number) => Promise<unknown>;

const value = 'x'.repeat(100);
const runs = size(3, 1);
const warmUpMs = size(3000, 20);
const durationMs = size(2000, 50);

printHeader(`Write and read throughput: three nodes, medians of ${runs} runs`);
for (const store of ['memory', 'disk'] as const) {
  const targets = store === 'memory' ? [4_000, 100_000, 160_000] : [2_000, 20_000, 60_000];
  for (const [at, clients] of [1, 64, 1024].entries()) {
    const rates: number[] = [];
    const bareRates: number[] = [];
    for (let run = 0; run < runs; run += 1) {
      rates.push(await inCluster(store, clients));
      await using bare = await BareReplication.start(store);
      bareRates.push(await rateOf(clients, () => bare.propose(value)));
    }
    const what = `${store} store, ${clients === 1 ? 'one client' : `${clients} clients`}`;
    checkTarget(`${what}, proposals`, median(rates), '≥', targets[at] ?? NaN, 'per second');
    console.log(`  bare threads: ${figure(median(bareRates))} per second`);
    if (clients === 1)
      checkTarget(
        `${what}, latency relative to bare threads`,
        median(bareRates) / median(rates),
        '≤',
        2.5,
        'times',
      );
  }
}
await read();
await lateHeartbeats();
await slowLink();

/** Returns the throughput in calls per second, measured after a JIT warm-up. */
async function rateOf(clients: number, call: Client): Promise<number> {
  await callAgain(clients, call, after(warmUpMs));
  return (await callAgain(clients, call, after(durationMs))).perSecond;
}

async function inCluster(store: 'memory' | 'disk', clients: number): Promise<number> {
  await using cluster = await Cluster.start({ nodes: 3, store });
  await cluster.settle({ timeoutMs: 60_000 });
  return await rateOf(clients, () => cluster.propose(value));
}

async function read(): Promise<void> {
  const rates: number[] = [];
  for (let run = 0; run < runs; run += 1) {
    const stateMachine = new URL('../../src/machine/map.js', import.meta.url);
    await using cluster = await Cluster.start<ReplicatedMap>({ nodes: 3, store: 'memory', stateMachine });
    await cluster.propose({ set: 'a', to: value });
    rates.push(await rateOf(64, () => cluster.read({ get: 'a' })));
  }
  checkTarget('linearizable reads, 64 clients', median(rates), '≥', 100_000, 'per second');
}

/** Measures how late heartbeats arrive while the leader is overloaded. */
async function lateHeartbeats(): Promise<void> {
  await using cluster = await Cluster.start({ nodes: 3, store: 'memory' });
  const { electionTimeoutMs, heartbeatMs } = cluster.options;
  await cluster.settle({ timeoutMs: 60_000 });
  await callAgain(1024, () => cluster.propose(value), after(warmUpMs));
  const statuses = (): Promise<NodeStatus[]> =>
    Promise.all(cluster.nodeIds.map((id) => cluster.node(id).status()));
  await statuses();
  await callAgain(1024, () => cluster.propose(value), after(size(10_000, 50)));
  const shares = (await statuses()).flatMap(({ strain }) => strain.heartbeatGaps);
  const lateMs = Math.max(0, Math.max(0, ...shares) * Number(electionTimeoutMs) - heartbeatMs);
  checkTarget('max heartbeat delay with 1024 clients, election timeout 150 ms', lateMs, '≤', 50, 'ms');
}

/** Measures write throughput over links with a one-way delay of 50 ms. */
async function slowLink(): Promise<void> {
  await using cluster = await Cluster.start({
    nodes: 3,
    store: 'memory',
    electionTimeoutMs: 1000,
    heartbeatMs: 200,
  });
  const ids = cluster.nodeIds;
  const pairs = ids.flatMap((from) => ids.filter((to) => to !== from).map((to) => [from, to] as const));
  await Promise.all(pairs.map(([from, to]) => cluster.setLink(from, to, { delay: fixedDelay(50) })));
  await cluster.settle({ timeoutMs: 60_000 });
  const rate = await rateOf(4096, () => cluster.propose(value));
  checkTarget('links of 50 ms one way, 4096 clients, proposals', rate, '≥', 10_000, 'per second');
}
