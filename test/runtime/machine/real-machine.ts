/** A state machine on a real thread. The test's thread is both its node and its parent. */
import type { ExecutionContext } from 'ava';
import { workerPlatform } from '../../../src/base/platform.js';
import { MachineParent } from '../../../src/runtime/machine/machine-parent.js';
import { MachineThread } from '../../../src/runtime/machine/machine-thread.js';
import { withSiblingThreads } from '../../../src/runtime/machine/sibling-thread.js';

export function realMachine(
  t: ExecutionContext,
  module: string,
): MachineThread & { readonly parent: MachineParent } {
  const parent = new MachineParent(workerPlatform, () => {});
  const machine = new MachineThread(module, 'n1', withSiblingThreads(workerPlatform, parent.nodePort));
  t.teardown(() => machine.close().then(() => parent.close()));
  return Object.assign(machine, { parent });
}
