/**
 * Frees the instances that the audit has dropped. They live long enough to reach V8's old generation, which may grow to
 * four times its live size before V8 collects it.
 */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** Restoring and checking this much takes far longer than one collection. */
const collectAfterBytes = 4_000_000;

let restoredBytes = 0;
let collect: (() => void) | undefined;

/** Counts a snapshot that is about to be restored, and collects garbage once enough have added up. */
export function collectIfDue(snapshotBytes: number): void {
  restoredBytes += snapshotBytes;
  if (restoredBytes < collectAfterBytes) return;
  restoredBytes = 0;
  collect ??= collectorOfNewContext() ?? exposeCollector();
  collect?.();
}

/** The flag affects only the contexts that are created while it is set, so the caller's globals stay as they are. */
function exposeCollector(): typeof collect {
  setFlagsFromString('--expose-gc');
  const exposed = collectorOfNewContext();
  setFlagsFromString('--no-expose-gc');
  return exposed;
}

function collectorOfNewContext(): typeof collect {
  return runInNewContext('globalThis.gc') as typeof collect;
}
