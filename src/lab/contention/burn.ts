/** Busy loops that consume CPU time. */
import type { MessagePort } from 'node:worker_threads';
import { osThreadId } from '../../base/process/os-thread.js';
import { setThreadPriority } from '../../runtime/supervision/priority.js';

/** Busy-waits for `ms`, blocking the event loop. */
export function spin(ms: number): void {
  const endMs = performance.now() + ms;
  while (performance.now() < endMs);
}

/** Returns the CPU time that all threads of this process have used. */
export function processCpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

/** The length of one busy loop, after which a burner can check whether to stop. */
export const spinMs = 5;

/** The message of a burner thread that is ready to start. */
export interface BurnerReady {
  /** The operating system's id of the thread, or null outside Linux. */
  readonly threadId: number | null;
  /** Why the thread cannot set its priority, or null. */
  readonly refusal: string | null;
}

/**
 * The main function of a CPU burner thread. It posts {@link BurnerReady}, starts on the first message and runs until it
 * is terminated.
 */
export function burn(port: MessagePort, nice: number): void {
  port.once('message', () => {
    for (;;) spin(spinMs);
  });
  const refusal = nice === 0 ? null : setThreadPriority(nice);
  port.postMessage({ threadId: osThreadId(), refusal } satisfies BurnerReady);
}
