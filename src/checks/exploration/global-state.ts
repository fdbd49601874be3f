/**
 * The state of the whole group as a tuple of numbers, which is the same for every permutation of the node
 * names.
 */
import type { LocalStates } from './local-states.js';

/**
 * The actions that may happen only a limited number of times, in the order in which a tuple stores their
 * counts.
 */
export const budgets = ['crashes', 'proposals', 'duplicates', 'transfers', 'changes'] as const;

/** The remaining count of each limited action. */
export type Budgets = Readonly<Record<(typeof budgets)[number], number>>;

/** An unpacked global state. Unless noted otherwise, its numbers are IDs from `LocalStates`. */
export interface GlobalState {
  readonly nodes: number[];
  /** The leader elected in each term, as its position + 1, or 0 if there is none. */
  readonly leaders: number[];
  /** The ID of the committed log in `GlobalChecks`. */
  readonly committed: number;
  readonly left: Budgets;
  /**
   * The messages in flight, sorted and without duplicates. A second copy is equivalent to delivering a
   * message twice.
   */
  readonly inFlight: number[];
}

/** Returns a state's canonical tuple: the smallest over all permutations of the node names. */
export function pack(world: GlobalState, local: LocalStates): number[] {
  let smallest: number[] | null = null;
  for (const [permutation, order] of local.permutations.entries()) {
    const nodes = [...world.nodes];
    for (const [at, number] of world.nodes.entries()) {
      nodes[order[at] ?? at] = local.renameState(number, permutation);
    }
    const leaders = world.leaders.map((leader) => (leader === 0 ? 0 : (order[leader - 1] ?? 0) + 1));
    const inFlight = world.inFlight
      .map((number) => local.renameInFlight(number, permutation))
      .toSorted(ascending);
    const left = budgets.map((budget) => world.left[budget]);
    const tuple = [...nodes, ...leaders, world.committed, ...left, ...inFlight];
    if (smallest === null || isSmaller(tuple, smallest)) smallest = tuple;
  }
  return smallest ?? [];
}

/** Rebuilds a global state from its tuple. */
export function unpack(
  { nodes, maxTerm }: { readonly nodes: number; readonly maxTerm: number },
  tuple: readonly number[],
): GlobalState {
  const [committed = 0, ...past] = tuple.slice(nodes + maxTerm);
  return {
    nodes: tuple.slice(0, nodes),
    leaders: tuple.slice(nodes, nodes + maxTerm),
    committed,
    left: Object.fromEntries(budgets.map((budget, at) => [budget, past[at]])) as Budgets,
    inFlight: past.slice(budgets.length),
  };
}

/** Returns the state with one of its budgets reduced by one. */
export function spend(world: GlobalState, budget: keyof Budgets): GlobalState {
  return { ...world, left: { ...world.left, [budget]: world.left[budget] - 1 } };
}

/** Yields every subset of `count` items. */
export function* choose(items: readonly number[], count: number): Generator<number[]> {
  if (count <= 0) {
    yield [];
    return;
  }
  const [first, ...rest] = items;
  if (first === undefined || items.length <= count) {
    yield [...items];
    return;
  }
  for (const others of choose(rest, count - 1)) yield [first, ...others];
  yield* choose(rest, count);
}

/** Returns the numbers in ascending order, without duplicates. */
export function sortedSet(numbers: readonly number[]): number[] {
  return [...new Set(numbers)].toSorted(ascending);
}

function ascending(a: number, b: number): number {
  return a - b;
}

function isSmaller(a: readonly number[], b: readonly number[]): boolean {
  if (a.length !== b.length) return a.length < b.length;
  for (const [at, value] of a.entries()) {
    const other = b[at] ?? 0;
    if (value !== other) return value < other;
  }
  return false;
}
