/**
 * A linearizability checker for registers. It uses the search of Wing and Gong (1993) with the memoization of
 * Lowe (2017): it tries every order of operations that respects real time, but never the same set of
 * operations twice with the same value. Registers are independent (Herlihy and Wing 1990, locality), so each
 * key is checked separately.
 */

/** One client operation. All times are on the same clock, in any unit. */
export interface Operation {
  readonly client: string;
  readonly key: string;
  /** `cas` is compare-and-set: a write that applies only if the register holds `expected`. */
  readonly kind: 'read' | 'write' | 'cas';
  /** The value that was written or read. Null if the register had never been written. */
  readonly value: string | null;
  readonly expected?: string | null;
  /** Whether a `cas` succeeded. */
  readonly done?: boolean;
  readonly calledAt: number;
  /**
   * The reply time, or null if there was no reply. Such a write may take effect at any later time or
   * never, and such a read is ignored.
   */
  readonly returnedAt: number | null;
}

type Linearizability =
  | { readonly linearizable: true }
  | {
      readonly linearizable: false;
      readonly key: string;
      /** The operations on that key, ordered by call time. */
      readonly history: readonly Operation[];
      /** The longest valid order that was found, as indexes into `history`. */
      readonly longestOrder: readonly number[];
    };

/** Checks each key separately and returns the first one whose history is not linearizable. */
export function checkLinearizability(history: readonly Operation[]): Linearizability {
  const keys = [...new Set(history.map(({ key }) => key))];
  for (const key of keys) {
    const operations = history
      .filter(
        (operation) => operation.key === key && (operation.kind !== 'read' || operation.returnedAt !== null),
      )
      .toSorted((a, b) => a.calledAt - b.calledAt);
    const search = searchOrder(operations);
    if (!search.found)
      return { linearizable: false, key, history: operations, longestOrder: search.longestOrder };
  }
  return { linearizable: true };
}

/**
 * One level of the search: the register's value after the operations so far, and the operations that may come
 * next.
 */
interface Branch {
  readonly value: string | null;
  /** The operations that may come next. Empty if the same set and value were already explored. */
  readonly candidates: readonly number[];
  tried: number;
}

/**
 * Searches for a valid order of the operations, depth first with backtracking.
 *
 * An order stays valid without an operation that had no reply and either changes nothing or is overwritten at once.
 * The search skips such orders. Otherwise it would try every subset of the writes that a long outage has lost.
 * Many failed `cas` operations can still make it exponential, because any lost write explains one.
 */
function searchOrder(operations: readonly Operation[]): { found: boolean; longestOrder: number[] } {
  const mustReturn = operations.filter(({ returnedAt }) => returnedAt !== null).length;
  const taken = operations.map(() => false);
  const order: number[] = [];
  const seen = new Set<string>();
  const branches: Branch[] = [{ value: null, candidates: openOperations(operations, taken), tried: 0 }];
  let longestOrder: number[] = [];
  let returned = 0;
  const take = (at: number, isTaken: boolean): void => {
    taken[at] = isTaken;
    if (operations[at]?.returnedAt !== null) returned += isTaken ? 1 : -1;
  };
  for (let branch = branches[0]; branch !== undefined; branch = branches.at(-1)) {
    if (returned === mustReturn) return { found: true, longestOrder: order };
    const next = branch.candidates[branch.tried];
    const operation = operations[next ?? -1];
    branch.tried += 1;
    if (next === undefined || operation === undefined) {
      branches.pop();
      const last = order.pop();
      if (last !== undefined) take(last, false);
      continue;
    }
    const value = valueAfter(operation, branch.value);
    const isOptional = operation.returnedAt === null;
    if (value === undefined || (isOptional && value === branch.value)) continue;
    take(next, true);
    order.push(next);
    if (order.length > longestOrder.length) longestOrder = [...order];
    const open = openOperations(operations, taken);
    const key = `${open.join(' ')} ${JSON.stringify(value)} ${isOptional}`;
    const candidates = isOptional ? open.filter((at) => operations[at]?.kind !== 'write') : open;
    branches.push({ value, candidates: seen.has(key) ? [] : candidates, tried: 0 });
    seen.add(key);
  }
  return { found: false, longestOrder };
}

/**
 * Returns the register's value after an operation, or undefined if the operation's reply is impossible for
 * the value `before`.
 */
function valueAfter(operation: Operation, before: string | null): string | null | undefined {
  const { kind, value, expected, done, returnedAt } = operation;
  if (kind === 'write') return value;
  if (kind === 'read') return value === before ? before : undefined;
  const matches = expected === before;
  if (returnedAt !== null && done !== matches) return undefined;
  return matches ? value : before;
}

/**
 * Returns the operations that may come next: those that were called before any remaining operation returned.
 * The list also identifies the set already taken, which is exactly the other operations called before its
 * earliest return.
 */
function openOperations(operations: readonly Operation[], taken: readonly boolean[]): number[] {
  const open: number[] = [];
  let earliestReturn = Number.POSITIVE_INFINITY;
  for (let at = 0; at < operations.length; at += 1) {
    const operation = operations[at];
    if (operation === undefined || operation.calledAt > earliestReturn) break;
    if (taken[at] === true) continue;
    open.push(at);
    earliestReturn = Math.min(earliestReturn, operation.returnedAt ?? Number.POSITIVE_INFINITY);
  }
  return open;
}

/**
 * Draws a non-linearizable history as a timeline with one line per operation. The longest valid order is
 * numbered.
 */
export function drawHistory(verdict: Extract<Linearizability, { linearizable: false }>, width = 72): string {
  const { history, longestOrder } = verdict;
  const start = Math.min(...history.map(({ calledAt }) => calledAt));
  const times = history.flatMap(({ calledAt, returnedAt }) => [calledAt, returnedAt ?? calledAt]);
  const scale = (width - 1) / Math.max(1, Math.max(...times) - start);
  const lines = history.map((operation, at) => {
    const from = Math.round((operation.calledAt - start) * scale);
    const to = operation.returnedAt === null ? width - 1 : Math.round((operation.returnedAt - start) * scale);
    const bar = `${' '.repeat(from)}├${'─'.repeat(Math.max(0, to - from - 1))}${operation.returnedAt === null ? '┄' : '┤'}`;
    const order = longestOrder.indexOf(at);
    const place = order === -1 ? '  ?' : String(order + 1).padStart(3);
    return `${place} ${bar.padEnd(width + 1)} ${operation.client} ${describe(operation)}`;
  });
  return [
    `key ${verdict.key}: no order explains these operations (?: not in the longest order found)`,
    ...lines,
  ].join('\n');
}

function describe({ kind, value, expected, done }: Operation): string {
  if (kind === 'read') return `read → ${value ?? 'nothing'}`;
  return kind === 'write' ? `write ${value}` : `write ${value} if ${expected ?? 'nothing'} → ${done ?? '?'}`;
}
