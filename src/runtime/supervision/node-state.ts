/**
 * The states of a supervised node.
 *
 * ```
 * down, restarting, failed ─▶ starting ─▶ up ◀─▶ hung
 *            ▲                    │       │       │
 *            └───── exiting ◀─────┴───────┴───────┘
 * ```
 */
import type { Failure } from '../../base/failure.js';
import type { Term } from '../../raft/brands.js';
import type { SupervisedIncarnation } from './incarnation.js';
import type { Plan } from './restart-planner.js';

/** The status shows each name as `lifecycle`, except that `exiting` is shown as `down`. */
export type NodeState<I> =
  | { readonly name: 'down' | 'restarting' | 'failed'; readonly current?: never }
  | { readonly name: 'starting' | 'up' | 'hung'; readonly current: CurrentIncarnation<I> }
  | { readonly name: 'exiting'; readonly current: CurrentIncarnation<I>; readonly exit: Exit };

/** Why an incarnation is exiting. */
export type Exit =
  /** A call such as `crash` or `stop` has ended it. `cause` is the id of that call's event. */
  | { readonly type: 'planned'; readonly cause: number | null; readonly restartAtMs?: number }
  /** The supervisor has stopped it because of a failed write. */
  | { readonly type: 'replaced'; readonly failure: Failure; readonly plan: Plan }
  | { readonly type: 'died' };

/** What the supervisor knows of the incarnation that has not exited yet. */
export interface CurrentIncarnation<I> {
  readonly thread: I;
  readonly launchedMs: number;
  readonly stateMachineTimeoutMs: number;
  /** The thread's id and the stored term, or null until the node is told to participate. */
  begun: Awaited<SupervisedIncarnation['opened']> | null;
  /** The highest term that the incarnation had stored at startup or sent when it was disconnected. */
  lastTerm: Term;
  /** When the incarnation's port closed, and whether the other nodes were notified. */
  closed: { readonly atMs: number; readonly noticed: boolean } | null;
}
