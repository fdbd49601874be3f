/**
 * Measures what a replica costs its process: the CPU time until it knows its group's leader, the CPU usage while
 * idle, and the resident memory. `node dist/bench/replicas/replica-cost.js [FOLDER]` also measures FOLDER, a built checkout,
 * in turns with this build. The floors are an empty Node.js process, and one with bare threads that only load a replica's
 * built-in modules. `--rounds` and `--seconds` set the sample.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { median } from '../../src/lab/result/statistics/statistics.js';
import { renderText } from '../../src/report/render/text.js';
import { checkTarget, figure, ownBuild, printHeader, size, libraryOf } from '../support/harness.js';
import type { Calls } from '../support/replica-cost-service.js';
import { ReplicaGroup, type JobReport } from '../support/replica-group.js';
import { ForkedReplica } from '../support/replica-process.js';

const labels = {
  first: 'First start, ms of CPU',
  settled: 'The same and 3 s more, ms of CPU',
  restart: 'Restart, ms of CPU',
  leader: 'Idle leader, % of a core',
  follower: 'Idle follower, % of a core',
  memory: 'Resident memory, MB',
};
type Samples = Partial<Record<keyof typeof labels, readonly number[]>>;

type Service = ForkedReplica<Calls, JobReport>;

const { values, positionals } = parseArgs({
  options: { smoke: { type: 'boolean' }, rounds: { type: 'string' }, seconds: { type: 'string' } },
  allowPositionals: true,
});
const rounds = Number(values.rounds ?? size(3, 1));
const idleMs = 1000 * Number(values.seconds ?? size(10, 0.2));
const ids = ['a', 'b', 'c'];
const [other] = positionals;
if (other !== undefined && !existsSync(join(other, 'dist/src/index.js'))) {
  console.error(`Expected FOLDER to be a built checkout, got ${other}`);
  process.exit(2);
}

printHeader(`Cost of one of three replicas with default options: medians of ${rounds} rounds`);
const sideOf = (name: string, measure: () => Promise<Samples>) => ({ name, measure, turns: [] as Samples[] });
const own = sideOf('this build', () => measureBuild(ownBuild));
const sides = [
  own,
  ...(other === undefined ? [] : [sideOf(other, () => measureBuild(other))]),
  sideOf('bare threads', () => measureFloor('bare-threads')),
  sideOf('empty process', measureFloor),
];
for (let round = 0; round < rounds; round += 1)
  for (const side of round % 2 === 0 ? sides : sides.toReversed()) side.turns.push(await side.measure());

const samplesOf = ({ turns }: typeof own, key: string): number[] =>
  turns.flatMap((turn) => turn[key as keyof Samples] ?? []);
const rows = Object.entries(labels).map(([key, label]) => [
  label,
  ...sides.map((side) => samplesOf(side, key)).map((all) => (all.length > 0 ? figure(median(all)) : '')),
]);
console.log(renderText({ blocks: [{ type: 'table', head: ['', ...sides.map(({ name }) => name)], rows }] }));
checkTarget('first start', median(samplesOf(own, 'first')), '≤', 400, 'ms of CPU');
checkTarget('restart', median(samplesOf(own, 'restart')), '≤', 400, 'ms of CPU');
checkTarget('idle leader', median(samplesOf(own, 'leader')), '≤', 2, '% of a core');
checkTarget('idle follower', median(samplesOf(own, 'follower')), '≤', 2, '% of a core');

async function measureBuild(build: string): Promise<Samples> {
  const library = libraryOf(build);
  await using group = await ReplicaGroup.start(ids, (options) => fork(library, JSON.stringify(options)));
  const cpuMsOf = async (id: string, when: keyof Calls): Promise<number> =>
    (await group.process(id).call(when)).cpuMs;
  const first = await Promise.all(ids.map((id) => cpuMsOf(id, 'started')));
  // The node warms up after its start.
  await delay(size(3000, 0));
  const settled = await Promise.all(ids.map((id) => cpuMsOf(id, 'usage')));
  const idle = await measureIdle(ids.map((id) => group.process(id)));
  const restart: number[] = [];
  for (const id of ids) {
    // A leader's restart would include an election.
    if ((await group.process(id).call('usage')).isLeading) continue;
    await group.process(id).kill();
    await group.start(id);
    restart.push(await cpuMsOf(id, 'started'));
  }
  return { first, settled, restart, ...idle };
}

async function measureIdle(services: readonly Service[]): Promise<Samples> {
  // V8 compiles and collects garbage for some seconds after a start.
  await delay(idleMs);
  const spans = await Promise.all(
    services.map(async (service) => {
      const from = await service.call('usage');
      await delay(idleMs);
      const until = await service.call('usage');
      return { ...until, percent: (100 * (until.cpuMs - from.cpuMs)) / (until.uptimeMs - from.uptimeMs) };
    }),
  );
  return {
    leader: spans.filter(({ isLeading }) => isLeading).map(({ percent }) => percent),
    follower: spans.filter(({ isLeading }) => !isLeading).map(({ percent }) => percent),
    memory: spans.map(({ megabytes }) => megabytes),
  };
}

async function measureFloor(...args: string[]): Promise<Samples> {
  await using service = fork(...args);
  await service.ready();
  const { cpuMs } = await service.call('started');
  const { memory = [] } = await measureIdle([service]);
  return { first: [cpuMs], restart: [cpuMs], memory };
}

function fork(...args: string[]): Service {
  return new ForkedReplica(new URL('../support/replica-cost-service.js', import.meta.url), args);
}
