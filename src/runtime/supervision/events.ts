/**
 * The events that subscribers receive. The supervisor's events are defined here, and those of nodes in
 * `runtime/actor/node-events.ts`.
 */
import type { Burden, WriteDelay } from '../actor/burden.js';
import type { ErrorCode } from '../../base/errors.js';
import type { NodeId, Term } from '../../raft/brands.js';
import type { NodeEvent } from '../actor/node-events.js';
import type { ResolvedLinkPolicy } from './routing/link.js';

/** Selects the links of a node: `'in'` for messages to it, `'out'` for messages from it, or `'both'`. */
export type Direction = 'in' | 'out' | 'both';

/**
 * Why the router rejected a message: it named another sender or incarnation (`spoofedSender`), its receiver
 * is not a peer (`unknownAddressee`), or its address fields were invalid (`malformed`).
 */
export type RejectionReason = 'spoofedSender' | 'unknownAddressee' | 'malformed';

/** Events about the TLS certificate of a replica. */
export type CertificateObservation =
  /** The replica's certificate expires in less than four weeks. Emitted once a day, and again on expiry. */
  | {
      readonly type: 'certificateEnding';
      /** When the certificate expires, as an ISO 8601 date. */
      readonly endsAt: string;
      /** The days until the certificate expires, with a fraction. */
      readonly daysLeft: number;
    }
  /** The `tls` function returned new credentials. New connections use them. */
  | {
      readonly type: 'certificateRenewed';
      /** When the certificate expires, as an ISO 8601 date. */
      readonly endsAt: string;
      /** The days until the certificate expires, with a fraction. */
      readonly daysLeft: number;
    }
  /** The `tls` function threw or returned an invalid certificate. The previous certificate stays in use. */
  | {
      readonly type: 'renewalFailed';
      /** Why the renewal failed. */
      readonly reason: string;
    };

/** What the job of a replica is doing: its `lead` callbacks and `leadership()` loops. */
export interface WorkStatus {
  /**
   * The first of these that applies:
   *
   * - `none`: the service has not called `lead` or `leadership`.
   * - `blocked`: its event loop has been blocked for `hostPatienceMs`. Only monitoring can see this state.
   * - `stopping`: a graceful shutdown or a leadership transfer is in progress.
   * - `failed`: a callback has thrown, and `lead` has not been called again.
   * - `overdue`: a callback or the body of a loop still runs after its term.
   * - `ended`: the last loop has ended.
   * - `running`: a callback or the body of a loop runs in the current term.
   * - `returned`: all have returned in the current term.
   * - `waiting`: the replica does not hold the leader lease.
   */
  readonly state:
    | 'none'
    | 'blocked'
    | 'stopping'
    | 'failed'
    | 'overdue'
    | 'ended'
    | 'running'
    | 'returned'
    | 'waiting';
  /** Whether a callback or the body of a loop runs in the current term, even if another has failed. */
  readonly isRunning: boolean;
  /** Why the replica is unwilling to lead, as text for people, or null if it is willing. */
  readonly unwilling: string | null;
  /** How often a `lead` callback has failed since the replica started. */
  readonly failures: number;
  /** The message of the latest failure, or null if there was none. */
  readonly lastError: string | null;
  /** The errors that the event `workErrorIgnored` has reported. Absent until the first one. */
  readonly ignored?: {
    /** The number of such errors since the replica started. */
    readonly count: number;
    /** The name, code and message of the latest one. */
    readonly lastError: string;
  };
}

