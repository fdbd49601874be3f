/** The part of a cluster's options that reaches each node, and its validation on a remote host. */
import type { CoreOptions } from '../../raft/options.js';
import {
  resolveClusterOptions,
  type ClusterOptions,
  type ResolvedClusterOptions,
} from './cluster-options.js';
import { coreOptions, coreTable } from './core-options.js';
import { checkNames } from './option-table.js';

/** The options outside the Raft core that a node reads. The compiler asks for each one that `NodeInit` has. */
const passed = ['stateMachine', 'stateMachineTimeoutMs', 'snapshotAfter', 'mailbox', 'voteLog'] as const;
type Passed = Pick<ResolvedClusterOptions, (typeof passed)[number]>;

/** The cluster options that the supervisor passes to each node. */
export interface NodeOptions extends Passed {
  readonly options: CoreOptions;
  readonly scalesSnapshots?: boolean;
  readonly trace?: boolean;
}

export function nodeOptions(cluster: ResolvedClusterOptions): NodeOptions {
  const scalesSnapshots = cluster.isSnapshotAfterGiven !== true;
  return {
    options: coreOptions(cluster),
    ...passedOf(cluster),
    scalesSnapshots,
    trace: cluster.trace === true,
  };
}

function passedOf(options: Passed): Passed {
  return Object.fromEntries(passed.map((name) => [name, options[name]])) as Passed;
}

/**
 * Validates the node options that a host receives from a remote cluster, by the rules for a cluster with
 * `hosts`.
 *
 * @throws {ElectorateError} `invalidOption`
 */
export function resolveNodeOptions(given: NodeOptions): NodeOptions {
  const { options, snapshotAfter, scalesSnapshots, trace } = given;
  const isAdaptive = options.adaptiveTimeout !== null;
  const voters = Object.keys(options.priorities);
  const cluster = {
    ...checkNames('options', options, Object.keys(coreTable)),
    ...passedOf(given),
    trace,
    snapshotAfter: scalesSnapshots === true ? undefined : snapshotAfter,
    electionTimeoutMs: isAdaptive ? 'adaptive' : options.electionTimeoutMs,
    nodes: voters.length === 0 ? 1 : voters,
    hosts: ['127.0.0.1:7500'],
    // The remote cluster has already checked this combination against its own `unsafeCombination`.
    unsafeCombination: true,
  };
  return nodeOptions(resolveClusterOptions(cluster as ClusterOptions));
}
