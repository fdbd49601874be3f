/**
 * What a large state costs three nodes on disk with the default election timeout: `node dist/bench/writes/large-state.js [--gigabyte]
 * [FOLDER]`. FOLDER is another built checkout. Each step runs in a new process, so that its peak memory is its own.
 * `--gigabyte` needs about 10 GB of memory. Disk bytes are counted on Linux only.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import type { Cluster } from '../../src/cluster/cluster.js';
import { checkTarget, figure, isSmoke, ownBuild, printHeader, size } from '../support/harness.js';

interface Case {
  readonly folder: string;
  readonly machine: 'map' | 'bytes';
  readonly megabytes: number;
}

type Figures = Readonly<Record<string, number>>;
type Nodes = Cluster<{ apply(command: object): unknown; query(query: object): unknown }>;

const steps = { write, reopen, catchUp };
/** At ten times the state, each figure may grow by this factor. */
const allowedGrowth: Figures = {
  'disk bytes per write and node': 2,
  'µs of CPU per write': 2,
  'ms for the longest write': 10,
  'ms to reopen': 10,
  'MB at the peak of reopening': 10,
  'ms to catch up a new node': 10,
  'MB at the peak of catching up': 10,
};
const clients = 256;

const { values, positionals } = parseArgs({
  options: { smoke: { type: 'boolean' }, gigabyte: { type: 'boolean' }, step: { type: 'string' } },
  allowPositionals: true,
});
if (values.step === undefined) compare(positionals[0]);
else console.log(JSON.stringify(await runStep(...(JSON.parse(values.step) as [keyof typeof steps, Case]))));

function compare(other: string | undefined): void {
  printHeader(`Large states: three nodes on disk, small writes from ${clients} clients`);
  const small = size(10, 0.1);
  for (const machine of ['map', 'bytes'] as const) {
    const sizes = [
      small,
      10 * small,
      ...(machine === 'bytes' && values.gigabyte === true ? [100 * small] : []),
    ];
    let before: Figures | null = null;
    for (const megabytes of isSmoke && machine === 'map' ? [small] : sizes) {
      const name = `${machine}, ${megabytes} MB`;
      const figures = measure(name, { folder: ownBuild, machine, megabytes });
      if (other !== undefined)
        measure(`${name}, other build`, { folder: resolve(other), machine, megabytes });
      checkTarget(`${name}, elections`, figures['elections'] ?? NaN, '≤', 0, '');
      for (const [what, factor] of before === null ? [] : Object.entries(allowedGrowth))
        checkTarget(
          `${name}, ${what}`,
          (figures[what] ?? NaN) / (before?.[what] ?? NaN),
          '≤',
          factor,
          'times',
        );
      before = figures;
    }
  }
}

/** Runs and prints the steps of one case, on one `dataDir`. */
function measure(name: string, task: Case): Figures {
  const cwd = mkdtempSync(join(tmpdir(), 'electorate-bench-'));
  const figures: Record<string, number> = {};
  try {
    for (const step of Object.keys(steps)) {
      const words = [...process.argv.slice(1), '--step', JSON.stringify([step, task])];
      const options = { cwd, encoding: 'utf8', timeout: 900_000, killSignal: 'SIGKILL' } as const;
      const { status, signal, stdout, stderr } = spawnSync(process.execPath, words, options);
      if (status !== 0) throw new Error(`${name}: ${step} ended with ${signal ?? status}\n${stderr}`);
      for (const [what, value] of Object.entries(JSON.parse(stdout) as Figures))
        figures[what] = (figures[what] ?? 0) + (value ?? NaN);
    }
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
  console.log(`\n${name}`);
  for (const [what, value] of Object.entries(figures)) console.log(`${figure(value).padStart(9)}  ${what}`);
  return figures;
}

async function runStep(step: keyof typeof steps, task: Case): Promise<Figures> {
  const built = (file: string): URL => pathToFileURL(join(task.folder, 'dist/src', file));
  const library = (await import(built('index.js').href)) as { readonly Cluster: typeof Cluster };
  const stateMachine =
    task.machine === 'map'
      ? built('machine/map.js')
      : new URL('../support/large-state-machine.js', import.meta.url);
  const startMs = performance.now();
  // Three nodes that restore a gigabyte each on two cores can exceed the default limit of a start.
  const options = { nodes: 3, dataDir: 'data', stateMachine, stateMachineTimeoutMs: 60_000 };
  await using cluster: Nodes = await library.Cluster.start(options);
  const { term } = await cluster.waitForLeader();
  const figures = await steps[step](cluster, task, startMs);
  return { ...figures, elections: (await cluster.waitForLeader()).term - term };
}

/** Fills the state, then measures whole snapshot intervals, and leaves the log half way through the next. */
async function write(cluster: Nodes, { machine, megabytes }: Case): Promise<Figures> {
  if (machine === 'bytes') await cluster.propose({ grow: megabytes * 1e6 });
  else
    for (let key = 0; key < megabytes * 10; key += 1)
      await cluster.propose({ set: `large ${key}`, to: 'x'.repeat(100_000) });
  let writes = 0;
  let longestMs = 0;
  let isOver = false;
  const client = async (): Promise<void> => {
    for (let lastMs = performance.now(); ; lastMs = performance.now()) {
      if (isOver) return;
      await cluster.propose({ set: `small ${writes % 100}`, to: (writes += 1) });
      longestMs = Math.max(longestMs, performance.now() - lastMs);
    }
  };
  const running = Array.from({ length: clients }, client);
  // The first of these may have begun before the state was full.
  for (let warmUp = 0; warmUp < size(machine === 'map' ? 2 : 1, 1); warmUp += 1) await nextSnapshot(cluster);
  const from = { writes, bytes: writtenBytes(), cpu: process.cpuUsage() };
  longestMs = 0;
  let intervals = 0;
  for (; writes - from.writes < size(300_000, 1); intervals += 1) await nextSnapshot(cluster);
  const count = writes - from.writes;
  const { user, system } = process.cpuUsage(from.cpu);
  const figures = {
    'disk bytes per write and node': (writtenBytes() - from.bytes) / count / 3,
    'µs of CPU per write': (user + system) / count,
    'ms for the longest write': longestMs,
  };
  for (const lastWrite = writes + count / intervals / 2; ; await sleep(5)) if (writes >= lastWrite) break;
  isOver = true;
  await Promise.all(running);
  return figures;
}

async function nextSnapshot(cluster: Nodes): Promise<void> {
  const node = cluster.node('n1');
  const { snapshotIndex } = await node.status();
  while ((await node.status()).snapshotIndex === snapshotIndex) await sleep(20);
}

async function reopen(cluster: Nodes, _: Case, startMs: number): Promise<Figures> {
  for (const id of cluster.nodeIds) await cluster.node(id).read({ get: 'small 0' });
  return { 'ms to reopen': performance.now() - startMs, 'MB at the peak of reopening': peakMb() };
}

async function catchUp(cluster: Nodes): Promise<Figures> {
  await cluster.read({ get: 'small 0' });
  const startMs = performance.now();
  await cluster.addNode('n4');
  await cluster.node('n4').read({ get: 'small 0' });
  return {
    'ms to catch up a new node': performance.now() - startMs,
    'MB at the peak of catching up': peakMb(),
  };
}

function peakMb(): number {
  return (process.resourceUsage().maxRSS * 1024) / 1e6;
}

function writtenBytes(): number {
  const path = '/proc/self/io';
  return existsSync(path) ? Number(/^wchar: (\d+)/mu.exec(readFileSync(path, 'utf8'))?.[1]) : NaN;
}