/** The payloads of the supervisor's events. {@link SupervisorEvent} adds the common fields. */
export type SupervisorObservation =
  /** The first incarnation of a node has opened its store and is running. */
  | {
      readonly type: 'nodeStarted';
      /** The operating system's id of the node's thread, or null on systems other than Linux. */
      readonly threadId: number | null;
      /** The term that the node read from its store. */
      readonly term: Term;
    }
  /** `crash()` was called. The node was disconnected at `atMs`, just before its thread was terminated. */
  | { readonly type: 'crashed' }
  /** `shutDown()` was called. The node was disconnected at `atMs` and is shutting down gracefully. */
  | { readonly type: 'shutDown' }
  /** The thread or process of a node has exited, and so has its state machine's thread. */
  | {
      readonly type: 'exited';
      /**
       * Whether a call such as `crash()` or `stop()` caused the exit. After an unplanned exit, the supervisor
       * restarts the node within the `restart` limits.
       */
      readonly planned: boolean;
      /** Why the node exited, as text for people. */
      readonly reason: string;
      /** The frames of the stack of the error that ended the node, if it has one. */
      readonly stack?: string;
      /** The part of the node that has failed, if one has. */
      readonly source?: 'stateMachine' | 'store' | 'node';
      /** The name of the system's error behind the failure, such as `'ENOSPC'`, if there is one. */
      readonly errno?: string;
      /** When the supervisor saw the node's port close, in ms on the same clock as `atMs`. */
      readonly closedAtMs: number;
      /** When `restart()` disconnected the node, in ms on the same clock as `atMs`. Absent for other exits. */
      readonly restartAtMs?: number;
      /** Whether the other nodes were notified of the exit (see the `exitNotice` rule). */
      readonly noticed: boolean;
      /** The highest term that this incarnation started with or sent in a message. */
      readonly term: Term;
    }
  /** The supervisor has scheduled a restart, after an unplanned exit or a failure that may pass. */
  | {
      readonly type: 'restarting';
      /** The backoff before the restart, in ms. */
      readonly delayMs: number;
      /** The number of restarts of this node, including the scheduled one. */
      readonly restarts: number;
    }
  /** A restarted node has opened its store and is running. */
  | {
      readonly type: 'restarted';
      /** The operating system's id of the node's thread, or null on systems other than Linux. */
      readonly threadId: number | null;
      /** The term that the node read from its store. */
      readonly term: Term;
      /** The number of restarts of this node, including this one. */
      readonly restarts: number;
    }
  /** The node exited too often or cannot open its store. It stays down until `restart()` is called. */
  | {
      readonly type: 'failed';
      /** The code of the error that stopped the node. */
      readonly code: ErrorCode;
      /** The message of that error. */
      readonly reason: string;
      /** The frames of the stack of the error that ended the node, if it has one. */
      readonly stack?: string;
      /** The part of the node that has failed, if one has. */
      readonly source?: 'stateMachine' | 'store' | 'node';
      /** The name of the system's error behind the failure, such as `'ENOSPC'`, if there is one. */
      readonly errno?: string;
    }
  /**
   * The node has exited at least three times in a row over at least 5 s, and is still being restarted. Until
   * `stabilized`, calls count it as failed whenever it, or another node in a crash loop, is down.
   */
  | {
      readonly type: 'crashLooping';
      /** The code of the latest error. */
      readonly code: ErrorCode;
      /** The message of that error. */
      readonly reason: string;
      /** The frames of the stack of the error that ended the node, if it has one. */
      readonly stack?: string;
      /** The part of the node that has failed, if one has. */
      readonly source?: 'stateMachine' | 'store' | 'node';
      /** The name of the system's error behind the failure, such as `'ENOSPC'`, if there is one. */
      readonly errno?: string;
    }
  /** A crash loop is over: the node keeps running, or `restart()` was called. */
  | { readonly type: 'stabilized' }
  /** `hang()` was called: the node is frozen. */
  | { readonly type: 'hung' }
  /** `resume()` was called: the node is no longer frozen. */
  | { readonly type: 'resumed' }
  /** `isolate()` was called: the links between the node and all others are cut. */
  | {
      readonly type: 'isolated';
      /** Which links of the node were cut. */
      readonly direction: Direction;
    }
  /** `partition()` was called: links between different groups are cut. Without `added`, links within a group are not. */
  | {
      readonly type: 'partitioned';
      /** The groups as passed to `partition()`. Unlisted nodes form one more group. */
      readonly groups: readonly (readonly NodeId[])[];
      /**
       * Present if links within a group stay as earlier events have reported them, because the call had `mode: 'add'`
       * or another fault cuts one of them.
       */
      readonly added?: true;
    }
  /**
   * One direction of a link has a new fault policy: `setLink()` was called, `heal(fault)`, a second
   * `isolate()` or a second `partition()` has changed the link, or an added node has inherited the policy. Each link has its own event.
   */
  | {
      readonly type: 'linkSet';
      /** The sending node. */
      readonly from: NodeId;
      /** The receiving node. */
      readonly to: NodeId;
      /** The new policy, with defaults filled in. */
      readonly policy: ResolvedLinkPolicy;
    }
  /** `cut()` was called: the link between two nodes is cut. */
  | {
      readonly type: 'linkCut';
      /** The first node passed to `cut()`. */
      readonly from: NodeId;
      /** The second node passed to `cut()`. */
      readonly to: NodeId;
      /** Whether only the direction from `from` to `to` was cut. */
      readonly oneWay: boolean;
    }
  /** `heal()` was called: all network faults, disk faults and injected load are removed. */
  | { readonly type: 'healed' }
  /** `heal(id)` was called: the faults of the links from and to `node`, its disk faults and its load are removed. */
  | { readonly type: 'nodeHealed' }
  /**
   * `heal(fault)` has ended one network fault, disk fault or load. A `linkSet` event follows for each link that this
   * changes. The end of a crash or a hang is reported as `restarted` or `resumed` instead.
   */
  | {
      readonly type: 'faultHealed';
      /** The method that injected the fault or, for `burden()`, the type of the load. */
      readonly fault: 'isolate' | 'partition' | 'cut' | 'setLink' | 'stallDisk' | 'slowDisk' | Burden['type'];
    }
  /** `stallDisk()` was called: the node's writes are blocked. */
  | {
      readonly type: 'diskStalled';
      /** When the stall ends, in ms on the same clock as `atMs`, or null if it lasts until `heal()`. */
      readonly untilMs: number | null;
    }
  /** `slowDisk()` was called: the node's writes have extra latency until `heal()`. */
  | {
      readonly type: 'diskSlowed';
      /** The extra latency of each write. */
      readonly delay: WriteDelay;
    }
  /** `burden()` was called: load was injected on the node's thread, or removed from it. */
  | {
      readonly type: 'burdened';
      /** The new load, or null if all load was removed. */
      readonly burden: Burden | null;
    }
  /** The router refused to forward a message from this node. Emitted at most once a second per node. */
  | {
      readonly type: 'messageRejected';
      /** Why the message was rejected. */
      readonly reason: RejectionReason;
      /** The invalid field and its value, and the number of rejections since the last such event. */
      readonly detail: string;
    }
  | CertificateObservation
  /** The status of this replica's job has changed. Changes in quick succession cause one event. */
  | {
      readonly type: 'workChanged';
      /** The new status. */
      readonly work: WorkStatus;
    }
  /**
   * A `lead` callback has thrown after its signal aborted, and `lead` took the error for a cancellation. The error
   * neither is nor wraps the signal's reason or a standard abort error, so it may be a real failure. Emitted for each
   * one, even after `stop()`.
   */
  | {
      readonly type: 'workErrorIgnored';
      /** The term in which the callback was called. */
      readonly term: Term;
      /** The name, code and message of the error and of its causes. */
      readonly reason: string;
    }
  /** This replica has connected to the replica that `node` names. */
  | { readonly type: 'connected' }
  /** This replica has lost its connection to the replica that `node` names. */
  | {
      readonly type: 'disconnected';
      /** Why the connection was lost. */
      readonly reason: string;
    }
  /** A connection was refused, by this replica or by a peer. Emitted at most once a second. */
  | {
      readonly type: 'refused';
      /** A short code for the cause, such as `otherGroup` or `untrusted`. */
      readonly reason: string;
      /** An explanation for people, with the remedy. */
      readonly detail: string;
      /** The peer that refused this replica, or null if this replica refused the connection. */
      readonly by: NodeId | null;
      /** Set if this replica cannot take part in its group until that peer accepts it. */
      readonly blocksStart?: true;
    }
  /**
   * The supervisor thread has died, and every call now rejects with `clusterFailed`. No further event
   * follows. A finding of the option `audit` causes this event too, and calls then reject with `auditFailed`.
   */
  | {
      readonly type: 'clusterFailed';
      /** Why the supervisor thread died. */
      readonly reason: string;
    };

