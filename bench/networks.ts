/**
 * Simulates elections on random wide-area networks and on lossy links. It compares the default rules with randomized
 * timeouts, with plain Raft and with an ideal election. Usage: `networks.js [SEED] [KIND...]`
 *
 * In the ideal election, only the best-placed follower campaigns, and no message is lost. On wide-area networks, ranked
 * successors come close to it. On short, lossy links, repeated vote requests keep the p99 near that without loss.
 */
import { streamOf } from '../src/base/random-streams.js';
import type { CellOptions } from '../src/lab/run/options/cell-options.js';
import { runExperiment } from '../src/lab/run/experiment.js';
import { summarize } from '../src/lab/result/statistics/statistics.js';
import { fixedDelay, type Delay } from '../src/base/options/delay.js';
import { drawInt } from '../src/checks/histories/faults.js';
import { drawBetween, type RandomState } from '../src/raft/random.js';
import { checkTarget, figure, printHeader, size } from './support/harness.js';

interface Kind {
  /** The number of sites that the nodes share. By default, each node has its own. */
  readonly sites?: number;
  /** The fraction by which a message can be faster or slower than its link's mean. */
  readonly jitter?: number;
  readonly isAdaptive?: boolean;
  readonly options?: CellOptions;
}

const kinds: Readonly<Record<string, Kind>> = {
  spread: {},
  regions: { sites: 3 },
  loss: { options: { linkLoss: 0.05 } },
  jitter: { sites: 4, jitter: 0.2 },
  clients: { sites: 4, options: { clients: 2, clientIntervalMs: 20 } },
  adaptive: { sites: 4, isAdaptive: true },
};
const [seedText = '1', ...named] = process.argv.slice(2).filter((word) => word !== '--smoke');
const seed = Number(seedText);
const known = [...Object.keys(kinds), 'local'];
if (!Number.isInteger(seed) || named.some((name) => !known.includes(name))) {
  console.error(
    `Expected a whole SEED and any of ${known.join(', ')}, got ${[seedText, ...named].join(' ')}`,
  );
  process.exit(2);
}

printHeader(`Simulated election latency on wide-area and lossy networks, seed ${seed}`);
for (const name of named.length > 0 ? named : known) {
  const kind = kinds[name];
  await (kind === undefined ? compareLocalLoss() : compareNetworks(name, kind));
}

async function compareNetworks(name: string, kind: Kind): Promise<void> {
  const random = streamOf(seed, name);
  const overRandom: number[] = [];
  const overIdeal: number[] = [];
  for (let drawn = 0; drawn < size(20, 1); drawn += 1) {
    const delays = drawDelays(random, kind);
    const timeoutMs = Math.ceil(2 * Math.max(...delays.flat()) * ([2, 3, 5, 10][drawInt(random, 4)] ?? 0));
    const cases = [true, false].map((rankedSuccessors) => ({
      ...networkOf(delays, kind),
      elections: size(60, 2),
      cluster: {
        seed,
        electionTimeoutMs: kind.isAdaptive ? ('adaptive' as const) : timeoutMs,
        rules: { rankedSuccessors },
      },
    }));
    const [ranked = NaN, unranked = NaN] = await measure(cases, 'mean');
    overRandom.push(ranked / unranked);
    overIdeal.push(ranked / idealMs(delays, timeoutMs));
  }
  report(`${name}, mean over that without ranks`, overRandom, 1.05);
  if (!kind.isAdaptive) report(`${name}, mean over the ideal`, overIdeal, 1.5);
}

function report(what: string, ratios: readonly number[], limit: number): void {
  const { p50, max } = summarize(ratios);
  checkTarget(`${what}: median ${figure(p50)}, worst`, max, '≤', limit, 'times');
}

/** Places three to seven nodes on a plane, and returns the one-way delay between each pair. */
function drawDelays(random: RandomState, { sites = Infinity }: Kind): number[][] {
  const places: { x: number; y: number }[] = [];
  for (let left = 3 + drawInt(random, 5); left > 0; left -= 1) {
    const shared = places.length < sites ? undefined : places[drawInt(random, sites)];
    places.push(shared ?? { x: drawBetween(random, 0, 120), y: drawBetween(random, 0, 60) });
  }
  return places.map((a, from) =>
    places.map((b, to) => (from === to ? 0 : Math.max(0.5, Math.round(Math.hypot(a.x - b.x, a.y - b.y))))),
  );
}

function networkOf(delays: readonly number[][], { jitter, options }: Kind): CellOptions {
  const regions: Record<string, number> = {};
  const regionDelay: Record<string, Delay> = {};
  for (const [from, row] of delays.entries()) {
    regions[`site${from}`] = 1;
    for (const [to, ms] of row.slice(0, from).entries()) {
      regionDelay[`site${from}-site${to}`] =
        jitter === undefined
          ? fixedDelay(ms)
          : { type: 'uniform', minMs: ms * (1 - jitter), maxMs: ms * (1 + jitter) };
    }
  }
  return { regions, regionDelay, ...options };
}

/** The mean latency if only the fastest follower of the first node campaigns, and nothing is lost. */
function idealMs(delays: readonly number[][], timeoutMs: number): number {
  const campaignsMs = delays.slice(1).map(([toLeaderMs = 0, ...toFollowersMs]) => {
    const toQuorumMs = toFollowersMs.toSorted((a, b) => a - b)[Math.floor(delays.length / 2)] ?? 0;
    return toLeaderMs + 4 * toQuorumMs;
  });
  // The crash comes half a heartbeat interval, a tenth of the timeout, after the last heartbeat.
  return 0.9 * timeoutMs + Math.min(...campaignsMs);
}

async function compareLocalLoss(): Promise<void> {
  const elections = size(2000, 5);
  for (const [nodes, linkLoss] of [
    [3, 0.05],
    [5, 0.1],
  ]) {
    const [clean = NaN, lossy = NaN, once = NaN] = await measure(
      [
        { elections, cluster: { nodes, seed } },
        { elections, linkLoss, cluster: { nodes, seed } },
        { elections, linkLoss, cluster: { nodes, seed, rules: { resendVoteRequests: false } } },
      ],
      'p99',
    );
    console.log(
      `${nodes} nodes, loss ${linkLoss}: p99 ${figure(lossy)} ms, ${figure(once)} without resending`,
    );
    checkTarget(`p99 over the ${figure(clean)} ms without loss`, lossy / clean, '≤', 1.25, 'times');
  }
  for (const nodes of [3, 4, 5, 6, 7]) {
    const cases = (['standard', 'vanilla'] as const).map((profile) => ({
      elections: size(500, 5),
      linkLoss: 0.2,
      cluster: { nodes, seed, profile },
    }));
    const [standard = NaN, vanilla = NaN] = await measure(cases, 'mean');
    checkTarget(`${nodes} nodes, loss 0.2: mean against vanilla`, standard, '≤', vanilla, 'ms');
  }
}

/** Returns one statistic of each case's election latency, or infinity if an election had no winner. */
async function measure(cases: readonly CellOptions[], statistic: 'mean' | 'p99'): Promise<number[]> {
  const { cells } = await runExperiment(
    'bench',
    cases.map((options) => ({ engine: 'simulation', ...options })),
  );
  return cells.map(({ summary }) =>
    summary.unelected > 0 ? Infinity : (summary.electedMs?.[statistic] ?? Infinity),
  );
}
