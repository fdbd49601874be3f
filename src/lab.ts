/**
 * `electorate/lab` benchmarks leader election latency and throughput. It is a separate entry point, so that
 * `electorate` does not load it.
 *
 * An experiment is a list of cases. A case is a cluster, a fault and a workload; the names of fields and
 * types call it `cell`. {@link runExperiment} measures the cases and returns a {@link Result}, which is also
 * the format of the `--json` files of the command line.
 *
 * ```js
 * import { runExperiment } from 'electorate/lab';
 *
 * const cases = [{ name: 'short', cluster: { electionTimeoutMs: 50 } }, { name: 'long' }];
 * const result = await runExperiment('bench', cases, { onElection: ({ electedMs }) => console.log(electedMs) });
 * for (const { cell, summary } of result.cells) console.log(cell.name, summary.electedMs?.p50);
 * ```
 */
import { checked } from './base/options/arguments.js';
import * as burners from './lab/contention/burners.js';
import * as recording from './report/live/record.js';
import * as comparison from './lab/comparison/compare.js';
import * as explanation from './lab/analysis/explain.js';
import * as ablation from './lab/experiments/ablate.js';
import * as advice from './lab/experiments/advise.js';
import * as figure16 from './lab/experiments/figure-16.js';
import * as longLinks from './lab/experiments/long-links.js';
import * as stressTest from './lab/experiments/stress.js';
import * as results from './lab/result/files/read.js';
import * as experiment from './lab/run/experiment.js';
import { warningOfFailures } from './lab/run/failure-warnings.js';
import * as output from './report/output/write-report.js';
import * as verdict from './lab/verdict/check-result.js';
import { withRecomputedVerdict } from './lab/verdict/read-verdict.js';
import { namesSystem, stressSystems } from './lab/systems/stress/stress.js';

export type { ReportOptions } from './report/output/report-options.js';
export type { Recording } from './report/live/record.js';
export type { RecordedElection } from './lab/analysis/election-history.js';
export type { Election } from './lab/result/format/election.js';
export type { CellResult, Result } from './lab/result/format/result.js';
export type { CellOptions } from './lab/run/options/cell-options.js';
export type { ExperimentRun } from './lab/run/experiment-run.js';
export type { Verdict } from './lab/verdict/check-result.js';
export type { Finding } from './lab/verdict/findings.js';

// The arguments are checked here, because these functions also call each other.
const run = ['onTurn', 'onElection', 'onProgress', 'onCluster', 'onResult', 'signal'];
const preset = { parameters: ['options', run] };

export const burn: typeof burners.burn = checked('burn', { parameters: ['threads'] }, burners.burn);
export const writeReport: typeof output.writeReport = checked(
  'writeReport',
  {
    parameters: ['result', ['html', 'svg', 'csv', 'json', 'force']],
    hints: { report: 'use `html` for the page' },
  },
  output.writeReport,
);
export const record: typeof recording.record = checked(
  'record',
  { parameters: ['cluster'], isSynchronous: true },
  recording.record,
);
export const checkResult: typeof verdict.checkResult = checked(
  'checkResult',
  { parameters: ['result', 'limits'], isSynchronous: true },
  verdict.checkResult,
);
export const compare: typeof comparison.compare = checked(
  'compare',
  { parameters: ['a', 'b', 'maxRegression'], isSynchronous: true },
  comparison.compare,
);
export const compareTurns: typeof comparison.compareTurns = checked(
  'compareTurns',
  { parameters: ['a', 'b', 'maxRegression'], isSynchronous: true },
  comparison.compareTurns,
);
export const explain: typeof explanation.explain = checked(
  'explain',
  { parameters: ['election', 'cellResult'], isSynchronous: true },
  explanation.explain,
);
export const ablate: typeof ablation.ablate = checked('ablate', preset, warningOfFailures(ablation.ablate));
export const adviseTimeouts: typeof advice.adviseTimeouts = checked(
  'adviseTimeouts',
  preset,
  warningOfFailures(advice.adviseTimeouts),
);
export const measureFigure16: typeof figure16.measureFigure16 = checked(
  'measureFigure16',
  preset,
  warningOfFailures(figure16.measureFigure16),
);
export const measureDynatune: typeof longLinks.measureDynatune = checked(
  'measureDynatune',
  preset,
  warningOfFailures(longLinks.measureDynatune),
);
export const measureWideArea: typeof longLinks.measureWideArea = checked(
  'measureWideArea',
  preset,
  warningOfFailures(longLinks.measureWideArea),
);
export const stress: typeof stressTest.stress = checked(
  'stress',
  // The name `options` would rule out a list of variants.
  { parameters: ['optionsOrVariants', run] },
  warningOfFailures((options = {}, callbacks = {}) =>
    namesSystem(options) ? stressSystems(options, callbacks) : stressTest.stress(options, callbacks),
  ),
);
export const readResult: typeof results.readResult = checked(
  'readResult',
  { parameters: ['file'] },
  async (file) => withRecomputedVerdict(await results.readResult(file), String(file)),
);
export const runExperiment: typeof experiment.runExperiment = checked(
  'runExperiment',
  { parameters: ['experiment', 'cells', run] },
  warningOfFailures(experiment.runExperiment),
);
