/** A rollout that changes a result needs no operator, whatever the order of the restarts. */
import test from 'ava';
import { quietMs, Rollout } from './rollout.js';

function ordersOf(positions: readonly number[]): number[][] {
  if (positions.length === 0) return [[]];
  return positions.flatMap((first, at) =>
    ordersOf(positions.toSpliced(at, 1)).map((rest) => [first, ...rest]),
  );
}

for (const nodes of [3, 5])
  for (const [seed, order] of ordersOf([...Array(nodes).keys()]).entries())
    test.serial(`all ${nodes} nodes serve after restarts in the order ${order.join(' ')}`, async (t) => {
      await using rollout = await Rollout.start(t, 'old', { nodes, seed });
      const { cluster } = rollout;
      await rollout.write('add');
      const halted = cluster.waitFor('machineHalted');
      for (const id of order.flatMap((position) => cluster.nodeIds[position] ?? [])) {
        await rollout.deploy(id, 'moreFields');
        await cluster.sleep(quietMs / 2);
        await rollout.write('add');
      }
      await halted;
      t.deepEqual(await rollout.served(), Array<number>(nodes).fill(nodes + 1));
    });
