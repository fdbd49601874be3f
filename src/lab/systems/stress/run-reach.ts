/** Tells the check of `../reach.ts` which members the loads and faults of a run were meant to reach. */
import type { NodeContainers } from '../../contention/containers/node-containers.js';
import type { LoadGenerator } from '../../contention/load-generator.js';
import type { NodeId } from '../../../raft/brands.js';
import { whyMissed } from '../reach.js';
import type { Started } from '../settling.js';
import type { Observation } from './observe.js';

/**
 * Resolves with a clause that names the members which the run missed, or with null.
 * @throws The abort reason of the processes' signal.
 */
export function whyRunMissed(
  started: Started,
  generators: readonly LoadGenerator[],
  containers: NodeContainers,
  seen: Observation,
): Promise<string | null> {
  const targets = targetsOf(started.cell.cluster.voters, generators, containers, seen);
  const { fromMs, untilMs } = seen.measured;
  const maxPauses = generators.reduce(
    (sum, { cycle }) => sum + (untilMs - fromMs) / (cycle?.everyMs ?? Infinity),
    seen.failovers.length,
  );
  return whyMissed(started, targets, (id) => seen.used.get(id)?.ranMs, maxPauses);
}

/** Returns the members that each pause, quota or fault without a successor acted on as one. */
function targetsOf(
  ids: readonly NodeId[],
  generators: readonly LoadGenerator[],
  { pauses, limited }: NodeContainers,
  { failovers }: Observation,
): (readonly string[])[] {
  const paused = pauses.flatMap(({ cause, node }) => (cause === 'suspended' ? node : []));
  const unreplaced = failovers.flatMap(({ election }) =>
    election.winner === null ? (election.leader ?? []) : [],
  );
  return [
    ...[...new Set([...paused, ...limited, ...unreplaced])].map((id) => [id]),
    generators.some((each) => 'hold' in each) ? ids : [],
  ];
}
