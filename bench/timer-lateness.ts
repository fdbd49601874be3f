/**
 * Measures how late election timers fire, and whether they keep sub-millisecond precision. Isolated nodes
 * retry pre-votes forever, and each node reports both the random backoff that it chose and the time at which
 * the timer fired.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { measureWarmNodes } from '../src/supervision/measured.js';
import type { NodeEvent } from '../src/actor/protocol.js';
import { Recorder } from '../src/lab/analysis/recorder.js';
import { summarize } from '../src/lab/result/statistics.js';
import { Cluster } from '../src/cluster/cluster.js';
import { checkTarget, printHeader, figure, size } from './support/harness.js';

measureWarmNodes();

printHeader('Election timer accuracy: five isolated nodes, T = R = 20, memory store');
await using cluster = await Cluster.start({
  nodes: 5,
  store: 'memory',
  electionTimeoutMs: 20,
  electionJitterMs: 20,
  heartbeatMs: 5,
  seed: 1,
});
await cluster.waitForLeader();
await cluster.partition(cluster.nodeIds.map((id) => [id]));
await delay(1000); // Let the retry backoff grow to its maximum.
using recorder = new Recorder(cluster);
await delay(size(20, 1) * 1000);

const lateness = recorder.events.flatMap((event) =>
  event.type === 'timerFired' && isElectionTimer(event) ? [event.lateMs] : [],
);
const drawn: number[] = [];
const fired: number[] = [];
const pending = new Map<string, { readonly atMs: number; readonly waitMs: number }>();
for (const event of recorder.events) {
  if (event.type === 'roundLost' && event.retryInMs !== null) {
    pending.set(event.node, { atMs: event.atMs, waitMs: event.retryInMs });
  }
  if (event.type !== 'timerFired' || event.timer !== 'election') continue;
  const wait = pending.get(event.node);
  if (wait === undefined) continue;
  pending.delete(event.node);
  drawn.push(wait.waitMs);
  fired.push(event.atMs - wait.atMs);
}
const late = summarize(lateness);
console.log(`${late.count} expiries; ms: min, p50, p90, p99, max`);
for (const [name, { min, p50, p90, p99, max }] of [
  ['scheduled', summarize(drawn)],
  ['actual', summarize(fired)],
  ['lateness', late],
] as const) {
  console.log(`${name.padEnd(9)}  ${[min, p50, p90, p99, max].map(figure).join('  ')}`);
}
checkTarget('median lateness', late.p50, '≤', 0.1, 'ms');

function isElectionTimer({ timer }: Extract<NodeEvent, { type: 'timerFired' }>): boolean {
  return timer === 'election' || timer === 'preVote' || timer === 'vote';
}
