/**
 * Measures five replicas and five etcd members beside busy loops. Both groups run at the same time, with the same
 * timeouts.
 *
 *     node dist/bench/replicas/starved-replicas.js [FLAG...] [LOOPS...]
 *
 * - `--only running`: a client sends each group 200 writes in 10 s, and abandons a write after 5 s. Only commits within
 *   that time count. Each new term up to the last commit is an attempt to elect another leader. Then the leader is
 *   killed. With 0 loops, the leader's CPU time is what it needs; with many, it is what it gets.
 * - `--only starting`: the groups start under the load.
 * - `--use SECONDS,...` (0,30): how long a running group first serves writes without load, while V8 compiles its code.
 * - `--deployed`: the replicas use TLS and run a job. etcd still runs without TLS.
 * - `--build FOLDER`: also measures this built checkout, in turns with this build and each time beside etcd.
 * - `--runs` (5) and `--election-timeout` (500). Each figure is the median of the runs, and so is each ratio.
 *
 * Linux shares the CPU between sessions first if autogroups are on, and then between their threads. Every
 * member and every loop therefore gets a session of its own, from `setsid`. Loops in one session would count as one.
 */
import { existsSync, writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { messageOf } from '../../src/base/errors.js';
import { maxBurners } from '../../src/base/limits.js';
import { checkValue, refuseOption } from '../../src/base/options/option-table.js';
import { median } from '../../src/lab/result/statistics/statistics.js';
import { etcd } from '../../src/lab/systems/etcd.js';
import { Processes } from '../../src/lab/systems/processes.js';
import type { System } from '../../src/lab/systems/system.js';
import { renderText } from '../../src/report/render/text.js';
import { checkTarget, figure, isSmoke, ownBuild, printHeader, size } from '../support/harness.js';
import { client, LoadedGroup, replicasOf } from '../support/loaded-group.js';

const ids = Array.from({ length: size(5, 3) }, (_, at) => `n${at + 1}`);
/** How long the client writes to a running group. */
const writingMs = size(10_000, 500);
/** A first write that takes longer than this counts as this long. */
const limitsMs = { failover: 20_000, start: 80_000 };

const labels = {
  writes: `Writes of ${writingMs / client.everyMs}`,
  writeMs: 'Write p50, ms',
  terms: 'New terms',
  restarts: 'Job restarts',
  cpuMs: "Leader's CPU, ms/s",
  failoverMs: 'Failover, ms',
  startMs: 'First write, ms',
};
type Figures = Partial<Record<keyof typeof labels, number>>;
type Measure = (groups: readonly LoadedGroup[], loops: number) => Promise<Figures[]>;

const { values, positionals } = parseArgs({
  options: {
    only: { type: 'string' },
    use: { type: 'string', default: isSmoke ? '0.1' : '0,30' },
    deployed: { type: 'boolean', default: false },
    build: { type: 'string', multiple: true, default: [] },
    runs: { type: 'string', default: String(size(5, 1)) },
    'election-timeout': { type: 'string', default: '500' },
    smoke: { type: 'boolean' },
  },
  allowPositionals: true,
});
if (![undefined, 'running', 'starting'].includes(values.only))
  refuseOption('only', values.only, 'to be running or starting');
const loads = positionals.length > 0 ? positionals.map(Number) : isSmoke ? [2] : [0, 32, 64];
for (const loops of loads) checkValue('loops', { type: 'count', min: 0, max: maxBurners }, loops);
const usesSeconds = values.use.split(',').map(Number);
for (const seconds of usesSeconds) checkValue('use', { type: 'number', min: 0, max: 3600 }, seconds);
const runs = Number(values.runs);
checkValue('runs', { type: 'count', min: 1, max: 100 }, runs);
for (const build of values.build)
  if (!existsSync(join(build, 'dist/src/index.js'))) refuseOption('build', build, 'to be a built checkout');
const electionTimeoutMs = Number(values['election-timeout']);
checkValue('election-timeout', { type: 'count', min: 50, max: 5000 }, electionTimeoutMs);
const settings = { ids, electionTimeoutMs, heartbeatMs: Math.round(electionTimeoutMs / 5) };

printHeader(
  `Progress beside busy loops: ${ids.length} members, T = ${settings.electionTimeoutMs}, h = ${settings.heartbeatMs}`,
);
const builds = [
  replicasOf(ownBuild, 'electorate', values.deployed),
  ...values.build.map((build) => replicasOf(resolve(build), basename(build), values.deployed)),
];
const peers: System[] = [];
try {
  await etcd.describe(settings);
  peers.push(etcd);
} catch (error) {
  console.log(`Measuring without etcd: ${messageOf(error)}.`);
}
for (const loops of loads) {
  if (values.only !== 'starting')
    for (const seconds of usesSeconds)
      await compare(`after ${seconds} s of use`, loops, (groups) => running(groups, loops, 1000 * seconds));
  if (values.only !== 'running') await compare('starting', loops, starting);
}

/** Measures each build in turns, and prints the medians with their ranges. */
async function compare(situation: string, loops: number, measure: Measure): Promise<void> {
  const sides = builds.map((build) => ({ build, runs: [] as Figures[][] }));
  for (let run = 0; run < runs; run += 1)
    for (const side of run % 2 === 0 ? sides : sides.toReversed())
      side.runs.push(await withGroups([side.build, ...peers], (groups) => measure(groups, loops)));
  const columns = [
    ...sides.map((side) => ({ name: side.build.name, runs: side.runs.map(([own = {}]) => own) })),
    ...peers.map(({ name }) => ({
      name,
      runs: sides.flatMap((side) => side.runs.map(([, peer = {}]) => peer)),
    })),
  ];
  const ownRuns = sides[0]?.runs ?? [];
  const keys = (Object.keys(labels) as (keyof Figures)[]).filter(
    (key) => ownRuns[0]?.[0]?.[key] !== undefined,
  );
  const rows = keys.map((key) => [
    labels[key],
    ...columns.map((column) => spreadOf(column.runs.flatMap((figures) => figures[key] ?? []))),
  ]);
  const head = ['', ...columns.map(({ name }) => name)];
  console.log(`\n${loops} loops, ${situation}\n${renderText({ blocks: [{ type: 'table', head, rows }] })}`);
  if (peers.length === 0 || !keys.includes('writes')) return;
  const ratioOf = (key: keyof Figures): number =>
    median(ownRuns.map(([own, peer]) => (own?.[key] ?? Number.NaN) / (peer?.[key] ?? Number.NaN)));
  if (loops === 0) return checkTarget("leader's CPU time", ratioOf('cpuMs'), '≤', 1.5, "times etcd's");
  checkTarget('writes', 100 * ratioOf('writes'), '≥', 85, "% of etcd's");
  checkTarget('failover', ratioOf('failoverMs'), '≤', 4, "times etcd's");
}

/** Starts the groups and uses them for `usedMs` on an idle machine, writes to them under load, and then kills their leaders. */
async function running(groups: readonly LoadedGroup[], loops: number, usedMs: number): Promise<Figures[]> {
  for (const group of groups) await group.start();
  const before = await Promise.all(
    groups.map(async (group) => {
      await group.settle(limitsMs.start);
      if (usedMs > 0) await group.write(ids, usedMs);
      const [{ term = Number.NaN } = {}] = await group.write(ids, limitsMs.start, 1);
      return { term, leader: await group.leader(), jobs: await group.leaderships() };
    }),
  );
  return await besideLoops(loops, groups, async (group, at) => {
    const { term, leader, jobs } = before[at] as (typeof before)[number];
    const first = leader ?? (ids[0] as string);
    const cpuBeforeMs = group.cpuMs(first);
    const writes = await group.write(ids, writingMs);
    const figures: Figures = {
      writes: writes.length,
      writeMs: writes.length === 0 ? writingMs : median(writes.map(({ tookMs }) => tookMs)),
      terms: Math.max(term, ...writes.map((write) => write.term)) - term,
      cpuMs: (1000 * (group.cpuMs(first) - cpuBeforeMs)) / writingMs,
    };
    if (values.deployed && group.system !== etcd) figures.restarts = (await group.leaderships()) - jobs;
    const killed = await findLeader(group, first);
    await group.kill(killed);
    const survivors = ids.filter((id) => id !== killed);
    const [next] = await group.write(survivors, limitsMs.failover, 1);
    return { ...figures, failoverMs: next?.atMs ?? limitsMs.failover };
  });
}

/** Asks until a member leads, because killing a follower would pass for a quick failover. */
async function findLeader(group: LoadedGroup, otherwise: string): Promise<string> {
  for (const endMs = performance.now() + limitsMs.failover; performance.now() < endMs; await sleep(250)) {
    const leader = await group.leader();
    if (leader !== null) return leader;
  }
  console.log(`${group.system.name} had no leader to kill, so its first leader was killed.`);
  return otherwise;
}

/** Starts the groups with empty folders under load. */
async function starting(groups: readonly LoadedGroup[], loops: number): Promise<Figures[]> {
  return await besideLoops(loops, groups, async (group) => {
    await group.start();
    const [first] = await group.write(ids, limitsMs.start, 1);
    return { startMs: first?.atMs ?? limitsMs.start };
  });
}

async function withGroups(
  systems: readonly System[],
  measure: (groups: readonly LoadedGroup[]) => Promise<Figures[]>,
): Promise<Figures[]> {
  const groups = systems.map((system) => new LoadedGroup(system, settings));
  try {
    for (const group of groups) await group.ready();
    return await measure(groups);
  } finally {
    await Promise.all(groups.map((group) => group[Symbol.asyncDispose]()));
  }
}

/** Measures all groups at once while the loops run. */
async function besideLoops(
  loops: number,
  groups: readonly LoadedGroup[],
  measure: (group: LoadedGroup, at: number) => Promise<Figures>,
): Promise<Figures[]> {
  await using processes = new Processes('the busy loops', new AbortController().signal);
  await processes.ready();
  const names = Array.from({ length: loops }, (_, at) => `loop${at}`);
  // A loop waits for a file, because the first ones would slow the start of the others. It ends with its
  // parent, even if that is killed.
  const script = 'until [ -e go ]; do kill -0 $PPID || exit; sleep 1; done; while kill -0 $PPID; do :; done';
  for (const name of names)
    await processes.run(name, { program: 'setsid', args: ['sh', '-c', script], env: {} });
  writeFileSync(join(processes.folder, 'go'), '');
  await sleep(1_000);
  return await Promise.all(groups.map(measure));
}

function text(value: number): string {
  return Number.isInteger(value) && value < 1000 ? String(value) : figure(value);
}

function spreadOf(samples: readonly number[]): string {
  if (samples.length === 0) return '';
  return `${text(median(samples))} (${text(Math.min(...samples))} to ${text(Math.max(...samples))})`;
}
