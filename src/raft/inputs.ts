/** The inputs of the core. A driver passes them to `step` one at a time. */
import type { NodeId, Term } from './brands.js';
import type { Members } from './configuration.js';
import type { Proposal, Snapshot } from './log.js';
import type { Message } from './messages.js';
import type { Time } from './time.js';

/** A node's timers. `preVote` and `vote` limit a round, and `resend` repeats its unanswered requests. */
export type TimerName = (typeof timerNames)[number];
export const timerNames = ['election', 'preVote', 'vote', 'heartbeat', 'quorumCheck', 'resend'] as const;

/** A client's proposal. The core replies with a `reply` effect that has the same `requestId`. */
export interface ProposalRequest {
  readonly requestId: number;
  readonly proposal: Proposal;
  /** The only term in which the proposal may be appended. Absent if any term will do. */
  readonly term?: Term;
}

/** The state of the application that a replica runs, as last reported to its Raft node. */
export interface Service {
  /**
   * Whether the service wants to lead. `shuttingDown` means that it is shutting down gracefully, and the node
   * keeps leadership until it is asked to transfer it.
   */
  readonly will: 'willing' | 'unwilling' | 'shuttingDown';
  /** The leader lease has ended for this term and all earlier ones. */
  readonly endedTerm: number;
  /** The service has also aborted its signal for this term and all earlier ones, or their leases have expired. */
  readonly stoppedTerm: number;
  /** The length of the leader lease that the node claims when it leads, or null if it must claim none. */
  readonly leaseMs: number | null;
}

/** When a message reached this node, on its own clocks. */
export interface Arrival {
  /** When the node put the message into its mailbox. */
  readonly arrived: Time;
  /** Set if the node read the message right after a stall of its own: the start of that stall, on the `now` clock. */
  readonly stalledSinceMs?: number | undefined;
}

/** The AppendEntries of the current leader and term that are still in the mailbox, with the arrival of the last. */
export interface WaitingContact extends Arrival {
  /** The latest of their send times, on the leader's `now` clock. */
  readonly sentMs: number;
}

/** What a driver passes to the core in one turn. */
export type Input = InputBody & {
  /** The running clock at the end of the first long stall since the previous input, if there was one. */
  readonly longStallEndMs?: number;
};

type InputBody =
  /** Starts the node. This must be the first input of each incarnation and is sent exactly once. */
  | { readonly type: 'start'; readonly id: number }
  /** A message from a peer. */
  | ({ readonly type: 'message'; readonly id: number; readonly message: Message } & Arrival)
  /** A timer fired. Only the election timer has a `waitingContact`. */
  | {
      readonly type: 'timer';
      readonly id: number;
      readonly timer: TimerName;
      readonly generation: number;
      readonly waitingContact: WaitingContact | null;
    }
  /** All queued proposals, which are written and replicated as one batch. */
  | { readonly type: 'propose'; readonly id: number; readonly requests: readonly ProposalRequest[] }
  /** Linearizable read requests. Each gets a `reply` effect. */
  | { readonly type: 'read'; readonly id: number; readonly requestIds: readonly number[] }
  /**
   * A membership change from the members that the client last saw (`known`) to `target`. A `reply` effect
   * follows when it is complete.
   */
  | {
      readonly type: 'changeMembers';
      readonly id: number;
      readonly requestId: number;
      readonly target: Members;
      readonly known: Members;
    }
  /**
   * A snapshot is durable. Either the node took it, or the leader sent it and the state machine has been
   * restored from it.
   */
  | { readonly type: 'snapshotTaken' | 'snapshotInstalled'; readonly id: number; readonly snapshot: Snapshot }
  /** The leader's snapshot arrived damaged or could not be saved, so the leader must send it again. */
  | { readonly type: 'snapshotDiscarded'; readonly id: number; readonly snapshot: Snapshot }
  /** Transfers leadership to `to`, or to the best successor if `to` is null. A `reply` effect follows. */
  | { readonly type: 'transfer'; readonly id: number; readonly requestId: number; readonly to: NodeId | null }
  /** Clusters only: starts an election as if the election timer had fired. A `reply` effect follows. */
  | { readonly type: 'campaign'; readonly id: number; readonly requestId: number }
  /** Replicas only: the state of the service changed. */
  | { readonly type: 'service'; readonly id: number; readonly service: Service }
  /** The state machine has halted at an unknown command, or is stuck in a call. */
  | { readonly type: 'halted'; readonly id: number }
  /** The call in which the state machine was stuck has returned. */
  | { readonly type: 'resumed'; readonly id: number }
  /** A write failed, so the node stops taking part until it restarts. */
  | { readonly type: 'storeFailed'; readonly id: number; readonly error: string }
  /** An exit notice: the supervisor reports that a peer's thread or process has ended. */
  | {
      readonly type: 'peerExited';
      readonly id: number;
      readonly node: NodeId;
      readonly incarnation: number;
      readonly term: Term;
      /**
       * The store ID of the replica that exited. Two stores with the same member name can have the same
       * incarnation.
       */
      readonly fromStore?: string;
    };
