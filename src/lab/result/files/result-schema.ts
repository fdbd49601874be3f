/**
 * The schema of a stored result. Every field that is used in a computation is validated here once, and trusted
 * afterwards. The results of every release must open, so a field is optional if any release did not record it.
 */
import type { JsonValue } from '../../../base/json-value.js';
import type { Cell } from '../../model/cell.js';
import { runFigures } from '../figures/run-figures.js';
import type { Run, RunLoad, SystemRun } from '../format/run.js';
import type { Calls, CellResult, Costs, MemberExit, Result } from '../format/result.js';
import {
  boolean,
  count,
  numberOrNull,
  sameFor,
  listOf,
  maybe,
  multiline,
  nested,
  number,
  object,
  oneOf,
  orNull,
  partly,
  string,
  withDefault,
  type Shape,
} from './shape.js';
import type { Summary } from '../statistics/statistics.js';
import type { Trouble } from '../format/trouble.js';
import { election, fault, filledIn, type ReadElection } from './election-schema.js';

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

export const result: Shape<Result> = partly<Result>({
  experiment: string as Shape<Result['experiment']>,
  machine,
  cells: listOf((value) => {
    const read = measured(value);
    return { ...read, elections: read.elections.map((each) => filledIn(each, read.cell.fault)) };
  }),
});
