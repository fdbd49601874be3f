/**
 * The seam between an actor and its surroundings. A cluster's node has a thread of its own, and `port-host.ts`
 * connects it through ports. A replica's node shares the thread of its sockets, and `replica/local-node.ts` connects it
 * through plain calls.
 */
import type { MessagePort } from 'node:worker_threads';
import type { Failure } from '../../base/failure.js';
import type { ConfigurationInForce } from '../../raft/log.js';
import type { Message } from '../../raft/messages.js';
import type { NodeEvents } from './node-events.js';
import type { Replies } from './node-requests.js';

/** The receiver of a node's events. */
export interface EventSink {
  /** Whether a listener has subscribed to the events that `Cluster` and `Replica` do not need themselves. */
  readonly hasListeners: boolean;
  post(batch: NodeEvents): void;
}

/** What an actor calls. Every call is made on the actor's thread, and none may run a turn of that actor. */
export interface NodeHost {
  readonly events: EventSink;
  /** Holds 1 for as long as a `hang` fault lasts. Null if the node cannot be hung. */
  readonly hangGate: Int32Array | null;
  /** Leads to the node's `MachineParent`. Undefined without a state machine, and in virtual time. */
  readonly machinePort: MessagePort | undefined;
  /** Whether the thread gets too little CPU time, so that the node must save some. */
  readonly isStarved: boolean;
  /** Sends the messages of one turn, in order. Those that cannot be sent are dropped. */
  send(messages: readonly Message[], sentMs: number): void;
  reply(replies: Replies): void;
  /** Receives the current members and their addresses. Only nodes of a networked group report them. */
  reportMembers(members: ConfigurationInForce): void;
  /** The node has stopped participating: until a restart if a write failed, or for good if its store lost entries. */
  storeFailed(failure: Failure): void;
  /** Passes the actor those waiting messages that can be read without the event loop. */
  drain(): void;
  /** Passes the actor all messages that have arrived so far, and then calls `run`, at once or later. */
  afterArrivals(run: () => void): void;
}
