/** A state machine that cannot be created while the variable `FAIL_TO_START` is set. */
export default class FailingToStart {
  constructor() {
    if (process.env['FAIL_TO_START'] !== undefined) throw new Error('cannot start');
  }

  apply(): void {}

  snapshot(): null {
    return null;
  }

  restore(): void {}
}
