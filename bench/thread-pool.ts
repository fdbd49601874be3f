/**
 * Compares a cluster beside 32 queued password hashes with one beside as many busy threads as the thread pool
 * has. Both loads take the same CPU time, so a difference is time spent waiting for the pool. They take turns on
 * one cluster.
 */
import { measureWarmNodes } from '../src/runtime/supervision/warm-up/measured.js';
import { Cluster } from '../src/cluster/cluster.js';
import { burnInThreads } from '../src/lab/contention/burners.js';
import type { RunningLoad } from '../src/lab/contention/running-load.js';
import { fillThreadPool } from '../src/lab/contention/thread-pool.js';
import { median } from '../src/lab/result/statistics/statistics.js';
import { checkTarget, figure, printHeader, size } from './support/harness.js';

measureWarmNodes();

printHeader('Writes and failover beside a full thread pool: three nodes, disk store, no exit notice');
const poolThreads = Number(process.env['UV_THREADPOOL_SIZE'] ?? 4);
const writingMs = size(1_000, 100);
const value = 'x'.repeat(100);

interface Side {
  readonly name: string;
  readonly begin: () => Promise<RunningLoad>;
  readonly turns: Turn[];
}

interface Turn {
  /** Writes per second of one client. */
  readonly one: number;
  /** Writes per second of 64 clients. */
  readonly many: number;
  /** From the leader's crash until the next write is acknowledged. */
  readonly failoverMs: number;
  readonly restartMs: number;
}

const threads: Side = {
  name: `${poolThreads} busy threads`,
  begin: () => burnInThreads(poolThreads, 0),
  turns: [],
};
const hashes: Side = { name: '32 queued hashes', begin: async () => fillThreadPool(32), turns: [] };
await using cluster = await Cluster.start({ nodes: 3, store: 'disk', seed: 1 });
await writesPerSecond(64);
for (let round = 0; round < size(8, 1); round += 1)
  for (const side of round % 2 === 0 ? [threads, hashes] : [hashes, threads])
    side.turns.push(await measure(side));

const p50 = ({ turns }: Side, key: keyof Turn): number => median(turns.map((turn) => turn[key]));
for (const side of [threads, hashes]) {
  const show = (key: keyof Turn): string => figure(p50(side, key));
  console.log(
    `${side.name}, p50 of ${side.turns.length} turns: ${show('one')} writes/s by 1 client, ${show('many')} by 64, ` +
      `failover ${show('failoverMs')} ms, restart of a node ${show('restartMs')} ms`,
  );
}
const percent = (a: Side, b: Side, key: keyof Turn): number => (100 * p50(a, key)) / p50(b, key);
checkTarget('throughput of 1 client beside the hashes', percent(hashes, threads, 'one'), '≥', 80, '%');
checkTarget('throughput of 64 clients beside the hashes', percent(hashes, threads, 'many'), '≥', 80, '%');
checkTarget('failover speed beside the hashes', percent(threads, hashes, 'failoverMs'), '≥', 80, '%');

async function measure({ begin }: Side): Promise<Turn> {
  await cluster.settle({ timeoutMs: 60_000 });
  const load = await begin();
  try {
    const one = await writesPerSecond(1);
    const many = await writesPerSecond(64);
    const { id } = await cluster.waitForLeader();
    const failoverMs = await time(() => cluster.crash(id).then(() => cluster.propose(value)));
    return { one, many, failoverMs, restartMs: await time(() => cluster.restart(id)) };
  } finally {
    await load.end();
  }
}

async function writesPerSecond(clients: number): Promise<number> {
  const untilMs = performance.now() + writingMs;
  let writes = 0;
  const write = async (): Promise<void> => {
    for (; performance.now() < untilMs; writes += 1) await cluster.propose(value);
  };
  const tookMs = await time(() => Promise.all(Array.from({ length: clients }, write)));
  return (1000 * writes) / tookMs;
}

async function time(act: () => Promise<unknown>): Promise<number> {
  const fromMs = performance.now();
  await act();
  return performance.now() - fromMs;
}
