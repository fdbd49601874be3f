/** Resolves the options of a cell (one benchmark case), and refuses those that conflict. */
import { checkNiceness } from '../../../runtime/supervision/priority.js';
import { checkNodes, checkLoads } from '../../load/check.js';
import { fixedDelay, resolveDelay, type Delay } from '../../../base/options/delay.js';
import { refuseOption } from '../../../base/options/option-table.js';
import {
  checkPlace,
  resolveClusterOptions,
  type ClusterOptions,
  type ResolvedClusterOptions,
} from '../../../base/options/cluster-options.js';
import { cpuCount } from '../../../base/process/cpu-lists.js';
import { faultNames, faults, defaultFault } from '../../model/faults.js';
import type { Cell } from '../../model/cell.js';
import { resolveCommands } from '../../result/cases/client-commands.js';
import { checkDataDir } from './data-folders.js';
import { resolveNetwork, withNodesOfRegions } from './network-options.js';
import { readCellOptions, type CellOptions, type GivenOptions } from './cell-options.js';
import { caseDefaults } from '../../model/case-defaults.js';
import { hasLocalLinks } from '../../model/network.js';
import { checkOnThreads, checkSimulated } from '../../load/engine-limits.js';
import { needsProcess, meanPeriodMs, type Load } from '../../load/load.js';
import { loadsOf } from '../../load/loads.js';
import { PauseFileReader } from '../../pause-file/read.js';
import { checkSimulatedClients } from './run-length.js';

/** The number of elections of a benchmark on threads. */
export const defaultElections = 60;

/**
 * Validates the options of a cell and fills in the defaults. Its `pauseFiles` have their pauses, which a result leaves out.
 * @param kind With `stress`, a simulation has no trials. On threads, the options alone decide the kind of a case.
 * @throws {ElectorateError} `invalidOption`
 */
export function resolveCell(
  options: CellOptions,
  kind?: 'stress',
  reader: PauseFileReader = new PauseFileReader(),
): Cell {
  const given = readCellOptions(options);
  const { name, engine, logs, recovery } = given;
  const isSimulated = engine === 'simulation';
  const contention = given.contention?.trim() ?? null;
  const pauseFiles = reader.filesOf(checkLoads(contention ?? 'none', cpuCount()));
  const loads = loadsOf({ contention, pauseFiles });
  const placed = placedFor(isSimulated ? [] : loads, given.cluster);
  const cluster = resolveClusterOptions(withNodesOfRegions(placed, given.regions));
  if (cluster.trace)
    refuseOption('trace', true, 'to be omitted in a benchmark, because only `Cluster.start` takes it');
  const writes = given.writes
    ? {
        clients: given.clients ?? caseDefaults.writes.clients,
        valueBytes: given.valueBytes ?? caseDefaults.writes.valueBytes,
        ...(given.rate === undefined ? {} : { perSecond: given.rate }),
      }
    : null;
  const hasRuns =
    writes !== null ||
    (contention !== null && (isSimulated ? kind === 'stress' : given.elections === undefined));
  const fault = given.fault ?? (hasRuns ? null : defaultFault);
  if ((fault !== null || recovery) && cluster.voters.length < 3) {
    refuseOption(
      'nodes',
      cluster.voters.length,
      'to be at least 3, so that a quorum survives the loss of the leader',
    );
  }
  const definition = fault === null ? null : faults[fault];
  const refusal =
    definition?.refusal?.(cluster) ||
    (contention !== null &&
      definition?.bringsNodes &&
      'to be a fault that starts no new nodes when `contention` is set');
  if (refusal) refuseOption('fault', fault, refusal);
  if (contention !== null && cluster.hosts !== null)
    refuseOption('hosts', cluster.hosts, 'to be omitted with `contention`, which only acts on this machine');
  // The refusals of the commands precede those of the state machine that they need.
  if (isSimulated && given.clientCommands !== null)
    refuseOption(
      'clientCommands',
      given.clientCommands,
      'to be omitted in a simulation, which runs no state machine',
    );
  if (isSimulated) checkPlace('simulatedCase', cluster, resolveClusterOptions());
  else checkNiceness(cluster.niceness);
  if (writes !== null && given.clientCommands !== null)
    refuseOption(
      'clientCommands',
      given.clientCommands,
      'to be omitted with `writes`, which uses the built-in map',
    );
  const writingMs = inWholePeriods(given.durationMs ?? defaultWritingMs, loads);
  if (writes !== null) checkWrites(writes, writingMs, cluster);
  checkApplicable(given, fault);
  loads.forEach(isSimulated ? checkSimulated : checkOnThreads);
  checkNodes(contention ?? 'none', isSimulated ? cluster.voters : [...cluster.voters, ...cluster.learners]);
  const network = resolveNetwork(given, cluster);
  // Simulated clients reach the nodes with the link delay.
  if (!hasLocalLinks(network) && given.linkDelay !== null && !(isSimulated && given.clients))
    refuseOption(
      'linkDelay',
      given.linkDelay,
      'to be omitted if each region has one node, so that only `regionDelay` applies',
    );
  if (cluster.dataDir !== null) checkDataDir(cluster.dataDir);
  const delayOf = (option: 'linkDelay' | 'storeDelay', simulatedMs: number): Delay | null => {
    const delay = given[option];
    if (delay !== null) return resolveDelay(option, delay);
    return isSimulated ? fixedDelay(simulatedMs) : null;
  };
  const cell: Cell = {
    name,
    engine,
    fault,
    logs,
    contention,
    ...(pauseFiles.length > 0 && { pauseFiles }),
    writes,
    clients:
      writes !== null || (given.clients ?? 0) === 0
        ? null
        : { count: given.clients ?? 0, intervalMs: given.clientIntervalMs ?? 10 },
    ...(given.clientCommands !== null && { clientCommands: resolveCommands(given.clientCommands, cluster) }),
    linkDelay: delayOf('linkDelay', caseDefaults.simulatedMs.linkDelay),
    ...network,
    storeDelay: delayOf('storeDelay', caseDefaults.simulatedMs.storeDelay),
    elections:
      hasRuns || (given.durationMs !== undefined && !isSimulated)
        ? null
        : (given.elections ?? (isSimulated ? 1000 : defaultElections)),
    runs: hasRuns ? (given.runs ?? (writes === null ? 1 : 5)) : null,
    durationMs: writes === null ? (given.durationMs ?? (hasRuns && !isSimulated ? 10_000 : null)) : writingMs,
    recovery,
    cluster,
  };
  if (isSimulated) checkSimulatedClients(cell);
  return cell;
}

