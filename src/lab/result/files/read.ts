/**
 * Reads result files. Every field that is used in a computation is validated here once, and trusted
 * afterwards. The results of every release must open, so a field is optional if any release did not record it.
 */
import { stat } from 'node:fs/promises';
import { messageOf } from '../../../base/errors.js';
import type { JsonValue } from '../../../base/json-value.js';
import { checkOption } from '../../../base/options/option-table.js';
import { absolutePath } from '../../../base/options/paths.js';
import type { NodeId, Term } from '../../../raft/brands.js';
import type { RoundLossReason } from '../../../raft/events.js';
import type { RefusalReason } from '../../../raft/messages.js';
import { isRecord } from '../../../base/guards.js';
import { blameCauses, phaseNames, toMicrosecond, type Election, type Timeline } from '../format/election.js';
import { optionalFields } from '../figures/election-figures.js';
import { faultNames } from '../../model/faults.js';
import { readLines } from './long-result.js';
import type { Cell } from '../../model/cell.js';
import { runFigures } from '../figures/run-figures.js';
import type { Run, RunLoad, SystemRun } from '../format/run.js';
import type { Calls, CellResult, Costs, MemberExit, Result } from '../format/result.js';
import {
  boolean,
  listOf,
  maybe,
  multiline,
  nested,
  number,
  object,
  oneOf,
  orNull,
  parseJson,
  partly,
  readAs,
  readText,
  string,
  unreadable,
  withDefault,
  type Shape,
} from './shape.js';
import type { Summary } from '../statistics/statistics.js';
import { unfitClauses } from '../../../base/text/unfitness.js';
import type { Trouble } from '../format/trouble.js';

/** A larger file may not fit in a string, and is read line by line. */
const maxTextBytes = 2 ** 28;

/**
 * Reads and validates a result file, as written by `--json` or by `JSON.stringify(result)`.
 *
 * @param file The path of the file, or `-` for stdin.
 * @throws {ElectorateError} `resultUnreadable` if the file cannot be read or is not a valid result. The
 * message names the file and the invalid field.
 * @example
 * ```js
 * import { readResult } from 'electorate/lab';
 *
 * const { cells } = await readResult('result.json');
 * console.log(cells[0].summary.electedMs.p50);
 * ```
 */
export async function readResult(file: string): Promise<Result> {
  const isPath = typeof file === 'string' || (file as unknown) instanceof URL;
  checkOption('file', file, isPath, 'to be a path');
  const path = absolutePath(file);
  const { size } = await stat(path).catch(() => ({ size: 0 }));
  return size < maxTextBytes
    ? parseResult(await readText(file, path), file === '-' ? 'stdin' : file)
    : validateResult(await readLines(path).catch((error: unknown) => refuseLong(file, error)), file);
}

function refuseLong(file: string, cause: unknown): never {
  if (!(cause instanceof SyntaxError))
    throw unreadable(file, `Cannot read ${file}: ${messageOf(cause)}`, cause);
  const why = `${file} is too large to parse, and is not in the line-by-line layout that electorate writes, or is truncated. Use the file as electorate wrote it`;
  throw unreadable(file, why, cause);
}

/**
 * Parses and validates a result. An election may omit all fields that have a default, and needs only its
 * `phases`.
 * @param source The name of the input in error messages.
 * @throws {ElectorateError} `resultUnreadable`
 */
export function parseResult(text: string, source: string): Result {
  return validateResult(parseJson(text, source), source);
}

function validateResult(value: unknown, source: string): Result {
  if (!isRecord(value) || typeof value['schema'] !== 'string') {
    throw unreadable(source, `${source} is not an electorate result`);
  }
  const schema = string(value['schema']);
  if (schema !== 'electorate/1') throw unreadable(source, `${source} ${otherKind(schema)}`);
  // A stored verdict is never trusted: it follows from the cases.
  const { verdict: _, ...measurements } = value;
  return readAs(result, measurements, source);
}

function otherKind(schema: string): string {
  if (schema.startsWith('electorate-histories')) return 'contains simulated histories, not benchmark results';
  return schema.startsWith('electorate')
    ? `was written by another version of electorate (${schema}): run the measurement again`
    : `is not an electorate result: its schema is ${schema}`;
}

const node = string as Shape<NodeId>;
const term = number as Shape<Term>;
const numberOrNull = orNull(number);
/** A count that was not observed is null in a file and NaN in memory. */
const count: Shape<number> = (value) => numberOrNull(value) ?? Number.NaN;
const fault = orNull(oneOf(faultNames));

