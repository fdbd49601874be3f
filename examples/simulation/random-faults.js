/** Tests a state machine under random faults: `node random-faults.js` runs 50 seeds, `node random-faults.js 7` one. */
import assert from 'node:assert/strict';
import { Cluster } from 'electorate';
import { record } from 'electorate/lab';

const stateMachine = new URL('tickets.js', import.meta.url);
// Frequent snapshots make the nodes call `restore`.
const options = { nodes: 3, stateMachine, snapshotAfter: 5 };
const faults = ['crash', 'hang', 'isolate'];
const seeds = process.argv[2] ? [Number(process.argv[2])] : Array.from({ length: 50 }, (_, at) => at + 1);

for (const seed of seeds) {
  // The faults must come from the seed too, or the run would not repeat.
  let random = seed;
  const pick = (list) => list[(random = (random * 48_271 + 1) % 2_147_483_647) % list.length];
  /** @type {Cluster<import('./tickets.js').default>} */
  const cluster = await Cluster.start({ ...options, engine: 'simulation', seed });
  const recording = record(cluster);
  const expected = { next: 1, owners: {} };
  try {
    for (let round = 0; round < 5; round += 1) {
      await cluster.setLink('*', '*', { loss: pick([0, 0.1]), delay: pick([1, 10]) });
      const fault = await cluster[pick(faults)](pick(cluster.nodeIds));
      for (const buyer of ['Anna', 'Ben', 'Cleo'].map((name) => name + round)) {
        await cluster.propose(buyer);
        expected.owners[buyer] = expected.next++;
      }
      await cluster.heal(fault);
      await cluster.settle();
      for (const id of cluster.nodeIds)
        assert.deepEqual((await cluster.node(id).read(null)).answer, expected);
    }
  } catch (error) {
    await recording.save(`seed-${seed}.html`);
    console.error(`Seed ${seed} failed. Its recording is in seed-${seed}.html.`);
    throw error;
  } finally {
    await cluster.stop();
  }
}
console.log(`Seeds passed: ${seeds.length}`);
