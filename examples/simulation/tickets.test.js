import assert from 'node:assert/strict';
import test from 'node:test';
import { Cluster } from 'electorate';

test('each buyer gets the next ticket', async () => {
  const stateMachine = new URL('tickets.js', import.meta.url);
  /** @type {Cluster<import('./tickets.js').default>} */
  const cluster = await Cluster.start({ engine: 'simulation', audit: true, seed: 1, stateMachine });
  for (const buyer of ['Anna', 'Ben', 'Cleo']) await cluster.propose(buyer);
  assert.deepEqual((await cluster.read(null)).owners, { Anna: 1, Ben: 2, Cleo: 3 });
  await cluster.stop();
});
