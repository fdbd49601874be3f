/** The loads of a case, as runs, verdicts and reports know them. No side effects. */
import type { PauseFile } from '../model/cell.js';
import { canonicalText, isPause, type Load } from './load.js';
import { parseLoads } from './parse.js';

/** The contention of a case, with the files that it names. */
export interface LoadedCase {
  readonly contention: string | null;
  readonly pauseFiles?: readonly PauseFile[] | undefined;
}

/** Returns the loads of a case, in the order of its contention. */
export function loadsOf({ contention, pauseFiles = [] }: LoadedCase): Load[] {
  return parseLoads(contention ?? 'none').map((load) => {
    const file = pauseFiles.find(({ name }) => name === load.fileName);
    return file === undefined ? load : { ...load, file };
  });
}

/** Returns the loads of a case that a simulation can apply. */
export function pausesOf(loaded: LoadedCase): Load[] {
  return loadsOf(loaded).filter(isPause);
}

/** Returns the text that two cases share exactly if they have the same loads, in whatever spelling and order. */
export function canonicalContention(loaded: LoadedCase): string {
  const texts = loadsOf(loaded).map((load) => canonicalText(load));
  return texts.toSorted().join('+') || 'none';
}

/** Whether a load of a case replays a file of pauses. */
export function replaysFile({ pauseFiles = [] }: LoadedCase): boolean {
  return pauseFiles.length > 0;
}

/** Whether a case replays a JVM's log that understates its pauses, because it has no safepoint lines. */
export function lacksSafepoints({ pauseFiles = [] }: LoadedCase): boolean {
  return pauseFiles.some((file) => file.lacksSafepoints === true);
}
