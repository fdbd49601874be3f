/**
 * Measures the time from the departure of a leading replica until the next job begins, on an idle machine with the
 * default options. After a hang, it also measures the time until another member's first write, for etcd too.
 *
 *     node dist/bench/replicas/killed-leader.js [FLAG...] [RUNS] [MEMBERS...]
 *
 * - `--only CASE,...`: the keys of `cases` below.
 * - `--build FOLDER`: also measures this built checkout, in turns with this build.
 * - `--lease MS`: also measures this build with this `leaseMs`.
 *
 * A quick case has RUNS runs (30). A slow one has a tenth of them, but at least five, because its results vary little.
 * Each job appends the time and its term to a shared file every millisecond, so a term that goes down in that file
 * shows two jobs at once.
 */
import { existsSync, readFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { checkValue, refuseOption } from '../../src/base/options/option-table.js';
import { sharedNowMs } from '../../src/base/time/clock.js';
import { median } from '../../src/lab/result/statistics/statistics.js';
import { etcd } from '../../src/lab/systems/etcd.js';
import type { SystemSettings } from '../../src/lab/systems/system.js';
import { renderText } from '../../src/report/render/text.js';
import type { Calls } from '../support/departure-service.js';
import { checkTarget, libraryOf, ownBuild, printHeader, size, spreadOf } from '../support/harness.js';
import { hasEtcd, LoadedGroup } from '../support/loaded-group.js';
import { ReplicaGroup } from '../support/replica-group.js';
import { ForkedReplica } from '../support/replica-process.js';

type Group = ReplicaGroup<Calls>;

/** The times from a departure to the next job and to the first write. */
interface Outcome {
  readonly jobMs?: number;
  readonly writeMs?: number;
}

interface Case {
  readonly label: string;
  /** Makes the leader depart. Unless the group is for one run, this also makes it whole again. */
  readonly depart: (group: Group, ids: readonly string[]) => Promise<Outcome>;
  /** How long the group runs undisturbed before each departure. */
  readonly restMs: number;
  readonly isSlow?: boolean;
  /** Whether each run has a new group. */
  readonly isForOneRun?: boolean;
  readonly isSoleVoter?: boolean;
  readonly options?: object;
}

/** A column of the table. */
interface Side {
  readonly name: string;
  readonly build: string;
  readonly options: object;
}

/** Lets a restarted replica connect. */
const restMs = size(500, 200);
/** A busy start or a pause makes a replica count as starved for 10 s. */
const longRestMs = size(12_000, 200);
const limitMs = 60_000;
const cases: Readonly<Record<string, Case>> = {
  hang: { label: 'a hang', depart: hang, restMs: longRestMs, isSlow: true },
  'early-hang': { label: 'a hang at the start', depart: hang, restMs: 0, isSlow: true, isForOneRun: true },
  kill: { label: 'SIGKILL', depart: kill, restMs },
  'silent-kill': {
    label: 'SIGKILL, no exit socket',
    depart: kill,
    restMs,
    isSlow: true,
    options: { rules: { exitNotice: false } },
  },
  stop: { label: 'stop()', depart: stop, restMs },
  transfer: { label: 'a transfer', depart: (group) => timeCall(group, 'transfer'), restMs },
  removal: {
    label: 'a removal',
    depart: (group) => timeCall(group, 'leave'),
    restMs,
    isSlow: true,
    isForOneRun: true,
  },
  restart: { label: 'a restart of all', depart: restart, restMs, isSlow: true },
  'sole-restart': {
    label: 'a restart of a sole voter',
    depart: restart,
    restMs,
    isSlow: true,
    isSoleVoter: true,
  },
};

const { values, positionals } = parseArgs({
  options: {
    only: { type: 'string' },
    build: { type: 'string', multiple: true, default: [] },
    lease: { type: 'string', multiple: true, default: [] },
    smoke: { type: 'boolean' },
  },
  allowPositionals: true,
});
const [quickRuns = size(30, 1), ...sizes] = positionals.map(Number);
checkValue('RUNS', { type: 'count', min: 1, max: 10_000 }, quickRuns);
for (const members of sizes) checkValue('MEMBERS', { type: 'count', min: 3, max: 15 }, members);
const slowRuns = Math.min(quickRuns, Math.max(5, Math.ceil(quickRuns / 10)));
const chosen = (values.only?.split(',') ?? Object.keys(cases)).map(
  (name) => cases[name] ?? refuseOption('only', name, `to list ${Object.keys(cases).join(', ')}`),
);
for (const build of values.build)
  if (!existsSync(join(build, 'dist/src/index.js'))) refuseOption('build', build, 'to be a built checkout');
const leasesMs = values.lease.map(Number);
for (const leaseMs of leasesMs) checkValue('lease', { type: 'count', min: 1, max: limitMs / 2 }, leaseMs);
const sides: readonly Side[] = [
  { name: 'this build', build: ownBuild, options: {} },
  ...leasesMs.map((leaseMs) => ({ name: `leaseMs ${leaseMs}`, build: ownBuild, options: { leaseMs } })),
  ...values.build.map((build) => ({ name: basename(build), build: resolve(build), options: {} })),
];

printHeader('From the departure of the leader to the next job and write: median and range, in ms');
const measuresEtcd = chosen.some(({ depart }) => depart === hang) && (await hasEtcd(etcdSettings(3)));
let overlaps = 0;
for (const members of sizes.length > 0 ? sizes : [3]) await compare(members);
checkTarget('overlaps of two jobs', overlaps, '≤', 0, '');

async function compare(members: number): Promise<void> {
  const rows: string[][] = [];
  let killsMs: number[] = [];
  for (const each of chosen) {
    const runs = each.isSlow === true ? slowRuns : quickRuns;
    const columns = await measureReplicas(each, idsOf(each.isSoleVoter === true ? 1 : members), runs);
    if (measuresEtcd) columns.push(each.depart === hang ? await measureEtcd(each, members, runs) : []);
    for (const [what, key] of [
      ['Job', 'jobMs'],
      ['Write', 'writeMs'],
    ] as const) {
      const samples = columns.map((outcomes) => outcomes.flatMap((outcome) => outcome[key] ?? []));
      const [own = []] = samples;
      if (own.length > 0) rows.push([`${what} after ${each.label}`, String(runs), ...samples.map(spreadOf)]);
      if (each === cases['kill'] && key === 'jobMs') killsMs = own;
    }
  }
  const head = ['', 'runs', ...sides.map(({ name }) => name)];
  if (measuresEtcd) head.push(etcd.name);
  console.log(
    `\n${members} members\n${renderText({ blocks: [{ type: 'table', head, rows }] }, { columns: 200 })}`,
  );
  if (members === 3 && killsMs.length > 0)
    checkTarget('p50 failover with exit sockets', median(killsMs), '≤', 35, 'ms');
}

/** Returns the outcomes of each side. Groups that serve several runs rest at the same time, and depart in turns. */
async function measureReplicas(each: Case, ids: readonly string[], runs: number): Promise<Outcome[][]> {
  await using lasting = new AsyncDisposableStack();
  const turns: { side: Side; group: Group | null; outcomes: Outcome[] }[] = [];
  for (const side of sides) {
    const group = each.isForOneRun === true ? null : await startGroup(side, each, ids, lasting);
    turns.push({ side, group, outcomes: [] });
  }
  for (let run = 0; run < runs; run += 1) {
    if (each.isForOneRun !== true) await sleep(each.restMs);
    for (const turn of run % 2 === 0 ? turns : turns.toReversed()) {
      await using passing = new AsyncDisposableStack();
      const group = turn.group ?? (await startGroup(turn.side, each, ids, passing));
      // The leader departs at a varying point between two heartbeats, once the last turn's process has started up.
      await sleep(Math.min(each.restMs, restMs) + ((run * 37) % 100));
      turn.outcomes.push(await each.depart(group, ids));
    }
  }
  return turns.map(({ outcomes }) => outcomes);
}

/** Resolves when the job runs and each replica has written. `owner` ends the group, and counts its overlaps. */
async function startGroup(
  side: Side,
  each: Case,
  ids: readonly string[],
  owner: AsyncDisposableStack,
): Promise<Group> {
  const service = new URL('../support/departure-service.js', import.meta.url);
  const group = await ReplicaGroup.start<Calls>(ids, (options, folder) => {
    const json = JSON.stringify({ ...options, ...side.options, ...each.options });
    return new ForkedReplica(service, [libraryOf(side.build), json, join(folder, 'work')]);
  });
  owner.use(group);
  await group.firstJob();
  owner.defer(() => void (overlaps += overlapsIn(group)));
  await Promise.all(ids.map((id) => group.process(id).call('write')));
  return group;
}

/** Hangs the leader of a new group in each run. */
async function measureEtcd(each: Case, members: number, runs: number): Promise<Outcome[]> {
  const outcomes: Outcome[] = [];
  for (let run = 0; run < runs; run += 1) {
    await using group = new LoadedGroup(etcd, etcdSettings(members));
    await group.ready();
    await group.start();
    await group.settle(limitMs);
    // etcd has no state that lasts as long as a replica's rest.
    await sleep(Math.min(each.restMs, restMs) + ((run * 37) % 100));
    const leader = await group.leader();
    if (leader !== null) outcomes.push({ writeMs: await group.failOver(leader, limitMs) });
  }
  return outcomes;
}

async function hang(group: Group, ids: readonly string[]): Promise<Outcome> {
  const leader = group.process(group.leader);
  const follower = group.process(ids.find((id) => id !== group.leader) ?? '');
  const hungMs = sharedNowMs();
  leader.signal('SIGSTOP');
  const [jobAtMs, writeAtMs] = await Promise.all([nextJob(group), follower.call('write')]);
  leader.signal('SIGCONT');
  await leader.call('write');
  return { jobMs: jobAtMs - hungMs, writeMs: writeAtMs - hungMs };
}

async function kill(group: Group): Promise<Outcome> {
  const { leader } = group;
  const killedMs = sharedNowMs();
  const [jobAtMs] = await Promise.all([nextJob(group), group.process(leader).kill()]);
  await group.start(leader);
  return { jobMs: jobAtMs - killedMs };
}

async function stop(group: Group): Promise<Outcome> {
  const { leader } = group;
  const outcome = await timeCall(group, 'stop');
  await group.process(leader).kill();
  await group.start(leader);
  return outcome;
}

async function timeCall(group: Group, name: 'stop' | 'transfer' | 'leave'): Promise<Outcome> {
  const calledMs = sharedNowMs();
  const [jobAtMs] = await Promise.all([nextJob(group), group.process(group.leader).call(name)]);
  return { jobMs: jobAtMs - calledMs };
}

/** Kills every process. The time counts from the start of the new ones. */
async function restart(group: Group, ids: readonly string[]): Promise<Outcome> {
  await Promise.all(ids.map((id) => group.process(id).kill()));
  const startedMs = sharedNowMs();
  const [jobAtMs] = await Promise.all([nextJob(group), ...ids.map((id) => group.start(id))]);
  return { jobMs: jobAtMs - startedMs };
}

function nextJob(group: Group): Promise<number> {
  return group.nextJob(AbortSignal.timeout(limitMs));
}

/** Counts the times that a job worked after the job of a later term had. */
function overlapsIn({ folder }: Group): number {
  // The last line may be incomplete.
  const lines = readFileSync(join(folder, 'work'), 'utf8').split('\n').slice(0, -1);
  const steps = lines.map((line) => JSON.parse(line) as [atMs: number, term: number]);
  const terms = steps.toSorted(([a], [b]) => a - b).map(([, term]) => term);
  return terms.filter((term, at) => term < (terms[at - 1] ?? 0)).length;
}

function idsOf(members: number): string[] {
  return Array.from({ length: members }, (_, at) => `n${at + 1}`);
}

/** etcd gets the default times of a replica. */
function etcdSettings(members: number): SystemSettings {
  return { ids: idsOf(members), electionTimeoutMs: 500, heartbeatMs: 100 };
}
