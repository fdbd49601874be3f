/** A state machine that counts its commands. A query ends its thread, so the supervisor restarts the node. */
import type { StateMachine } from '../../src/index.js';

export default class ExitsOnQuery implements StateMachine<null, null, null, null> {
  #count = 0;

  apply(): null {
    this.#count += 1;
    return null;
  }
  query(): null {
    process.exit(1);
  }
  snapshot(): number {
    return this.#count;
  }
  restore(snapshot: unknown): void {
    this.#count = Number(snapshot);
  }
}
