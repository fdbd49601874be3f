/** Writes the script that repeats the actions of the live page on a new cluster. */
import { inspect } from 'node:util';
import type { ClusterOptions, ResolvedClusterOptions } from '../../base/options/cluster-options.js';
import { longestTimeout } from '../../raft/options.js';
import type { ShownAction } from './browser/action-state.js';
import type { Call } from './browser/actions.js';

/** What the script needs to know about an action. */
export interface ScriptedAction extends Pick<ShownAction, 'number' | 'outcome'> {
  readonly call: Call;
  /** For a call on every node, the nodes that took it. Otherwise null. */
  readonly nodes: readonly string[] | null;
  /** The time of arrival, in ms on the cluster's clock. */
  readonly atMs: number;
  /** The number of the latest action that had arrived when this one ended. Null while it is pending. */
  readonly endedAfter: number | null;
}

/** The calls that wait for a quorum. Their outcome depends on who leads, so a failure does not end the script. */
const quorumMethods: ReadonlySet<string> = new Set([
  'propose',
  'transferLeadership',
  'addNode',
  'removeNode',
]);
/** The longest pause of the script, in election timeouts. A cluster has settled by then. */
const maxPauseTimeouts = 10;
/** The least time that the script waits for a quorum, in ms. A busy machine needs seconds to start a node. */
const minWaitMs = 10_000;

/**
 * Returns a module that starts a cluster, makes the calls in the order of their arrival, and stops the cluster. It
 * waits for each call where that call ended, so a write that needed a later restart does not block that restart.
 *
 * @param given The options that the user gave. `resolved` has the cluster's own.
 * @param omitted The number of later actions that did not fit into the script.
 */
export function writeScript(
  given: ClusterOptions,
  resolved: ResolvedClusterOptions,
  actions: readonly ScriptedAction[],
  omitted: number,
): string {
  const maxPauseMs = maxPauseTimeouts * longestTimeout(resolved);
  const pausesMs = actions.map(({ atMs }, at) =>
    Math.round(Math.min(maxPauseMs, atMs - (actions[at - 1]?.atMs ?? atMs))),
  );
  const body: string[] = [];
  let running: ScriptedAction[] = [];
  let mayHaveOtherMembers = false;
  for (const [at, action] of actions.entries()) {
    if (pausesMs[at] !== 0) body.push(`await cluster.sleep(${pausesMs[at]});`);
    const endedAfter = action.endedAfter ?? actions.length;
    const overlapMs = pausesMs.slice(at + 1, endedAfter).reduce((sum, ms) => sum + ms, 0);
    const timeoutMs = overlapMs + Math.max(minWaitMs, maxPauseMs);
    const isLeftRunning = action.nodes === null && endedAfter !== action.number;
    const needsQuorum = quorumMethods.has(action.call[0]);
    // Once the members may have changed, it depends on the elections whether a call finds its node.
    const mayFail = needsQuorum || isLeftRunning || mayHaveOtherMembers || action.outcome === 'unknown';
    const handler = mayFail ? '.catch(report)' : '';
    const call = needsQuorum ? withTimeout(action.call, timeoutMs) : action.call;
    // Other actions may have met the effects of a refused call while it ran, such as a node that was being added.
    if (action.outcome === 'refused' && !(needsQuorum && isLeftRunning))
      body.push(`// Refused: ${describeCall(action.call)}`);
    else {
      if (isLeftRunning) {
        body.push(`const action${action.number} = ${expressionOf(call)}${handler};`);
        running.push(action);
      } else body.push(lineOf({ call, nodes: action.nodes }, handler));
      if (call[0] === 'addNode' || call[0] === 'removeNode') mayHaveOtherMembers = true;
    }
    for (const { number } of running.filter((other) => other.endedAfter === action.number))
      body.push(`await action${number};`);
    running = running.filter((other) => other.endedAfter !== action.number);
  }
  if (omitted > 0) body.push(`// The script is full. Later actions that it omits: ${omitted}.`);

  const burns = actions.some(({ call }) => call[0] === 'burn');
  const lines = ["import { Cluster } from 'electorate';"];
  if (burns) lines.push("import { burn } from 'electorate/lab';");
  lines.push('', `const cluster = await Cluster.start(${literalOf(startOptions(given, resolved))});`);
  lines.push(
    'const report = (error) => console.log(error.message);',
    'await cluster.waitForLeader();',
    ...body,
  );
  if (burns) lines.push('await burn(0);');
  return `${lines.join('\n')}\nawait cluster.stop();\n`;
}

/** Returns the statement that makes one call and waits for it. `handler` follows the call's promise. */
export function lineOf({ call, nodes }: Pick<ScriptedAction, 'call' | 'nodes'>, handler = ''): string {
  if (nodes === null) return `await ${expressionOf(call)}${handler};`;
  const args = ['id', ...call.slice(2).map(literalOf)];
  return `for (const id of ${literalOf(nodes)}) await cluster.${call[0]}(${args.join(', ')})${handler};`;
}

/** Returns a call as JavaScript on one line, as in `crash('n1')`. */
export function describeCall([method, ...args]: Call): string {
  return `${method}(${args.map(literalOf).join(', ')})`;
}

/** The script gets a data folder of its own, because the user's is locked and its content has changed. */
function startOptions(given: ClusterOptions, { seed, voters, learners }: ResolvedClusterOptions): object {
  const { dataDir, keep: _keep, ...options } = given;
  if (dataDir === undefined) return { ...options, seed };
  const { nodes: _nodes, ...others } = options;
  return { ...others, voters, learners, seed };
}

/** Each call that waits for a quorum takes its options as the second argument. */
function withTimeout([method, first, options]: Call, timeoutMs: number): Call {
  return [method, first, { timeoutMs, ...Object(options) }];
}

function expressionOf(call: Call): string {
  return `${call[0] === 'burn' ? '' : 'cluster.'}${describeCall(call)}`;
}

function literalOf(value: unknown): string {
  const whole = { depth: null, maxArrayLength: null, maxStringLength: null };
  // These two characters would end a comment.
  return inspect(value, { ...whole, breakLength: Infinity, compact: true })
    .replaceAll('\u2028', String.raw`\u2028`)
    .replaceAll('\u2029', String.raw`\u2029`);
}
