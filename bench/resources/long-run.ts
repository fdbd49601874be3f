/**
 * Checks that throughput, memory use and start-up time do not degrade after millions of proposals. Also
 * measures how long a leadership transfer blocks clients, and whether a follower that catches up on 100 MB
 * causes an election.
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Cluster } from '../../src/cluster/cluster.js';
import { settle } from '../../src/lab/faults/settle.js';
import { summarize } from '../../src/lab/result/statistics/statistics.js';
import type ReplicatedMap from '../../src/runtime/machine/map.js';
import { checkTarget, printHeader, figure, size } from '../support/harness.js';

const clients = 64;
const early = size(20_000, 500);
const late = size(5_000_000, 2_000);
const timeout = (): AbortSignal => AbortSignal.timeout(60_000);

await measureAging();
await measureTransfer();
for (const electionTimeoutMs of [150, 15]) await catchUp(electionTimeoutMs);

async function measureAging(): Promise<void> {
  printHeader(
    `Performance after ${late.toLocaleString('en')} proposals: three nodes, disk store, ${clients} clients`,
  );
  const dataDir = await mkdtemp(join(tmpdir(), 'electorate-long-run-'));
  try {
    const options = { nodes: 3, dataDir };
    const cluster = await Cluster.start(options);
    await propose(cluster, early);
    const young = await rateOf(cluster);
    const youngBytes = process.memoryUsage().rss;
    await propose(cluster, late - 2 * early);
    const old = await rateOf(cluster);
    const grownBytes = process.memoryUsage().rss - youngBytes;
    await cluster.stop();
    const beganMs = performance.now();
    const again = await Cluster.start(options);
    const startMs = performance.now() - beganMs;
    await again.stop();
    console.log(`Throughput in proposals/s: ${figure(young)} after ${early}, ${figure(old)} after ${late}`);
    checkTarget('time per proposal, relative to the start of the run', young / old, '≤', 1.1, 'times');
    checkTarget('memory growth', grownBytes / 2 ** 20, '≤', 50, 'MB');
    checkTarget('restart time', startMs / 1000, '≤', 2, 's');
  } finally {
    await rm(dataDir, { recursive: true, force: true });
  }
}

/** Returns the throughput in proposals per second. */
async function rateOf(cluster: Cluster): Promise<number> {
  const beganMs = performance.now();
  await propose(cluster, early);
  return (1000 * early) / (performance.now() - beganMs);
}

async function propose(cluster: Cluster, count: number): Promise<void> {
  let left = count;
  const client = async (): Promise<void> => {
    while (left > 0) {
      left -= 1;
      await cluster.propose(left);
    }
  };
  await Promise.all(Array.from({ length: clients }, client));
}

async function measureTransfer(): Promise<void> {
  printHeader('Leadership transfer as seen by a client: longest gap between two replies');
  await using cluster = await Cluster.start({ nodes: 3 });
  await settle(cluster, timeout());
  const gapsMs: number[] = [];
  for (let transfer = 0; transfer < size(100, 3); transfer += 1) {
    const stopped = { isOver: false, longestMs: 0 };
    const writing = keepWriting(cluster, stopped);
    await cluster.transferLeadership();
    stopped.isOver = true;
    await writing;
    gapsMs.push(stopped.longestMs);
  }
  checkTarget('median gap', summarize(gapsMs).p50, '≤', 5, 'ms');
}

async function keepWriting(cluster: Cluster, until: { isOver: boolean; longestMs: number }): Promise<void> {
  for (let last = performance.now(); !until.isOver;) {
    await cluster.propose('x');
    const now = performance.now();
    until.longestMs = Math.max(until.longestMs, now - last);
    last = now;
  }
}

async function catchUp(electionTimeoutMs: number): Promise<void> {
  const megabytes = size(100, 2);
  printHeader(
    `A follower catches up with a state of ${megabytes} MB, at an election timeout of ${electionTimeoutMs} ms`,
  );
  let elections = 0;
  await using cluster = await Cluster.start<ReplicatedMap<string>>(
    { nodes: 3, electionTimeoutMs, stateMachine: import.meta.resolve('../../src/machine/map.js') },
    { onEvent: ({ type }) => void (elections += Number(type === 'elected')) },
  );
  const leader = await cluster.waitForLeader({ signal: timeout() });
  const follower = cluster.nodeIds.find((id) => id !== leader.id) ?? leader.id;
  await cluster.crash(follower);
  const value = 'x'.repeat(100_000);
  for (let key = 0; key < 10 * megabytes; key += 1) await cluster.propose({ set: `key ${key}`, to: value });
  elections = 0;
  const beganMs = performance.now();
  await cluster.restart(follower);
  await cluster.node(follower).read({ get: 'key 0' }, { signal: timeout() });
  console.log(`Catch-up took ${figure((performance.now() - beganMs) / 1000)} s`);
  checkTarget('false elections', elections, '≤', 0, '');
}
