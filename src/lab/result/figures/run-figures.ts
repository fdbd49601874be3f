/**
 * The table of the figures of a contention run. The reader, the report's table, the CSV, `--fail-above` and `compare`
 * all derive from it. CONTRIBUTING.md has the recipe for a new figure. No side effects.
 */
import { cpuPercentOf, failedWritesOf, throttledPercentOf } from './system-figures.js';
import { losses } from '../../model/losses.js';
import type { Election } from '../format/election.js';
import { falseElectionsOf, unforcedElections } from './false-elections.js';
import { latenciesOf } from './latency.js';
import type { Quality } from './quality.js';
import type { CellResult } from '../format/result.js';
import type { Run } from '../format/run.js';
import { median } from '../statistics/statistics.js';

/** The names under which `compare` returns the figures of a contention run. */
export type ComparedRunFigure =
  | 'needless'
  | 'interruptions'
  | 'polledInterruptions'
  | 'writeP50'
  | 'writeP99'
  | 'writeMax'
  | 'unserved'
  | 'longestWait'
  | 'failedWrites'
  | 'nearMisses'
  | 'heartbeatGap'
  | 'leaderless'
  | 'cpu'
  | 'throttled';

/** One run with its own elections, in the form of a case. */
interface Sample extends Pick<CellResult, 'cell' | 'elections' | 'throughput' | 'stability'> {
  readonly runs: readonly [Run];
}

/** The paths of the numbers in a record, such as `clients.latency.p50Ms`. */
type NumberPath<T> = {
  [K in keyof T & string]-?: NonNullable<T[K]> extends number
    ? K
    : NonNullable<T[K]> extends readonly unknown[] | string | boolean
      ? never
      : `${K}.${NumberPath<NonNullable<T[K]>>}`;
}[keyof T & string];

export interface RunFigure {
  /** The column in a CSV. */
  readonly column: string;
  /** The field of a run that stores the figure, which the reader validates, or a function that derives it. */
  readonly source: NumberPath<Run> | ((sample: Sample) => number | null | undefined);
  /** How the runs of a case combine: they add up, the worst counts, or each counts by its duration. */
  readonly overRuns: 'sum' | 'max' | 'mean';
  /** Set if only some cases have it: those of the instrumented cluster, of an external system, or with a recovery. */
  readonly only?: 'cluster' | 'system' | 'recovery';
  /** The head of its column in the report, with the unit, and its entry in the glossary. */
  readonly table: { readonly head: string; readonly meaning?: string } | null;
  /** Its name in `--fail-above` and in a sentence. The limit is in ms. */
  readonly limit: {
    readonly word: string;
    readonly subject: string;
    /** Set for a percentile of the writes: the share of them that must have been acknowledged. */
    readonly writeShare?: number;
  } | null;
  readonly compared: {
    readonly figure: ComparedRunFigure;
    /** A unit follows after a comma. That of a rate of events is up to the report. */
    readonly label: string;
    /** What a worse value costs, which also says whether lower is better. With null, it decides nothing. */
    readonly decides: Quality | null;
    /** Runs can differ in length, so a count of events and a total time are compared per minute. */
    readonly perMinute?: 'events' | 'time';
    /** Converts the value of a run, or returns null if that run's value is not comparable. */
    readonly adjust?: (value: number, sample: Sample) => number | null;
  } | null;
}

const onlyInCsv = { table: null, limit: null, compared: null } as const;

function writeLatency(
  statistic: string,
  writeShare: number,
  figure: ComparedRunFigure,
  source: RunFigure['source'],
  meaning?: string,
): RunFigure {
  return {
    column: `${figure}Ms`,
    source,
    overRuns: 'max',
    table: { head: `write ${statistic}, ms`, ...(meaning !== undefined && { meaning }) },
    limit: { word: `write-${statistic}`, subject: `Write latency ${statistic}`, writeShare },
    compared: { figure, label: `write latency ${statistic}, ms`, decides: 'writing' },
  };
}

