/** A state machine that a query slows down. A query runs on one node, so the other nodes stay fast. */
import type { StateMachine } from '../../src/runtime/machine/state-machine.js';

/** How long this query takes, and how long each later command takes on the same node. */
type Slowness = Readonly<Record<'queryMs' | 'applyMs', number>>;

export default class Slowed implements StateMachine<null, void, Slowness, null> {
  #applyMs = 0;

  apply(): void {
    block(this.#applyMs);
  }

  query({ queryMs, applyMs }: Slowness): null {
    this.#applyMs = applyMs;
    block(queryMs);
    return null;
  }

  snapshot(): null {
    return null;
  }

  restore(): void {}
}

function block(forMs: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, forMs);
}
