/** Describes the network of a benchmark case, and where in it the leader failed. */
import { isOneDelay, preferredLeader, regionOf } from '../../lab/model/network.js';
import type { Cell } from '../../lab/model/cell.js';
import { measuredFaults } from '../../lab/result/figures/latency.js';
import type { CellResult } from '../../lab/result/format/result.js';
import { listed } from '../../base/text/format.js';
import { describeDelay } from './delay.js';

/** Returns a phrase for the loss of messages, if the case has any. */
export function describeLoss({ linkLoss = 0 }: Cell): string[] {
  return linkLoss === 0 ? [] : [`${Number((100 * linkLoss).toPrecision(10))}% of messages lost`];
}

/** Returns one phrase each for the regions, their delays and the priorities, if the case has them. */
export function describeTopology({ regions, regionDelay, cluster }: Cell): string[] {
  // The case of an external system has no priorities.
  const priorities = Object.entries(cluster.priorities ?? {}).toSorted(([, a], [, b]) => b - a);
  const places = Object.entries(regions ?? {}).map(([name, ids]) => `${name} (${ids.join(', ')})`);
  return [
    ...(places.length === 0 ? [] : [`regions ${listed(places)}`]),
    ...(regionDelay === undefined ? [] : [describeRegionDelay(regionDelay)]),
    ...(priorities.length === 0 ? [] : [`priorities ${listed(priorities.map((pair) => pair.join('=')))}`]),
  ];
}

/** Returns a sentence that names the failed leaders, or none without regions, where any leader gives the same figures. */
export function describeFailedLeaders(cells: readonly CellResult[]): string[] {
  const leaders = new Set(cells.flatMap(failedLeadersOf));
  if (leaders.size === 0) return [];
  return [
    `Failed leader${leaders.size === 1 ? '' : 's'}: ${listed([...leaders])}; \`--priorities\` picks another.`,
  ];
}

function failedLeadersOf(measured: CellResult): string[] {
  const { cell, throughput } = measured;
  if (cell.regions === undefined || cell.fault === null) return [];
  // A throughput run records no election.
  const ids =
    throughput.length > 0 ? [preferredLeader(cell)] : measuredFaults(measured).map(({ leader }) => leader);
  return ids.filter((id) => id !== null).map((id) => `${id} in region ${regionOf(cell, id)}`);
}

function describeRegionDelay(delay: NonNullable<Cell['regionDelay']>): string {
  if (isOneDelay(delay)) return `${describeDelay(delay)} one way between regions`;
  return `one-way delays ${listed(Object.entries(delay).map(([pair, each]) => `${pair} ${describeDelay(each)}`))}`;
}
