/** A state machine whose first snapshot is its own buffer, and whose second is a slice of Node's shared buffer pool. */
import type { StateMachine } from '../../src/runtime/machine/state-machine.js';

export default class KeptBuffer implements StateMachine<null, number, null, number> {
  #state = Buffer.alloc(1);
  #isPooled = false;

  apply(): number {
    this.#state[0] = this.query() + 1;
    return this.query();
  }

  query(): number {
    return this.#state[0] ?? 0;
  }

  snapshot(): Uint8Array {
    const state = this.#isPooled ? Buffer.from(this.#state) : this.#state;
    this.#isPooled = true;
    return state;
  }

  restore(state: Uint8Array): void {
    this.#state = Buffer.from(state);
  }
}
