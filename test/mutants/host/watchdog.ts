/** A thread that ends its process at a deadline, because a mutant can keep the main thread in an endless loop. */
import { isMainThread, Worker, workerData } from 'node:worker_threads';

/** A duration in ms, on both clocks. A busy machine does not lengthen the CPU time. */
export interface Time {
  readonly cpuMs: number;
  readonly wallMs: number;
}

const checkEveryMs = 100;

/** Returns the time that this process has taken so far. */
export function timeTaken(): Time {
  const { user, system } = process.cpuUsage();
  return { cpuMs: (user + system) / 1000, wallMs: process.uptime() * 1000 };
}

/** Starts the thread. The returned function replaces the deadline by one that is so far ahead. */
export function startWatchdog(): (limit: Time) => void {
  const deadline = new Float64Array(new SharedArrayBuffer(16)).fill(Infinity);
  new Worker(new URL(import.meta.url), { workerData: deadline }).unref();
  return ({ cpuMs, wallMs }) => {
    const now = timeTaken();
    deadline.set([now.cpuMs + cpuMs, now.wallMs + wallMs]);
  };
}

if (!isMainThread) {
  setInterval(() => {
    const { cpuMs, wallMs } = timeTaken();
    if (cpuMs > workerData[0] || wallMs > workerData[1]) process.kill(process.pid, 'SIGKILL');
  }, checkEveryMs);
}
