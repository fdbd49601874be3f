/**
 * Compares three replicas of this build with those of other built checkouts, in turns and without a CPU limit.
 *
 *     node dist/bench/replicas/replica-builds.js [--runs 5] [FOLDER...]
 *
 * Each run starts a new group for each build, once on loopback and once behind proxies with a round trip of 10 ms. It
 * measures the throughput of callers that each await one write after another. On loopback, it then kills the leader
 * and times the start of the next job. Behind the proxies, it cuts all links, and times a write on every replica from
 * the end of the cut. Each figure is the median of all samples.
 */
import { existsSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { checkValue, refuseOption } from '../../src/base/options/option-table.js';
import { sharedNowMs } from '../../src/base/time/clock.js';
import { median } from '../../src/lab/result/statistics/statistics.js';
import { renderText } from '../../src/report/render/text.js';
import { figure, isSmoke, ownBuild, printHeader, size } from '../support/harness.js';
import { ids, startServiceGroup, type ServiceGroup } from '../support/limited-group.js';

type Note = (label: string, value: number) => void;

const { values, positionals } = parseArgs({
  options: { runs: { type: 'string', default: String(size(5, 1)) }, smoke: { type: 'boolean' } },
  allowPositionals: true,
});
const runs = Number(values.runs);
checkValue('runs', { type: 'count', min: 1, max: 100 }, runs);
for (const build of positionals)
  if (!existsSync(join(build, 'dist/src/index.js'))) refuseOption('FOLDER', build, 'to be a built checkout');
const builds = [ownBuild, ...positionals.map((folder) => resolve(folder))];
const caseMs = size(1_500, 50);
const kills = size(3, 1);
/** One cut ends before a silent connection is closed, and one after. */
const cutsMs = isSmoke ? [100] : [700, 2_500];

printHeader(`Three replicas with default options: medians of ${runs} runs`);
const samples = new Map<string, number[][]>();
for (let run = 0; run < runs; run += 1)
  for (const roundTripMs of [0, 10])
    for (const build of run % 2 === 0 ? builds : builds.toReversed()) {
      const note: Note = (label, value) =>
        samples.getOrInsertComputed(label, () => builds.map(() => []))[builds.indexOf(build)]?.push(value);
      await using group = await startServiceGroup({ build, roundTripMs, options: {} });
      await measureThroughput(group, `${roundTripMs} ms links`, note);
      await (roundTripMs === 0 ? measureKills(group, note) : measureCuts(group, note));
    }
const head = ['', ...builds.map((build) => (build === ownBuild ? 'this build' : basename(build)))];
const rows = [...samples].map(([label, columns]) => [label, ...columns.map((each) => figure(median(each)))]);
console.log(renderText({ blocks: [{ type: 'table', head, rows }] }));

async function measureThroughput({ replicas }: ServiceGroup, links: string, note: Note): Promise<void> {
  // The first requests of a process run cold code.
  await Promise.all(ids.map((id) => replicas.process(id).call('awaitEach', 'write', 8, caseMs)));
  for (const place of ['leader', 'follower'])
    for (const callers of [1, 64]) {
      const id = ids.find((each) => (each === replicas.leader) === (place === 'leader')) ?? '';
      const rate = await replicas.process(id).call('awaitEach', 'write', callers, caseMs);
      note(`Writes/s, ${links}, ${callers} on the ${place}`, rate);
    }
}

async function measureKills({ replicas }: ServiceGroup, note: Note): Promise<void> {
  for (let kill = 0; kill < kills; kill += 1) {
    const { leader } = replicas;
    const next = replicas.nextJob();
    const killedMs = sharedNowMs();
    await replicas.process(leader).kill();
    note('Next job after SIGKILL, ms', (await next) - killedMs);
    await replicas.start(leader);
    await replicas.process(leader).call('start');
    // Let the restarted replica connect, and kill at a varying point between two heartbeats.
    await sleep(500 + 37 * kill);
  }
}

async function measureCuts({ replicas, proxies }: ServiceGroup, note: Note): Promise<void> {
  for (const cutMs of cutsMs) {
    await sleep(size(500, 0));
    for (const proxy of proxies) proxy.isCut = true;
    await sleep(cutMs);
    for (const proxy of proxies) proxy.isCut = false;
    const healedMs = sharedNowMs();
    await Promise.all(ids.map((id) => replicas.process(id).call('writeOnce')));
    note(`Writes after a cut of ${cutMs} ms, ms`, sharedNowMs() - healedMs);
  }
}