/**
 * Gives each node its own process if one of the loads needs that.
 * @throws {ElectorateError} `invalidOption` if another option rules that out.
 */
export function placedFor(loads: readonly Load[], cluster: ClusterOptions): ClusterOptions {
  const needing = loads.find(needsProcess);
  if (needing === undefined) return cluster;
  const { placement = 'processes', store } = cluster;
  const why = `with ${needing.text}, which runs each node in its own process`;
  if (placement === 'threads') refuseOption('placement', placement, `to be omitted or 'processes' ${why}`);
  if (store === 'memory') refuseOption('store', store, `to be 'disk' ${why}`);
  return { ...cluster, placement };
}

/** The bytes that a command needs in addition to its value. */
const commandOverheadBytes = 100;

/** The maximum number of requests in an open-loop run. The latency of each is kept in memory. */
const maxCalls = 5_000_000;

/** The default duration of a throughput run. */
const defaultWritingMs = 2000;

/** Extends a phase of a throughput run to whole periods of its loads, because a part of one could miss every pause. */
function inWholePeriods(durationMs: number, loads: readonly Load[]): number {
  const periodMs = Math.max(0, ...loads.map(meanPeriodMs));
  return periodMs === 0 ? durationMs : periodMs * Math.ceil(durationMs / periodMs);
}

function checkWrites(
  { clients, valueBytes, perSecond = 0 }: NonNullable<Cell['writes']>,
  durationMs: number,
  { maxValueBytes, stateMachine }: ResolvedClusterOptions,
): void {
  if (clients === 0) refuseOption('clients', clients, 'to be at least 1 with `writes`');
  const most = maxValueBytes - commandOverheadBytes;
  if (valueBytes > most)
    refuseOption(
      'valueBytes',
      valueBytes,
      `to be at most ${most}, so that each command fits in \`maxValueBytes\``,
    );
  const maxPerSecond = (1000 * maxCalls) / durationMs;
  if (perSecond > maxPerSecond)
    refuseOption(
      'rate',
      perSecond,
      `to be at most ${maxPerSecond} for this duration (a run makes at most ${maxCalls} requests)`,
    );
  if (stateMachine !== null)
    refuseOption('stateMachine', stateMachine, 'to be omitted with `writes`, which uses the built-in map');
}

/** Refuses the first option that is set but would have no effect in this cell. */
function checkApplicable(given: GivenOptions, fault: Cell['fault']): void {
  const isSimulated = given.engine === 'simulation';
  const isContended = given.contention !== null;
  const isCounted = given.elections !== undefined || isSimulated;
  const isStart = fault !== null && faults[fault].leader === 'none';
  const preparing = faultNames.filter((name) => faults[name].takesPreparedLogs);
  const injected = ['linkDelay', 'linkLoss', 'regions', 'storeDelay'] as const;
  const rules: [applies: boolean, where: string, options: readonly (keyof GivenOptions)[]][] = [
    [given.writes, 'with `writes`', ['elections', 'clientIntervalMs', 'recovery']],
    [given.writes && given.logs === 'different', 'with `writes`', ['logs']],
    [given.writes && isStart, 'with `writes`', ['fault']],
    [!given.writes, 'without `writes`', ['valueBytes', 'rate']],
    [!isGiven(given.clients), 'without `clients`', ['clientIntervalMs', 'clientCommands']],
    [!isContended && !given.writes, 'without `contention` or `writes`', ['runs']],
    [given.durationMs !== undefined && !isSimulated, 'with `durationMs`', ['elections']],
    [!isContended, 'without `contention`', ['recovery']],
    [isSimulated, 'in a simulation', ['writes', 'runs', 'recovery']],
    [isSimulated && isContended && given.logs === 'different', 'in a simulation with `contention`', ['logs']],
    [isCounted, 'with `elections`', ['runs', 'recovery']],
    [isStart, "with the fault 'start'", ['clients']],
    [
      isStart && !isSimulated,
      "with the fault 'start' on threads, where the election begins before links and disks can be changed",
      injected,
    ],
    [
      !preparing.some((name) => name === fault) && given.logs === 'different',
      `with a fault other than '${preparing.join("' or '")}'`,
      ['logs'],
    ],
  ];
  for (const [applies, where, options] of rules) {
    const option = applies ? options.find((name) => isGiven(given[name])) : undefined;
    if (option !== undefined) refuseOption(option, given[option], `to be omitted ${where}`);
  }
}

function isGiven(value: unknown): boolean {
  return value !== undefined && value !== null && value !== false && value !== 0;
}