/** The figures, in the order of the report's columns. */
export const runFigures: readonly RunFigure[] = [
  {
    column: 'falseElections',
    source: (sample) => falseElectionsOf(sample).count,
    overRuns: 'sum',
    only: 'cluster',
    table: { head: 'false elections', meaning: 'False election: an election with no fault injected.' },
    limit: null,
    compared: {
      figure: 'needless',
      label: 'false elections',
      decides: 'stability',
      perMinute: 'events',
    },
  },
  {
    column: 'recoveryFalseElections',
    source: (sample) => falseElectionsOf(sample).inRecovery,
    overRuns: 'sum',
    only: 'recovery',
    table: { head: 'in recovery', meaning: 'In recovery: the false elections after the load had ended.' },
    limit: null,
    compared: null,
  },
  {
    column: 'interruptions',
    source: 'system.interruptions.count',
    overRuns: 'sum',
    only: 'system',
    table: { head: 'interruptions', meaning: 'Interruption: leadership was lost with no fault injected.' },
    limit: null,
    compared: {
      figure: 'interruptions',
      label: 'interruptions',
      decides: 'stability',
      perMinute: 'events',
    },
  },
  writeLatency('p50', 0.5, 'writeP50', 'clients.latency.p50Ms'),
  writeLatency(
    'p99',
    0.99,
    'writeP99',
    'clients.latency.p99Ms',
    'Write: the latency from when a write was due, in the worst run; a failed write counts as its deadline or more.',
  ),
  writeLatency('max', 1, 'writeMax', 'clients.latency.maxMs'),
  {
    column: 'outageMs',
    source: 'clients.outageMs',
    overRuns: 'sum',
    table: null,
    limit: null,
    compared: {
      figure: 'unserved',
      label: 'client outage, ms per minute',
      decides: 'availability',
      perMinute: 'time',
    },
  },
  {
    column: 'longestWaitMs',
    source: 'clients.longestWaitMs',
    overRuns: 'max',
    table: { head: 'max client wait, ms', meaning: 'Wait: writes were due and none was acknowledged.' },
    limit: { word: 'client-wait', subject: 'The longest client wait' },
    compared: {
      figure: 'longestWait',
      label: 'longest client wait, ms',
      decides: 'availability',
    },
  },
  { column: 'writesSent', source: 'clients.sent', overRuns: 'sum', ...onlyInCsv },
  {
    column: 'writesAcknowledged',
    source: 'clients.acknowledged',
    overRuns: 'sum',
    table: { head: 'acked', meaning: 'Acked: the writes that were acknowledged.' },
    limit: null,
    compared: null,
  },
  {
    column: 'writesFailed',
    source: ({ runs }) => failedWritesOf(runs),
    overRuns: 'sum',
    only: 'system',
    table: { head: 'failed writes' },
    limit: null,
    compared: {
      figure: 'failedWrites',
      label: 'failed writes, %',
      decides: 'failing',
      adjust: (failed, { runs: [{ clients }] }) => (clients?.sent ? (100 * failed) / clients.sent : null),
    },
  },
  {
    column: 'saved',
    // A simulation keeps no single elections.
    source: (sample) => (sample.stability === undefined ? unforcedElections(sample).averted.length : null),
    overRuns: 'sum',
    only: 'cluster',
    table: {
      head: 'averted by pre-vote',
      meaning: 'Averted by pre-vote: a follower timed out, but its pre-vote failed.',
    },
    limit: null,
    compared: null,
  },
  {
    column: 'handovers',
    source: 'handovers',
    overRuns: 'sum',
    only: 'cluster',
    table: { head: 'handovers', meaning: 'Handover: the leader transferred leadership of its own accord.' },
    limit: null,
    compared: null,
  },
  {
    column: 'nearMisses',
    source: 'nearMisses',
    overRuns: 'sum',
    only: 'cluster',
    table: {
      head: 'near misses',
      meaning: 'Near miss: a heartbeat arrived in time, but after 80 % or more of the election timeout.',
    },
    limit: null,
    compared: { figure: 'nearMisses', label: 'near misses', decides: null, perMinute: 'events' },
  },
  {
    column: 'longestGapShare',
    source: 'heartbeatGaps.max',
    overRuns: 'max',
    only: 'cluster',
    table: {
      head: 'max gap, %',
      meaning:
        'Gap: how long a follower ran without hearing from the leader, in % of the timeout. A timeout need not cause an election.',
    },
    limit: null,
    compared: {
      figure: 'heartbeatGap',
      label: 'max heartbeat gap, % of timeout',
      decides: null,
      adjust: (share) => 100 * share,
    },
  },
  {
    column: 'withoutLeaderMs',
    source: 'withoutLeaderMs',
    overRuns: 'sum',
    only: 'cluster',
    table: {
      head: 'no leader, ms',
      meaning: 'No leader: total time in which no leader could reach a quorum.',
    },
    limit: null,
    compared: {
      figure: 'leaderless',
      label: 'leaderless time, ms per minute',
      decides: 'stability',
      perMinute: 'time',
      // A stored run without `handovers` leaves out the time until a silent leader was suspected.
      adjust: (ms, { runs: [{ handovers }], elections }) =>
        handovers === undefined && elections.some(hadSilentLeader) ? null : ms,
    },
  },
  {
    column: 'cpuPercent',
    source: ({ runs }) => cpuPercentOf(runs),
    overRuns: 'mean',
    only: 'system',
    table: { head: 'CPU, %', meaning: 'CPU: all members together, in % of one CPU.' },
    limit: null,
    compared: { figure: 'cpu', label: 'CPU use, % of one CPU', decides: null },
  },
  {
    column: 'throttledPercent',
    source: ({ runs }) => throttledPercentOf(runs),
    overRuns: 'mean',
    only: 'system',
    table: { head: 'throttled time, %', meaning: 'Throttled: the worst member had used up its own quota.' },
    limit: null,
    compared: { figure: 'throttled', label: 'throttled time, %', decides: null },
  },
  { column: 'measuredMs', source: 'durationMs', overRuns: 'sum', ...onlyInCsv },
  {
    column: 'falseElectionsPerMinute',
    source: (sample) => (60_000 * falseElectionsOf(sample).count) / sample.runs[0].durationMs,
    overRuns: 'mean',
    only: 'cluster',
    ...onlyInCsv,
  },
  {
    column: 'longestStallMs',
    source: ({ runs: [{ longestStall }], stability }) =>
      stability === undefined ? (longestStall?.ms ?? 0) : null,
    overRuns: 'max',
    only: 'cluster',
    ...onlyInCsv,
  },
  { column: 'faults', source: (sample) => latenciesOf(sample).length, overRuns: 'sum', ...onlyInCsv },
  {
    column: 'unelected',
    source: (sample) => latenciesOf(sample).filter((ms) => ms === Infinity).length,
    overRuns: 'sum',
    ...onlyInCsv,
  },
  {
    column: 'electedP50Ms',
    source: (sample) => (latenciesOf(sample).length === 0 ? null : median(latenciesOf(sample))),
    overRuns: 'max',
    ...onlyInCsv,
  },
  { column: 'violations', source: 'violations', overRuns: 'sum', only: 'cluster', ...onlyInCsv },
  { column: 'startMs', source: 'system.startMs', overRuns: 'max', only: 'system', ...onlyInCsv },
  {
    column: 'failedAttempts',
    source: 'clients.failedAttempts',
    overRuns: 'sum',
    only: 'system',
    ...onlyInCsv,
  },
  {
    column: 'clientLateP99Ms',
    source: 'clients.lateness.p99Ms',
    overRuns: 'max',
    only: 'system',
    ...onlyInCsv,
  },
];

