/**
 * Runs a Raft cluster on worker threads. This example covers the usual steps:
 *
 * ```js
 * import { Cluster } from 'electorate';
 *
 * const cluster = await Cluster.start({ nodes: 5 });
 * try {
 *   cluster.subscribe((event) => console.log(event.atMs, event.node, event.type));
 *   const leader = await cluster.waitForLeader();
 *   await cluster.propose({ hello: 'world' }); // resolves when the value is committed
 *
 *   const fault = await cluster.isolate(leader.id); // or crash, hang, partition, cut, setLink, stallDisk, burden
 *   await cluster.waitForLeader({ afterTerm: leader.term });
 *   await cluster.heal(fault);
 * } finally {
 *   await cluster.stop();
 * }
 * ```
 *
 * Each node is an actor: a worker thread with a mailbox, timers and a durable store around `step`, a deterministic
 * function that does no I/O. A supervisor thread starts the nodes, injects faults and restarts nodes that exit.
 *
 * `Replica` elects a leader among the processes of a service. `electorate/lab` benchmarks elections. Failures are
 * reported as an `ElectorateError` with a stable `code`.
 */
export type { Burden, BurdenInput, WriteDelay } from './runtime/actor/burden.js';
export type { NodeEvent } from './runtime/actor/node-events.js';
export type { NodeStatus } from './runtime/actor/node-status.js';
export { Cluster, type ProposeOptions } from './cluster/cluster.js';
export type { LogOptions, NodeHandle, NodeProposeOptions, ReadOptions } from './cluster/node-handle.js';
export type { CampaignResult } from './cluster/campaign.js';
export type { EventOf, WaitForOptions } from './cluster/wait-for.js';
export type { StartOptions } from './cluster/start.js';
export type { CallOptions } from './runtime/client/call-options.js';
export type { ClusterEvent, Direction, SupervisorEvent } from './runtime/supervision/events.js';
export type { Leader } from './runtime/supervision/leader-view.js';
export type { Fault } from './cluster/fault-methods.js';
export type { LinkPolicy, LinkPolicyInput } from './runtime/supervision/routing/link.js';
export type { MessageKind } from './runtime/supervision/routing/message-kind.js';
export type { RouterMetrics } from './runtime/supervision/routing/router-metrics.js';
export type { ClusterNode, ClusterStatus } from './cluster/supervisor-api.js';
export type { SupervisedNode } from './runtime/supervision/supervised.js';
export type { Answered, Applied, Committed, LogEntry } from './runtime/client/call-results.js';
export type { Delay } from './base/options/delay.js';
export type { Design } from './base/options/designs.js';
export { ElectorateError, type ErrorCode, type ErrorDetails } from './base/errors.js';
export type {
  ClusterOptions,
  Profile,
  ResolvedClusterOptions,
  RestartLimits,
} from './base/options/cluster-options.js';
export type { LogIndex, NodeId, Term } from './raft/brands.js';
export type { JsonData, JsonValue } from './base/json-value.js';
export type { Mandate } from './replica/mandate.js';
export type { ReplicaOptions, TlsOptions, TlsSource } from './replica/options.js';
export type { CertificateStatus } from './replica/renewal.js';
export { Replica } from './replica/replica.js';
export type { WorkStatus } from './runtime/supervision/events.js';
export type { ReplicaStatus } from './replica/status.js';
export type { StateMachine } from './runtime/machine/state-machine.js';
export type { Ticket } from './raft/log.js';
export type { AdaptiveTimeout, Rules } from './raft/options.js';
