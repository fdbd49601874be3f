/** Validates the options that describe the network of a case: `linkLoss`, `regions` and `regionDelay`. */
import { isRecord } from '../../../base/guards.js';
import { maxNodes } from '../../../base/limits.js';
import type { ClusterOptions, ResolvedClusterOptions } from '../../../base/options/cluster-options.js';
import { isNodeId } from '../../../base/options/members.js';
import { resolveDelay, type Delay } from '../../../base/options/delay.js';
import { checkValue, refuseOption } from '../../../base/options/option-table.js';
import type { NodeId } from '../../../raft/brands.js';
import { pairsOf } from '../../model/network.js';
import type { Cell } from '../../model/cell.js';

type Network = Pick<Cell, 'linkLoss' | 'regions' | 'regionDelay'>;
type Region = readonly [name: string, nodes: number | readonly NodeId[]];

/**
 * Returns the cluster options with the nodes that the regions list, unless they name their own members.
 * @throws {ElectorateError} `invalidOption`
 */
export function withNodesOfRegions(cluster: ClusterOptions, regions: unknown): ClusterOptions {
  if (regions === null || cluster.nodes !== undefined || cluster.learners !== undefined) return cluster;
  const listed = readRegions(regions);
  const ids = idsOf(listed);
  // Numbered nodes keep their usual order, in whatever order the regions list them.
  const isNumbered = ids.every((_, at) => ids.some((id) => id === `n${at + 1}`));
  return { ...cluster, nodes: isNumbered ? sizeOf(listed) : ids };
}

/**
 * Returns the fields of a cell that describe its network. Options that were not given are absent.
 * @throws {ElectorateError} `invalidOption`
 */
export function resolveNetwork(
  { linkLoss, regions, regionDelay }: Readonly<Record<keyof Network, unknown>>,
  { voters, learners }: ResolvedClusterOptions,
): Network {
  const loss = linkLoss === null ? {} : { linkLoss: checkLoss(linkLoss) };
  if (regions === null) {
    if (regionDelay !== null) refuseOption('regionDelay', regionDelay, 'to be omitted without `regions`');
    return loss;
  }
  const placed = placeNodes(regions, [...voters, ...learners]);
  return { ...loss, regions: placed, regionDelay: resolveRegionDelay(regionDelay, Object.keys(placed)) };
}

function checkLoss(loss: unknown): number {
  if (typeof loss === 'number' && loss >= 0 && loss < 1) return loss;
  return refuseOption('linkLoss', loss, 'to be a fraction from 0 to below 1, such as 0.01 for 1%');
}

function readRegions(regions: unknown): Region[] {
  if (!isRecord(regions) || Object.keys(regions).length < 2)
    refuseOption('regions', regions, 'to give two or more regions their nodes, as a count or a list of ids');
  const listed = Object.entries(regions).map(([name, nodes]): Region => {
    if (!/^\p{L}[\p{L}\p{N}_-]{0,63}$/u.test(name))
      refuseOption(
        'regions',
        name,
        "to have names of 1 to 64 letters, digits, '-' or '_', the first a letter",
      );
    if (typeof nodes === 'number')
      return [name, checkValue(`regions.${name}`, { type: 'count', min: 1, max: maxNodes }, nodes)];
    if (!Array.isArray(nodes) || nodes.length === 0 || !Array.from(nodes).every(isNodeId))
      refuseOption('regions', nodes, `to give ${name} a count or a list of node ids`);
    return [name, [...(nodes as NodeId[])]];
  });
  if (new Set(listed.map(([, nodes]) => typeof nodes)).size > 1)
    refuseOption('regions', regions, 'to have either counts or node ids, and not both');
  const twice = idsOf(listed).find((id, at, ids) => ids.indexOf(id) !== at);
  if (twice !== undefined) refuseOption('regions', regions, `to list ${twice} only once`);
  return listed;
}

function idsOf(regions: readonly Region[]): NodeId[] {
  return regions.flatMap(([, nodes]) => (typeof nodes === 'number' ? [] : nodes));
}

function sizeOf(regions: readonly Region[]): number {
  return regions.reduce((sum, [, nodes]) => sum + (typeof nodes === 'number' ? nodes : nodes.length), 0);
}

function placeNodes(regions: unknown, members: readonly NodeId[]): NonNullable<Cell['regions']> {
  const listed = readRegions(regions);
  if (sizeOf(listed) !== members.length || !idsOf(listed).every((id) => members.includes(id)))
    refuseOption(
      'regions',
      regions,
      `to contain exactly the ${members.length} nodes of the cluster (${members.join(', ')})`,
    );
  const left = [...members];
  return Object.fromEntries(
    listed.map(([name, nodes]) => [name, typeof nodes === 'number' ? left.splice(0, nodes) : nodes]),
  );
}

function resolveRegionDelay(given: unknown, regions: readonly string[]): NonNullable<Cell['regionDelay']> {
  if (given === null) refuseOption('regionDelay', undefined, 'to be set with `regions`, for example to 40');
  if (!isRecord(given) || 'type' in given) return resolveDelay('regionDelay', given as Delay);
  const pairs = pairsOf(regions);
  const names = pairs.map((pair) => pair.join('-'));
  for (const name of Object.keys(given)) {
    if (!names.includes(name))
      refuseOption(
        'regionDelay',
        name,
        `to name pairs of the regions ${regions.join(', ')}, such as ${names[0]}`,
      );
    // Region names may contain hyphens.
    if (names.indexOf(name) !== names.lastIndexOf(name))
      refuseOption('regionDelay', name, 'to name one pair of regions only (rename a region)');
  }
  const missing = pairs.find(([from, to]) => !(`${from}-${to}` in given || `${to}-${from}` in given));
  if (missing !== undefined)
    refuseOption('regionDelay', Object.keys(given), `to have a delay for ${missing.join('-')} too`);
  return Object.fromEntries(
    Object.entries(given).map(([pair, delay]) => [pair, resolveDelay(`regionDelay.${pair}`, delay as Delay)]),
  );
}
