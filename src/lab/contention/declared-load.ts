/**
 * What a verdict must know about a load. It follows from the load's text and the cluster's nodes, so it can also be
 * derived for a result from another machine, whose amounts may be invalid here.
 */
import type { DutyCycle } from '../../cluster/pause-schedule.js';
import type { Level } from './level.js';

/** What each kind of load declares. */
export interface Traits {
  /** Whether the load keeps whole processes from running. Without a target, it then pauses all nodes together. */
  readonly pauses: boolean;
  /** Set if a duty cycle halts each targeted node, whether its process or its thread. */
  readonly halts?: true;
  /** Whether the load only limits a resource. A cluster that stays below the limit has still run under it. */
  readonly isLimit: boolean;
  /** The form that acts on single nodes and reaches every leader, or null if there is none. */
  readonly perNode: {
    readonly kind: string;
    readonly target: 'all' | 'current-leader';
    /** Whether the kind acts on each node separately even without a target. */
    readonly isDefault: boolean;
  } | null;
}

/** One part of a contention, such as `hog:100/500@leader`. */
export interface DeclaredLoad {
  /** The load as the user wrote it. */
  readonly text: string;
  /** The name before the colon, such as `hog`. */
  readonly kind: string;
  /** Whether the load pauses all nodes at overlapping times, or the processes of single nodes. Null for neither. */
  readonly pauses: 'together' | 'singly' | null;
  /** Whether the load only limits a resource. A cluster that stays below the limit has still run under it. */
  readonly isLimit: boolean;
  /** The period of the load's duty cycle, in ms. Absent if it has none. */
  readonly periodMs?: number | undefined;
  /** The node selector without its `@`, such as `leader`, `all` or `n1:n2`. Null if the load has none. */
  readonly selector: string | null;
  /** Whether the load moves to each new leader. */
  readonly followsLeader: boolean;
  /**
   * The nearest load that acts on single nodes and reaches every leader, with `@all` or `@current-leader`. It equals
   * `text` if the load does so already, or has no such form.
   */
  readonly perNodeForm: string;
}

interface ParsedLevel extends Pick<Level, 'word' | 'amount'> {
  readonly selector: string | null;
  readonly cycle: DutyCycle | null;
}

/** Combines the traits of a kind with the target of one load. */
export function declareLoad(
  kind: string,
  { pauses, halts, isLimit, perNode }: Traits,
  { word, amount, selector, cycle }: ParsedLevel,
  ids: readonly string[],
): DeclaredLoad {
  const followsLeader = selector === 'current-leader';
  const hitsAll = selector === 'all' || ids.every((id) => selector?.split(':').includes(id));
  // A pause that is longer than a node's turn overlaps another node's, so a follower misses part of the leader's.
  const isShared = halts === true && hitsAll && cycle !== null && cycle.forMs * ids.length > cycle.everyMs;
  const isPerNode =
    followsLeader || (selector === 'all' && !isShared) || (selector === null && perNode?.isDefault === true);
  const scope = selector === null || isShared ? 'together' : 'singly';
  return {
    text: word,
    kind,
    pauses: pauses || isShared || (halts === true && selector === null) ? scope : null,
    isLimit,
    ...(cycle !== null && { periodMs: cycle.everyMs }),
    selector,
    followsLeader,
    perNodeForm: perNode === null || isPerNode ? word : `${perNode.kind}:${amount}@${perNode.target}`,
  };
}

/** Joins the per-node forms of the loads into one contention. It drops a form that would load a node twice. */
export function perNodeContention(loads: readonly DeclaredLoad[]): string {
  const kept: DeclaredLoad[] = [];
  for (const load of loads) {
    const clashes = (other: DeclaredLoad): boolean =>
      kindOfForm(other) === kindOfForm(load) && [other, load].some((each) => each.perNodeForm !== each.text);
    if (!kept.some(clashes)) kept.push(load);
  }
  return kept.map(({ perNodeForm }) => perNodeForm).join('+');
}

function kindOfForm({ perNodeForm }: DeclaredLoad): string {
  return perNodeForm.slice(0, perNodeForm.indexOf(':')).toLowerCase();
}
