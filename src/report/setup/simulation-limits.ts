/** Says where a simulated count of false elections says less than it seems to. These are no findings. */
import { isDeepStrictEqual } from 'node:util';
import { fixedDelay } from '../../base/options/delay.js';
import { mayDelayPauses } from '../../lab/result/cases/load-timing.js';
import { caseDefaults } from '../../lab/model/case-defaults.js';
import { layoutOf } from '../../lab/result/cases/layout.js';
import type { CellResult, Result } from '../../lab/result/format/result.js';
import { pausesOf } from '../../lab/load/loads.js';
import { longestPauseMs } from '../../lab/load/load.js';

export function simulationLimits(result: Result): string[] {
  // The other experiments show no such count.
  if (!['bench', 'stress'].includes(layoutOf(result))) return [];
  const counted = result.cells.filter(({ stability }) => stability !== undefined);
  return [
    ...(counted.some(hasUnusedDisk)
      ? [
          'Without clients, the run without a fault wrote nothing, so its count of false elections says nothing about the disk. Add `--clients 1`.',
        ]
      : []),
    ...(counted.some(mayWakeTimedOut)
      ? [
          'Without pre-vote, a process that is really suspended can time out before it reads its heartbeats. Virtual time misses those false elections.',
        ]
      : []),
    ...(counted.some(dependsOnPhase)
      ? [
          'The phase of the heartbeats decides whether such a pause costs a leader, and this count averages over it. An idle cluster on threads can keep step with an exact period, and lose more or none.',
        ]
      : []),
  ];
}

function hasUnusedDisk({ cell: { storeDelay, clients } }: CellResult): boolean {
  const harmless = [0, caseDefaults.simulatedMs.storeDelay].map(fixedDelay);
  return clients === null && !harmless.some((delay) => isDeepStrictEqual(delay, storeDelay));
}

/** Whether the delay against locking decides about a load's pauses, because they last almost one timeout. */
function dependsOnPhase({ cell }: CellResult): boolean {
  const { electionTimeoutMs, heartbeatMs, voters, rules } = cell.cluster;
  const loads = pausesOf(cell);
  return (
    cell.clients === null &&
    rules.rankedSuccessors &&
    mayDelayPauses(loads, voters, heartbeatMs) &&
    loads.some(
      ({ cycle, nodes }) =>
        cycle !== null &&
        !cycle.random &&
        !cycle.hasRandomLength &&
        nodes !== null &&
        cycle.forMs + heartbeatMs > electionTimeoutMs &&
        cycle.forMs < electionTimeoutMs,
    )
  );
}

/** Whether a follower without pre-vote can be suspended until after its timeout. */
function mayWakeTimedOut({ cell }: CellResult): boolean {
  const { cluster } = cell;
  return (
    cluster.rules?.preVote === false &&
    pausesOf(cell).some(
      (load) =>
        (load.kind === 'stop' || load.kind === 'freeze') &&
        load.nodes !== 'current-leader' &&
        longestPauseMs(load) + cluster.heartbeatMs >= cluster.electionTimeoutMs,
    )
  );
}