/** The fields that every supervisor event has. */
interface SupervisorStamp {
  /**
   * The sequence number among the supervisor's events, starting at 1. It is 0 for `clusterFailed` and
   * `workErrorIgnored`, which the supervisor cannot emit itself.
   */
  readonly id: number;
  /** The `id` of the supervisor event that caused this one, or null if there is none. */
  readonly cause: number | null;
  /** The node that the event concerns, or null if it concerns no single node. */
  readonly node: NodeId | null;
  /** The incarnation of that node, or 0 if there is no node. */
  readonly incarnation: number;
  /** When the event happened, in ms on the monotonic clock that all threads share (`process.hrtime()`). */
  readonly atMs: number;
}

/**
 * An event of the supervisor: a node started or exited, a fault was injected, or a connection changed. Narrow
 * it by `type`.
 */
export type SupervisorEvent = WithSupervisorStamp<SupervisorObservation>;

/**
 * Any event of a node or of the supervisor. Narrow it by `type`.
 *
 * Events from one source (one node, or the supervisor) arrive in order. Events from different sources may
 * not: compare `atMs` to order them.
 */
export type ClusterEvent = (NodeEvent | SupervisorEvent) & {
  /** The wall-clock time that corresponds to `atMs`. */
  readonly at: Date;
};

/** An event of the supervisor, together with the fields that every such event has. */
type WithSupervisorStamp<E> = E extends unknown ? E & SupervisorStamp : never;
