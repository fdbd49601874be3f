/** A node whose first store fails when it writes a value whose `poison` field names this node or all nodes. */
import { workerData } from 'node:worker_threads';
import { runActor } from '../../../src/runtime/actor/port-host.js';
import type { NodeInit } from '../../../src/runtime/actor/node-ports.js';
import { openMemoryStore } from '../../../src/runtime/storage/memory-store.js';
import { ownerOf } from '../../../src/runtime/storage/store.js';

await runActor(workerData as NodeInit, {
  openStore({ store: init, group, id, incarnation }) {
    if (init.kind === 'disk') throw new Error('Only in memory');
    const store = openMemoryStore(init.journal, ownerOf(group, id));
    // The next leader may send the same value to the restarted node.
    if (incarnation > 1) return store;
    const poisons = new Set([id, 'all'].map((poison) => JSON.stringify({ poison })));
    return {
      ...store,
      async write(batch): Promise<void> {
        if (batch.entries.some(({ payload }) => payload.type === 'command' && poisons.has(payload.json))) {
          throw new Error('Poisoned');
        }
        await store.write(batch);
      },
    };
  },
});
