/** Describes the network of a benchmark case, for the setup line of a report. */
import { isOneDelay } from '../../lab/faults/network.js';
import type { Cell } from '../../lab/result/cell.js';
import type { Delay } from '../../base/options/delay.js';
import { listed } from '../../base/text/format.js';

/** Returns one phrase each for the loss, the regions, their delays and the priorities, if the case has them. */
export function describeNetwork({ linkLoss = 0, regions, regionDelay, cluster }: Cell): string[] {
  // The case of an external system has no priorities.
  const priorities = Object.entries(cluster.priorities ?? {}).toSorted(([, a], [, b]) => b - a);
  const places = Object.entries(regions ?? {}).map(([name, ids]) => `${name} (${ids.join(', ')})`);
  return [
    ...(linkLoss === 0 ? [] : [`${Number((100 * linkLoss).toPrecision(10))}% of messages lost`]),
    ...(places.length === 0 ? [] : [`regions ${listed(places)}`]),
    ...(regionDelay === undefined ? [] : [describeRegionDelay(regionDelay)]),
    ...(priorities.length === 0 ? [] : [`priorities ${listed(priorities.map((pair) => pair.join('=')))}`]),
  ];
}

function describeRegionDelay(delay: NonNullable<Cell['regionDelay']>): string {
  if (isOneDelay(delay)) return `${describeDelay(delay)} one way between regions`;
  return `one-way delays ${listed(Object.entries(delay).map(([pair, each]) => `${pair} ${describeDelay(each)}`))}`;
}

function describeDelay(delay: Delay): string {
  switch (delay.type) {
    case 'fixed':
      return `${delay.ms} ms`;
    case 'uniform':
      return `${delay.minMs} to ${delay.maxMs} ms`;
    case 'lognormal':
      return `a median of ${delay.medianMs} ms (lognormal, sigma ${delay.sigma})`;
    case 'longTailed':
      return `${delay.minMs} to ${delay.maxMs} ms (long-tailed)`;
    case 'sampled':
      return 'sampled times';
  }
}
