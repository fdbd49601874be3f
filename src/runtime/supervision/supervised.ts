/** What the supervisor of a cluster or a replica tells the main thread about its nodes. */
import type { MessagePort } from 'node:worker_threads';
import type { WireError } from '../../base/errors.js';
import type { NodeId } from '../../raft/brands.js';
import type { SupervisorEvent } from './events.js';

export type FromSupervisor =
  | { readonly type: 'event'; readonly event: SupervisorEvent }
  /** A new incarnation of a node is starting. The message transfers its ports. */
  | {
      readonly type: 'incarnation';
      readonly node: NodeId;
      readonly incarnation: number;
      readonly controlPort: MessagePort;
      readonly requestPort: MessagePort;
      readonly eventPort: MessagePort;
    };

/** The supervisor's view of one node, as listed by {@link Cluster.status}. */
export interface SupervisedNode {
  /** The id of the node. */
  readonly id: NodeId;
  /**
   * The state of the node's thread or process.
   *
   * - `'starting'`: the node is opening its store.
   * - `'up'`: the node is running.
   * - `'hung'`: `hang()` has frozen the node.
   * - `'down'`: the node was crashed or shut down, or has just exited.
   * - `'restarting'`: the supervisor has scheduled a restart.
   * - `'failed'`: the supervisor has stopped restarting the node; see `failure`.
   */
  readonly lifecycle: 'starting' | 'up' | 'hung' | 'down' | 'restarting' | 'failed';
  /**
   * The number of the node's current incarnation: 1 after the first start, and one more after each restart.
   */
  readonly incarnation: number;
  /** How many times the node has been restarted. */
  readonly restarts: number;
  /**
   * The operating system's id of the node's thread. It is null while the node is not running, and on systems
   * other than Linux. A replica's node keeps its thread through a restart.
   */
  readonly threadId: number | null;
  /**
   * Why the node has failed, is being restarted, or does not participate although it is up; otherwise null. After
   * repeated exits, it remains until the node has run twice as long as before its last exit. A restart can clear
   * `storeFailed`, but `storeLost` is permanent.
   */
  readonly failure: WireError | null;
}
