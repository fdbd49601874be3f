/** A sound case of each kind of run, and the means to plant a defect in it. */
import type { Election } from '../../../src/lab/result/format/election.js';
import type { CellResult, Result } from '../../../src/lab/result/format/result.js';
import type { Run, RunLoad, SystemRun } from '../../../src/lab/result/format/run.js';
import type { CellOptions } from '../../../src/lab/run/options/cell-options.js';
import { declareLoad } from '../../../src/lab/load/declared-load.js';
import { parseLoads } from '../../../src/lab/load/parse.js';
import {
  cellOf,
  clientsOf,
  electionOf,
  measuredOf,
  resultOf,
  runOf,
  throughputOf,
  unwon,
} from '../../report/fixture.js';

const contention = 'disk:5';
const faults = [1, 2, 3, 4, 5, 6].map((n) => electionOf(100 + n, { atMs: 1000 * n, outageMs: 120 + n }));
const twoRuns = [1, 2].map((run) => runOf({ run, clients: clientsOf(5, 6) }));
const stressOptions: CellOptions = { contention, runs: 2, clients: 1 };

const bench = cellOf({ clients: 1 }, faults);
const loadedBench = cellOf({ contention, elections: 6, clients: 1 }, faults, twoRuns);
const stress = cellOf(stressOptions, [], twoRuns);
const faultStress = cellOf({ ...stressOptions, fault: 'crash' }, faults, twoRuns);

type Kind =
  | 'bench'
  | 'simulation'
  | 'throughput'
  | 'loadedBench'
  | 'stress'
  | 'faultStress'
  | 'systemBench'
  | 'systemLoadedBench'
  | 'systemStress'
  | 'systemFaultStress'
  | 'loadedSimulation';

export const kinds: Readonly<Record<Kind, CellResult>> = {
  bench,
  simulation: cellOf({ engine: 'simulation', clients: 1 }, faults),
  throughput: cellOf(
    { writes: true },
    [],
    [],
    [1, 2, 3].map((run) => ({ ...throughputOf(1000), run })),
  ),
  loadedBench,
  stress,
  faultStress,
  systemBench: ofSystem(bench),
  systemLoadedBench: ofSystem(loadedBench),
  systemStress: ofSystem(stress),
  systemFaultStress: ofSystem(faultStress),
  loadedSimulation: simulatedUnder('hog:~80/~1000@all'),
};

/** Builds a simulated case whose loads were on the leader throughout its run without a fault. */
export function simulatedUnder(load: string, falseElections = 0, durationMs = 3_600_000): CellResult {
  const of = cellOf({ engine: 'simulation', contention: load, clients: 1 }, faults);
  const { voters } = of.cell.cluster;
  const reach = { exerted: true, nodes: voters, ledMs: durationMs, othersLedMs: 0 };
  const loads = parseLoads(load).map((each) => ({ ...declareLoad(each, voters), ...reach }));
  return measuredOf({ ...of, stability: { durationMs, falseElections, longestGapShare: 0.5, loads } });
}

/** Changes what each load did in every run. */
export function withLoad(of: CellResult, changes: Partial<RunLoad>): CellResult {
  const { stability, runs } = of;
  const loads = (stability ?? runs[0])?.loads?.map((load) => ({ ...load, ...changes }));
  return stability === undefined ? withRuns(of, { loads }) : { ...of, stability: { ...stability, loads } };
}

/** The fields of a fault that no leader followed. */
export const leaderless: Partial<Election> = { ...unwon, outcome: 'nobody', outageMs: null };

/** Builds a result, with new summaries. Its kind follows from its cases. */
export function resultWith(...cells: readonly CellResult[]): Result {
  return resultOf('bench', cells.map(measuredOf));
}

/** Changes the elections from the position `from` on. */
export function withElections(of: CellResult, changes: Partial<Election>, from = 0): CellResult {
  return { ...of, elections: of.elections.map((each, at) => (at < from ? each : { ...each, ...changes })) };
}

/** Ends the case at its first fault, a stall of the disk that the leader outlasted. */
export function withKeptLeader(of: CellResult): CellResult {
  const fault = 'disk-stall';
  return {
    ...of,
    cell: { ...of.cell, fault },
    elections: withElections(of, { ...leaderless, fault, keptLeader: true }).elections.slice(0, 1),
    runs: of.runs.slice(0, 1),
    throughput: of.throughput.map((run) => ({ ...run, keptLeader: true })),
  };
}

/** Changes the runs from the position `from` on. */
export function withRuns(of: CellResult, changes: Partial<Run>, from = 0): CellResult {
  return { ...of, runs: of.runs.map((each, at) => (at < from ? each : { ...each, ...changes })) };
}

/** Sets what each run saw of a system. */
export function withSystemRuns(of: CellResult, changes: Partial<SystemRun>): CellResult {
  const quiet = { startMs: 900, stoppedServing: null, interruptions: { count: 0, exact: true }, members: [] };
  return withRuns(of, { system: { ...quiet, ...changes } });
}

function ofSystem(of: CellResult): CellResult {
  const system = { name: 'service', about: 'version 1', askEveryMs: 5 };
  const clients = of.cell.runs === null ? null : of.cell.clients;
  return measuredOf({ ...withSystemRuns(of, {}), cell: { ...of.cell, clients, system } });
}
