/**
 * Measures replicas and etcd members beside busy loops. Both groups run at the same time, with the same timeouts. The
 * replicas have the default options otherwise.
 *
 *     node dist/bench/replicas/starved-replicas.js [FLAG...] [LOOPS...]
 *
 * - `--only running`: all loops begin at once, and a client sends each group 400 writes in the next 10 s. It abandons a
 *   write after 5 s, and only commits within the 10 s count. Each new term up to the last commit is an attempt to elect
 *   another leader. A job that has ended counts as a restart, even if none has followed it. Then the leader hangs
 *   (SIGSTOP), and the failover lasts until the first write of another member. With 0 loops, the leader's CPU time is
 *   what it needs; with many, it is what it gets.
 * - `--only starting`: the groups start under the load.
 * - `--members COUNT,...` (3,5): the sizes of the groups.
 * - `--use SECONDS,...` (0,30): how long a running group first serves writes without load, while V8 compiles its code.
 * - `--deployed`: the replicas use TLS and run a job. etcd still runs without TLS.
 * - `--build FOLDER`: also measures this built checkout, in turns with this build and each time beside etcd.
 * - `--together`: all builds run at the same time, beside one etcd. That is quicker, and they meet the same noise, but
 *   their processes add to the load.
 * - `--runs` (5) and `--election-timeout` (500). Each figure is the median of the runs, and so is each ratio.
 *
 * Linux shares the CPU between sessions first if autogroups are on, and then between their threads. Every
 * member and every loop therefore gets a session of its own, from `setsid`. Loops in one session would count as one. The
 * client needs about as much CPU time as such a share, so it runs at real-time priority if it may, as root.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { basename, join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { maxBurners } from '../../src/base/limits.js';
import { checkValue, refuseOption } from '../../src/base/options/option-table.js';
import { median } from '../../src/lab/result/statistics/statistics.js';
import { etcd } from '../../src/lab/systems/etcd.js';
import { Processes } from '../../src/lab/systems/processes.js';
import type { System, SystemSettings } from '../../src/lab/systems/system.js';
import { renderText } from '../../src/report/render/text.js';
import { checkTarget, isSmoke, ownBuild, printHeader, size, spreadOf } from '../support/harness.js';
import { client, hasEtcd, LoadedGroup, replicasOf, type Jobs } from '../support/loaded-group.js';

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
type Measure = (groups: readonly LoadedGroup[]) => Promise<Figures[]>;

/** One run of a build, and that of etcd beside it. */
interface Pair {
  readonly own: Figures;
  readonly peer: Figures;
}

