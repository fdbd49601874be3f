/** Measures the election latency of each library, and simulates its design with the same settings. */
import { runExperiment } from '../../src/lab/run/experiment.js';
import { isSmoke, size } from './harness.js';
import { runDriver, type Command } from './peer-drivers.js';

interface Case {
  readonly design: 'etcd' | 'hashicorp' | 'sofajraft';
  readonly nodes: number;
  readonly timeoutMs: number;
  readonly links?: { readonly linkDelay?: number; readonly linkLoss?: number };
  /** The ticks of etcd/raft per timeout, if not the driver's 15. The design has no ticks. */
  readonly ticks?: number;
}

/** A case with the election latencies of both sides. */
export interface Comparison extends Case {
  readonly realMs: readonly number[];
  readonly simulatedMs: readonly number[];
}

const goCases: readonly Case[] = [
  { design: 'etcd', nodes: 3, timeoutMs: 150 },
  { design: 'etcd', nodes: 5, timeoutMs: 150 },
  { design: 'etcd', nodes: 5, timeoutMs: 150, ticks: 50 },
  { design: 'etcd', nodes: 5, timeoutMs: 150, links: { linkDelay: 10 } },
  { design: 'etcd', nodes: 5, timeoutMs: 150, links: { linkLoss: 0.1 } },
  { design: 'hashicorp', nodes: 3, timeoutMs: 150 },
  { design: 'hashicorp', nodes: 5, timeoutMs: 150 },
];
/** SOFAJRaft keeps its default timeout, beside which its rounds over TCP take little time. */
const javaCases = (isSmoke ? [3] : [3, 5]).map((nodes): Case => ({
  design: 'sofajraft',
  nodes,
  timeoutMs: size(1000, 300),
}));

/** Returns the cases of those drivers that are not null. */
export async function compareLatency(go: Command | null, java: Command | null): Promise<Comparison[]> {
  // The drivers mostly sleep, so they run side by side. The simulation would disturb them, and runs afterwards.
  const measured = await Promise.all([
    go === null ? [] : measure(goCases, (each) => [...go, ...goArguments(each)]),
    java === null ? [] : measure(javaCases, (each) => [...java, ...javaArguments(each)]),
  ]);
  const comparisons: Comparison[] = [];
  for (const [each, realMs] of measured.flat())
    comparisons.push({ ...each, realMs, simulatedMs: await simulate(each) });
  return comparisons;
}

async function measure(
  cases: readonly Case[],
  commandOf: (each: Case) => Command,
): Promise<[Case, number[]][]> {
  const measured: [Case, number[]][] = [];
  for (const each of cases) measured.push([each, await runDriver(commandOf(each))]);
  return measured;
}

function goArguments({ design, nodes, timeoutMs, links, ticks }: Case): string[] {
  return [
    `-library=${design}`,
    `-nodes=${nodes}`,
    `-timeout=${timeoutMs}ms`,
    `-heartbeat=${timeoutMs / 5}ms`,
    `-link-delay=${links?.linkDelay ?? 0}ms`,
    `-link-loss=${links?.linkLoss ?? 0}`,
    ...(ticks === undefined ? [] : [`-ticks=${ticks}`]),
    `-groups=${size(30, 2)}`,
    `-elections=${size(1200, 2)}`,
  ];
}

/** A group of SOFAJRaft has dozens of threads, so many more groups would overload two cores. */
function javaArguments({ nodes, timeoutMs }: Case): string[] {
  return [nodes, timeoutMs, size(12, 2), size(300, 2)].map(String);
}

async function simulate({ design, nodes, timeoutMs, links }: Case): Promise<number[]> {
  const { cells } = await runExperiment('bench', [
    {
      engine: 'simulation',
      fault: 'crash',
      elections: size(10_000, 20),
      // The libraries have their logs in memory.
      storeDelay: 0,
      ...links,
      cluster: { design, nodes, electionTimeoutMs: timeoutMs, seed: 1 },
    },
  ]);
  return cells.flatMap(({ elections }) => elections.map(({ electedMs }) => electedMs ?? Infinity));
}
