/**
 * Measures three replica processes that each have a CPU limit, in turns with other built checkouts. It needs permission
 * to create cgroups.
 *
 *     node dist/bench/replicas/cpu-limit.js [--only SECTION,...] [--limits MILLICORES,...] [FLAG...] [FOLDER...]
 *
 * - `leader`: the throughput of callers on the leader, each of which awaits one write or read after another.
 * - `followers`: the same with half of the callers on each follower.
 * - `link`: both placements of the callers, with a round trip of 10 ms between the replicas.
 * - `schedule`: the job restarts and failed writes while each replica writes on a schedule.
 * - `timeouts`: the same for three settings of the election timeout, and the failover after the leader hangs.
 *
 * `--tls` connects the replicas with TLS, `--rate` sets the scheduled writes per second (100, or 60 for `timeouts`), and
 * `--runs` the number of runs (3). A job that has ended counts as a restart, even if none has followed it.
 *
 * Each run starts a new group for each build. A throughput is the median of the runs, and a count is listed for each run.
 */
import { existsSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { sharedNowMs } from '../../src/base/time/clock.js';
import { Watchdog } from '../../src/cluster/watchdog.js';
import { refusalOf } from '../../src/lab/contention/cgroup/hold-in-cgroup.js';
import { median } from '../../src/lab/result/statistics/statistics.js';
import { renderText } from '../../src/report/render/text.js';
import type { Operation } from '../support/cpu-limit-service.js';
import { figure, isSmoke, ownBuild, printHeader, size } from '../support/harness.js';
import { ids, startLimitedGroup, type ServiceGroup, type Setup } from '../support/limited-group.js';

type Placement = 'leader' | 'followers';

const { values, positionals } = parseArgs({
  options: {
    only: { type: 'string' },
    limits: { type: 'string' },
    tls: { type: 'boolean', default: false },
    rate: { type: 'string' },
    runs: { type: 'string', default: String(size(3, 1)) },
    smoke: { type: 'boolean' },
  },
  allowPositionals: true,
});
const builds = [ownBuild, ...positionals.map((folder) => resolve(folder))];
const runs = Number(values.runs);
const givenLimits = values.limits?.split(',').map(Number) ?? (isSmoke ? [450] : null);
const givenRate = values.rate === undefined ? null : Number(values.rate);
const caseMs = size(3_000, 50);
const scheduleMs = size(20_000, 200);
const timeouts: Readonly<Record<string, Setup['options']>> = {
  default: {},
  '1,000 ms': { electionTimeoutMs: 1_000 },
  adaptive: {
    electionTimeoutMs: 'adaptive',
    heartbeatMs: 100,
    adaptiveTimeout: { minMs: 500, maxMs: 5_000, holdMs: 60_000 },
  },
};
const sections: Readonly<Record<string, (watchdog: Watchdog) => Promise<void>>> = {
  leader: (watchdog) => compareThroughput(['leader'], [2, 8, 64], 0, watchdog),
  followers: (watchdog) => compareThroughput(['followers'], [2, 8, 64], 0, watchdog),
  link: (watchdog) => compareThroughput(['leader', 'followers'], [2, 8], 10, watchdog),
  schedule: compareRestarts,
  timeouts: compareTimeouts,
};
const chosen = values.only?.split(',') ?? Object.keys(sections);

expect(
  chosen.every((name) => name in sections),
  `--only to list ${Object.keys(sections).join(', ')}`,
  values.only,
);
expect(Number.isInteger(runs) && runs > 0, '--runs to be a positive integer', values.runs);
expect(givenLimits?.every((limit) => limit >= 10) ?? true, '--limits to list numbers from 10', values.limits);
expect(
  givenRate === null || (givenRate > 0 && givenRate <= 10_000),
  '--rate to be above 0 and at most 10000',
  values.rate,
);
for (const build of builds)
  expect(existsSync(join(build, 'dist/src/index.js')), 'FOLDER to be a built checkout', build);

printHeader(`Three replicas${values.tls ? ' with TLS' : ''}, each with its own CPU limit`);
const refusal = await refusalOf('cpu', (cgroup) => cgroup.limit(10, 100));
if (refusal === null) {
  await using watchdog = await Watchdog.start();
  for (const name of chosen) await sections[name]?.(watchdog);
} else console.log(`Skipped: ${refusal}`);

function expect(isMet: boolean, rule: string, value: string | undefined): void {
  if (isMet) return;
  console.error(`Expected ${rule}, got ${value}`);
  process.exit(2);
}

async function compareThroughput(
  placements: readonly Placement[],
  callerCounts: readonly number[],
  roundTripMs: number,
  watchdog: Watchdog,
): Promise<void> {
  const cases = placements.flatMap((placement) =>
    (['write', 'read'] as const).flatMap((operation) =>
      callerCounts.map((callers) => ({ placement, operation, callers })),
    ),
  );
  for (const millicores of givenLimits ?? [100, 250]) {
    const rates = cases.map(() => builds.map((): number[] => []));
    const setups = builds.map((build) => ({ build, millicores, roundTripMs, options: {} }));
    for (let run = 0; run < runs; run += 1)
      await withGroups(setups, watchdog, async (groups) => {
        // The first requests of a process run cold code.
        for (const operation of ['write', 'read'] as const)
          await Promise.all(groups.map((group) => throughputOf(group, 'leader', operation, 1)));
        for (const [row, { placement, operation, callers }] of cases.entries())
          for (const [column, group] of inOrderOf(run, groups))
            rates[row]?.[column]?.push(await throughputOf(group, placement, operation, callers));
      });
    printTable(
      `Requests per second at ${millicores}m${roundTripMs > 0 ? `, with a round trip of ${roundTripMs} ms` : ''}`,
      ['case', ...builds.map(nameOf)],
      cases.map(({ placement, operation, callers }, row) => [
        `${operation}s of ${callers} callers on the ${placement}`,
        ...(rates[row] ?? []).map((samples) => figure(median(samples))),
      ]),
    );
  }
}

async function throughputOf(
  { replicas }: ServiceGroup,
  placement: Placement,
  operation: Operation,
  callers: number,
): Promise<number> {
  const places = ids.filter((id) => (id === replicas.leader) === (placement === 'leader'));
  const rates = await Promise.all(
    places.map((id) => replicas.process(id).call('awaitEach', operation, callers / places.length, caseMs)),
  );
  return sum(rates);
}

async function compareRestarts(watchdog: Watchdog): Promise<void> {
  for (const millicores of givenLimits ?? [100]) {
    const setups = builds.map((build) => ({ build, millicores, roundTripMs: 0, options: {} }));
    await compareSchedules(builds.map(nameOf), setups, givenRate ?? 100, watchdog);
  }
}

async function compareTimeouts(watchdog: Watchdog): Promise<void> {
  for (const millicores of givenLimits ?? [100, 60]) {
    const setups = Object.values(timeouts).map((options) => ({
      build: ownBuild,
      millicores,
      roundTripMs: 0,
      options,
    }));
    await compareSchedules(Object.keys(timeouts), setups, givenRate ?? 60, watchdog);
  }
}

/** The groups run at the same time, because their limits add up to less than one CPU. */
async function compareSchedules(
  names: readonly string[],
  setups: readonly Setup[],
  perSecond: number,
  watchdog: Watchdog,
): Promise<void> {
  const outcomes: number[][][] = [];
  for (let run = 0; run < runs; run += 1)
    await withGroups(setups, watchdog, async (groups) => {
      outcomes.push(await Promise.all(groups.map((group) => runSchedule(group, perSecond))));
    });
  printTable(
    `${perSecond} scheduled writes per second for ${scheduleMs / 1000} s at ${setups[0]?.millicores}m`,
    ['in each run', ...names],
    ['job restarts', 'failed writes', 'failover, ms'].map((name, row) => [
      name,
      ...names.map((_, column) => outcomes.map((run) => Math.round(run[column]?.[row] ?? NaN)).join(', ')),
    ]),
  );
}

/** Returns the job restarts, the failed writes, and the time from a hang of the leader until the next job begins. */
async function runSchedule(group: ServiceGroup, perSecond: number): Promise<number[]> {
  const { replicas, endedJobs } = group;
  const failed = await Promise.all(
    ids.map((id) => replicas.process(id).call('writeOnSchedule', perSecond / ids.length, scheduleMs)),
  );
  const restarts = group.endedJobs - endedJobs;
  const hungMs = sharedNowMs();
  replicas.process(replicas.leader).signal('SIGSTOP');
  const limit = new Promise<number>((end) => setTimeout(end, 60_000, Infinity).unref());
  return [restarts, sum(failed), (await Promise.race([replicas.nextJob(), limit])) - hungMs];
}

async function withGroups(
  setups: readonly Setup[],
  watchdog: Watchdog,
  use: (groups: readonly ServiceGroup[]) => Promise<void>,
): Promise<void> {
  const starts = setups.map((setup) => startLimitedGroup({ ...setup, hasTls: values.tls }, watchdog));
  try {
    await use(await Promise.all(starts));
  } finally {
    for (const start of await Promise.allSettled(starts))
      if (start.status === 'fulfilled') await start.value[Symbol.asyncDispose]();
  }
}

/** Lets another group begin in each run. */
function inOrderOf(run: number, groups: readonly ServiceGroup[]): [number, ServiceGroup][] {
  const entries = [...groups.entries()];
  return [...entries.slice(run % entries.length), ...entries.slice(0, run % entries.length)];
}

function printTable(title: string, head: readonly string[], rows: readonly (readonly string[])[]): void {
  console.log(`\n${title}\n${renderText({ blocks: [{ type: 'table', head, rows }] })}`);
}

function nameOf(build: string): string {
  return build === ownBuild ? 'this build' : basename(build);
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, each) => total + each, 0);
}
