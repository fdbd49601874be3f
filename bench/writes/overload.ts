/**
 * Offers writes at 2 and 10 times the throughput of 64 closed-loop clients, and lets one replica flood its group
 * beside a client that awaits each write: `node dist/bench/writes/overload.js [FOLDER]`. FOLDER is another built checkout,
 * which gets the same load. Each case runs in a new process, so that its peak memory is its own.
 */
import { spawnSync } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import type { Calls } from '../../src/lab/result/format/result.js';
import type { Replica } from '../../src/replica/replica.js';
import { Loopback } from '../../src/lab/systems/loopback.js';
import { after, callAgain, callSteadily } from '../../src/lab/client/call-loops.js';
import { checkTarget, figure, libraryOf, printHeader, size } from '../support/harness.js';

type Library = typeof import('../../src/cluster/cluster.js') & typeof import('../../src/replica/replica.js');

interface Case {
  readonly folder: string;
  readonly target: 'cluster' | 'replicas';
  /** The offered writes per second, or null for the closed loop. */
  readonly rate: number | null;
}

interface Measured {
  readonly writes: Calls;
  /** The writes of the client that awaits each write, on another replica. */
  readonly polite?: Calls;
  readonly newTerms: number;
  readonly peakMb: number;
}

const value = 'x'.repeat(100);
const warmUpMs = size(1500, 50);
const durationMs = size(3000, 100);
const limitMs = size(20_000, 120_000);
const own = fileURLToPath(new URL('../../..', import.meta.url));
const { values, positionals } = parseArgs({
  options: { smoke: { type: 'boolean' }, case: { type: 'string' } },
  allowPositionals: true,
});
if (values.case === undefined) await compare(positionals[0]);
else console.log(JSON.stringify(await measure(JSON.parse(values.case) as Case)));

async function compare(other: string | undefined): Promise<void> {
  printHeader('Overload by clients: three nodes on disk, 100-byte values');
  for (const target of ['cluster', 'replicas'] as const) {
    const capacity = (await run(`${target}, 64 clients`, { folder: own, target, rate: null }))?.writes
      .perSecond;
    if (capacity === undefined) throw new Error(`The ${target} did not finish the closed loop`);
    for (const times of target === 'cluster' ? [2, 10] : [10]) {
      const name = `${target}, ${times} times that`;
      const rate = times * capacity;
      const ours = await run(name, { folder: own, target, rate });
      if (other !== undefined) await run(`${name}, other build`, { folder: other, target, rate });
      checkTarget(`${name}, committed`, (100 * (ours?.writes.perSecond ?? 0)) / capacity, '≥', 80, '%');
    }
  }
}

/** Runs and prints one case. Returns null if it took too long. */
async function run(name: string, task: Case): Promise<Measured | null> {
  // The parent owns the folder, because a case that takes too long is killed.
  const cwd = await mkdtemp(join(tmpdir(), 'electorate-bench-'));
  const words = [
    ...process.argv.slice(1),
    '--case',
    JSON.stringify({ ...task, folder: resolve(task.folder) }),
  ];
  const options = { cwd, encoding: 'utf8', timeout: limitMs, killSignal: 'SIGKILL' } as const;
  const { status, signal, stdout, stderr } = spawnSync(process.execPath, words, options);
  await rm(cwd, { recursive: true, force: true });
  if (signal !== null) {
    console.log(`${name}: did not finish within ${limitMs / 1000} s`);
    return null;
  }
  if (status !== 0) throw new Error(`${name} failed: ${stderr}`);
  const measured = JSON.parse(stdout) as Measured;
  const { writes, polite, newTerms, peakMb } = measured;
  const { offeredPerSecond, refusedMs } = writes;
  const parts = [
    offeredPerSecond === undefined ? [] : `offered ${figure(offeredPerSecond)}/s`,
    `committed ${figure(writes.perSecond)}/s (${latencyOf(writes.ms)})`,
    refusedMs === undefined ? [] : `${figure(refusedMs.count)} refused (${latencyOf(refusedMs)})`,
    polite === undefined ? [] : `other client ${figure(polite.perSecond)}/s (${latencyOf(polite.ms)})`,
    `${newTerms} new terms`,
    `peak ${figure(peakMb)} MB`,
  ];
  console.log(`${name}: ${parts.flat().join(', ')}`);
  return measured;
}

function latencyOf({ p50, p99 }: Calls['ms']): string {
  return `p50 ${figure(p50)} ms, p99 ${figure(p99)} ms`;
}

async function measure({ folder, target, rate }: Case): Promise<Measured> {
  const build = (await import(libraryOf(folder))) as Library;
  const measured = await (target === 'cluster' ? measureCluster : measureReplicas)(build, rate);
  return { ...measured, peakMb: process.resourceUsage().maxRSS / 1000 };
}

async function measureCluster({ Cluster }: Library, rate: number | null): Promise<Omit<Measured, 'peakMb'>> {
  await using cluster = await Cluster.start({ nodes: 3, dataDir: 'cluster' });
  const write = (): Promise<unknown> => cluster.propose(value);
  await write();
  await callAgain(64, write, after(warmUpMs));
  const { term } = await cluster.waitForLeader();
  const writes = await load(write, rate);
  return { writes, newTerms: (await cluster.waitForLeader()).term - term };
}

/** The leader's own service floods, and the service of a follower awaits each write. All share this process. */
async function measureReplicas(build: Library, rate: number | null): Promise<Omit<Measured, 'peakMb'>> {
  using loopback = new Loopback();
  const members: Record<string, string> = {};
  for (const id of ['a', 'b', 'c']) members[id] = `127.0.0.1:${await loopback.freePort()}`;
  const replicas: Replica[] = [];
  try {
    for (const id of Object.keys(members))
      replicas.push(await build.Replica.start({ id, group: 'bench', members, dataDir: id }));
    const first = replicas[0] as Replica;
    await Promise.all(replicas.map((replica) => replica.propose(value)));
    const { id, term } = await first.waitForLeader();
    const leader = replicas.find((replica) => replica.id === id) as Replica;
    const follower = replicas.find((replica) => replica.id !== id) as Replica;
    const write = (): Promise<unknown> => leader.propose(value);
    await callAgain(64, write, after(warmUpMs));
    const [writes, polite] = await Promise.all([
      load(write, rate),
      callAgain(1, () => follower.propose(value), after(durationMs)),
    ]);
    return { writes, polite, newTerms: (await first.waitForLeader()).term - term };
  } finally {
    await Promise.all(replicas.map((replica) => replica.stop()));
  }
}

function load(write: () => Promise<unknown>, rate: number | null): Promise<Calls> {
  return rate === null
    ? callAgain(64, write, after(durationMs))
    : callSteadily(rate, 1, write, after(durationMs));
}
