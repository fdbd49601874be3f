/** The options that a case accepts although they have no effect in it. They cause a warning, and the result records them. */
import { readContention } from '../contention/contentions.js';
import { offDefault, optionsWhere, resolveClusterOptions } from '../../base/options/cluster-options.js';
import { listed } from '../../base/text/format.js';
import { preferredLeader } from '../model/network.js';
import type { Cell } from '../model/cell.js';
import { faults } from '../model/faults.js';

/** Returns one warning for each reason why options of this case do not have their effect. */
export function ineffectiveOptions({
  engine,
  fault,
  logs,
  clients,
  contention,
  cluster,
  runs,
}: Cell): string[] {
  const isStress = contention !== null && runs !== null;
  const unused = offDefault(optionsWhere('simulatedCase', 'warn'), cluster, resolveClusterOptions());
  const found: (readonly [applies: boolean, text: string])[] = [
    [
      engine === 'simulation' && unused.length > 0,
      `${listed(unused.map((name) => `\`${name}\``))} ${unused.length === 1 ? 'has' : 'have'} no effect in a simulation, which models only voters, links and write delays`,
    ],
    [
      contention !== null && cluster.keep,
      '`keep` has no effect under contention. Set `dataDir` to keep the data of each run',
    ],
    [
      fault !== null && faults[fault].leader === 'none' && preferredLeader({ cluster }) !== null,
      "`priorities` has no effect with the fault 'start', because priorities do not affect the first election",
    ],
    [
      cluster.placement === 'processes' &&
        readContention(contention ?? 'none').generators.some(({ kind }) => kind === 'pool'),
      'The load pool only competes for CPU time when nodes are processes, because each has its own thread pool',
    ],
    [logs === 'different' && isStress, '`logs` has no effect under contention'],
    [
      logs === 'different' && !isStress && clients !== null,
      '`logs` cannot make the logs differ with `clients`, whose writes reach all nodes',
    ],
  ];
  return found.flatMap(([applies, text]) => (applies ? [text] : []));
}
