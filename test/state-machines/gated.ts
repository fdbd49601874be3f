/** A state machine for virtual time, whose calls a test can hold on one node. */
export const gate = {
  /** Whether the next instance waits in each `apply`. */
  holdsNext: false,
  /** Ends the call that is waiting. */
  release: (): void => {},
};

export default class Gated {
  readonly #isHeld = gate.holdsNext;

  constructor() {
    gate.holdsNext = false;
  }

  apply(command: unknown): Promise<void> | undefined {
    if (command === 'halt') throw Object.assign(new Error('a later command'), { code: 'unknownCommand' });
    return this.#isHeld ? new Promise((resolve) => (gate.release = resolve)) : undefined;
  }

  snapshot(): null {
    return null;
  }

  restore(): void {}
}
