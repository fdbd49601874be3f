/** A node whose first incarnation cannot write a command, and whose second finds its store locked. */
import { workerData } from 'node:worker_threads';
import { runActor } from '../../../src/runtime/actor/port-host.js';
import { openStore } from '../../../src/runtime/actor/open-store.js';
import type { NodeInit } from '../../../src/runtime/actor/node-ports.js';
import { ElectorateError } from '../../../src/base/errors.js';

await runActor(workerData as NodeInit, {
  async openStore(init) {
    if (init.incarnation === 2) throw new ElectorateError('storeLocked', 'a backup holds the lock');
    const store = await openStore(init);
    return {
      ...store,
      async write(batch): Promise<void> {
        if (init.incarnation === 1 && batch.entries.some(({ payload }) => payload.type === 'command'))
          throw Object.assign(new Error('EIO: i/o error, fdatasync'), { code: 'EIO' });
        await store.write(batch);
      },
    };
  },
});
