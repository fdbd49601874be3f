/**
 * Prints one line on stderr if a signal does not end the process as it should: before a job has finished, or not at
 * all. Any listener of the signal can cause that, and the service may not know that a library has added one.
 */
import { writeSync } from 'node:fs';
import { realTimeout } from '../base/time/real-timers.js';
import { atExit } from './exit.js';

/** A replica that a signal stops. */
export interface SignalledReplica {
  readonly id: string;
  readonly windUpMs: number;
  readonly work: { readonly hasJob: boolean };
}

/** A service may set `windUpMs` to 0, and still need time for its own clean-up. */
const minWaitMs = 1_000;

/** The replicas that a signal has stopped or is stopping, and whose job may still run. */
let signalled: readonly SignalledReplica[] = [];
let forgetExit: (() => void) | null = null;

/** Whether `Replica.start` was called since the last signal. The service then outlives that signal on purpose. */
let hasNewStart = false;
let cancelWatch: (() => void) | null = null;

/** Call this when a signal arrives. Any exit from then on reports the unfinished jobs of these replicas. */
export function watchJobs(signal: NodeJS.Signals, replicas: readonly SignalledReplica[]): void {
  hasNewStart = false;
  signalled = [...new Set([...signalled.filter(({ work }) => work.hasJob), ...replicas])];
  forgetExit?.();
  forgetExit = atExit(() => reportUnfinished(`an exit after ${signal}`));
}

/** Call this just before the process ends. Each job is reported only once. */
export function reportUnfinished(cause: string): void {
  const unfinished = signalled.filter(({ work }) => work.hasJob);
  signalled = [];
  if (unfinished.length === 0) return;
  print(
    `${cause} ends the process with the job of replica ${idsOf(unfinished)} unfinished. The job may be slow, or a library may listen for the signal. See "Signals" in docs/replicas/deploying.md`,
  );
}

/** Call this when a signal has stopped these replicas, and another listener has to end the process. */
export function watchAfterSignal(signal: NodeJS.Signals, replicas: readonly SignalledReplica[]): void {
  if (replicas.length === 0) return;
  const waitMs = Math.max(minWaitMs, ...replicas.map(({ windUpMs }) => windUpMs));
  cancelWatch?.();
  cancelWatch = realTimeout(waitMs, () => {
    if (hasNewStart) return;
    print(
      `${signal} has stopped replica ${idsOf(replicas)}, but the process still runs ${waitMs} ms later. ` +
        `The service or a library listens for ${signal}, and so has to end the process. See "Signals" in docs/replicas/deploying.md`,
    );
  });
}

/** Call this when a replica begins to start. */
export function noteNewStart(): void {
  hasNewStart = true;
}

function idsOf(replicas: readonly SignalledReplica[]): string {
  return replicas.map(({ id }) => id).join(', ');
}

function print(line: string): void {
  try {
    // A stream might not write the line before the process ends.
    writeSync(2, `electorate: ${line}\n`);
  } catch {
    // The signal must end the process even if stderr is closed.
  }
}
