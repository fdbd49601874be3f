/** The history format shared by real processes and the simulation. */
import type { RandomState } from '../../../src/raft/random.js';
import { drawInt } from '../../../src/checks/histories/faults.js';
import type { Operation } from '../../../src/checks/oracles/linearizability.js';

/** Times are in milliseconds since the start of the history. */
export interface History {
  readonly operations: readonly Operation[];
  readonly faults: readonly { readonly kind: string; readonly atMs: number; readonly node?: string }[];
  /** Failures that need no checker: a node exited by itself, or the group stopped responding. */
  readonly problems: readonly string[];
  /**
   * Why the history was abandoned on an overloaded machine, where a slow group looks the same as a stuck one.
   */
  readonly givenUp?: string | undefined;
}

/** One call of a replica's `isCurrent()` that returned true. */
export interface Look {
  readonly id: string;
  readonly term: number;
  readonly calledAt: number;
  readonly returnedAt: number;
}

export const lockKey = 'the right to lead';

/**
 * Models the leader lease as a compare-and-set lock. A replica acquires the lock at its first true
 * `isCurrent()` of a term, and releases it at its last. It can acquire the lock only from the next lower
 * term, so fencing tokens must increase as well.
 */
export function lockOperations(looks: readonly Look[]): Operation[] {
  const leaderships = new Map<string, readonly [first: Look, last: Look]>();
  for (const look of looks) {
    const holder = `${look.id} in ${look.term}`;
    leaderships.set(holder, [leaderships.get(holder)?.[0] ?? look, look]);
  }
  const terms = [...leaderships.values()].map(([{ term }]) => term).toSorted((a, b) => a - b);
  return [...leaderships].flatMap(([holder, [first, last]]) => {
    const before = terms.findLast((term) => term < first.term);
    return [
      swap(first, before === undefined ? null : `free after ${before}`, holder),
      swap(last, holder, `free after ${last.term}`),
    ];
  });
}

function swap({ id, calledAt, returnedAt }: Look, expected: string | null, value: string): Operation {
  return { client: id, key: lockKey, kind: 'cas', value, expected, done: true, calledAt, returnedAt };
}

/**
 * The operations on one key, with one result corrupted: a read returns an earlier value, or a compare-and-set
 * result is inverted.
 */
export function withChangedReply(operations: readonly Operation[], random: RandomState): Operation[] {
  const completed = operations.filter(({ kind, returnedAt }) => kind !== 'write' && returnedAt !== null);
  const chosen = pick(random, completed);
  const ofKey = operations.filter(({ key }) => key === chosen.key);
  const at = ofKey.indexOf(chosen);
  if (chosen.kind === 'cas') return ofKey.with(at, { ...chosen, done: chosen.done !== true });
  const earlier = ofKey.slice(0, at).findLast(({ value }) => value !== chosen.value);
  return ofKey.with(at, { ...chosen, value: earlier?.value ?? 'never written' });
}

export function pick<T>(random: RandomState, choices: readonly T[]): T {
  const choice = choices[drawInt(random, choices.length)];
  if (choice === undefined) throw new Error('There is nothing to choose from');
  return choice;
}
