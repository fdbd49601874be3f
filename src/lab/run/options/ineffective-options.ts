/** Refuses the options that no case of an experiment can use. In a sweep, it is enough if one case uses them. */
import { offDefault, optionsWhere, resolveClusterOptions } from '../../../base/options/cluster-options.js';
import { refuseOption } from '../../../base/options/option-table.js';
import { preferredLeader } from '../../model/network.js';
import type { Cell } from '../../model/cell.js';
import { faults } from '../../model/faults.js';

/** An option that a case sets. */
interface Setting {
  readonly option: string;
  readonly value: unknown;
  /** Where the option must be omitted and why, or null if the case uses it. */
  readonly unused: string | null;
}

/** @throws {ElectorateError} `invalidOption` for the first option that has no effect in any case that sets it. */
export function refuseIneffectiveOptions(cells: readonly Cell[]): void {
  const settings = cells.flatMap(settingsOf);
  const used = new Set(settings.filter(({ unused }) => unused === null).map(({ option }) => option));
  const first = settings.find(({ option }) => !used.has(option));
  if (first !== undefined) refuseOption(first.option, first.value, `to be omitted ${first.unused}`);
}

/** Returns the options of a case that only some kinds of case use. */
function settingsOf(cell: Cell): Setting[] {
  const { engine, fault, logs, contention, cluster } = cell;
  const settings: Setting[] = [];
  const add = (option: string, value: unknown, isUnused: boolean, where: string): void =>
    void settings.push({ option, value, unused: isUnused ? where : null });
  for (const option of offDefault(optionsWhere('simulatedCase', 'unused'), cluster, resolveClusterOptions()))
    add(
      option,
      Reflect.get(cluster, option),
      engine === 'simulation',
      'in a simulation, which models only voters, links and write delays',
    );
  if (cluster.keep)
    add('keep', true, contention !== null, 'under contention (set `dataDir` to keep the data of each run)');
  if (preferredLeader({ cluster }) !== null)
    add(
      'priorities',
      cluster.priorities,
      fault !== null && faults[fault].leader === 'none',
      "with the fault 'start', because priorities do not affect the first election",
    );
  if (logs === 'different') {
    if (contention !== null && cell.runs !== null) add('logs', logs, true, 'in a stress test');
    else add('logs', logs, cell.clients !== null, 'with `clients`, whose writes keep the logs equal');
  }
  return settings;
}
