/** The benchmark commands. Each runs an experiment from `src/lab` and reports its result in the same way. */
import { ablate } from '../lab/experiments/ablate.js';
import { adviseOptionTable } from '../lab/experiments/advise-options.js';
import { adviseTimeouts } from '../lab/experiments/advise.js';
import { cellOptionTable } from '../lab/run/options/cell-options.js';
import { resolveCells } from '../lab/run/options/cells.js';
import { runResolved } from '../lab/run/experiment.js';
import type { ExperimentRun } from '../lab/run/experiment-run.js';
import { faultNames, faults } from '../lab/model/faults.js';
import { figure16OptionTable, measureFigure16 } from '../lab/experiments/figure-16.js';
import { longLinksOptionTable, measureDynatune, measureWideArea } from '../lab/experiments/long-links.js';
import type { Cell } from '../lab/model/cell.js';
import { runFigures } from '../lab/result/figures/run-figures.js';
import type { Result } from '../lab/result/format/result.js';
import { runStressCells, stressCells, stressOptionTable } from '../lab/experiments/stress.js';
import { optionsOf, parseLimits } from '../lab/verdict/limits.js';
import type { OptionSpec, OptionTable } from '../base/options/option-table.js';
import { clusterOptionTable } from '../base/options/cluster-options.js';
import { measureSystems } from '../lab/systems/measure.js';
import { namesSystem, stressSystems } from '../lab/systems/stress/stress.js';
import { benchCases } from './bench-cases.js';
import { parseCaseFlags } from './case-flags.js';
import type { CommandSpec, Options } from './command.js';
import { limitsOption } from './limits-flag.js';
import { csvOption, outputTable, type OutputFlags } from './output/flags.js';
import { ruleOption } from './rule-flag.js';
import { runAndReport } from './run-experiment.js';
import { announceSkippedLoads } from './skipped-loads.js';
import { refuseUnconfirmable } from './unconfirmable-limits.js';
import { withSystemHooks } from './system-hooks.js';
import { PauseFileReader } from '../lab/pause-file/read.js';
import { kinds } from '../lab/load/kinds.js';

interface Experiment extends Omit<CommandSpec, 'usage' | 'run'> {
  readonly measure: (
    options: readonly Options[],
    run: ExperimentRun,
    flags: OutputFlags & Options,
  ) => Promise<Result>;
}

const faultGlossary = faultNames.map((name) => [name, faults[name].about] as const);

