/** Refuses what a stress test cannot do in virtual time, and names the command that can. */
import { refuseOption } from '../../base/options/option-table.js';
import type { ClusterOptions } from '../../base/options/cluster-options.js';
import { cpuCount } from '../../base/process/cpu-lists.js';
import { contentionFlags, exampleLoad, forThreads } from '../load/contention-flags.js';
import { readScenarios } from '../load/scenarios.js';
import { pausesOf } from '../load/loads.js';
import { isPause, actsFromOutside } from '../load/load.js';
import { parseLoads } from '../load/parse.js';
import { caseDefaults } from '../model/case-defaults.js';
import { faultNames, faults } from '../model/faults.js';
import type { CellOptions } from '../run/options/cell-options.js';

interface Given extends Pick<CellOptions, 'linkDelay' | 'linkLoss' | 'regions' | 'storeDelay'> {
  readonly contentions?: readonly string[] | undefined;
  readonly cluster?: Pick<ClusterOptions, 'nodes'> | undefined;
  readonly fault?: unknown;
  readonly system?: string | undefined;
  readonly runs?: number | undefined;
  readonly recovery?: boolean | undefined;
}

/** @throws {ElectorateError} `invalidOption` */
export function checkSimulatedStress(given: Given): void {
  const { contentions, cluster, fault, system, runs, recovery, linkDelay, linkLoss, regions, storeDelay } =
    given;
  const loads = readScenarios(contentions ?? [], cpuCount()).slice(1);
  const inRealTime = loads.map(forThreads);
  if (system !== undefined)
    refuse(
      'system',
      system,
      'to be omitted in a simulation, which runs no process',
      `stress --system ${system}${loads.length === 0 ? '' : ` ${contentionFlags(inRealTime.map(forSystems), cluster)}`}`,
    );
  const real = loads.find((text) => !parseLoads(text).every(isPause));
  if (real !== undefined)
    refuse(
      'contentions',
      real,
      `in a simulation to be pauses such as ${exampleLoad} or disk:400/2000@all, because virtual time has no CPU or disk to compete for`,
      `stress ${contentionFlags(inRealTime, cluster)}`,
    );
  if (fault !== undefined && fault !== null)
    refuse(
      'fault',
      fault,
      'to be omitted in a simulated stress test',
      `bench --engine simulation ${faultFlags(fault, loads, cluster)}`,
    );
  if (loads.length === 0 && (linkDelay ?? linkLoss ?? regions ?? storeDelay ?? null) === null)
    refuse(
      'contentions',
      contentions,
      'to name the pauses to simulate',
      `stress --engine simulation ${contentionFlags(loads, cluster)}`,
    );
  if (recovery === true)
    refuse(
      'recovery',
      recovery,
      'to be omitted in a simulation',
      `stress --recovery ${contentionFlags(inRealTime, cluster)}`,
    );
  if (runs !== undefined)
    refuseOption(
      'runs',
      runs,
      'to be omitted in a simulation, which has one long run (set `durationMs` instead)',
    );
}

/** Returns the contention if a system accepts it, and otherwise one that it does. */
function forSystems(contention: string): string {
  const loads = parseLoads(contention);
  if (!loads.every((load) => load.kind === 'hog' || actsFromOutside(load))) return exampleLoad;
  return loads
    .map((load) => (load.kind === 'hog' ? `stop:${load.amount}@${load.selector}` : load.text))
    .join('+');
}

/** Returns the flags with which a simulated benchmark injects the fault, under the loads if the fault allows any. */
function faultFlags(given: unknown, loads: readonly string[], cluster: Given['cluster']): string {
  // A simulation has no process to kill.
  const fault = faultNames.find((name) => name === given && name !== 'kill') ?? 'crash';
  if (faults[fault].bringsNodes) return `--fault ${fault}`;
  const flags = `--fault ${fault} ${contentionFlags(loads, cluster)}`;
  const stallsDisk = loads.some((contention) => pausesOf({ contention }).some(({ kind }) => kind === 'disk'));
  return stallsDisk ? `${flags} --clients ${caseDefaults.stressClients.count}` : flags;
}

function refuse(option: string, value: unknown, why: string, command: string): never {
  return refuseOption(option, value, `${why} (use \`electorate ${command}\`)`);
}
