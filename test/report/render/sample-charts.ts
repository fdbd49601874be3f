/** Gives one report for each kind of chart that can be exported. */
import { fileURLToPath } from 'node:url';
import { stress } from '../../../src/lab/experiments/stress.js';
import { readResult } from '../../../src/lab/result/files/read.js';
import type { Result } from '../../../src/lab/result/format/result.js';
import { runExperiment } from '../../../src/lab/run/experiment.js';
import { unfolded, type Chart, type Report } from '../../../src/report/blocks.js';
import { explanationReport } from '../../../src/report/explain.js';
import { reportOf } from '../../../src/report/report.js';
import { simulatedBench } from '../fixture.js';

type Kind = Chart['type'] | 'course';

const engine = 'simulation';
const log = fileURLToPath(new URL('../../../../examples/gc.log', import.meta.url));
const storedRun = fileURLToPath(
  new URL('../../../../test/released/results/fed9176b/stress.json', import.meta.url),
);

function once<T>(compute: () => Promise<T>): () => Promise<T> {
  let computed: Promise<T> | undefined;
  return () => (computed ??= compute());
}

const sizes = once<Result>(() =>
  runExperiment(
    'bench',
    [3, 5, 7].map((nodes) => ({
      name: `nodes ${nodes}`,
      engine,
      elections: 12,
      cluster: { nodes, seed: 1 },
    })),
  ),
);

const clusters = [150, 300].map((electionTimeoutMs) => ({ nodes: 3, seed: 1, electionTimeoutMs }));

const loads = once<Result>(() =>
  stress(
    clusters.map((cluster) => ({
      engine,
      contentions: [50, 200, 400].map((ms) => `stop:${ms}/2000@current-leader`),
      durationMs: 10_000,
      cluster,
    })),
  ),
);

const ofSizes = async (): Promise<Report> => reportOf(await sizes());
const ofOneCase = async (): Promise<Report> => reportOf(await simulatedBench(20, { seed: 1 }));
const ofLoads = async (): Promise<Report> => reportOf(await loads());

/** The compiler demands an entry for each new kind. */
const sources: Readonly<Record<Kind, () => Promise<Report>>> = {
  lines: ofOneCase,
  trend: ofSizes,
  bars: ofSizes,
  ranges: ofSizes,
  marks: ofOneCase,
  panels: ofLoads,
  grid: ofLoads,
  // Only threads record the time series of a run.
  run: async () => reportOf(await readResult(storedRun)),
  trade: async () => {
    const common = { engine, contention: 'hog:~80/~1000@all', elections: 10, durationMs: 60_000 } as const;
    const cases = clusters.map((cluster) => ({ ...common, cluster }));
    return reportOf(await runExperiment('bench', cases));
  },
  pauses: async () => {
    const options = { engine, contentions: [`stop:${log}@all`], durationMs: 60_000, clients: 0 } as const;
    return reportOf(await stress({ ...options, cluster: { nodes: 3, seed: 1 } }));
  },
  course: async () => {
    const cell = (await sizes()).cells[1];
    const election = cell?.elections[0];
    if (cell === undefined || election === undefined) throw new Error('The sample has no election');
    return explanationReport(cell, election);
  },
};

/** Every kind of chart. */
export const chartKinds: readonly Kind[] = Object.keys(sources) as readonly Kind[];

/** Returns a report whose only block is a chart of this kind. */
export async function reportWith(kind: Kind): Promise<Report> {
  const report = await sources[kind]();
  const chart = unfolded(report.blocks).find(({ type }) => type === kind);
  if (chart === undefined) throw new Error(`The sample has no chart of the kind ${kind}`);
  return { ...report, blocks: [chart] };
}
