/** The trouble that the nodes of a case reported, and the writes that its state machine rejected. No side effects. */
import type { TroubleClass } from '../../../runtime/supervision/event-classes.js';

/** The events of one type and one node that were not routine, and that no injected fault explains. */
export interface Trouble {
  /** The `type` of the events, such as `exited`, or `nodeStuck`, `restoreFailed` or `restoreUntested` from the checks after a run. */
  readonly type: string;
  /** What the events mean, which decides their finding. */
  readonly class: TroubleClass;
  /** For `snapshotFailed`, the `source` of the events. */
  readonly source?: 'stateMachine' | 'store' | undefined;
  /** The node that the events concern. Null if there is none, or for all further nodes after the first ten. */
  readonly node: string | null;
  /** The number of events. */
  readonly count: number;
  /** The message of the first event. */
  readonly message: string;
}

/** The proposals of a measurement at which the state machine's `apply` threw. */
export interface RejectedWrites {
  /** The number of these writes. They were committed, so they also count as acknowledged. */
  readonly count: number;
  /** The number of all writes that got a result from the state machine, including the rejected ones. */
  readonly applied: number;
  /** The message of the first error. */
  readonly firstError: string;
}

/** The type of the trouble that the final check of a run finds. No event has it. */
export const stuckType = 'nodeStuck';

/** The bound is for each type, so that frequent trouble cannot displace a rare kind. */
const maxNodesPerType = 10;

/** Returns the list with further trouble, in the order of first occurrence. */
export function withTrouble(list: readonly Trouble[], added: Trouble): readonly Trouble[] {
  const alike = list.filter(({ type, source }) => type === added.type && source === added.source);
  const hasOwnEntry = alike.length < maxNodesPerType || alike.some(({ node }) => node === added.node);
  const node = hasOwnEntry ? added.node : null;
  const known = alike.find((each) => each.node === node);
  if (known === undefined) return [...list, { ...added, node }];
  return list.with(list.indexOf(known), { ...known, count: known.count + added.count });
}

/** The counts before the first write. */
export const noRejectedWrites: RejectedWrites = { count: 0, applied: 0, firstError: '' };

/** Adds up the counts of two consecutive periods. */
export function addRejectedWrites(earlier: RejectedWrites, later: RejectedWrites): RejectedWrites {
  return {
    count: earlier.count + later.count,
    applied: earlier.applied + later.applied,
    firstError: (earlier.count > 0 ? earlier : later).firstError,
  };
}
