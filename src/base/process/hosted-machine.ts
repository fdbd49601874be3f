/**
 * Records which state machine this thread runs. If that module is also a script that starts nodes with it, each node
 * imports it and does the same, without end.
 */

interface HostedMachine {
  readonly module: string;
  /** The module of the state machine that has started this one's node, if any. */
  readonly parentModule: string | undefined;
  /** Whether one of its methods is running. */
  readonly isCalled: () => boolean;
}

/** The thread's bundle and the user's import of the package do not share modules, so the record is a global. */
const key = Symbol.for('electorate.hostedMachine');

export function setHostedMachine(machine: HostedMachine): void {
  Reflect.set(globalThis, key, machine);
}

/** Returns the state machine that this thread runs, if any. */
export function hostedMachine(): HostedMachine | undefined {
  return Reflect.get(globalThis, key) as HostedMachine | undefined;
}

/**
 * Whether the caller runs because a node that this module has started imports the module again. A state machine may
 * nest one cluster of its own class, and its methods may start any. An unguarded script of five nodes therefore starts
 * 30 before it fails. A URL that changes with each import, such as one with a timestamp, escapes the check.
 */
export function isRunByNestedImportOf(module: string): boolean {
  const machine = hostedMachine();
  return machine?.module === module && machine.parentModule === module && !machine.isCalled();
}
