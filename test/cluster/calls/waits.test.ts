/** What `settle` waits for after a fault of the leader, in virtual time. */
import test from 'ava';
import { Cluster } from '../../../src/index.js';

for (const profile of ['standard', 'vanilla'] as const) {
  test.serial(
    `${profile}: settle skips a leader with a fault, and waits for it to catch up afterwards`,
    async (t) => {
      await using cluster = await Cluster.start({ engine: 'simulation', seed: 1, nodes: 3, profile });
      const faults: Record<string, readonly ((id: string) => Promise<unknown>)[]> = {
        isolate: [(id) => cluster.isolate(id), () => cluster.heal()],
        loss: [(id) => cluster.setLink(id, '*', { loss: 1 }), () => cluster.heal()],
        hang: [(id) => cluster.hang(id), (id) => cluster.resume(id)],
        crash: [(id) => cluster.crash(id), (id) => cluster.restart(id)],
      };
      for (const [name, [inject, undo]] of Object.entries(faults)) {
        const { id } = await cluster.settle();
        await inject?.(id);
        t.not((await cluster.settle()).id, id, name);
        const { index } = await cluster.propose(name);
        await undo?.(id);
        await cluster.settle();
        t.true((await cluster.node(id).status()).appliedIndex >= index, name);
      }
    },
  );
}
