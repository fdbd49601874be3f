import { receiveMessageOnPort, type MessagePort } from 'node:worker_threads';

/** Synchronously receives all pending messages of a port, without waiting for the event loop. */
export function drain<M>(port: MessagePort, take: (message: M) => void): void {
  for (;;) {
    const received = receiveMessageOnPort(port);
    if (received === undefined) return;
    take(received.message as M);
  }
}
