/** Loads the state machine of a simulated cluster. */
import { realTimeout } from '../../base/time/real-timers.js';
import { currentUrlOf } from '../../runtime/machine/edited-module.js';
import { importClass, type MachineClass } from '../../runtime/machine/load-class.js';
import type { Engine } from '../engine.js';

/** The imports on the caller's thread that have not settled. Concurrent clusters share one, and so one listener. */
const pendingImports = new Map<string, Promise<MachineClass>>();

/**
 * Returns a function that resolves with the class as its files now define it, as a new thread would load it.
 *
 * @param freeze Stops virtual time while the module loads, which takes real time.
 */
export function machineLoader(
  module: string,
  limitMs: number,
  freeze: Engine['freeze'],
): () => Promise<MachineClass> {
  let last: { readonly url: string; readonly loaded: Promise<MachineClass> } | undefined;
  return async () => {
    const url = currentUrlOf(module);
    if (url !== last?.url) last = { url, loaded: freeze(() => importMachine(url, limitMs)) };
    return await last.loaded;
  };
}

/**
 * Imports the module on the caller's thread. If the module itself awaits the cluster at its top level, each waits for
 * the other, so the import gives up when the process runs out of work, or after `limitMs` of real time.
 *
 * @throws if the module fails to load in time, or its default export is not a class
 */
function importMachine(module: string, limitMs: number): Promise<MachineClass> {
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
      importClass(module).finally(release).then(resolve, reject);
    });
  pendingImports.set(module, pending);
  return pending;
}

const unfinishedImport =
  "Its top-level `await` did not finish. A simulation imports the module on the caller's thread, so the module " +
  'must not await the cluster itself: move the class to a file of its own';
