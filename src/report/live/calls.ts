/** Validates and runs the cluster method calls that the terminal view and the live page request. */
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

/** The methods that take `'*'` for every node only here. `setLink` and `heal` understand it themselves. */
const everyNodeMethods: ReadonlySet<string> = new Set(['slowDisk', 'burden']);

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

/** Whether the call must be repeated for every node, with that node's id in place of its `'*'`. */
export function isForEveryNode([method, id]: Call): boolean {
  return id === '*' && everyNodeMethods.has(method);
}

/**
 * Runs a call, and resolves with its result.
 *
 * @throws {ElectorateError} Any error of the called method.
 */
export async function callCluster(
  cluster: Pick<Cluster, 'nodeIds'>,
  [method, ...args]: Call,
): Promise<unknown> {
  const target = (method in machineMethods ? machineMethods : cluster) as Record<
    string,
    (...given: unknown[]) => unknown
  >;
  return await target[method]?.(...args);
}
