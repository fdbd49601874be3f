import type { MessagePort } from 'node:worker_threads';
import { workerPlatform, type Platform } from '../../base/platform.js';

/** Synchronously receives all pending messages of a port, without waiting for the event loop. */
export function drain<M>(
  port: MessagePort,
  take: (message: M) => void,
  platform: Platform = workerPlatform,
): void {
  for (;;) {
    const received = platform.receive(port);
    if (received === undefined) return;
    take(received.message as M);
  }
}
