/** The network of a benchmark case: the delay and the loss of each link. Both engines read it from here. */
import { longestDelayMs, medianDelayMs, type Delay } from '../../base/options/delay.js';
import type { NodeId } from '../../raft/brands.js';
import type { Cell } from './cell.js';

/** Returns every ordered pair of different nodes, that is, both directions of every link. */
export function pairsOf<T>(ids: readonly T[]): (readonly [from: T, to: T])[] {
  return ids.flatMap((from) => ids.filter((to) => to !== from).map((to) => [from, to] as const));
}

/** Returns the one-way delay from one node to another, or null if the case adds none. */
export function delayBetween(cell: Cell, from: NodeId, to: NodeId): Delay | null {
  const { linkDelay, regionDelay } = cell;
  const here = regionOf(cell, from);
  const there = regionOf(cell, to);
  if (regionDelay === undefined || here === there) return linkDelay;
  if (isOneDelay(regionDelay)) return regionDelay;
  return regionDelay[`${here}-${there}`] ?? regionDelay[`${there}-${here}`] ?? null;
}

/** Returns the longest round trip to expect between two voters. Its two messages are seldom both slow. */
export function longestRoundTripMs(cell: Cell): number {
  const delays = pairsOf(cell.cluster.voters).flatMap(([from, to]) => delayBetween(cell, from, to) ?? []);
  return Math.max(0, ...delays.map((delay) => longestDelayMs(delay) + medianDelayMs(delay)));
}

/** Returns the name of a node's region, or undefined if the case has no regions. */
export function regionOf({ regions = {} }: Cell, id: NodeId): string | undefined {
  return Object.keys(regions).find((name) => regions[name]?.includes(id));
}

/** Whether one delay applies between all regions. The name of a pair contains a hyphen, so it is never `type`. */
export function isOneDelay(delay: NonNullable<Cell['regionDelay']>): delay is Delay {
  return 'type' in delay;
}

/** Whether all links have the same delay and lose no message. */
export function hasPlainLinks({ linkLoss = 0, regions }: Cell): boolean {
  return linkLoss === 0 && regions === undefined;
}

/**
 * Returns the node that must lead before each fault: the first voter with the highest priority. Returns null
 * if all voters are alike, so that it does not matter which one fails.
 */
export function preferredLeader({ cluster, regions }: Pick<Cell, 'cluster' | 'regions'>): NodeId | null {
  const given = new Map(Object.entries(cluster.priorities));
  const priorities = cluster.voters.map((id) => given.get(id) ?? 0);
  if (regions === undefined && new Set(priorities).size === 1) return null;
  return cluster.voters[priorities.indexOf(Math.max(...priorities))] ?? null;
}

/**
 * Returns the number of heartbeats in which a leader measures its links, has its followers measure theirs, and
 * announces the resulting ranks.
 */
export function heartbeatsToLearnLinks(cell: Cell): number {
  const { voters, heartbeatMs } = cell.cluster;
  const delays = pairsOf(voters).flatMap(([from, to]) => delayBetween(cell, from, to) ?? []);
  const roundTripMs = 2 * Math.max(0, ...delays.map(medianDelayMs));
  return 12 + Math.ceil((3 * roundTripMs) / heartbeatMs);
}

/** Whether the link delay applies between any two nodes, which is so unless each region has one node. */
export function hasLocalLinks({ regions }: Pick<Cell, 'regions'>): boolean {
  return regions === undefined || Object.values(regions).some(({ length }) => length > 1);
}
