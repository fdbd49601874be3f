/**
 * Measures a `Cluster` with `engine: 'simulation'`: its speed against the same script on threads, its election latency
 * against `bench` on threads, the cost of an idle minute, and its memory over many clusters in a row.
 */
import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { Cluster } from '../src/cluster/cluster.js';
import { runExperiment } from '../src/lab/run/experiment.js';
import type { ClusterOptions } from '../src/base/options/cluster-options.js';
import { median } from '../src/lab/result/statistics/statistics.js';
import { checkTarget, figure, printHeader, size } from './support/harness.js';

setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc') as () => void;

printHeader('A cluster in virtual time vs. on threads: five nodes, T = 150, h = 30');

const firstMs = await timed(() => failovers({ engine: 'simulation', seed: 0 }));
const rounds: { readonly realMs: number; readonly virtualMs: number }[] = [];
for (let round = 1; round <= size(15, 1); round += 1) {
  const realMs = await timed(() => failovers({ engine: 'threads', seed: round }));
  const runs = size(20, 1);
  const allMs = await timed(async () => {
    for (let run = 0; run < runs; run += 1)
      await failovers({ engine: 'simulation', seed: round * runs + run });
  });
  rounds.push({ realMs, virtualMs: allMs / runs });
}
const onThreadsMs = median(rounds.map(({ realMs }) => realMs));
const inSimulationMs = median(rounds.map(({ virtualMs }) => virtualMs));
console.log(
  `three failovers, an added node and a transfer: ${figure(onThreadsMs)} ms on threads, ` +
    `${figure(inSimulationMs)} ms simulated; the first simulated run of a process ${figure(firstMs)} ms`,
);
checkTarget('speed-up of that script', onThreadsMs / inSimulationMs, '≥', 25, 'times');

const idleMs: number[] = [];
for (let seed = 1; seed <= size(7, 1); seed += 1) {
  await using cluster = await Cluster.start({ engine: 'simulation', seed });
  await cluster.settle();
  idleMs.push(await timed(() => cluster.sleep(60_000)));
}
checkTarget('an idle minute', 60_000 / median(idleMs), '≥', 200, 'times real time');

const linkDelay = { type: 'fixed', ms: 5 } as const;
const { cells } = await runExperiment('bench', [{ elections: size(100, 1), linkDelay }]);
const realMs = cells[0]?.summary.electedMs?.mean ?? Number.NaN;
const virtualMs = await meanElectionMs(size(300, 2));
console.log(
  `mean election latency with 5 ms links: ${figure(realMs)} ms on threads, ${figure(virtualMs)} ms simulated`,
);
checkTarget('difference in election latency', 100 * Math.abs(virtualMs / realMs - 1), '≤', 3, '%');

const stateMachine = new URL('../src/machine/map.js', import.meta.url);
const heapsMb: number[] = [];
for (let batch = 0; batch <= 5; batch += 1) {
  for (let run = 0; run < size(200, 1); run += 1) await failovers({ engine: 'simulation', stateMachine });
  // Finalizers run after a collection, and free more for the next.
  for (let pass = 0; pass < 3; pass += 1) await setImmediate(collectGarbage());
  const { heapUsed, external, rss } = process.memoryUsage();
  heapsMb.push((heapUsed + external) / 1e6);
  console.log(
    `after ${batch * size(200, 1)} further clusters: heap ${figure(heapsMb.at(-1) ?? 0)} MB, resident ${figure(rss / 1e6)} MB`,
  );
}
checkTarget('growth of the heap', (heapsMb.at(-1) ?? 0) - (heapsMb[0] ?? 0), '≤', 1, 'MB');

async function timed(run: () => Promise<void>): Promise<number> {
  const fromMs = performance.now();
  await run();
  return performance.now() - fromMs;
}

async function failovers(options: ClusterOptions): Promise<void> {
  await using cluster = await Cluster.start({ store: 'memory', ...options }, { onEvent: () => {} });
  let leader = await cluster.waitForLeader();
  for (const [fault, undo] of [
    ['isolate', 'heal'],
    ['crash', 'restart'],
    ['hang', 'resume'],
  ] as const) {
    await cluster.propose({ set: fault, to: 1 });
    await cluster[fault](leader.id);
    const next = await cluster.waitForLeader({ afterTerm: leader.term });
    await cluster[undo](leader.id);
    await cluster.sleep(100);
    leader = next;
  }
  await cluster.addNode('n6');
  await cluster.transferLeadership('n6');
  await cluster.propose({ set: 'last', to: 1 });
}

/** Crashes the leader as `bench` does: without an exit notice, and at moments spread over the heartbeat interval. */
async function meanElectionMs(elections: number): Promise<number> {
  await using cluster = await Cluster.start({ engine: 'simulation', seed: 1 });
  await cluster.setLink('*', '*', { delay: linkDelay });
  let sumMs = 0;
  for (let election = 0; election < elections; election += 1) {
    const { id } = await cluster.settle();
    await cluster.sleep((20 + election / elections) * cluster.options.heartbeatMs);
    const elected = cluster.waitFor('elected');
    const { atMs } = await cluster.crash(id);
    sumMs += (await elected).atMs - atMs;
    await cluster.restart(id);
  }
  return sumMs / elections;
}
