/** The benchmark commands. Each runs an experiment from `src/lab` and reports its result in the same way. */
import { accessSync, constants, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { contentions } from '../contention/contentions.js';
import { ElectorateError, messageOf } from '../base/errors.js';
import { tmpdirVariable } from '../base/files.js';
import { ablate } from '../lab/experiments/ablate.js';
import { adviseOptionTable, adviseTimeouts } from '../lab/experiments/advise.js';
import { cellOptionTable } from '../lab/run/cell.js';
import { runExperiment, type ExperimentRun } from '../lab/run/experiment.js';
import { faultNames, faults } from '../lab/faults/faults.js';
import { figure16OptionTable, measureFigure16 } from '../lab/experiments/figure-16.js';
import { longLinksOptionTable, measureDynatune, measureWideArea } from '../lab/experiments/long-links.js';
import { textOf } from '../lab/result/long-result.js';
import type { Result } from '../lab/result/result.js';
import { stress, stressOptionTable } from '../lab/experiments/stress.js';
import { inMs, listed } from '../text/format.js';
import { checkValue, refuseOption, type OptionSpec, type OptionTable } from '../options/option-table.js';
import { clusterOptionTable } from '../options/cluster-options.js';
import { say, type Report } from '../report/blocks.js';
import { renderPage } from '../report/page.js';
import { renderPictures } from '../report/pictures.js';
import { reportOf } from '../report/report.js';
import { describeElection } from '../report/words.js';
import { measureSystems } from '../systems/measure.js';
import { parseCaseFlags } from './case-flags.js';
import type { CommandSpec, Options } from './command.js';
import { reserveStreams } from './destination.js';
import { untilInterrupted } from './exit.js';
import {
  isFile,
  outputTable,
  resolveOutputs,
  writePage,
  writePictures,
  writeResult,
  type OutputFlags,
} from './output.js';
import { showExperiment } from '../live/experiment-page.js';
import { print, repeatHeadline, showProgress } from './terminal.js';

interface Experiment extends Omit<CommandSpec, 'usage' | 'run'> {
  readonly measure: (options: readonly Options[], run: ExperimentRun) => Promise<Result>;
}

const faultGlossary = faultNames.map((name) => [name, faults[name].about] as const);

/** The options of a benchmark case, without the contention options, which belong to `stress`. */
const benchTable = without(cellOptionTable, 'contention', 'recovery');
/** The `bench` options that the command line handles itself and does not pass to the experiment. */
const cliOnlyTable = {
  page: { type: 'switch', flag: '--page', about: 'show the cluster live in a browser during the run' },
  failAbove: {
    type: 'number',
    above: 0,
    defaultText: 'no limit',
    flag: '--fail-above <ms>',
    about: 'exit with 1 if p50 election latency exceeds this',
  },
} as const;
const systemOption: OptionSpec = {
  type: 'custom',
  default: null,
  defaultText: 'electorate, with internal instrumentation',
  flag: '--system <name>',
  about: 'benchmark separate processes as a black box: electorate, etcd, or the path of an adapter module',
};
const cellTable: OptionTable = {
  ...without(benchTable, 'writes', 'valueBytes', 'rate', 'runs', 'durationMs'),
  clients: {
    ...(cellOptionTable['clients'] as OptionSpec),
    defaultText: '0',
    about: 'number of clients writing at a fixed interval during the run',
  },
};

/**
 * Omits `keep`, because a benchmark creates and deletes a temporary folder for each cluster. Use `dataDir` to
 * keep the data.
 */
const clusterTable: OptionTable = {
  cluster: { type: 'group', of: without(clusterOptionTable, 'keep'), about: 'cluster options' },
};

const experiments: Readonly<Record<Result['experiment'], Experiment>> = {
  bench: {
    summary: 'benchmark leader election latency or throughput',
    description:
      'Repeatedly fails the leader of a running cluster, and reports the election latency and its ' +
      'phases. Takes about 30 seconds. Options accept comma-separated lists: --nodes 3,5 benchmarks ' +
      'both sizes, interleaved. With --writes, measures write and read throughput and latency instead; ' +
      'add --fault to include a leader failure.',
    examples: [
      'bench',
      'bench --elections 300 --json elections.json --report report.html',
      'bench --fault hang --nodes 3,5,7',
      'bench --duration 2min --fail-above 200ms',
      'bench --engine simulation --election-timeout 50,150,500',
      'bench --system electorate,etcd --elections 20',
      'bench --writes --clients 1,64,1024',
      'bench --writes --rate 5000 --fault crash',
    ],
    glossary: { 'Faults (what --fault does to the leader)': faultGlossary },
    options: { ...benchTable, system: systemOption, ...cliOnlyTable },
    first: ['--elections', '--fault', '--nodes', '--election-timeout', '--heartbeat', '--writes', '--system'],
    defaultTexts: {
      '--fault': 'crash; none with --writes',
      '--runs': '5',
      '--duration': 'until --elections is reached; 2000 with --writes',
    },
    takesLists: true,
    measure: (cells, run) =>
      cells.some((cell) => 'system' in cell)
        ? measureSystems(
            cells.map((cell) => ({ ...cell, system: String(cell['system']) })),
            run,
          )
        : runExperiment('bench', cells, run),
  },
  stress: {
    summary: 'stress test a cluster under resource contention',
    description:
      'Creates CPU, memory or disk contention, counts false elections (a healthy leader is replaced), ' +
      'and identifies the thread that caused each one. Takes under three minutes.',
    examples: [
      'stress',
      'stress --contention burners:4x,stop:400/2000 --runs 5 --recovery',
      'stress --contention quota:50+burners:2 --fault crash',
    ],
    glossary: {
      'Contention types (combine them with +)': Object.values(contentions).map(
        ({ forms, about }) => [forms.join(', '), about] as const,
      ),
      'Faults (what --fault does to the leader)': faultGlossary.filter(
        ([name]) => faults[name].inject !== null,
      ),
    },
    options: stressOptionTable,
    first: ['--contention', '--duration', '--runs', '--fault', '--election-timeout'],
    measure: ([options], run) => stress(options, run),
  },
  advise: {
    summary: 'recommend timeouts for this machine',
    description:
      'Measures message latency, disk flush time and event loop stalls on this machine, and recommends ' +
      'timeouts. Then crashes leaders to verify the prediction, and exits with 1 if it does not hold. ' +
      'Takes about 90 seconds, or one second if all costs are given as options.',
    examples: ['advise', 'advise --nodes 3', 'advise --round-trip 40 --flush 5 --loop-lag 100 --nodes 7'],
    options: adviseOptionTable,
    measure: ([options], run) => adviseTimeouts(options, run),
  },
  ablate: {
    summary: 'measure the effect of disabling each protocol rule',
    description:
      'Measures election latency with all protocol rules enabled, and with each rule disabled in turn. ' +
      'Then runs each variant through scenarios that target individual rules. Takes about 30 seconds in ' +
      'simulation, or a few minutes on threads.',
    examples: ['ablate', 'ablate --ranked-successors off', 'ablate --engine threads --elections 100'],
    options: cellTable,
    first: ['--elections', '--engine', '--nodes', '--election-timeout'],
    defaultTexts: { '--fault': 'crash', '--engine': 'simulation', '--elections': '1000; 20 on threads' },
    measure: ([options], run) => ablate(options, run),
  },
  'figure-16': {
    summary: 'reproduce figure 16 of the Raft paper (election latency)',
    description:
      "Runs the ten election timeout ranges of figure 16 and compares the results with the paper's " +
      "samples, then repeats the runs with electorate's standard rules. Takes seconds in simulation, or " +
      '30 minutes on threads.',
    examples: ['figure-16', 'figure-16 --ranges 150-300,12-24 --elections 10000 --seed 1'],
    options: figure16OptionTable,
    measure: ([options], run) => measureFigure16(options, run),
  },
  'wide-area': {
    summary: "reproduce the WAN experiment of Ongaro's dissertation",
    description:
      'Crashes leaders over links with 30 to 40 ms latency, with one or two of five servers down, and ' +
      "compares election latency with the dissertation. Then repeats the runs with electorate's " +
      'standard rules. Takes seconds in simulation, or at least ten minutes on threads.',
    examples: ['wide-area', 'wide-area --elections 10000 --seed 1'],
    options: longLinksOptionTable,
    measure: ([options], run) => measureWideArea(options, run),
  },
  dynatune: {
    summary: "compare the adaptive timeout with Dynatune's results",
    description:
      'Crashes leaders over links with 50 ms latency, using first etcd-style fixed timeouts and then ' +
      'the adaptive timeout. Compares the improvement with the one published for Dynatune (2025). Takes ' +
      'seconds in simulation, or a few minutes on threads.',
    examples: ['dynatune', 'dynatune --engine threads'],
    options: longLinksOptionTable,
    measure: ([options], run) => measureDynatune(options, run),
  },
};

const tempFileDefault = 'a temporary file, unless --json or --report is given';

export const measuring: readonly CommandSpec[] = Object.entries(experiments).map(
  ([name, experiment]): CommandSpec => {
    const { options: table, measure, defaultTexts = {} } = experiment;
    return {
      ...experiment,
      usage: name,
      options: { ...table, ...('cluster' in table ? clusterTable : {}), ...outputTable },
      defaultTexts: {
        '--exit-notice': 'off',
        '--json': tempFileDefault,
        '--report': tempFileDefault,
        ...defaultTexts,
      },
      run: (combinations) => {
        const limits = [...new Set(combinations.map(({ failAbove }) => failAbove))];
        if (limits.length > 1)
          refuseOption('failAbove', limits.join(','), 'to be one number, without a comma');
        return runAndReport(name as Result['experiment'], combinations, (run) =>
          measure(combinations.map(withoutOutputs), run),
        );
      },
    };
  },
);

/**
 * Runs an experiment, writes its output files and prints the report. The report goes to stderr if a
 * document goes to stdout.
 *
 * @throws {ElectorateError} `invalidOption` before the run starts, or `resultUnwritable` after all other
 * output has been written.
 * @throws {Interrupted} If a signal ended the run early, after the partial result has been reported.
 */
async function runAndReport(
  name: Result['experiment'],
  combinations: readonly [OutputFlags & Options, ...Options[]],
  measure: (run: ExperimentRun) => Promise<Result>,
): Promise<void> {
  const [flags] = combinations;
  const { json, report: file, svg } = resolveOutputs(withTempFiles(name, flags), `"experiment":"${name}"`);
  const screen = reserveStreams(json, file);
  if (combinations.length > 1)
    process.stderr.write(`Running ${combinations.length} cases: ${listOf(combinations)}\n`);
  const limitMs = flags['failAbove'] === undefined ? Infinity : checkValue('failAbove', cliOnlyTable.failAbove, flags['failAbove']); // prettier-ignore
  if (limitMs < Infinity && flags['writes'] === true)
    refuseOption(
      'failAbove',
      limitMs,
      'to be omitted with `writes`, which measures throughput instead of election latency',
    );
  const signal = untilInterrupted();
  const progress = showProgress(process.stderr);
  if (flags['page'] === true && flags['engine'] === 'simulation')
    refuseOption('page', true, 'to be omitted in a simulation (use `electorate up --page` to watch one)');
  if (flags['page'] === true && 'system' in flags) refuseOption('page', true, 'to be omitted with `system`');
  await using page = flags['page'] === true ? await showExperiment() : null;
  let draft: string | null = null;
  const result = await measure({
    signal,
    onCluster: page?.attach,
    onTurn: ({ cell, share }) =>
      progress.update(share, () =>
        cell.contention === null ? cell.name || 'measuring' : `under ${cell.name}`,
      ),
    onElection: (election, { share }) => progress.update(share, () => describeElection(election)),
    // Save partial results in case the process is killed. Write errors are ignored, because a full disk may
    // have space again by the end.
    onResult: async (partialResult, { cell }) => {
      if (json === null || cell.engine === 'simulation' || !isFile(json)) return;
      const partly = partialResult();
      if (!isEmpty(partly))
        draft = await writeResult(json, partly, signal, () => textOf(partly)).catch(() => draft);
    },
  })
    .finally(progress.stop)
    .catch((error: unknown) => {
      if (draft !== null) screen.write(`Partial JSON result: ${draft}\n`);
      throw error;
    });
  if (isEmpty(result)) signal.throwIfAborted();

  const kept: string[] = [];
  const lost: string[] = [];
  const keep = async (what: string, path: string | null, write: (path: string) => Promise<string | void>) => {
    try {
      if (path === null) return;
      const written = (await write(path)) ?? path;
      if (written !== '-') kept.push(`${what}: ${written}\n`);
    } catch (error) {
      if (!(error instanceof ElectorateError)) throw error;
      lost.push(error.message);
    }
  };
  // Write the JSON first, so that a failure to render the report does not lose the measurement.
  await keep('JSON result', json, (path) => writeResult(path, result, signal, () => textOf(result)));
  if (result.complete && lost.length === 0 && draft !== null && draft !== json)
    rmSync(draft, { force: true });
  let report: Report;
  try {
    report = reportOf(result);
    print(report, screen);
    await keep('SVG charts', svg, async (path) => writePictures(path, await renderPictures(report)));
    await keep('HTML report', file, async (path) => writePage(path, await renderPage(report), signal));
  } finally {
    screen.write(`\n${kept.join('')}`);
  }
  repeatHeadline(report, screen);
  const isSlow = reportSlowCases(result, limitMs, screen);
  if (lost.length > 0) throw new ElectorateError('resultUnwritable', lost.join('. '));
  if (!result.complete) signal.throwIfAborted();
  if (hasFailed(result) || isSlow) process.exitCode = 1;
}

/**
 * Prints the benchmark cases whose p50 election latency exceeds the limit, and returns whether there are any.
 */
function reportSlowCases({ cells }: Result, limitMs: number, screen: NodeJS.WriteStream): boolean {
  const slow = cells.filter(({ summary }) => (summary.electedMs?.p50 ?? 0) > limitMs);
  if (slow.length === 0) return false;
  const names = listed(slow.flatMap(({ cell }) => (cell.name === '' ? [] : [cell.name])));
  const text = `Election latency p50 exceeds the limit of ${inMs(limitMs)}${names === '' ? '' : ` (${names})`}.`;
  print({ title: '', cells: [], blocks: [say(text, 'bad')] }, screen);
  return true;
}

function listOf(combinations: readonly Options[]): string {
  const names = combinations.slice(0, 6).map(({ name }) => name);
  return `${names.join('; ')}${combinations.length > names.length ? `; ${combinations.length - names.length} more` : ''}`;
}

function isEmpty({ cells }: Result): boolean {
  return cells.every(
    ({ elections, runs, throughput }) => elections.length + runs.length + throughput.length === 0,
  );
}

/** Defaults the JSON and HTML outputs to new files in the temporary folder if the user named neither. */
function withTempFiles(name: string, flags: OutputFlags): OutputFlags {
  if (typeof flags.json === 'string' || typeof flags.report === 'string') return flags;
  const stamp = new Date().toISOString().slice(0, 19).replaceAll(':', '-');
  const folder = tmpdir();
  try {
    accessSync(folder, constants.W_OK);
  } catch (error) {
    const why = `Cannot create a file in ${folder} (${messageOf(error)}). Set ${tmpdirVariable} to a writable folder`;
    throw new ElectorateError('dataDirUnusable', why, { cause: error });
  }
  const fresh = join(folder, `electorate-${name}-${stamp}`);
  return { ...flags, json: `${fresh}.json`, report: `${fresh}.html` };
}

/**
 * Returns true if recommended timeouts failed verification, a benchmark elected no leader, a run failed, or a
 * term had two leaders.
 */
function hasFailed({ experiment, advice, cells }: Result): boolean {
  const runs = cells.flatMap((cell) => cell.runs);
  return (
    advice?.holds === false ||
    (experiment === 'bench' &&
      cells.some(({ cell, summary }) => cell.writes === null && summary.electedMs === null)) ||
    runs.some(({ missing, violations }) => missing?.type === 'failed' || violations > 0)
  );
}

function without(table: OptionTable, ...names: readonly string[]): OptionTable {
  return Object.fromEntries(Object.entries(table).filter(([option]) => !names.includes(option)));
}

/** Drops the options that only the command line uses, and parses those that have a notation of their own. */
function withoutOutputs(options: Options): Options {
  const left = Object.entries(options).filter(([name]) => !(name in outputTable || name in cliOnlyTable));
  return parseCaseFlags(Object.fromEntries(left));
}
