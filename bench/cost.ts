/**
 * Counts the calls, functions, messages and bytes of one write, one heartbeat round and one election, and fails if a
 * figure is 3 % above or below that of `bench/cost.json`.
 *
 * `node dist/bench/cost.js [--update] [--list CASE]`. `--update` rewrites the baseline. `--list write` runs only that
 * case, and prints its calls by function.
 *
 * The real client, supervisor and nodes run in virtual time with a fixed seed and the memory store, so the figures
 * depend on neither the machine nor its load. They cover all threads, and only functions of this package. Real clocks,
 * timers, disks and sockets do not run, and a loop without calls counts nothing.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import type { Cluster } from '../src/cluster/cluster.js';
import type { ClusterOptions } from '../src/base/options/cluster-options.js';
import { startMeter, type Counts } from './support/cost-meter.js';

/** The mean cost of one operation. `functions` counts those that run in at least every second operation, on average. */
type Cost = Counts & { readonly calls: number; readonly functions: number };

interface Operation {
  readonly options: ClusterOptions;
  readonly times: number;
  run(cluster: Cluster, times: number, counts: Counts): Promise<void>;
}

const figures = ['calls', 'functions', 'messages', 'bytes'] as const;
const tolerance = 0.03;
const baselineFile = new URL('../../bench/cost.json', import.meta.url);
const command = { set: 'key', to: 'x'.repeat(100) };

const operations: Readonly<Record<string, Operation>> = {
  write: {
    // No heartbeat is due during the writes.
    options: { nodes: 3, electionTimeoutMs: 20_000, heartbeatMs: 5000 },
    times: 500,
    run: (cluster, times, counts) =>
      meter(counts, async () => {
        for (let done = 0; done < times; done += 1) await cluster.propose(command);
      }),
  },
  heartbeat: {
    options: { nodes: 5 },
    times: 200,
    run: (cluster, times, counts) => meter(counts, () => cluster.sleep(times * cluster.options.heartbeatMs)),
  },
  election: {
    options: { nodes: 5, rules: { exitNotice: true } },
    times: 20,
    async run(cluster, times, counts) {
      for (let done = 0; done < times; done += 1) {
        const { id, term } = await cluster.settle();
        await cluster.sleep(cluster.options.electionTimeoutMs);
        await cluster.crash(id);
        await meter(counts, () => cluster.waitForLeader({ afterTerm: term }));
        await cluster.restart(id);
      }
    },
  },
};
const stateMachine = import.meta.resolve('electorate/map');
const cases = new Map(
  Object.entries(operations).flatMap(([name, operation]): [string, Operation][] => [
    [name, operation],
    [`${name}+machine`, { ...operation, options: { ...operation.options, stateMachine } }],
  ]),
);

const { list, update } = parseArgs({
  options: { list: { type: 'string' }, update: { type: 'boolean' }, smoke: { type: 'boolean' } },
}).values;
if (list !== undefined && !cases.has(list)) {
  console.error(`Expected CASE to be one of ${[...cases.keys()].join(', ')}, got ${list}`);
  process.exit(2);
}

const meter = await startMeter();
const costs: Record<string, Cost> = {};
for (const [name, operation] of cases) if (name === (list ?? name)) costs[name] = await measure(operation);
console.table(costs, [...figures]);

if (list !== undefined)
  for (const [name, calls] of Object.entries(costs[list]?.callsOf ?? {}).toSorted((a, b) => b[1] - a[1]))
    console.log(`${calls.toFixed(1).padStart(7)}  ${name}`);
else if (update) writeFileSync(baselineFile, `${JSON.stringify(costs, null, 2)}\n`);
else checkBaseline();

async function measure({ options, times, run }: Operation): Promise<Cost> {
  const library = await import('../src/cluster/cluster.js');
  const cluster = await library.Cluster.start({ ...options, engine: 'simulation', seed: 1, store: 'memory' });
  // The first write opens the client's session.
  await cluster.propose(command);
  await cluster.settle();
  const counts: Counts = { messages: 0, bytes: 0, callsOf: {} };
  await run(cluster, times, counts);
  await cluster.stop();

  const mean = (total: number): number => Number((total / times).toFixed(1));
  const all = Object.entries(counts.callsOf).toSorted(([a], [b]) => (a < b ? -1 : 1));
  const regular = all.filter(([, calls]) => calls >= times / 2);
  return {
    calls: mean(all.reduce((sum, [, calls]) => sum + calls, 0)),
    functions: regular.length,
    messages: mean(counts.messages),
    bytes: mean(counts.bytes),
    callsOf: Object.fromEntries(regular.map(([name, calls]) => [name, mean(calls)])),
  };
}

function checkBaseline(): void {
  const baseline = JSON.parse(readFileSync(baselineFile, 'utf8')) as Record<string, Cost>;
  const changes = Object.entries(costs).flatMap(([name, cost]) => changesOf(name, baseline[name], cost));
  if (changes.length === 0)
    return console.log(`Every figure is within ${100 * tolerance} % of the baseline.`);
  console.log(`${changes.join('\n')}

If a cost has fallen, or has to rise, run \`node dist/bench/cost.js --update\` and commit bench/cost.json with the reason.`);
  process.exitCode = 1;
}

/** Describes the figures that have changed. A fall counts too, or a later change could use up the gain unseen. */
function changesOf(name: string, before: Cost | undefined, now: Cost): string[] {
  if (before === undefined) return [`${name}: not in the baseline`];
  const lines = figures.flatMap((figure) => {
    const change = now[figure] / before[figure] - 1;
    const by = `${change > 0 ? 'rose' : 'fell'} by ${Math.abs(100 * change).toFixed(1)} %`;
    return Math.abs(change) < tolerance
      ? []
      : [`${name}: ${figure} ${by}, from ${before[figure]} to ${now[figure]}`];
  });
  if (lines.length === 0) return [];
  const grown = Object.entries(now.callsOf)
    .map(([callee, calls]) => ({ callee, more: calls - (before.callsOf[callee] ?? 0) }))
    .filter(({ more }) => more > 0)
    .toSorted((a, b) => b.more - a.more);
  return [
    ...lines,
    ...grown.slice(0, 10).map(({ callee, more }) => `  +${more.toFixed(1)} calls of ${callee}`),
  ];
}