/** The options of a benchmark case, without the contention options. */
const benchTable = without(cellOptionTable, 'contention', 'recovery');
const contentionGlossary = {
  'Contention types (+ combines them; ~80 is a random time with a mean of 80 ms)': [
    ...Object.values(kinds).map(({ forms, about }) => [forms.join(', '), about] as const),
    [
      'hog:pauses.csv@all',
      'in a simulation, hog, stop and disk replay a file that has the start (s or ISO 8601) and the length (ms) of each pause',
    ] as const,
  ],
};
const pageOption: OptionSpec = {
  type: 'switch',
  flag: '--page',
  about: 'show the cluster live in a browser during the run',
};
/** The options that the command line handles itself and does not pass to the experiment. */
const cliOnly = new Set(['page', 'failAbove', 'csv', ...Object.keys(outputTable)]);
const systemOption: OptionSpec = {
  type: 'custom',
  default: null,
  defaultText: 'internal instrumentation',
  flag: '--system <name>',
  about: 'measure processes as a black box: electorate, etcd or an adapter module',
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
    description:
      'Repeatedly fails the leader of a warmed-up cluster, and reports the election latency and its phases. ' +
      "The default rules are not the paper's Raft, which is --design vanilla. " +
      'Options accept lists: --nodes 3,5 interleaves both sizes.',
    examples: [
      'bench',
      'bench --engine simulation --contention hog:~80/~1000@all',
      'bench --contention none,burners:4x --elections 20 --svg charts',
      '# Default times of etcd, Consul and SOFAJRaft (--engine simulation is faster)',
      'bench --design etcd --election-timeout 1000 --heartbeat 100',
      'bench --design hashicorp --election-timeout 5000 --heartbeat 70',
      'bench --design sofajraft --election-timeout 1000',
      '# More examples',
      'bench --elections 300 --fail-above p99=200ms',
      'bench --fault hang --duration 2min --json elections.json',
      'bench --nodes 3,5,7 --csv elections.csv --report report.html',
      'bench --engine simulation --design standard,vanilla,etcd',
      'bench --rule pre-vote=off,on --link-delay 10',
      'bench --system electorate,etcd --elections 20',
      'bench --writes --clients 1,64,1024',
      'bench --writes --contention none,burners:4x --runs 3',
      'bench --writes --rate 5000 --fault crash',
    ],
    shortExamples: 7,
    glossary: { 'Faults (what --fault does to the leader)': faultGlossary, ...contentionGlossary },
    options: {
      ...benchTable,
      runs: {
        ...(cellOptionTable['runs'] as OptionSpec),
        about: 'with writes: number of runs, each on a new cluster',
      },
      contention: {
        type: 'custom',
        default: null,
        flag: '--contention <load>',
        about: 'CPU, memory or disk load to measure under, e.g. none,burners:4x',
      },
      rule: ruleOption,
      system: systemOption,
      page: pageOption,
      failAbove: limitsOption('200ms (p50), p99=1s or campaign=10ms'),
      csv: csvOption,
    },
    first:
      '--elections --fault --nodes --design --election-timeout --contention --engine --duration --seed --link-delay --writes --clients --system --fail-above --json --csv --report --svg'.split(
        ' ',
      ),
    defaultTexts: {
      '--fault': 'crash; none with --writes',
      '--runs': '5',
      '--duration': 'until --elections is reached; 2000 with --writes',
    },
    takesLists: true,
    measure: measureBench,
  },
  stress: {
    description:
      'Creates CPU, memory or disk contention, counts false elections (a healthy leader is replaced), ' +
      'and identifies the thread that caused each one. Takes under three minutes. Options accept comma-separated lists, such as --election-timeout 50,150. ' +
      'With a selector such as @all, @current-leader or @n1, the loads quota, burners, stop and disk hit each node separately.',
    examples: [
      'stress',
      'stress --contention quota:10@all --election-timeout 50,300',
      'stress --engine simulation --contention hog:~80/~1000@all',
      'stress --contention stop:90/100@current-leader',
      'stress --engine simulation --contention stop:6s/~1h@all',
      'stress --engine simulation --contention stop:gc.log@current-leader',
      'stress --engine simulation --contention hog:300/4000@current-leader --link-delay uniform:10:30 --link-loss 1%',
      'stress --system electorate,etcd --contention quota:100m@all',
      'stress --contention disk:50@leader --rule slowLeaderHandover=off,on',
      'stress --contention burners:4x --fail-above false-elections=0',
      'stress --contention burners:4x,stop:400/2000 --runs 5 --recovery',
      'stress --contention quota:50+burners:2 --fault crash',
    ],
    shortExamples: 4,
    glossary: {
      ...contentionGlossary,
      'Faults (what --fault does to the leader)': faultGlossary.filter(([name]) => !faults[name].bringsNodes),
    },
    legend: runFigures.flatMap(({ table }) => table?.meaning ?? []),
    options: {
      ...stressOptionTable,
      rule: ruleOption,
      name: cellOptionTable['name'] as OptionSpec,
      failAbove: limitsOption('false-elections=0,write-p99=500ms'),
      csv: csvOption,
    },
    takesLists: true,
    first:
      '--contention --engine --duration --seed --runs --fault --nodes --design --election-timeout --clients --system --fail-above --json --csv --report'.split(
        ' ',
      ),
    refusedFlags: Object.fromEntries(
      ['--elections', '--writes', '--rate', '--value-bytes', '--page'].map((flag) => [flag, 'bench']),
    ),
    measure: measureStress,
  },
  advise: {
    description:
      'Measures message latency, disk flush time and event loop stalls on this machine, and recommends ' +
      'timeouts. Then crashes leaders to verify the prediction, and exits with 1 if it does not hold. ' +
      'Takes about 90 seconds, or one second if all costs are given as options.',
    examples: ['advise', 'advise --nodes 3', 'advise --round-trip 40 --flush 5 --loop-lag 100 --nodes 7'],
    options: adviseOptionTable,
    measure: ([options], run) => adviseTimeouts(options, run),
  },
  ablate: {
    description:
      'Measures election latency with all protocol rules enabled, and with each rule disabled in turn. ' +
      'Then runs each variant through scenarios that target individual rules. Takes about 30 seconds in ' +
      'simulation, or a few minutes on threads.',
    examples: ['ablate', 'ablate --ranked-successors off', 'ablate --engine threads --elections 100'],
    options: cellTable,
    first: ['--elections', '--engine', '--nodes', '--election-timeout'],
    defaultTexts: {
      '--fault': 'crash',
      '--engine': 'simulation',
      '--elections': '1000; 20 on threads',
      '--election-jitter': '20, unless the design sets it',
      '--link-delay': 'lognormal:0.3:0.5; none on threads',
      '--store-delay': 'lognormal:0.6:0.5; none on threads',
    },
    measure: ([options], run) => ablate(options, run),
  },
  'figure-16': {
    description:
      "Runs the ten election timeout ranges of figure 16 and compares the results with the paper's " +
      "samples, then repeats the runs with electorate's standard rules. Takes seconds in simulation, or " +
      '30 minutes on threads.',
    examples: ['figure-16', 'figure-16 --ranges 150-300,12-24 --elections 10000 --seed 1'],
    options: { ...figure16OptionTable, csv: csvOption },
    measure: ([options], run) => measureFigure16(options, run),
  },
  'wide-area': {
    description:
      'Crashes leaders over links with 30 to 40 ms latency, with one or two of five servers down, and ' +
      "compares election latency with the dissertation. Then repeats the runs with electorate's " +
      'standard rules. Takes seconds in simulation, or at least ten minutes on threads.',
    examples: ['wide-area', 'wide-area --elections 10000 --seed 1'],
    options: longLinksOptionTable,
    measure: ([options], run) => measureWideArea(options, run),
  },
  dynatune: {
    description:
      'Crashes leaders over links with 50 ms latency, using first etcd-style fixed timeouts and then ' +
      'the adaptive timeout. Compares the improvement with the one published for Dynatune (2025). Takes ' +
      'seconds in simulation, or a few minutes on threads.',
    examples: ['dynatune', 'dynatune --engine threads'],
    options: longLinksOptionTable,
    measure: ([options], run) => measureDynatune(options, run),
  },
};

