/**
 * Validates and runs the cluster method calls that the terminal view and the live page request, and prints
 * them as script lines.
 */
import { inspect } from 'node:util';
import type { Cluster } from '../../cluster/cluster.js';
import { burn } from '../../lab/contention/burners.js';
import type { ClusterOptions } from '../../base/options/cluster-options.js';
import { refuseOption } from '../../base/options/option-table.js';
import type { Call } from './browser/actions.js';

/** The `Cluster` methods that a user may call. None of them stops the cluster. */
const methods = [
  'crash',
  'shutDown',
  'hang',
  'resume',
  'restart',
  'isolate',
  'partition',
  'cut',
  'setLink',
  'heal',
  'stallDisk',
  'slowDisk',
  'burden',
  'transferLeadership',
  'addNode',
  'removeNode',
  'propose',
] as const;

/** The number of leading arguments that are node ids, by method. Methods not listed here take one. */
const nodeCounts: Readonly<Record<string, number>> = {
  partition: 0,
  cut: 2,
  setLink: 2,
  heal: 0,
  addNode: 0,
  propose: 0,
  burn: 0,
};

/** Calls that load the whole machine rather than one node. They affect the nodes that run on this machine. */
const machineMethods: Readonly<Record<string, (...args: never[]) => unknown>> = { burn };

/** Returns the names of the calls that a cluster supports. Load on the machine does not affect a simulated one. */
export function methodsOf({ engine }: Pick<ClusterOptions, 'engine'>): string[] {
  return [...methods, ...(engine === 'simulation' ? [] : Object.keys(machineMethods))];
}

/**
 * Parses a call sent by the browser. The method itself checks its arguments.
 *
 * @throws {ElectorateError} `invalidOption` if the method is not allowed.
 * @throws {SyntaxError} If the text is not JSON.
 */
export function parseCall(allowed: readonly string[], text: string): Call {
  const sent: unknown = JSON.parse(text);
  if (!Array.isArray(sent))
    return refuseOption('call', sent, 'to be an array of a method name and its arguments');
  const call = sent as unknown as Call;
  if (!allowed.includes(call[0])) refuseOption('method', call[0], `to be one of ${allowed.join(', ')}`);
  return call;
}

/**
 * Runs a call. The node id `'*'` repeats it for every node, and two of them repeat it for every ordered pair
 * of nodes.
 *
 * @throws {ElectorateError} Any error of the called method.
 */
export async function callCluster(cluster: Pick<Cluster, 'nodeIds'>, call: Call): Promise<void> {
  const [method, ...args] = call;
  const star = nodesOf(call).indexOf('*');
  if (star !== -1) {
    const nodes = cluster.nodeIds.filter((id) => !args.includes(id));
    await Promise.all(nodes.map((id) => callCluster(cluster, [method, ...args.with(star, id)])));
    return;
  }
  const target = (method in machineMethods ? machineMethods : cluster) as Record<
    string,
    (...given: unknown[]) => unknown
  >;
  await target[method]?.(...args);
}

/** Returns the line of JavaScript that makes the same call from a script. */
export function scriptOf(call: Call): string {
  const [method, ...args] = call;
  const nodes = nodesOf(call);
  const names = nodes.filter((id) => id === '*').length === 2 ? ['from', 'to'] : ['id'];
  const loops = nodes.includes('*') ? names.map((name) => `for (const ${name} of cluster.nodeIds) `) : [];
  const guard = loops.length === 2 ? 'if (from !== to) ' : '';
  const given = args.map((arg, at) =>
    nodes[at] === '*' ? names.shift() : inspect(arg, { depth: null, breakLength: Infinity, compact: true }),
  );
  return `${loops.join('')}${guard}await ${method in machineMethods ? '' : 'cluster.'}${method}(${given.join(', ')});`;
}

/** Returns the arguments that are node ids or `'*'`. */
function nodesOf([method, ...args]: Call): readonly unknown[] {
  return Array.from({ length: nodeCounts[method] ?? 1 }, (_, at) => args[at]);
}
