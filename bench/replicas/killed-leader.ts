/**
 * Measures the time from SIGKILL of a leading replica until the next one works, on one machine with the default
 * options. A group with exit sockets and a group without them take turns. Each leader appends its term to a
 * shared file every millisecond, so a term that goes down in that file shows two leaders at once.
 *
 *   node dist/bench/replicas/killed-leader.js [KILLS] [MEMBERS...]
 */
import { openSync, readFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { measureWarmNodes } from '../../src/runtime/supervision/warm-up/measured.js';
import { sharedNowMs } from '../../src/base/time/clock.js';
import type { ReplicaOptions } from '../../src/replica/options.js';
import { checkTarget, figure, printHeader, size } from '../support/harness.js';
import { sendReport, serveCalls } from '../support/replica-child.js';
import { ReplicaGroup, type JobReport } from '../support/replica-group.js';
import { ForkedReplica } from '../support/replica-process.js';

measureWarmNodes();

/** The group without exit sockets takes one turn in this many, because its results vary little. */
const slowTurns = 10;

type Group = ReplicaGroup<object>;

if (process.argv[2] === 'replica') await serve(JSON.parse(process.argv[3] ?? ''), process.argv[4] ?? '');
else {
  const [kills = size(500, 1), ...sizes] = process.argv.slice(2).map(Number).filter(Number.isInteger);
  printHeader("From SIGKILL of the leader to the next replica's work, with the default options");
  for (const members of sizes.length > 0 ? sizes : [3]) await measure(members, kills);
}

/** Runs one replica in a child process. */
async function serve(options: ReplicaOptions, workFile: string): Promise<void> {
  const { Replica } = await import('../../src/replica/replica.js');
  const work = openSync(workFile, 'a');
  const replica = await Replica.start(options);
  const leading = replica.lead(async ({ term, signal }) => {
    sendReport<JobReport>({ type: 'leads', atMs: sharedNowMs() });
    while (!signal.aborted) {
      writeSync(work, `${term}\n`);
      await setTimeout(1);
    }
  });
  await replica.waitForLeader();
  serveCalls({});
  await leading;
}

async function measure(members: number, kills: number): Promise<void> {
  const { summarize } = await import('../../src/lab/result/statistics/statistics.js');
  await using fast = await startGroup(members, true);
  await using slow = await startGroup(members, false);
  for (const group of [fast, slow]) await group.firstJob();
  const fastMs: number[] = [];
  const slowMs: number[] = [];
  for (let turn = 0; turn < kills; turn += 1) {
    fastMs.push(await killLeader(fast, fastMs.length));
    if (turn % slowTurns === 0) slowMs.push(await killLeader(slow, slowMs.length));
  }
  for (const [name, tookMs] of Object.entries({ 'exit sockets': fastMs, 'timeout only': slowMs })) {
    const { count, p50, p90, max } = summarize(tookMs);
    console.log(
      `${members} members, ${name}, ${count} kills: p50 ${figure(p50)}, p90 ${figure(p90)}, max ${figure(max)} ms`,
    );
  }
  checkTarget('overlaps of two leaders', overlapsIn(fast) + overlapsIn(slow), '≤', 0, '');
  if (members === 3) checkTarget('p50 failover with exit sockets', summarize(fastMs).p50, '≤', 35, 'ms');
}

function startGroup(members: number, exitNotice: boolean): Promise<Group> {
  const ids = Array.from({ length: members }, (_, at) => `n${at + 1}`);
  return ReplicaGroup.start(ids, (options, folder) => {
    const json = JSON.stringify({ ...options, rules: { exitNotice } });
    return new ForkedReplica(import.meta.url, ['replica', json, join(folder, 'work')]);
  });
}

/** Kills and restarts the leader. Returns the time until the next leader worked, in ms. */
async function killLeader(group: Group, earlierKills: number): Promise<number> {
  // Let the restarted replica connect, and kill at a varying point between two heartbeats.
  await setTimeout(500 + ((earlierKills * 37) % 100));
  const { leader } = group;
  const next = group.nextJob();
  const killedMs = sharedNowMs();
  await group.process(leader).kill();
  const tookMs = (await next) - killedMs;
  await group.start(leader);
  return tookMs;
}

/** Counts the times that a leader worked after the leader of a later term had. */
function overlapsIn({ folder }: Group): number {
  const terms = readFileSync(join(folder, 'work'), 'utf8').trim().split('\n').map(Number);
  return terms.filter((term, at) => term < (terms[at - 1] ?? 0)).length;
}
