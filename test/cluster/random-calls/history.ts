/** Records the writes and reads of a run, and checks them against what the state machines have applied. */
import assert from 'node:assert/strict';
import { ElectorateError } from '../../../src/index.js';
import {
  checkLinearizability,
  drawHistory,
  type Operation,
} from '../../../src/checks/oracles/linearizability.js';
import { shared, type Command, type Kind } from './machine.js';

interface Write {
  readonly id: number;
  readonly calledAt: number;
  outcome: 'applied' | 'refused' | 'unknown';
  returnedAt: number | null;
  /** The id that `apply` returned, unless it threw. */
  previous?: number | null;
}

interface Read {
  readonly isLinearizable: boolean;
  readonly calledAt: number;
  readonly returnedAt: number;
  readonly ids: readonly number[];
}

export class History {
  readonly #writes: Write[] = [];
  readonly #reads: Read[] = [];
  /** A counter orders calls and replies more finely than the virtual clock. */
  #now = 0;

  /** @param via A node's handle, unlike the cluster, may have sent a command when it rejects because of a limit. */
  async write<T extends { readonly result: number | null }>(
    kind: Kind,
    propose: (command: Command) => Promise<T>,
    via: 'cluster' | 'node' = 'cluster',
  ): Promise<T> {
    const id = this.#writes.length;
    const write: Write = { id, calledAt: this.#tick(), outcome: 'unknown', returnedAt: null };
    this.#writes.push(write);
    try {
      const applied = await propose({ id, kind });
      Object.assign(write, { outcome: 'applied', returnedAt: this.#tick(), previous: applied.result });
      return applied;
    } catch (error) {
      const code = error instanceof ElectorateError ? error.code : null;
      const mayBeSent = code === 'outcomeUnknown' || (via === 'node' && code === null);
      if (code === 'commandFailed') Object.assign(write, { outcome: 'applied', returnedAt: this.#tick() });
      else if (!mayBeSent) write.outcome = 'refused';
      throw error;
    }
  }

  async read(consistency: 'linearizable' | 'local', query: () => Promise<number[]>): Promise<number[]> {
    const calledAt = this.#tick();
    const ids = await query();
    this.#reads.push({
      isLinearizable: consistency === 'linearizable',
      calledAt,
      returnedAt: this.#tick(),
      ids,
    });
    return ids;
  }

  check(): void {
    const { applied, conflicts } = shared;
    assert.deepEqual(conflicts, [], 'two nodes applied different commands at one position');
    for (const { id, outcome, previous } of this.#writes) {
      const times = applied.filter((other) => other === id).length;
      const allowed = { applied: [1], refused: [0], unknown: [0, 1] }[outcome];
      assert.ok(
        allowed.includes(times),
        `write ${id} was ${outcome} for its caller, and applied ${times} times`,
      );
      if (previous !== undefined) assert.equal(previous, before(id), `write ${id} got a wrong result`);
    }
    for (const { ids } of this.#reads)
      assert.deepEqual(ids, applied.slice(0, ids.length), 'a read returned a state that never existed');
    const verdict = checkLinearizability(this.#operations());
    if (!verdict.linearizable) assert.fail(drawHistory(verdict));
  }

  /** Views the list as a register that holds its last id. Each write then swaps its predecessor for itself. */
  #operations(): Operation[] {
    const register = { client: 'script', key: 'last' };
    const writes = this.#writes
      .filter(({ id }) => shared.applied.includes(id))
      .map(({ id, calledAt, returnedAt }): Operation => {
        const expected = before(id)?.toString() ?? null;
        return { ...register, kind: 'cas', value: String(id), expected, done: true, calledAt, returnedAt };
      });
    const reads = this.#reads
      .filter(({ isLinearizable }) => isLinearizable)
      .map(({ ids, calledAt, returnedAt }): Operation => {
        return { ...register, kind: 'read', value: ids.at(-1)?.toString() ?? null, calledAt, returnedAt };
      });
    return [...writes, ...reads];
  }

  #tick(): number {
    return (this.#now += 1);
  }
}

function before(id: number): number | null {
  return shared.applied[shared.applied.indexOf(id) - 1] ?? null;
}
