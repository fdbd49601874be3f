/**
 * Counts false elections with a short timeout while busy loops compete for the CPU. As a control, a bare
 * thread wakes once per heartbeat interval. If even that thread stalls for a whole timeout, faster code would
 * not have prevented the election.
 *
 * `node dist/bench/busy-false-elections.js [--seconds 600] [FOLDER]`. With FOLDER, a cluster of that built
 * checkout runs at the same time, so that the machine's stalls hit both builds alike.
 */
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { Worker } from 'node:worker_threads';
import { Cluster } from '../src/cluster/cluster.js';
import { burnInProcesses } from '../src/contention/burners.js';
import { summarize } from '../src/lab/result/statistics.js';
import { checkTarget, printHeader, figure, size } from './support/harness.js';

const options = { nodes: 5, electionTimeoutMs: 12, heartbeatMs: 6 };
const { values, positionals } = parseArgs({
  options: { smoke: { type: 'boolean' }, seconds: { type: 'string' } },
  allowPositionals: true,
});
/** False elections come in bursts, so the confidence interval takes a window as one sample, not an election. */
const windowSeconds = size(10, 1);
const windows = Math.ceil(Number(values.seconds ?? size(600, 1)) / windowSeconds);
const perMinute = 60 / windowSeconds;

printHeader(
  `False elections alongside 4 busy loops: five nodes, T = ${options.electionTimeoutMs}, h = ${options.heartbeatMs}, disk store`,
);
await countChanges(positionals[0]);

async function countChanges(folder: string | undefined): Promise<void> {
  await using cluster = await Cluster.start(options);
  await using other = folder === undefined ? null : await startClusterOf(folder);
  await Promise.all([cluster.waitForLeader(), other?.waitForLeader()]);
  const loops = await burnInProcesses(4, 0);
  const bare = new Worker(
    `let lastMs = performance.now();
    setInterval(() => {
      const nowMs = performance.now();
      if (nowMs - lastMs > ${options.electionTimeoutMs}) require('node:worker_threads').parentPort.postMessage(null);
      lastMs = nowMs;
    }, ${options.heartbeatMs});`,
    { eval: true },
  );
  let count = { ours: 0, theirs: 0, stalls: 0 };
  bare.on('message', () => (count.stalls += 1));
  cluster.subscribe(({ type }) => void (count.ours += Number(type === 'elected')));
  other?.subscribe(({ type }) => void (count.theirs += Number(type === 'elected')));
  const counts: (typeof count)[] = [];
  while (counts.length < windows) {
    await delay(1000 * windowSeconds);
    counts.push(count);
    count = { ours: 0, theirs: 0, stalls: 0 };
  }
  await Promise.all([bare.terminate(), loops.end()]);

  const rateOf = (name: keyof typeof count): number =>
    perMinute * summarize(counts.map((each) => each[name])).mean;
  checkTarget('leader changes', rateOf('ours'), '≤', 1, 'per minute');
  console.log(`  a bare timer thread stalled for longer than T ${figure(rateOf('stalls'))} times per minute`);
  if (other === null) return;
  const { meanCi95 } = summarize(counts.map(({ ours, theirs }) => perMinute * (ours - theirs)));
  console.log(`  the other build had ${figure(rateOf('theirs'))} leader changes per minute`);
  console.log(
    `  this build minus the other, 95% interval: ${meanCi95?.map(figure).join(' to ') ?? 'too few windows'}`,
  );
  console.log(`  per ${windowSeconds} s: ${counts.map(({ ours, theirs }) => `${ours}:${theirs}`).join(' ')}`);
}

async function startClusterOf(folder: string): Promise<Cluster> {
  const library = pathToFileURL(join(folder, 'dist/src/index.js')).href;
  return await ((await import(library)) as { Cluster: typeof Cluster }).Cluster.start(options);
}
