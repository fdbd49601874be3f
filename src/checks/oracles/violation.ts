/** How a check reports that a history has broken a rule. */

/** A violation of a protocol rule. `rule` names the rule, and the message adds the details. */
export class SafetyViolation extends Error {
  override readonly name = 'SafetyViolation';
  readonly rule: string;

  constructor(rule: string, detail: string) {
    super(`${rule}: ${detail}`);
    this.rule = rule;
  }
}

export function fail(rule: string, detail: string): never {
  throw new SafetyViolation(rule, detail);
}