export const measuring: readonly CommandSpec[] = Object.entries(experiments).map(
  ([name, experiment]): CommandSpec => {
    const { options: table, measure, defaultTexts = {} } = experiment;
    return {
      ...experiment,
      usage: name,
      cumulative: ['--fail-above', '--rule'],
      options: { ...table, ...('cluster' in table ? clusterTable : {}), ...outputTable },
      defaultTexts: {
        '--exit-notice': 'off',
        '--json': 'a temporary file, unless --report is given',
        '--report': 'a temporary file, unless --json is given',
        ...defaultTexts,
      },
      run: (combinations) =>
        runAndReport(name as Result['experiment'], combinations, (run) =>
          measure(combinations.map(withoutOutputs), run, combinations[0]),
        ),
    };
  },
);

async function measureBench(given: readonly Options[], run: ExperimentRun, flags: Options): Promise<Result> {
  const cases = benchCases(given);
  const announce = (cells: readonly Cell[]): Promise<unknown> => announceSkippedLoads(cells, run.signal);
  if (cases.some((each) => 'system' in each))
    return await withSystemHooks(cases, (hooks) =>
      measureSystems(
        cases.map((each) => ({ ...each, system: String(each['system']) })),
        run,
        (cells) => announce(checkedAgainstLimits('bench', flags, cells)),
        hooks,
      ),
    );
  const cells = checkedAgainstLimits('bench', flags, resolveCells(cases));
  await announce(cells);
  return await runResolved('bench', cases, cells, run);
}

async function measureStress(
  cases: readonly Options[],
  run: ExperimentRun,
  flags: OutputFlags & Options,
): Promise<Result> {
  const { json, csv } = flags;
  // Programs that read the result, such as `compare`, rely on the controls.
  const wantsControls =
    json !== undefined ||
    csv !== undefined ||
    cases.some((each) => [each['contentions']].flat().includes('none'));
  const select = async (resolved: Cell[]): Promise<Cell[]> =>
    worthRunning(
      checkedAgainstLimits('stress', flags, resolved),
      await announceSkippedLoads(resolved, run.signal),
      wantsControls,
    );
  if (namesSystem(cases))
    return await withSystemHooks(cases, (hooks) => stressSystems(cases, run, select, hooks));
  const reader = new PauseFileReader();
  const cells = stressCells(cases, reader);
  const resolved = checkedAgainstLimits('stress', flags, resolveCells(cells, 'stress', reader));
  const skipped = await announceSkippedLoads(resolved, run.signal);
  return await runStressCells(cases, worthRunning(cells, skipped, wantsControls), run, reader);
}

/**
 * Returns the cases if they measure every figure that has a limit, and can have enough samples of it.
 * @throws {ElectorateError} `invalidOption`
 */
function checkedAgainstLimits(command: string, flags: Options, cells: Cell[]): Cell[] {
  const { limits } = parseLimits((flags['failAbove'] ?? []) as string[], command, cells.map(optionsOf));
  refuseUnconfirmable(cells, limits, 'clients' in flags || 'clientIntervalMs' in flags);
  return cells;
}

/** If all loads will be skipped, nobody has to wait for their controls. */
function worthRunning<C extends { readonly contention?: string | null | undefined }>(
  cells: C[],
  skipped: readonly string[],
  wantsControls: boolean,
): C[] {
  const loaded = cells.filter(({ contention }) => contention !== 'none');
  const isAllSkipped =
    skipped.length > 0 && loaded.every(({ contention }) => skipped.includes(contention ?? 'none'));
  return isAllSkipped && !wantsControls ? loaded : cells;
}

function without(table: OptionTable, ...names: readonly string[]): OptionTable {
  return Object.fromEntries(Object.entries(table).filter(([option]) => !names.includes(option)));
}

/** Drops the options that only the command line uses, and parses those that have a notation of their own. */
function withoutOutputs(options: Options): Options {
  const left = Object.entries(options).filter(([name]) => !cliOnly.has(name));
  return parseCaseFlags(Object.fromEntries(left));
}