/** Maps each of these field names to the same shape. */
function sameFor<K extends string, S>(names: readonly K[], shape: S): Readonly<Record<K, S>> {
  return Object.fromEntries(names.map((name) => [name, shape])) as Record<K, S>;
}

const refusals: Readonly<Record<RefusalReason, Shape<number | undefined>>> = sameFor(
  ['notInConfiguration', 'staleTerm', 'leaderActive', 'leaseLive', 'staleLog', 'votedForAnother'],
  maybe(number),
);

const roundOutcomes: { readonly [O in 'won' | RoundLossReason]: 0 } = {
  won: 0,
  quorumImpossible: 0,
  timedOut: 0,
  onlySilentLeft: 0,
  higherTerm: 0,
  leaderHeard: 0,
  votedForAnother: 0,
  notVoter: 0,
  storeFailed: 0,
};

const round: Shape<Timeline['rounds'][number]> = object({
  node,
  phase: oneOf({ preVote: 0, vote: 0 }),
  term,
  openedMs: number,
  timer: orNull(
    object({
      name: oneOf({ election: 0, preVote: 0, vote: 0, heartbeat: 0, quorumCheck: 0 }),
      lateMs: number,
      lostMs: number,
    }),
  ),
  outcome: orNull(oneOf(roundOutcomes)),
  endedMs: numberOrNull,
  requests: listOf(
    object({
      to: node,
      ...sameFor(['sentMs', 'arrivedMs', 'handledMs', 'decidedMs', 'leaseMs'], numberOrNull),
      ...sameFor(['answerArrivedMs', 'answerHandledMs'], numberOrNull),
      answer: orNull(oneOf({ granted: 0, ...refusals })),
    }),
  ),
  otherVoters: maybe(listOf(node)),
});

const seen: Shape<Timeline['heard']> = listOf(object({ node, atMs: number }));

const timeline: Shape<Timeline> = object({
  heard: seen,
  notices: seen,
  takeovers: listOf(object({ node, atMs: number, sentAfterMs: maybe(number) })),
  suspicions: listOf(
    object({
      node,
      atMs: number,
      silentMs: number,
      sharedSilentMs: maybe(number),
      backdatedMs: maybe(number),
      timeoutMs: number,
    }),
  ),
  rounds: listOf(round),
  writes: listOf(object({ node, atMs: number, tookMs: number, hardState: boolean, entries: number })),
  leaders: listOf(
    object({
      node,
      term,
      votes: listOf(node),
      electedMs: number,
      establishedMs: numberOrNull,
      readyMs: numberOrNull,
    }),
  ),
  known: listOf(object({ node, leader: node, term, atMs: number })),
  stalls: maybe(listOf(object({ node, count: number, totalMs: number }))),
  pauses: maybe(listOf(object({ node, fromMs: number, untilMs: number }))),
});

const phasesInAnyOrder: Shape<NonNullable<Election['phases']>> = object(sameFor(phaseNames, number));

/** Reports list the phases in the order of their fields, which a tool that formats JSON may have sorted. */
const phasesInOrder: typeof phasesInAnyOrder = (value) => {
  const read = phasesInAnyOrder(value);
  if (Object.keys(read).every((name, at) => name === phaseNames[at])) return read;
  return Object.fromEntries(phaseNames.map((name) => [name, read[name]])) as typeof read;
};

/** If omitted, these fields are derived from the phases or taken from the cell. */
const derived = ['fault', 'electedMs', 'readyMs', 'firstElectedMs'] as const;
type Derived = (typeof derived)[number];
type ReadElection = Omit<Election, Derived> & { readonly [D in Derived]?: Election[D] | undefined };

const election: Shape<ReadElection> = object<ReadElection>({
  run: withDefault(1, number),
  atMs: withDefault(0, number),
  fault: maybe(fault),
  leader: withDefault(null, orNull(node)),
  outcome: withDefault('elected', oneOf({ elected: 0, returned: 0, saved: 0, nobody: 0 })),
  keptLeader: maybe(boolean),
  winner: withDefault(null, orNull(node)),
  phases: orNull(phasesInOrder),
  electedMs: maybe(numberOrNull),
  readyMs: maybe(numberOrNull),
  knownMs: withDefault(null, numberOrNull),
  firstElectedMs: maybe(numberOrNull),
  outageMs: withDefault(null, numberOrNull),
  rounds: withDefault(1, count),
  splitVotes: withDefault(0, count),
  termSteps: withDefault(1, count),
  refusals: withDefault({}, object<Election['refusals']>(refusals)),
  messages: withDefault(null, numberOrNull),
  lateMs: withDefault(
    {},
    object<Election['lateMs']>(
      sameFor(['timer', 'survivor', 'router', 'observer', 'host', 'disk', 'clocks'], maybe(number)),
    ),
  ),
  marks: withDefault([], listOf(oneOf({ suspectedBefore: 0, leaderLost: 0, winnerReplaced: 0 }))),
  blame: withDefault(
    null,
    orNull(
      object({
        cause: oneOf(blameCauses),
        thread: orNull(string),
        forMs: number,
        sinceMs: number,
        evidence: string,
        byHost: boolean,
      }),
    ),
  ),
  timeline: withDefault(null, orNull(timeline)),
  // These fields come last because most elections lack them, and fields in the order of the file are read
  // faster.
  ...sameFor(optionalFields, maybe(number)),
  unfitDelays: maybe(
    listOf(
      object({
        node,
        cause: oneOf(unfitClauses),
        waitsFor: oneOf({ rivals: 0, quorum: 0, commit: 0, disk: 0 }),
        atMs: number,
        forMs: number,
      }),
    ),
  ),
});

