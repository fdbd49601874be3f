/**
 * Compares electorate with the Go libraries etcd/raft and hashicorp/raft: `node dist/bench/peers.js [PART...]`. It
 * builds the driver in `bench/peers/`, and then runs all sides in turns, so that noise on the machine affects them
 * alike. Each side has all its nodes in one process, logs in memory, and a new cluster for each turn.
 *
 * It needs Go 1.27 or later. For electorate on Linux, it also reports how long the survivors ran and how long they
 * waited for a CPU, from half a timeout after the fault until the election.
 */
import { setTimeout as delay } from 'node:timers/promises';
import type { ThreadTimes } from '../src/base/cpu/readings.js';
import { Cluster } from '../src/cluster/cluster.js';
import { burnInProcesses } from '../src/lab/contention/burners.js';
import { after, callAgain } from '../src/lab/client/call-loops.js';
import { median, summarize } from '../src/lab/result/statistics/statistics.js';
import { runExperiment } from '../src/lab/run/experiment.js';
import { counted } from '../src/report/words.js';
import { watchCampaigns } from './support/campaign-times.js';
import { figure, printHeader, size } from './support/harness.js';
import { buildGoDriver, findGo, runDriver } from './support/peer-drivers.js';

interface Timeouts {
  readonly electionTimeoutMs: number;
  readonly heartbeatMs: number;
}

/** One implementation of Raft. Each method takes one turn, and returns its samples. */
interface Side {
  readonly name: string;
  /** Stops the leader of five nodes repeatedly. Returns the time until each next leader is elected, in ms. */
  readonly elect: (timeouts: Timeouts, elections: number) => Promise<number[]>;
  /** Says where the time of the elections since the last call went. */
  readonly takeNotes?: () => string[];
  /** Returns the number of elections among five healthy nodes. */
  readonly watch: (timeouts: Timeouts, forMs: number) => Promise<number[]>;
  /** Returns the 100-byte writes per second of closed-loop clients on three nodes. */
  readonly write: (clients: number, forMs: number) => Promise<number[]>;
}

const standard: Timeouts = { electionTimeoutMs: 150, heartbeatMs: 30 };
const short: Timeouts = { electionTimeoutMs: 12, heartbeatMs: 6 };
const rounds = size(3, 1);
/** The time before a count or a rate that does not count, in which V8 compiles the hot paths. */
const warmUpMs = size(2500, 50);

const parts: Readonly<Record<string, (sides: readonly Side[]) => Promise<void>>> = {
  'latency-150': (sides) => compareLatency(sides, standard, size(25, 2)),
  'latency-12': (sides) => compareLatency(sides, short, size(100, 2)),
  'latency-loaded': async (sides) => {
    for (const count of [0, 16, 32].slice(0, size(3, 2))) {
      const loops = await burnInProcesses(count, 0);
      await compareLatency(sides, standard, size(20, 1), `, beside ${count} busy loops`).finally(loops.end);
    }
  },
  idle: (sides) => compareFalseElections(sides, 'idle'),
  load: async (sides) => {
    const loops = await burnInProcesses(4, 0);
    await compareFalseElections(sides, 'beside 4 busy loops').finally(loops.end);
  },
  writes: compareThroughput,
};

const named = process.argv.slice(2).filter((word) => word !== '--smoke');
const unknown = named.find((name) => !Object.hasOwn(parts, name));
if (unknown !== undefined) {
  console.error(`Expected PART to be one of ${Object.keys(parts).join(', ')}, got ${unknown}`);
  process.exit(2);
}
const goVersion = findGo() ?? process.exit(0);
printHeader(
  `electorate vs. etcd/raft and hashicorp/raft (${goVersion}): ${counted(rounds, 'round')}, in turns`,
);
const driver = buildGoDriver();
for (const name of named.length > 0 ? named : Object.keys(parts)) {
  await parts[name]?.([electorate(), goLibrary('etcd'), goLibrary('hashicorp')]);
}

async function compareLatency(
  sides: readonly Side[],
  timeouts: Timeouts,
  elections: number,
  load = '',
): Promise<void> {
  console.log(`\nElection latency in ms: five nodes, timeout ${timeouts.electionTimeoutMs} ms${load}`);
  for (const [{ name, takeNotes }, samples] of await inTurns(sides, (side) =>
    side.elect(timeouts, elections),
  )) {
    const { p50, p90, p99, max, count } = summarize(samples);
    console.log(
      `  ${name}: p50 ${figure(p50)}, p90 ${figure(p90)}, p99 ${figure(p99)}, max ${figure(max)} (${count} elections)`,
    );
    for (const note of takeNotes?.() ?? []) console.log(`    ${note}`);
  }
}

