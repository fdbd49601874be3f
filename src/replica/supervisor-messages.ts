/** The messages between a replica's main thread and its supervisor thread. */
import type { MessagePort } from 'node:worker_threads';
import type { NodeFailure } from '../runtime/supervision/node-health.js';
import type { FromSupervisor, SupervisedNode } from '../runtime/supervision/supervised.js';
import type { ExitSocketOrder } from '../runtime/network/exit-socket/holder.js';
import type { ExitSocketKind } from '../runtime/network/exit-socket/handshake.js';
import type { LinkStatus } from '../runtime/network/link-status.js';
import type { NodeId, Term } from '../raft/brands.js';
import type { ResolvedReplicaOptions } from './options.js';
import type { CertificateStatus } from './renewal.js';
import type { ClockOffsets } from '../runtime/lease/suspension.js';
import type { EndReason } from '../runtime/lease/shared-lease.js';

/** `workerData` of the supervisor's thread. */
export interface ReplicaInit {
  readonly options: Required<ResolvedReplicaOptions>;
  /** The random id of the replica's store. */
  readonly store: string;
  /** The shared memory behind `SharedLease`, which both threads use to track the leader lease. */
  readonly lease: SharedArrayBuffer;
  /** The main thread sets the only element to 1 to end the wait for a predecessor, during which no call is served. */
  readonly cancelWait: Int32Array;
  /** Calls to the methods of `ReplicaSupervisor`. */
  readonly controlPort: MessagePort;
  /** Carries {@link FromReplica} messages to the main thread. */
  readonly eventPort: MessagePort;
}

export type FromReplica =
  | FromSupervisor
  /** A warning for the service's process to emit. */
  | { readonly type: 'warning'; readonly message: string }
  /** The node of a peer has failed, or with null no longer counts as failed. */
  | { readonly type: 'peerFailure'; readonly node: NodeId; readonly failure: NodeFailure | null }
  /** The service's thread must open an exit socket. */
  | { readonly type: 'openExitSocket'; readonly order: ExitSocketOrder }
  /** The service may act as leader of this term. */
  | { readonly type: 'leaseBegan'; readonly term: Term; readonly offsets: ClockOffsets }
  /** The service must end this term gracefully. The node then transfers leadership. */
  | { readonly type: 'transferPlanned'; readonly term: Term }
  /** The service must stop acting as leader, and confirm that it has. */
  | { readonly type: 'leaseEnded'; readonly term: Term; readonly reason: EndReason };

/** The fields of a replica's status that come from the supervisor thread. */
export interface ProcessStatus {
  readonly node: SupervisedNode;
  /** Why the node is not participating in the group, or null if it is. */
  readonly waitsFor: string | null;
  readonly otherGroup?: string;
  readonly links: readonly LinkStatus[];
  readonly exitSockets: Readonly<Record<string, ExitSocketKind>>;
  /** The number of connections and frames that this replica has refused. */
  readonly refused: number;
  readonly version: string;
  readonly certificate: CertificateStatus | null;
}
