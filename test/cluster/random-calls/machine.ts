/**
 * The state machine of the random calls: a list of command ids. Its module is shared by all nodes of a simulated
 * cluster, so the test switches defects on and off here, and sees what the nodes have applied.
 */
export interface Command {
  readonly id: number;
  readonly kind: Kind;
}

/** How `apply` or `query` behaves. `halt` and `stuck` have an effect only while the defect of that name is on. */
export type Kind = 'plain' | 'async' | 'throw' | 'reject' | 'halt' | 'stuck';
export type Defect = 'halt' | 'stuck' | 'snapshot' | 'restore';

/** Every error of this class has this message, which tells it from an error of the product. */
export const planned = 'a planned defect';

export const shared = {
  defects: new Set() as Set<Defect>,
  /** The longest list that any instance has had. */
  applied: [] as number[],
  /** The ids that an instance has applied at a position where another instance had a different one. */
  conflicts: [] as number[],
  stuckCalls: [] as (() => void)[],
};

/** Switches all defects off, and lets the stuck calls return. */
export function repair(): void {
  shared.defects.clear();
  for (const release of shared.stuckCalls.splice(0)) release();
}

export default class List {
  #ids: number[] = [];

  /** Returns the id before this one. A command that throws is in the list too, because it counts as applied. */
  apply({ id, kind }: Command): number | null | Promise<number | null> {
    if (kind === 'halt' && shared.defects.has('halt'))
      throw Object.assign(new Error(planned), { code: 'unknownCommand' });
    const previous = this.#ids.at(-1) ?? null;
    const position = this.#ids.push(id) - 1;
    if ((shared.applied[position] ??= id) !== id) shared.conflicts.push(id);
    return reply(kind, previous);
  }

  query(kind: Kind): number[] | Promise<number[]> {
    return reply(kind, this.#ids);
  }

  snapshot(): number[] {
    if (shared.defects.has('snapshot')) throw new Error(planned);
    return this.#ids;
  }

  restore(ids: number[]): void {
    if (shared.defects.has('restore')) throw new Error(planned);
    this.#ids = ids;
  }
}

function reply<T>(kind: Kind, value: T): T | Promise<T> {
  if (kind === 'throw') throw new Error(planned);
  if (kind === 'reject') return Promise.reject(new Error(planned));
  if (kind === 'stuck' && shared.defects.has('stuck'))
    return new Promise((resolve) => shared.stuckCalls.push(() => resolve(value)));
  return kind === 'async' ? Promise.resolve(value) : value;
}