async function compareFalseElections(sides: readonly Side[], load: string): Promise<void> {
  const forMs = size(20_000, 200);
  console.log(
    `\nFalse elections in ${(rounds * forMs) / 1000} s, ${load}: five nodes, timeout ${short.electionTimeoutMs} ms`,
  );
  for (const [{ name }, counts] of await inTurns(sides, (side) => side.watch(short, forMs))) {
    console.log(`  ${name}: ${counts.reduce((sum, count) => sum + count)} (${counts.join(' + ')})`);
  }
}

async function compareThroughput(sides: readonly Side[]): Promise<void> {
  for (const clients of [1, 64, 1024]) {
    console.log(`\nWrites per second: three nodes, ${clients === 1 ? 'one client' : `${clients} clients`}`);
    for (const [{ name }, rates] of await inTurns(sides, (side) => side.write(clients, size(2000, 50)))) {
      console.log(`  ${name}: ${figure(median(rates))} (median of ${rates.map(figure).join('; ')})`);
    }
  }
}

/** Collects the samples of each side. Each round starts with another side, so that none always runs first. */
async function inTurns(
  sides: readonly Side[],
  turn: (side: Side) => Promise<number[]>,
): Promise<Map<Side, number[]>> {
  const samples = new Map(sides.map((side) => [side, [] as number[]]));
  for (let round = 0; round < rounds; round += 1) {
    const first = round % sides.length;
    for (const side of [...sides.slice(first), ...sides.slice(0, first)])
      samples.get(side)?.push(...(await turn(side)));
  }
  return samples;
}

function electorate(): Side {
  const store = 'memory';
  const campaignsMs: number[] = [];
  const threadTimes: ThreadTimes[] = [];
  return {
    name: 'electorate',
    takeNotes: () => {
      const times = threadTimes.splice(0);
      const of = (key: keyof ThreadTimes): string => figure(median(times.map((each) => each[key])));
      return [
        `pre-vote and vote: p50 ${figure(median(campaignsMs.splice(0)))}`,
        ...(times.some(({ ranMs }) => ranMs > 0)
          ? [`the four survivors together, p50: ran ${of('ranMs')}, waited for a CPU ${of('waitedMs')}`]
          : []),
      ];
    },
    elect: async (timeouts, elections) => {
      // To its followers, a hung leader is the same as a crash without notice, and it needs no new thread afterwards.
      const { cells } = await runExperiment(
        'bench',
        [{ fault: 'hang', elections, cluster: { ...timeouts, store } }],
        { onCluster: (cluster) => watchCampaigns(cluster, threadTimes) },
      );
      const induced = cells.flatMap((cell) => cell.elections).filter(({ fault }) => fault !== null);
      campaignsMs.push(
        ...induced.flatMap(({ phases }) => (phases === null ? [] : phases.preVote + phases.vote)),
      );
      return induced.map(({ electedMs }) => electedMs ?? Infinity);
    },
    watch: async (timeouts, forMs) => {
      await using cluster = await Cluster.start({ nodes: 5, ...timeouts, store });
      await cluster.waitForLeader();
      let elections = 0;
      cluster.subscribe(({ type }) => void (elections += Number(type === 'elected')));
      await delay(warmUpMs);
      elections = 0;
      await delay(forMs);
      return [elections];
    },
    write: async (clients, forMs) => {
      await using cluster = await Cluster.start({ nodes: 3, ...standard, store });
      await cluster.waitForLeader();
      const value = 'x'.repeat(100);
      const write = (): Promise<unknown> => cluster.propose(value);
      await callAgain(clients, write, after(warmUpMs));
      return [(await callAgain(clients, write, after(forMs))).perSecond];
    },
  };
}

function goLibrary(library: 'etcd' | 'hashicorp'): Side {
  const run = ({ electionTimeoutMs, heartbeatMs }: Timeouts, ...words: string[]): Promise<number[]> =>
    runDriver([
      ...driver,
      `-library=${library}`,
      `-timeout=${electionTimeoutMs}ms`,
      `-heartbeat=${heartbeatMs}ms`,
      // The leaders of the other two sides also wait a whole timeout for their quorum.
      `-lease=${electionTimeoutMs}ms`,
      `-warm-up=${warmUpMs}ms`,
      ...words,
    ]);
  return {
    name: `${library}/raft`,
    elect: (timeouts, elections) => run(timeouts, `-elections=${elections}`),
    watch: (timeouts, forMs) => run(timeouts, `-watch=${forMs}ms`),
    write: (clients, forMs) => run(standard, '-nodes=3', `-clients=${clients}`, `-write=${forMs}ms`),
  };
}
