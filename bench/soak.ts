/**
 * A soak test: clients write to a cluster under random contention and faults. Every acknowledged write must
 * survive, and no resource except the logs may grow. It runs for 15 minutes, or for the minutes given as an
 * argument (`soak.js 30`).
 */
import { readdirSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { Cluster } from '../src/cluster/cluster.js';
import { Commands } from '../src/lab/client/commands.js';
import { startContention } from '../src/lab/contention/start-contention.js';
import { generatorsOf } from '../src/lab/contention/generators.js';
import { ElectorateError } from '../src/base/errors.js';
import { InjectedSettings } from '../src/lab/faults/injected-settings.js';
import { settle } from '../src/lab/faults/settle.js';
import type { NodeId } from '../src/raft/brands.js';
import { createRandom, drawBetween, drawUint32 } from '../src/raft/random.js';
import type { LogEntry } from '../src/runtime/client/call-results.js';
import { checkTarget, printHeader, isSmoke } from './support/harness.js';
import {
  differencesOf,
  growthPerMinute,
  changedCounts,
  missingOf,
  type SoakSample,
} from './support/soak-checks.js';
import { injectors } from '../src/lab/faults/injectors.js';

/** The flood is kept small, because proposals accumulate in the logs. */
const contentions = [
  'none',
  'burners:2x',
  'burners:4x',
  'hog:100/500@leader',
  'hog:400/1000@follower',
  'memory:100',
  'main:500/1000',
  'flood:0.2x',
  'disk:20',
  'disk:200/1000',
  'burners:2x+hog:50/~300@all',
];
const faultKinds = ['crash', 'hang', 'isolate', 'bad links'] as const;
const badLink = {
  loss: 0.2,
  duplication: 0.1,
  delay: { type: 'uniform', minMs: 0, maxMs: 10 },
  reordering: { share: 0.2, withinMs: 10 },
} as const;

// Limit heap growth, so that resident memory reflects live data rather than uncollected garbage. Threads
// inherit these flags when they start.
setFlagsFromString('--heap-growing-percent=20');
setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc') as () => void;

printHeader('Soak test for safety violations and leaks: five nodes under random contention and faults');
const minutes = Number(process.argv.slice(2).find((word) => /^\d/u.test(word)) ?? 15);
const durationMs = isSmoke ? 10_000 : minutes * 60_000;
const random = createRandom(1);
const leaders = new Map<number, NodeId>();
const violations: string[] = [];
await using cluster = await Cluster.start(
  { seed: 1 },
  {
    onEvent: (event) => {
      if (event.type !== 'elected') return;
      const other = leaders.get(event.term) ?? event.node;
      if (other !== event.node) violations.push(`${other} and ${event.node} both led in term ${event.term}`);
      leaders.set(event.term, event.node);
    },
  },
);
const entryBytes = bytesOfAnEntry() * cluster.nodeIds.length;
const acknowledged = new Map<number, number>();
const samples: SoakSample[] = [];
let written = 0;
const beganMs = performance.now();
while (performance.now() - beganMs < durationMs) {
  const contention = pick(contentions);
  const ended = new AbortController();
  const writing = write(ended.signal);
  const { id: leader } = await cluster.waitForLeader();
  const running = await startContention(generatorsOf(contention), cluster, {
    commands: new Commands(),
    leader,
    seed: drawUint32(random),
  });
  const count = await injectFaultsFor(5000);
  await running.end();
  ended.abort();
  await writing;
  samples.push(await sampleAtRest());
  console.error(
    `${((performance.now() - beganMs) / 1000).toFixed(0)} s: ${contention}, ${count} faults, ${written} writes`,
  );
}
const logs = new Map<NodeId, readonly LogEntry[]>();
for (const id of cluster.nodeIds) logs.set(id, await logOf(id));
const [log = []] = logs.values();

const lost = missingOf(acknowledged, log);
violations.push(...differencesOf(logs), ...changedCounts(samples));
console.log(
  `${samples.length} contention periods, ${leaders.size} elections, ${acknowledged.size} of ${written} writes acknowledged`,
);
for (const rule of violations) console.log(`  ${rule}`);
checkTarget('acknowledged writes lost', lost.length, '≤', 0, '');
checkTarget('invariant violations', violations.length, '≤', 0, '');
checkTarget(
  'memory growth excluding the logs',
  (growthPerMinute(samples) ?? 0) / 2 ** 20,
  '≤',
  1,
  'MB per minute',
);
if (lost.length + violations.length > 0) process.exitCode = 1;

async function logOf(id: NodeId): Promise<readonly LogEntry[]> {
  const entries: LogEntry[] = [];
  for (;;) {
    const page = await cluster.node(id).log({ from: (entries.at(-1)?.index ?? 0) + 1 });
    if (page.length === 0) return entries;
    entries.push(...page);
  }
}

/**
 * Injects faults one at a time and undoes each before the next, so that a majority is always healthy. Returns
 * the number of faults.
 */
async function injectFaultsFor(ms: number): Promise<number> {
  let count = 0;
  for (const endMs = performance.now() + ms; performance.now() < endMs; count += 1) {
    await setTimeout(drawBetween(random, 300, 900));
    const fault = pick(faultKinds);
    const victim = pick(cluster.nodeIds);
    const inject = fault === 'bad links' ? null : injectors[fault].inject;
    using settings = new InjectedSettings(cluster);
    const target = { commands: new Commands(), cluster, leader: victim, settings };
    if (inject === null) await setLinks(victim, badLink);
    const undone = await inject?.(target);
    await setTimeout(drawBetween(random, 200, 1000));
    await (undone === undefined ? setLinks(victim, {}) : undone.end());
  }
  return count;
}

async function setLinks(victim: NodeId, policy: Parameters<Cluster['setLink']>[2]): Promise<void> {
  for (const other of cluster.nodeIds.filter((id) => id !== victim)) {
    await cluster.setLink(victim, other, policy);
    await cluster.setLink(other, victim, policy);
  }
}

/**
 * Proposes 20 numbers per second until the signal aborts. Proposals that are rejected or time out do not
 * count as acknowledged.
 */
async function write(until: AbortSignal): Promise<void> {
  const pending: Promise<void>[] = [];
  while (!until.aborted) {
    written += 1;
    pending.push(propose(written));
    await setTimeout(50);
  }
  await Promise.all(pending);
}

async function propose(number: number): Promise<void> {
  try {
    const { index } = await cluster.propose(number, { signal: AbortSignal.timeout(5000) });
    acknowledged.set(number, index);
  } catch (error) {
    if (!(error instanceof ElectorateError) && !(error instanceof DOMException)) throw error;
  }
}

async function sampleAtRest(): Promise<SoakSample> {
  const { statuses } = await settle(cluster, new AbortController().signal);
  const entries = Math.max(0, ...statuses.map(({ lastLogIndex }) => lastLogIndex));
  collectGarbage();
  return {
    atMs: performance.now() - beganMs,
    ownBytes: process.memoryUsage.rss() - entries * entryBytes,
    threads: countOf('/proc/self/task'),
    ports: process.getActiveResourcesInfo().filter((name) => name === 'MessagePort').length,
    files: countOf('/proc/self/fd'),
  };
}

function countOf(folder: string): number {
  try {
    return readdirSync(folder).length;
  } catch {
    return -1;
  }
}

/**
 * Estimates the memory of one log entry. The entries are structured clones, like those that a follower
 * receives over a port.
 */
function bytesOfAnEntry(): number {
  collectGarbage();
  const before = process.memoryUsage().heapUsed;
  const entries = structuredClone(
    Array.from({ length: 20_000 }, (_, at) => {
      return { index: at + 1, term: 7, payload: { type: 'command', json: String(at) } };
    }),
  );
  collectGarbage();
  return (process.memoryUsage().heapUsed - before) / entries.length;
}

function pick<T>(list: readonly T[]): T {
  return list[drawUint32(random) % list.length] as T;
}
