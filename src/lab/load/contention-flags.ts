/** Writes loads as the flags of a command that a refusal suggests. */
import type { ClusterOptions } from '../../base/options/cluster-options.js';
import { shellWord } from '../../base/text/shell-word.js';
import { needsSimulation, withFixedLength } from './engine-limits.js';
import { parseLoads } from './parse.js';

/** A load that every engine and every system accepts. */
export const exampleLoad = 'stop:90/100@current-leader';

/** Returns the contention if threads accept it, and otherwise one that they do. */
export function forThreads(contention: string): string {
  const loads = parseLoads(contention);
  return loads.some(needsSimulation) ? exampleLoad : loads.map(withFixedLength).join('+');
}

/** Gives an example if there is no load. The size of the cluster comes along, because a load may name any of its nodes. */
export function contentionFlags(
  contentions: readonly string[],
  cluster?: Pick<ClusterOptions, 'nodes'>,
): string {
  const flag = `--contention ${shellWord([...new Set(contentions)].join(',') || exampleLoad)}`;
  return typeof cluster?.nodes === 'number' ? `${flag} --nodes ${cluster.nodes}` : flag;
}
