/** A counter state machine that can also misbehave on request. */
import type { StateMachine } from '../../../src/runtime/machine/state-machine.js';

export type Step = { readonly add: number } | { readonly blockMs: number } | { readonly fail: string };

export default class Counter implements StateMachine<Step, number, null, number> {
  #value = 0;

  apply(step: Step): number {
    if ('fail' in step) throw new Error(step.fail);
    if ('blockMs' in step) {
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, step.blockMs);
      return this.#value;
    }
    return (this.#value += step.add);
  }

  query(): number {
    return this.#value;
  }

  snapshot(): number {
    return this.#value;
  }

  restore(snapshot: unknown): void {
    this.#value = Number(snapshot);
  }
}
