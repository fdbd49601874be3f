/** Blocks libuv's thread pool in a process that was started with `UV_THREADPOOL_SIZE=1` and `UV_USE_IO_URING=0`. */
import { open, openSync, stat } from 'node:fs';

/** Makes the pool's only thread wait for a FIFO. The disposal frees it, and throws if a job has run meanwhile. */
export function blockPool(fifo: string): Disposable {
  let hasRun = false;
  open(fifo, 'r', () => {});
  stat(fifo, () => (hasRun = true));
  return {
    [Symbol.dispose]() {
      // Opening for both reading and writing never blocks. The file stays open, in case the pool comes later.
      openSync(fifo, 'r+');
      if (hasRun) throw new Error('The pool was not blocked');
    },
  };
}
