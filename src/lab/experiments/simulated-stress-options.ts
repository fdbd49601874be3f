/** Refuses what a stress test cannot do in virtual time, and names the command that can. */
import { refuseOption } from '../../base/options/option-table.js';
import { shellWord } from '../../base/text/shell-word.js';
import { readContention } from '../contention/contentions.js';
import { readScenarios } from '../contention/scenarios.js';
import { needsSimulation, withFixedLengths } from '../contention/engine-limits.js';

interface Given {
  readonly contentions?: readonly string[] | undefined;
  readonly fault?: unknown;
  readonly system?: string | undefined;
  readonly runs?: number | undefined;
  readonly recovery?: boolean | undefined;
}

const exampleLoad = 'stop:90/100@current-leader';

/** @throws {ElectorateError} `invalidOption` */
export function checkSimulatedStress({ contentions, fault, system, runs, recovery }: Given): void {
  const loads = readScenarios(contentions ?? []).slice(1);
  const inRealTime = [
    ...new Set(loads.map((text) => (needsSimulation(text) ? exampleLoad : withFixedLengths(text)))),
  ];
  if (system !== undefined)
    refuse(
      'system',
      system,
      'to be omitted in a simulation, which runs no process',
      `stress --system ${system}${loads.length === 0 ? '' : ` ${flagOf(inRealTime).replaceAll(/\bhog:/gu, 'stop:')}`}`,
    );
  const real = loads.find((text) => readContention(text).generators.some(({ simulated }) => !simulated));
  if (real !== undefined)
    refuse(
      'contentions',
      real,
      `in a simulation to be pauses such as ${exampleLoad} or disk:400/2000@all, because virtual time has no CPU or disk to compete for`,
      `stress ${flagOf(inRealTime)}`,
    );
  if (fault !== undefined && fault !== null)
    refuse(
      'fault',
      fault,
      'to be omitted in a simulated stress test',
      `bench --engine simulation --fault ${String(fault)} ${flagOf(loads)}`,
    );
  if (loads.length === 0)
    refuse(
      'contentions',
      contentions,
      'to name the pauses to simulate',
      `stress --engine simulation ${flagOf(loads)}`,
    );
  if (recovery === true)
    refuse('recovery', recovery, 'to be omitted in a simulation', `stress --recovery ${flagOf(inRealTime)}`);
  if (runs !== undefined)
    refuseOption(
      'runs',
      runs,
      'to be omitted in a simulation, which has one long run (set `durationMs` instead)',
    );
}

function flagOf(loads: readonly string[]): string {
  return `--contention ${shellWord(loads.join(',') || exampleLoad)}`;
}

function refuse(option: string, value: unknown, why: string, command: string): never {
  return refuseOption(option, value, `${why} (use \`electorate ${command}\`)`);
}