function filledIn(read: ReadElection, faultOfCell: Cell['fault']): Election {
  if (derived.every((name) => name in read)) return read as Election;
  const { phases, fault: own = faultOfCell, electedMs, readyMs, firstElectedMs } = read;
  const untilElected =
    phases && toMicrosecond(phases.detect + phases.lostRounds + phases.preVote + phases.vote);
  const untilReady = phases && toMicrosecond((untilElected ?? 0) + phases.establish + phases.ready);
  return {
    ...read,
    fault: own,
    electedMs: electedMs ?? untilElected,
    readyMs: readyMs ?? untilReady,
    firstElectedMs: firstElectedMs ?? untilElected,
  };
}

const calls: Shape<Calls> = object({
  perSecond: number,
  ms: partly<Summary>({ count: withDefault(0, number), p50: number, p99: number }),
  longestGapMs: number,
  offeredPerSecond: maybe(number),
  refusedMs: maybe(partly<Summary>({ count: number, p50: number, p99: number })),
});

const costs: Shape<Costs> = object(
  sameFor(['message', 'candidateWrite', 'voterWrite', 'logWrite', 'notice'], listOf(number)),
);

/**
 * The summary is meant for scripts and nothing is computed from it here, so only a few fields are validated.
 */
const summary = partly<object>(
  sameFor(['splitVotes', 'falseElections', 'byHost', 'saved'], maybe(count)),
) as Shape<never>;

const cpuQuota = maybe(orNull(object({ cpus: number, throttled: number })));

const machine = partly<{ readonly [K in keyof Result['machine']]: unknown }>({
  memoryBytes: maybe(number),
  busy: maybe(numberOrNull),
  timerResolutionMs: maybe(number),
  fileSystem: maybe(object({ type: string, inMemory: boolean })),
  cpuQuota,
  memoryLimitBytes: maybe(numberOrNull),
  niceness: maybe(number),
  stolen: maybe(number),
}) as Shape<Result['machine']>;

const load: Shape<RunLoad> = object<RunLoad>({
  text: string,
  kind: string,
  pauses: orNull(oneOf({ together: 0, singly: 0 })),
  isLimit: boolean,
  periodMs: maybe(number),
  selector: orNull(string),
  followsLeader: boolean,
  perNodeForm: string,
  exerted: boolean,
  keptCpusBusy: maybe(boolean),
  died: maybe(string),
  nodes: listOf(string),
  ledMs: numberOrNull,
  othersLedMs: numberOrNull,
  leaderMoves: maybe(number),
  pauseCounts: maybe(object(sameFor(['all', 'onLeader', 'longestMs'], number))),
});

const systemRun: Shape<SystemRun> = partly<SystemRun>({
  startMs: numberOrNull,
  stoppedServing: orNull(string),
  severalLeaders: maybe(object({ members: listOf(string), forMs: number })),
  notTested: maybe(string),
  interruptions: orNull(object({ count: number, exact: boolean })),
  members: listOf(object({ id: string, cpuMs: numberOrNull, throttledMs: numberOrNull })),
});

const runRecord: Shape<Run> = partly<Run>({
  run: number,
  missing: orNull(
    object<NonNullable<Run['missing']>>({ type: oneOf(['skipped', 'failed']), reason: multiline }),
  ),
  durationMs: number,
  loads: maybe(listOf(load)),
  commandQuota: cpuQuota,
  withoutLeaderMs: count,
  nearMisses: count,
  violations: maybe(count) as Shape<number>,
  stoppedServing: maybe(boolean),
  system: maybe(systemRun),
  clients: orNull(
    partly<NonNullable<Run['clients']>>({
      outageMs: number,
      latency: maybe(partly(sameFor(['p50Ms', 'p99Ms', 'maxMs'], number))),
      commonestError: maybe(object({ message: string, count: number })),
      lateness: maybe(partly(sameFor(['p50Ms', 'p99Ms', 'maxMs'], number))),
      method: maybe(object({ name: string, deadlineMs: number })),
    }),
  ),
});

