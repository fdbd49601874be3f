/** What a result stores about a load. It follows from the load and the cluster's nodes. No side effects. */
import { kinds } from './kinds.js';
import type { Load } from './load.js';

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

/** @param ids The cluster's nodes. Without them, pauses of single nodes are taken not to overlap. */
export function declareLoad(load: Load, ids: readonly string[] = []): DeclaredLoad {
  const { text, kind, traits, amount, cycle, selector, nodes } = load;
  const { pauses, halts, perNode } = traits;
  const followsLeader = nodes === 'current-leader';
  const hitsAll = nodes === 'all' || (Array.isArray(nodes) && ids.every((id) => nodes.includes(id)));
  // A pause that is longer than a node's turn overlaps another node's, so a follower misses part of the leader's.
  const isShared = halts === true && hitsAll && cycle !== null && cycle.forMs * ids.length > cycle.everyMs;
  const isOnAll = selector === 'all' || (selector === null && traits.selector === 'allByDefault');
  const isPerNode = followsLeader || (isOnAll && !isShared);
  const scope = selector === null || isShared ? 'together' : 'singly';
  return {
    text,
    kind,
    pauses: pauses || isShared || (halts === true && selector === null) ? scope : null,
    isLimit: traits.amount === 'quota',
    ...(cycle !== null && { periodMs: cycle.everyMs }),
    selector,
    followsLeader,
    perNodeForm: perNode === undefined || isPerNode ? text : `${perNode.kind}:${amount}@${perNode.selector}`,
  };
}

/** Joins the per-node forms of the loads into one contention. It drops a form that would load a node twice. */
export function perNodeContention(loads: readonly DeclaredLoad[]): string {
  const kept: DeclaredLoad[] = [];
  for (const load of loads) {
    const clashes = (other: DeclaredLoad): boolean =>
      perNodeKind(other) === perNodeKind(load) &&
      [other, load].some((each) => each.perNodeForm !== each.text);
    if (!kept.some(clashes)) kept.push(load);
  }
  return kept.map(({ perNodeForm }) => perNodeForm).join('+');
}

function perNodeKind({ kind }: DeclaredLoad): string {
  return kinds[kind]?.perNode?.kind ?? kind;
}
