/**
 * Records which state machine this thread runs. If that module is also a script that starts nodes with it, each node
 * imports it and does the same, without end.
 */

interface HostedMachine {
  readonly module: string;
  /** Whether one of its methods is running. */
  readonly isCalled: () => boolean;
}

/** The thread's bundle and the user's import of the package do not share modules, so the record is a global. */
const key = Symbol.for('electorate.hostedMachine');

export function setHostedMachine(machine: HostedMachine): void {
  Reflect.set(globalThis, key, machine);
}

/** Whether the caller runs because a node has imported this module, and not because it has called a method. */
export function isRunByImportOf(module: string): boolean {
  const machine = Reflect.get(globalThis, key) as HostedMachine | undefined;
  return machine?.module === module && !machine.isCalled();
}