/** Earlier releases lack some figures, and an unknown one is null. */
const storedFigures = runFigures.flatMap(({ source }) =>
  typeof source === 'string' ? [nested(source.split('.'), maybe(numberOrNull))] : [],
);

const run: Shape<Run> = (value) => {
  for (const check of storedFigures) check(value);
  return runRecord(value);
};

const memberExit: Shape<MemberExit> = object({
  run: number,
  member: string,
  code: numberOrNull,
  signal: orNull(string),
  afterFault: boolean,
  output: multiline,
});

const measured = partly<Omit<CellResult, 'elections'> & { readonly elections: readonly ReadElection[] }>({
  cell: partly<Cell>({
    name: string,
    fault,
    contention: maybe(orNull(string)) as Shape<string | null>,
    isDefaultLoad: maybe(boolean),
    hasDefaultClients: maybe(boolean),
    pauseFiles: maybe(
      listOf(
        object({
          name: string,
          digest: string,
          ...sameFor(['count', 'durationMs', 'longestMs', 'meanMs'], number),
          format: maybe(oneOf(['table', 'jvm'] as const)),
          ...sameFor(['lengthColumn', 'lengthUnit'], maybe(orNull(string))),
          lacksSafepoints: maybe(boolean),
          damagedLines: maybe(number),
          longestStartMs: maybe(number),
          clock: maybe(oneOf(['utc', 'local', 'elapsed'] as const)),
          longestSingleMs: maybe(number),
          maximaMs: maybe(listOf(number)),
        }),
      ),
    ),
    // The commands stay as they are. `describeCommands` makes them safe to print.
    clientCommands: maybe(listOf((command) => command as JsonValue)),
    system: maybe(
      object({
        name: string,
        about: string,
        askEveryMs: number,
        writes: maybe(oneOf({ leader: 0, none: 0 })),
        spreadsFaults: maybe(boolean),
      }),
    ),
  }),
  elections: listOf(election),
  runs: listOf(run),
  throughput: withDefault(
    [],
    listOf(
      object({
        run: number,
        writes: calls,
        reads: calls,
        newTerms: maybe(number),
        outageMs: maybe(number),
        keptLeader: maybe(boolean),
        longestStallMs: maybe(number),
        handovers: maybe(number),
        interrupted: maybe(boolean),
      }),
    ),
  ),
  costs,
  summary,
  failure: maybe(object({ code: string, message: multiline })),
  suspensionsMs: maybe(listOf(number)),
  hasPreparedData: maybe(boolean),
  // These two were written for hosts of 1.2.0 and earlier. Without them, a report would claim rules that did not run.
  hasOlderHosts: maybe(boolean),
  hostsWithoutBackdating: maybe(listOf(string)),
  stability: maybe(
    object({
      durationMs: number,
      falseElections: number,
      falseElectionsByPart: maybe(listOf(number)),
      longestGapShare: maybe(number),
      loads: maybe(listOf(load)),
    }),
  ),
  reusedThreads: maybe(boolean),
  lostLeaders: maybe(number),
  // Results of 1.2.0 and earlier lack it, and their observed time includes the learning of an adaptive timeout.
  pauseMethod: maybe(oneOf(['corrected'] as const)),
  faultTiming: maybe(oneOf(['spread', 'afterFirstPause'] as const)),
  droppedTrials: maybe(number),
  trouble: maybe(
    listOf(
      object<Trouble>({
        type: string,
        class: oneOf({ unsafe: 0, failure: 0, divergence: 0, halt: 0, trouble: 0 }),
        source: maybe(oneOf(['stateMachine', 'store'] as const)),
        node: orNull(string),
        count: number,
        message: multiline,
      }),
    ),
  ),
  rejectedWrites: maybe(object({ count: number, applied: number, firstError: multiline })),
  appliedWrites: maybe(number),
  unsentCommands: maybe(number),
  snapshots: maybe(object({ taken: number, restored: number })),
  exits: maybe(object({ count: number, last: listOf(memberExit) })),
});

const result: Shape<Result> = partly<Result>({
  experiment: string as Shape<Result['experiment']>,
  machine,
  cells: listOf((value) => {
    const read = measured(value);
    return { ...read, elections: read.elections.map((each) => filledIn(each, read.cell.fault)) };
  }),
});
