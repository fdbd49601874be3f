/** Lets a node use a thread that its `MachineParent` has started as if it were the node's own child. */
import { EventEmitter } from 'node:events';
import type { MessagePort, WorkerOptions } from 'node:worker_threads';
import type { Platform, Thread } from '../../base/platform.js';

/** Asks the parent for a state machine's thread. */
export interface ThreadRequest {
  readonly options: WorkerOptions;
  /** Carries each {@link ThreadNotice} to the node. A message from the node terminates the thread. */
  readonly port: MessagePort;
}

/** An event of the thread's `Worker`. `exit` is the last. */
export type ThreadNotice =
  | { readonly type: 'error'; readonly fields: object }
  | { readonly type: 'exit'; readonly exitCode: number };

/** Returns a platform whose state machine threads are children of the `MachineParent` behind `parentPort`. */
export function withSiblingThreads(platform: Platform, parentPort: MessagePort): Platform {
  return { ...platform, startThread: (_entry, options) => startSibling(platform, parentPort, options) };
}

function startSibling(platform: Platform, parentPort: MessagePort, options: WorkerOptions): Thread {
  const { port1, port2: port } = platform.createChannel();
  parentPort.postMessage({ options, port } satisfies ThreadRequest, [...(options.transferList ?? []), port]);
  const thread = new EventEmitter();
  const exited = new Promise((resolve) => thread.once('exit', resolve));
  // A parent that has closed drops the request, and with it the other end of this channel.
  const onDropped = (): void => void thread.emit('exit', 1);
  port1.once('close', onDropped).on('message', (notice: ThreadNotice) => {
    if (notice.type === 'error') return void thread.emit('error', Object.assign(new Error(), notice.fields));
    port1.off('close', onDropped);
    thread.emit('exit', notice.exitCode);
  });
  return Object.assign(thread, {
    ref: () => port1.ref(),
    unref: () => port1.unref(),
    terminate() {
      port1.postMessage(null);
      return exited;
    },
  });
}
