/** A time limit that expires while this thread is blocked, as at a breakpoint. */
import { MessageChannel } from 'node:worker_threads';
import test from 'ava';
import { timeLimit } from '../../../src/base/pending-calls.js';
import { callerPlatform } from '../../../src/base/platform.js';
import { setDeadline } from '../../../src/runtime/client/deadlines.js';

const limits: Record<string, (ms: number, expire: () => void) => unknown> = {
  'the deadline of a call': (ms, expire) => setDeadline(callerPlatform, ms, expire),
  'an internal time limit': (ms, expire) => timeLimit(ms).addEventListener('abort', expire),
};

for (const [name, setLimit] of Object.entries(limits))
  test.serial(`${name} expires only after the messages that arrived in time`, async (t) => {
    const { port1, port2 } = new MessageChannel();
    t.teardown(() => port1.close());
    const order: string[] = [];
    port2.on('message', () => order.push('message'));
    await new Promise<void>((resolve) => {
      // The timers are the next phase after this one.
      setImmediate(() => {
        setLimit(1, () => resolve(void order.push('limit')));
        port1.postMessage(null);
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);
      });
    });
    t.deepEqual(order, ['message', 'limit']);
  });
