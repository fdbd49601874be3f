/**
 * Records and analyses the given hours of a synthetic contention run, and prints the figures and the memory as JSON. Each
 * second has 50 samples of five threads, 300 disk writes, 10 stalls and 10 late heartbeats. It needs `--expose-gc`.
 */
import { setImmediate } from 'node:timers/promises';
import { PackedList } from '../../src/base/packed-list.js';
import type { Cluster } from '../../src/cluster/cluster.js';
import type { PressureSample } from '../../src/lab/contention/pressure.js';
import { seriesOf } from '../../src/lab/analysis/run-series.js';
import { blameFor } from '../../src/lab/blame/blame.js';
import { heartbeatGapsOf } from '../../src/lab/analysis/heartbeat-gaps.js';
import { slicesOf, suspensionsOf, withThrottledNodes } from '../../src/lab/blame/slices.js';
import { RunWatch } from '../../src/lab/run/contended/run-watch.js';
import { n1, n2 } from '../lab/events.js';
import { runOf } from '../lab/runs.js';

const untilMs = 3_600_000 * Number(process.argv[2]);
/** The leader's thread starves for the 160 ms before each multiple of this time. */
const starvedEveryMs = 60_000;

let state = 1;
/** Returns less than a millisecond in whole nanoseconds, which compresses as badly as a real reading. */
function noiseMs(): number {
  state = (state * 48_271) % 2_147_483_647;
  return (state % 1e6) / 1e6;
}

async function usedMb(): Promise<number> {
  // Native objects are released only after the collection that finds them.
  for (let round = 0; round < 2; round += 1) {
    await setImmediate();
    globalThis.gc?.();
  }
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return (heapUsed + arrayBuffers) / 1e6;
}

const listeners: ((event: object) => void)[] = [];
const emit = (event: object): void => listeners[0]?.(event);
const late: object[] = [];
const queues = { control: 1, data: 1 };
const status = async (): Promise<object> => ({
  incarnation: 1,
  mailbox: { droppedControl: 0, droppedData: 0 },
  strain: {
    blockedMs: 0,
    allocatedMb: 0,
    maxWaiting: queues,
    heartbeats: { onTimeMs: 150 * late.length, late: late.splice(0) },
  },
});
const watch = await RunWatch.begin({
  nodeIds: [n1],
  options: runOf([]).cluster,
  node: () => ({ status }),
  subscribe: (listener: (event: object) => void) => {
    listeners.push(listener);
    return () => {};
  },
} as unknown as Cluster);

const beforeMb = await usedMb();
const samples = new PackedList<PressureSample>();
for (let ms = 20; ms <= untilMs; ms += 20) {
  const atMs = ms - noiseMs();
  const threads = ['main', 'supervisor', 'n1', 'n2', 'n3'].map((thread) => ({
    thread,
    ranMs: noiseMs(),
    waitedMs: thread === n1 && ms % starvedEveryMs === 0 ? 160 : noiseMs(),
  }));
  samples.push({
    atMs,
    threads,
    othersWaitedMs: noiseMs(),
    throttledMs: 0,
    stillMs: 0,
    stealMs: ms % 700 === 0 ? 10 : 0,
  });
  for (let write = 0; write < 6; write += 1) emit({ type: 'written', node: n1, atMs, durationMs: noiseMs() });
  if (ms % 100 !== 0) continue;
  emit({ type: 'stalled', node: n1, atMs, durationMs: 20 + noiseMs() });
  late.push({ atMs, term: 1, gapMs: 50 + noiseMs(), sharedGapMs: 51 + noiseMs(), timeoutMs: 150 });
  if (ms % 500 !== 0) continue;
  // This event makes the watch poll at once.
  emit({ type: 'elected', node: n1 });
  await setImmediate();
}
const keptMb = (await usedMb()) - beforeMb;

const counted = await watch.end();
const run = {
  ...runOf([]),
  measured: { fromMs: 0, untilMs },
  slices: slicesOf(samples),
  suspensions: suspensionsOf(samples),
};
const blames = Array.from({ length: untilMs / starvedEveryMs }, (_, at) =>
  blameFor(run, { node: n2, leaderId: n1, atMs: (at + 1) * starvedEveryMs, silentMs: 160 }),
);
const { long: gaps, heartbeatGaps } = heartbeatGapsOf(run, counted.heartbeats, []);
const charted = { ...run, slices: withThrottledNodes(run.slices, []) };
const series = seriesOf(charted, { ...counted, gaps, acknowledged: [], waits: [] });
console.log(JSON.stringify({ keptMb, writesMs: counted.writesMs, blames, heartbeatGaps, series }));
