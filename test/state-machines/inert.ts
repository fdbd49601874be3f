/** A state machine without state, for tests that need `read` and do not care about its result. */

/** The value of the option `stateMachine` for this class. */
export const inert: string = import.meta.url;

export default class Inert {
  apply(): null {
    return null;
  }

  query(): null {
    return null;
  }

  snapshot(): null {
    return null;
  }

  restore(): void {}
}
