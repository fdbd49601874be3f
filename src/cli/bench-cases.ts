/** Completes the cases of `bench --contention`, which a script spells out one by one. */
import { refuseBareLevels } from '../lab/load/scenarios.js';
import { checkLoads } from '../lab/load/check.js';
import { defaultElections, placedFor } from '../lab/run/options/cell.js';
import type { ClusterOptions } from '../base/options/cluster-options.js';
import { refuseOption } from '../base/options/option-table.js';
import { cpuCount } from '../base/process/cpu-lists.js';
import type { Options } from './command.js';

/**
 * Gives each real case under a load a number of elections, and all of them the placement that any load needs.
 * @throws {ElectorateError} `invalidOption`
 */
export function benchCases(cases: readonly Options[]): readonly Options[] {
  if (!cases.some((each) => 'contention' in each)) return cases;
  const texts = [...new Set(cases.map(({ contention }) => String(contention)))];
  refuseBareLevels('contention', texts);
  const loads = texts.flatMap((text) => checkLoads(text, cpuCount()));
  return cases.map((each) => {
    const { durationMs, engine, writes, system, cluster = {} } = each;
    if (engine === 'simulation') return each;
    if (durationMs !== undefined && writes !== true)
      refuseOption(
        'durationMs',
        durationMs,
        'to be omitted with `contention`, where `elections` ends a case',
      );
    return {
      ...(writes !== true && { elections: defaultElections }),
      ...each,
      // The members of a system are always processes.
      ...(system === undefined && { cluster: placedFor(loads, cluster as ClusterOptions) }),
    };
  });
}
