/** Loads the state machine of a simulated cluster, before virtual time starts. */
import { realTimeout } from '../../base/time/real-timers.js';
import { currentUrlOf } from '../../runtime/machine/edited-module.js';
import { importClass, type MachineClass } from '../../runtime/machine/load-class.js';

/** The imports on the caller's thread that have not settled. Concurrent clusters share one, and so one listener. */
const pendingImports = new Map<string, Promise<MachineClass>>();

/**
 * Imports the module on the caller's thread. If the module itself awaits the cluster at its top level, each waits for
 * the other, so the import gives up when the process runs out of work, or after `limitMs` of real time.
 *
 * @throws if the module fails to load in time, or its default export is not a class
 */
export function importMachine(module: string, limitMs: number): Promise<MachineClass> {
  const pending =
    pendingImports.get(module) ??
    new Promise<MachineClass>((resolve, reject) => {
      const giveUp = (): void => {
        release();
        reject(new Error(unfinishedImport));
      };
      const cancel = realTimeout(limitMs, giveUp);
      const release = (): void => {
        cancel();
        process.off('beforeExit', giveUp);
        pendingImports.delete(module);
      };
      process.on('beforeExit', giveUp);
      importClass(currentUrlOf(module)).finally(release).then(resolve, reject);
    });
  pendingImports.set(module, pending);
  return pending;
}

const unfinishedImport =
  "Its top-level `await` did not finish. A simulation imports the module on the caller's thread, so the module " +
  'must not await the cluster itself: move the class to a file of its own';
