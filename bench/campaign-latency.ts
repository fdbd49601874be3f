/**
 * Compares the pre-vote and the vote of an election with their floor, on an idle machine and beside 16 busy loops per
 * core. Each turn of leader crashes alternates with bare threads that only send the same messages and make the same
 * writes, under the same load. A second set of bare threads also stays busy for a moment with each message, as a node does.
 * That moment is wall time, so a thread that is preempted in it does less work.
 *
 * Without load, a real campaign takes a few times as long as the floor. Under load, the waits for a CPU decide, and
 * either side can be faster, depending on the machine.
 */
import { availableParallelism } from 'node:os';
import { setTimeout as delay } from 'node:timers/promises';
import { burnInThreads } from '../src/lab/contention/burners.js';
import { isWon } from '../src/lab/result/format/election.js';
import { median, summarize } from '../src/lab/result/statistics/statistics.js';
import { runExperiment } from '../src/lab/run/experiment.js';
import { BareCampaign } from './support/bare-campaign.js';
import { checkTarget, printHeader, figure, size } from './support/harness.js';

type Store = 'memory' | 'disk';

const workMs = 0.3;
const rounds = size(2, 1);
const campaignsPerTurn = size(15, 2);
const warmUpCampaigns = size(20, 0);
/** A real campaign follows a pause, in which idle cores fall asleep and their caches go cold. */
const pauseMs = 100;

printHeader('Pre-vote and vote, in ms: five nodes of which one is dead, default timeouts');
for (const loops of [0, size(16, 1) * availableParallelism()])
  for (const store of ['memory', 'disk'] as const) await compare(store, loops);

async function compare(store: Store, loops: number): Promise<void> {
  const ownMs: number[] = [];
  const bareMs: number[] = [];
  const workingMs: number[] = [];
  for (let round = 0; round < rounds; round += 1) {
    ownMs.push(...(await measureNodes(store, loops)));
    for (const [bare, working] of await measureFloors(store, loops)) {
      bareMs.push(bare);
      workingMs.push(working);
    }
  }
  console.log(`\n${store} store, beside ${loops} busy loops`);
  const sides = {
    electorate: ownMs,
    'bare threads': bareMs,
    [`with ${workMs} ms of work per message`]: workingMs,
  };
  for (const [name, samples] of Object.entries(sides)) {
    const { count, p50, p90 } = summarize(samples);
    console.log(`  ${name}: p50 ${figure(p50)}, p90 ${figure(p90)} (${count} campaigns)`);
  }
  checkTarget('p50 relative to bare threads', median(ownMs) / median(bareMs), '≤', 2, 'times');
}

async function measureNodes(store: Store, loops: number): Promise<number[]> {
  const contention = loops === 0 ? undefined : `burners:${loops}`;
  const { cells } = await runExperiment('bench', [
    { contention, elections: campaignsPerTurn, cluster: { store } },
  ]);
  return cells
    .flatMap(({ elections }) => elections)
    .filter(isWon)
    .filter(({ fault }) => fault !== null)
    .map(({ phases }) => phases.preVote + phases.vote);
}

async function measureFloors(store: Store, loops: number): Promise<[bareMs: number, workingMs: number][]> {
  await using bare = await BareCampaign.start(store, 0);
  await using working = await BareCampaign.start(store, workMs);
  for (let run = 0; run < warmUpCampaigns; run += 1) await Promise.all([bare.run(), working.run()]);
  const load = await burnInThreads(loops, 0);
  try {
    const pairs: [number, number][] = [];
    while (pairs.length < campaignsPerTurn) pairs.push([await afterPause(bare), await afterPause(working)]);
    return pairs;
  } finally {
    await load.end();
  }
}

async function afterPause(campaign: BareCampaign): Promise<number> {
  await delay(pauseMs);
  return await campaign.run();
}