function hadSilentLeader({ fault }: Election): boolean {
  return fault === null || ['silent', 'heard'].includes(losses[fault].leader);
}

/** Whether a case measures this figure. */
export function appliesTo({ only }: RunFigure, { cell }: Pick<CellResult, 'cell'>): boolean {
  if (only === 'recovery') return cell.recovery;
  return only === undefined || only === (cell.system === undefined ? 'cluster' : 'system');
}

/** Returns each run of a case with its own elections. */
export function samplesOf({ cell, runs, elections, stability }: CellResult): Sample[] {
  const own = new Map(runs.map(({ run }): [number, Election[]] => [run, []]));
  for (const election of elections) own.get(election.run)?.push(election);
  return runs.map((run) => ({
    cell,
    runs: [run],
    elections: own.get(run.run) ?? [],
    throughput: [],
    stability,
  }));
}

/** Returns the figure of one run, or null if the run lacks it. */
export function valueInRun({ source }: RunFigure, sample: Sample): number | null {
  const [run] = sample.runs;
  // A run without measurements holds zeros, which would pass for a stable cluster.
  if (run.missing !== null) return null;
  const value =
    typeof source === 'function'
      ? source(sample)
      : source.split('.').reduce<unknown>((part, name) => (part as Record<string, unknown>)?.[name], run);
  return typeof value === 'number' && !Number.isNaN(value) ? value : null;
}

/** Returns the figure of a case over the runs that have it, or null if none has. */
export function valueInCase(figure: RunFigure, measured: CellResult): number | null {
  const known = samplesOf(measured).flatMap((sample) => {
    const value = valueInRun(figure, sample);
    return value === null ? [] : { value, ms: sample.runs[0].durationMs };
  });
  if (known.length === 0) return null;
  if (figure.overRuns === 'max') return Math.max(...known.map(({ value }) => value));
  const totalMs = known.reduce((sum, { ms }) => sum + ms, 0);
  return known.reduce(
    (sum, { value, ms }) => sum + value * (figure.overRuns === 'sum' ? 1 : ms / totalMs),
    0,
  );
}