const { values, positionals } = parseArgs({
  options: {
    only: { type: 'string' },
    members: { type: 'string', default: isSmoke ? '3' : '3,5' },
    together: { type: 'boolean', default: false },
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
const sizes = values.members.split(',').map(Number);
for (const members of sizes) checkValue('members', { type: 'count', min: 3, max: 9 }, members);
const usesSeconds = values.use.split(',').map(Number);
for (const seconds of usesSeconds) checkValue('use', { type: 'number', min: 0, max: 3600 }, seconds);
const runs = Number(values.runs);
checkValue('runs', { type: 'count', min: 1, max: 100 }, runs);
for (const build of values.build)
  if (!existsSync(join(build, 'dist/src/index.js'))) refuseOption('build', build, 'to be a built checkout');
const electionTimeoutMs = Number(values['election-timeout']);
checkValue('election-timeout', { type: 'count', min: 50, max: 5000 }, electionTimeoutMs);
const heartbeatMs = Math.round(electionTimeoutMs / 5);

printHeader(`Progress beside busy loops: T = ${electionTimeoutMs}, h = ${heartbeatMs}`);
const builds = [
  replicasOf(ownBuild, 'electorate', values.deployed),
  ...values.build.map((build) => replicasOf(resolve(build), basename(build), values.deployed)),
];
if (spawnSync('chrt', ['--reset-on-fork', '--rr', '--pid', '1', String(process.pid)]).status !== 0)
  console.log(
    'The client has no real-time priority. Beside many loops, it may send fewer writes than it should.',
  );
const peers = (await hasEtcd(settingsOf(3))) ? [etcd] : [];
for (const members of sizes)
  for (const loops of loads) {
    if (values.only !== 'starting')
      for (const seconds of usesSeconds)
        await compare(`after ${seconds} s of use`, members, loops, (groups) =>
          running(groups, loops, 1000 * seconds),
        );
    if (values.only !== 'running')
      await compare('starting', members, loops, (groups) => starting(groups, loops));
  }

function settingsOf(members: number): SystemSettings {
  const ids = Array.from({ length: members }, (_, at) => `n${at + 1}`);
  return { ids, electionTimeoutMs, heartbeatMs };
}

/** Measures each build, and prints the medians with their ranges. */
async function compare(situation: string, members: number, loops: number, measure: Measure): Promise<void> {
  const sides = builds.map((build) => ({ build, pairs: [] as Pair[] }));
  const peerRuns: Figures[] = [];
  for (let run = 0; run < runs; run += 1) {
    const order = run % 2 === 0 ? sides : sides.toReversed();
    for (const turn of values.together ? [order] : order.map((side) => [side])) {
      const systems = [...turn.map(({ build }) => build), ...peers];
      const figures = await withGroups(systems, settingsOf(members), measure);
      const peer = figures[turn.length] ?? {};
      peerRuns.push(peer);
      for (const [at, { pairs }] of turn.entries()) pairs.push({ own: figures[at] ?? {}, peer });
    }
  }
  const columns = [
    ...sides.map(({ build, pairs }) => ({ name: build.name, runs: pairs.map(({ own }) => own) })),
    ...peers.map(({ name }) => ({ name, runs: peerRuns })),
  ];
  const keys = (Object.keys(labels) as (keyof Figures)[]).filter(
    (key) => columns[0]?.runs[0]?.[key] !== undefined,
  );
  const rows = keys.map((key) => [
    labels[key],
    ...columns.map((column) => spreadOf(column.runs.flatMap((figures) => figures[key] ?? []))),
  ]);
  const head = ['', ...columns.map(({ name }) => name)];
  const table = renderText({ blocks: [{ type: 'table', head, rows }] }, { columns: 200 });
  console.log(`\n${members} members, ${loops} loops, ${situation}\n${table}`);
  if (keys.includes('writes')) for (const { build, pairs } of sides) checkTargets(build.name, pairs, loops);
}

function checkTargets(name: string, pairs: readonly Pair[], loops: number): void {
  if (values.deployed) {
    const steady = pairs.filter(({ own }) => own.restarts === 0).length;
    const what = `${name}, the job never restarted in ${steady} of ${runs} runs`;
    checkTarget(what, (100 * steady) / runs, '≥', 80, '%');
  }
  if (peers.length === 0) return;
  const ratioOf = (key: keyof Figures): number =>
    median(pairs.map(({ own, peer }) => (own[key] ?? Number.NaN) / (peer[key] ?? Number.NaN)));
  if (loops === 0) checkTarget(`${name}, leader's CPU time`, ratioOf('cpuMs'), '≤', 1.5, "times etcd's");
  checkTarget(`${name}, writes`, 100 * ratioOf('writes'), '≥', 85, "% of etcd's");
  checkTarget(`${name}, failover`, ratioOf('failoverMs'), '≤', 4, "times etcd's");
}

/** Starts the groups and uses them for `usedMs` on an idle machine, writes to them under load, and then hangs their leaders. */
async function running(groups: readonly LoadedGroup[], loops: number, usedMs: number): Promise<Figures[]> {
  await using load = await prepareLoops(loops);
  for (const group of groups) await group.start();
  await Promise.all(groups.map((group) => group.settle(limitsMs.start)));
  const before = await Promise.all(
    groups.map(async (group) => {
      if (usedMs > 0) await group.write(group.ids, usedMs);
      const [{ term = Number.NaN } = {}] = await group.write(group.ids, limitsMs.start, 1);
      const leader = await findLeader(group, group.ids[0] as string);
      return { group, term, leader, jobs: await group.jobs(limitsMs.failover) };
    }),
  );
  await load.begin();
  return await Promise.all(
    before.map(async ({ group, term, leader, jobs }) => {
      const cpuBeforeMs = group.cpuMs(leader);
      const writes = await group.write(group.ids, writingMs);
      const figures: Figures = {
        writes: writes.length,
        writeMs: writes.length === 0 ? writingMs : median(writes.map(({ tookMs }) => tookMs)),
        terms: Math.max(term, ...writes.map((write) => write.term)) - term,
        cpuMs: (1000 * (group.cpuMs(leader) - cpuBeforeMs)) / writingMs,
      };
      if (values.deployed && group.system !== etcd)
        figures.restarts = restartsBetween(jobs, await group.jobs(limitsMs.failover));
      const failoverMs = await group.failOver(await findLeader(group, leader), limitsMs.failover);
      return { ...figures, failoverMs };
    }),
  );
}

/** A job that has ended without a successor is a restart too, and so is a group that cannot show its job running. */
function restartsBetween(before: Jobs | null, after: Jobs | null): number {
  if (before === null || after === null) return 1;
  return Math.max(after.begun - before.begun, after.isRunning ? 0 : 1);
}

/** Asks until a member leads, because hanging a follower would pass for a quick failover. */
async function findLeader(group: LoadedGroup, otherwise: string): Promise<string> {
  for (const endMs = performance.now() + limitsMs.failover; performance.now() < endMs; await sleep(250)) {
    const leader = await group.leader();
    if (leader !== null) return leader;
  }
  console.log(`${group.system.name} had no leader, so ${otherwise} counts as its leader.`);
  return otherwise;
}

/** Starts the groups with empty folders under load. */
async function starting(groups: readonly LoadedGroup[], loops: number): Promise<Figures[]> {
  await using load = await prepareLoops(loops);
  await load.begin();
  return await Promise.all(
    groups.map(async (group) => {
      await group.start();
      const [first] = await group.write(group.ids, limitsMs.start, 1);
      return { startMs: first?.atMs ?? limitsMs.start };
    }),
  );
}

async function withGroups(
  systems: readonly System[],
  settings: SystemSettings,
  measure: Measure,
): Promise<Figures[]> {
  const groups = systems.map((system) => new LoadedGroup(system, settings));
  try {
    for (const group of groups) await group.ready();
    return await measure(groups);
  } finally {
    await Promise.all(groups.map((group) => group[Symbol.asyncDispose]()));
  }
}

/** Starts loops that sleep until `begin`, because the first ones would slow the start of the others. */
async function prepareLoops(loops: number): Promise<AsyncDisposable & { begin(): Promise<unknown> }> {
  await using stack = new AsyncDisposableStack();
  const processes = stack.use(new Processes('the busy loops', new AbortController().signal));
  await processes.ready();
  const path = join(processes.folder, 'go');
  execFileSync('mkfifo', [path]);
  const pipe = stack.use(await open(path, 'r+'));
  // Each loop waits for one line of the pipe. It ends with its parent, even if that is killed.
  const script = 'read line < go; while kill -0 $PPID; do :; done';
  for (let at = 0; at < loops; at += 1)
    await processes.run(`loop${at}`, { program: 'setsid', args: ['sh', '-c', script], env: {} });
  return Object.assign(stack.move(), { begin: () => pipe.write('\n'.repeat(loops)) });
}
