/** Runs code on the supervisor thread of this process's replica, which gets none of the process's preloads. */
import { Session } from 'node:inspector';

/** The faults of that thread. Each begins as a callback of its event loop. */
export const threadFaults = {
  hang: 'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)',
  heap: 'for (const kept = []; ; ) kept.push(new Array(10_000).fill(0.5))',
} as const;

export function runInSupervisor(code: string): void {
  const session = new Session();
  session.connect();
  session.on('NodeWorker.attachedToWorker', ({ params: { sessionId, workerInfo } }) => {
    if (!workerInfo.title.includes('supervisor')) return;
    const params = { expression: `void setImmediate(() => { ${code} })` };
    const message = JSON.stringify({ id: 1, method: 'Runtime.evaluate', params });
    session.post('NodeWorker.sendMessageToWorker', { sessionId, message });
  });
  session.post('NodeWorker.enable', { waitForDebuggerOnStart: false });
}
