/** The part of a cluster's options that reaches each node, and its validation on a remote host. */
import type { CoreOptions } from '../raft/options.js';
import {
  resolveClusterOptions,
  type ClusterOptions,
  type ResolvedClusterOptions,
} from './cluster-options.js';
import { coreOptions, coreTable } from './core-options.js';
import { checkNames } from './option-table.js';

/** The cluster options that the supervisor passes to each node. */
export interface NodeOptions extends Pick<
  ResolvedClusterOptions,
  'stateMachine' | 'stateMachineTimeoutMs' | 'snapshotAfter' | 'mailbox' | 'voteLog'
> {
  readonly options: CoreOptions;
  readonly scalesSnapshots?: boolean;
}

export function nodeOptions(cluster: ResolvedClusterOptions): NodeOptions {
  const { stateMachine, stateMachineTimeoutMs, snapshotAfter, mailbox, voteLog } = cluster;
  return {
    options: coreOptions(cluster),
    stateMachine,
    stateMachineTimeoutMs,
    snapshotAfter,
    scalesSnapshots: cluster.isSnapshotAfterGiven !== true,
    mailbox,
    voteLog,
  };
}

/**
 * Validates the node options that a host receives from a remote cluster, by the rules for a cluster with
 * `hosts`.
 *
 * @throws {ElectorateError} `invalidOption`
 */
export function resolveNodeOptions({
  options,
  stateMachine,
  stateMachineTimeoutMs,
  snapshotAfter,
  scalesSnapshots,
  mailbox,
  voteLog,
}: NodeOptions): NodeOptions {
  const isAdaptive = options.adaptiveTimeout !== null;
  const voters = Object.keys(options.priorities);
  const cluster = {
    ...checkNames('options', options, Object.keys(coreTable)),
    stateMachine,
    stateMachineTimeoutMs,
    snapshotAfter: scalesSnapshots === true ? undefined : snapshotAfter,
    mailbox,
    voteLog,
    electionTimeoutMs: isAdaptive ? 'adaptive' : options.electionTimeoutMs,
    nodes: voters.length === 0 ? 1 : voters,
    hosts: ['127.0.0.1:7500'],
    // The remote cluster has already checked this combination against its own `unsafeCombination`.
    unsafeCombination: true,
  };
  return nodeOptions(resolveClusterOptions(cluster as ClusterOptions));
}
