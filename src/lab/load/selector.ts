/** The nodes that a selector such as `@leader` or `@n1:n2` stands for. No side effects. */
import type { NodeId } from '../../raft/brands.js';

/**
 * The nodes that a load targets. `leader` and `follower` are resolved once, when the load starts, while
 * `current-leader` moves to each new leader.
 */
export type NodeChoice = 'leader' | 'current-leader' | 'follower' | 'all' | readonly NodeId[];

/** Reads a selector without its `@`. The ids of a list have yet to be checked. */
export function choiceOf(selector: string): NodeChoice {
  const names = ['leader', 'current-leader', 'follower', 'all'] as const;
  return names.find((name) => name === selector) ?? (selector.split(':') as NodeId[]);
}

/** Returns the nodes of a choice while `leader` leads. `follower` is the first node that is not the leader. */
export function chosenNodes(choice: NodeChoice, leader: NodeId, ids: readonly NodeId[]): readonly NodeId[] {
  switch (choice) {
    case 'all':
      return ids;
    case 'leader':
    case 'current-leader':
      return [leader];
    case 'follower':
      return ids.filter((id) => id !== leader).slice(0, 1);
    default:
      return choice;
  }
}

/** Returns the selector of a pause that replaces a load. A pause of all nodes would confirm no timeout. */
export function pauseSelector(selector: string | null): string {
  return selector === null || selector === 'all' ? '@current-leader' : `@${selector}`;
}
