/** A state machine whose next command a query makes slow. A local query reaches one node, so the others stay fast. */
import type { StateMachine } from '../../src/runtime/machine/state-machine.js';

export default class BusyMachine implements StateMachine<null, void, number, void> {
  #nextApplyMs = 0;

  apply(): void {
    if (this.#nextApplyMs === 0) return;
    const untilMs = performance.now() + this.#nextApplyMs;
    this.#nextApplyMs = 0;
    while (performance.now() < untilMs);
  }

  query(nextApplyMs: number): void {
    this.#nextApplyMs = nextApplyMs;
  }

  snapshot(): null {
    return null;
  }

  restore(): void {}
}
