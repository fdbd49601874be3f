/**
 * Compares the performance of this build with another: `node dist/bench/two-builds.js FOLDER`, where FOLDER
 * is a built checkout. Without FOLDER, the build is compared with itself, which shows the noise. The builds
 * alternate, each time in a new process, so that neither pays for the other's garbage collection.
 *
 * It measures a cluster with logs in memory, and replicas. With `--disk`, it measures a cluster with logs on disk.
 *
 * `--fault all FOLDER...`, or a list of faults, checks the election latency of `bench` instead, with and without
 * priorities. It compares the last third of the trials with the first, and this build with each FOLDER. A miss sets
 * the exit code to 1.
 */
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { measureWarmNodes } from '../src/runtime/supervision/warm-up/measured.js';
import type { Replica } from '../src/replica/replica.js';
import { Loopback } from '../src/lab/systems/loopback.js';
import { median } from '../src/lab/result/statistics/statistics.js';
import { after, callAgain } from '../src/lab/client/call-loops.js';
import { checkMedians, faultCases, runTrials } from './support/fault-trials.js';
import { printHeader, figure, libraryOf, size } from './support/harness.js';

measureWarmNodes();

type Figures = Record<string, number>;
type Library = typeof import('../src/cluster/cluster.js') & typeof import('../src/replica/replica.js');

const own = fileURLToPath(new URL('../..', import.meta.url));
const { values, positionals } = parseArgs({
  options: {
    smoke: { type: 'boolean' },
    disk: { type: 'boolean' },
    fault: { type: 'string' },
    turn: { type: 'string' },
  },
  allowPositionals: true,
});
for (const folder of positionals)
  if (!existsSync(join(folder, 'dist/src/index.js')))
    refuse(`Expected FOLDER to be a built checkout, got ${folder}`);
if (values.turn !== undefined) console.log(JSON.stringify(await measure(values.turn)));
else if (values.fault !== undefined) compareFaults(values.fault, positionals);
else if (positionals.length > 1) refuse(`Expected one FOLDER without --fault, got ${positionals.join(' ')}`);
else compare(positionals[0] ?? own);

function refuse(message: string): never {
  console.error(message);
  process.exit(2);
}

function compareFaults(list: string, others: readonly string[]): void {
  const cases = faultCases(list);
  printHeader(
    'Election latency by fault, with logs on disk: late vs. early trials, and this build vs. others',
  );
  for (const options of cases) {
    const ours = runTrials(own, options).electedMs;
    const third = Math.floor(ours.length / 3);
    checkMedians(`${options.name}, last vs. first third`, ours.slice(-third), 'near', ours.slice(0, third));
    for (const other of others)
      checkMedians(
        `${options.name}, this build vs. ${other}`,
        ours,
        'atMost',
        runTrials(other, options).electedMs,
      );
  }
}

function compare(other: string): void {
  const rounds = size(5, 1);
  printHeader(`This build vs. another: medians of ${rounds} rounds`);
  const pairs = Array.from({ length: rounds }, (_, round) =>
    round % 2 === 0
      ? { theirs: turnOf(other), ours: turnOf(own) }
      : { ours: turnOf(own), theirs: turnOf(other) },
  );
  for (const name of Object.keys(pairs[0]?.ours ?? {})) {
    const of = (side: 'ours' | 'theirs'): string =>
      figure(median(pairs.map((pair) => pair[side][name] ?? NaN)));
    const ratios = pairs.map(({ ours, theirs }) => figure((ours[name] ?? NaN) / (theirs[name] ?? NaN)));
    console.log(`${name}: ${of('ours')} vs. ${of('theirs')}; ratio per round: ${ratios.join(', ')}`);
  }
}

function turnOf(folder: string): Figures {
  const words = [...process.argv.slice(1), '--turn', folder];
  return JSON.parse(execFileSync(process.execPath, words, { encoding: 'utf8' })) as Figures;
}

async function measure(folder: string): Promise<Figures> {
  const build = (await import(libraryOf(folder))) as Library;
  if (values.disk === true) return await measureCluster(build, 'disk');
  return { ...(await measureCluster(build, 'memory')), ...(await measureReplicas(build)) };
}

async function measureCluster({ Cluster }: Library, store: 'memory' | 'disk'): Promise<Figures> {
  const beganMs = performance.now();
  await using cluster = await Cluster.start({ nodes: 3, store });
  await cluster.waitForLeader();
  const figures: Figures = { 'cluster, ms to the first leader': performance.now() - beganMs };
  for (const clients of [1, 64, 1024])
    figures[`cluster, writes/s with ${clients} clients`] = await throughput(cluster, clients);
  const latenciesMs: number[] = [];
  while (latenciesMs.length < size(21, 1)) {
    const { id, term } = await cluster.waitForLeader();
    // The write ensures that the followers have just heard from the leader.
    await cluster.propose(0);
    const fromMs = performance.now();
    await cluster.hang(id);
    await cluster.waitForLeader({ afterTerm: term });
    latenciesMs.push(performance.now() - fromMs);
    await cluster.resume(id);
    while ((await cluster.node(id).status()).term === term) await cluster.propose(0);
  }
  return { ...figures, 'cluster, p50 election latency after a hang in ms': median(latenciesMs) };
}

/** Measures three replicas in this process, which communicate over loopback and write to disk. */
async function measureReplicas(build: Library): Promise<Figures> {
  using loopback = new Loopback();
  const members: Record<string, string> = {};
  for (const id of ['a', 'b', 'c']) members[id] = `127.0.0.1:${await loopback.freePort()}`;
  const folder = await mkdtemp(join(tmpdir(), 'electorate-bench-'));
  const replicas: Replica[] = [];
  const findLeader = async (): Promise<Replica> => {
    const leaders = await Promise.all(replicas.map((replica) => replica.waitForLeader()));
    const { id } = leaders.reduce((a, b) => (b.term > a.term ? b : a));
    return replicas.find((replica) => replica.id === id) as Replica;
  };
  try {
    for (const id of Object.keys(members))
      replicas.push(await build.Replica.start({ id, group: 'bench', members, dataDir: join(folder, id) }));
    const figures: Figures = {};
    for (const clients of [1, 64])
      figures[`replicas, writes/s with ${clients} clients`] = await throughput(await findLeader(), clients);
    const latenciesMs: number[] = [];
    while (latenciesMs.length < size(41, 1)) {
      const leader = await findLeader();
      await leader.propose(0);
      const fromMs = performance.now();
      await leader.transferLeadership();
      latenciesMs.push(performance.now() - fromMs);
    }
    return { ...figures, 'replicas, p50 election latency of a transfer in ms': median(latenciesMs) };
  } finally {
    await Promise.all(replicas.map((replica) => replica.stop()));
    await rm(folder, { recursive: true, force: true });
  }
}

async function throughput(
  target: { propose(value: string): Promise<unknown> },
  clients: number,
): Promise<number> {
  const value = 'x'.repeat(100);
  const write = (): Promise<unknown> => target.propose(value);
  await callAgain(clients, write, after(size(3000, 20)));
  return (await callAgain(clients, write, after(size(2000, 20)))).perSecond;
}
