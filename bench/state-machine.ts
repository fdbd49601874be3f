/**
 * Measures three nodes with a state machine and logs in memory: the write throughput, and the election latency after
 * `crash`, also while the leader's `apply` computes for a second. `node dist/bench/state-machine.js FOLDER` compares this
 * build with a built checkout. The builds alternate, each time in a new process.
 */
import { execFileSync } from 'node:child_process';
import { median } from '../src/lab/result/statistics/statistics.js';
import { after, callAgain } from '../src/lab/client/call-loops.js';
import { measureWarmNodes } from '../src/runtime/supervision/warm-up/measured.js';
import type BusyMachine from './support/busy-machine.js';
import { figure, inTurns, libraryOf, otherBuild, ownBuild, printHeader, size } from './support/harness.js';

type Library = typeof import('../src/cluster/cluster.js');
type Samples = Record<string, number[]>;

const stateMachine = new URL('support/busy-machine.js', import.meta.url);
const options = { nodes: 3, store: 'memory', stateMachine } as const;

measureWarmNodes();
if (process.argv.at(-2) === '--turn') console.log(JSON.stringify(await measure(process.argv.at(-1) ?? '')));
else compare([ownBuild, ...otherBuild()]);

function compare(builds: readonly string[]): void {
  const rounds = size(6, 1);
  printHeader(`With a state machine, this build first: medians of ${rounds} rounds`);
  const sides = inTurns(rounds, builds, (build) => {
    const words = [...process.argv.slice(1), '--turn', build];
    return JSON.parse(execFileSync(process.execPath, words, { encoding: 'utf8' })) as Samples;
  });
  for (const name of Object.keys(sides[0]?.[0] ?? {})) {
    const medians = sides.map((turns) => figure(median(turns.flatMap((samples) => samples[name] ?? []))));
    console.log(`${name}: ${medians.join(' vs. ')}`);
  }
}

async function measure(build: string): Promise<Samples> {
  const library = (await import(libraryOf(build))) as Library;
  const samples = await measureWrites(library);
  for (const exitNotice of [true, false])
    for (const applyMs of [0, 1000]) {
      const name = `election latency in ms, ${exitNotice ? 'with' : 'no'} exit notice, apply of ${applyMs} ms`;
      samples[name] = await measureCrashes(library, exitNotice, applyMs);
    }
  return samples;
}

async function measureWrites({ Cluster }: Library): Promise<Samples> {
  await using cluster = await Cluster.start<BusyMachine>(options);
  const samples: Samples = {};
  for (const clients of [64, 1]) {
    const rates: number[] = [];
    while (rates.length < 6)
      rates.push((await callAgain(clients, () => cluster.propose(null), after(size(500, 10)))).perSecond);
    // The first two periods warm the code up.
    samples[`writes/s with ${clients} clients`] = rates.slice(2);
  }
  return samples;
}

async function measureCrashes({ Cluster }: Library, exitNotice: boolean, applyMs: number): Promise<number[]> {
  await using cluster = await Cluster.start<BusyMachine>({ ...options, rules: { exitNotice } });
  const latenciesMs: number[] = [];
  while (latenciesMs.length < size(4, 1)) {
    const { id } = await cluster.settle();
    await cluster.node(id).read(applyMs, { consistency: 'local' });
    const written = cluster.propose(null);
    await cluster.sleep(50);
    // A follower's read starts a round of heartbeats, which removes their phase from the latency.
    await cluster.node(id === 'n1' ? 'n2' : 'n1').read(0);
    const [elected, crashed] = await Promise.all([cluster.waitFor('elected'), cluster.crash(id)]);
    latenciesMs.push(elected.atMs - crashed.atMs);
    await Promise.allSettled([written]);
    await cluster.restart(id);
  }
  return latenciesMs;
}
