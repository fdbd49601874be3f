import test from 'ava';
import { Cluster } from '../../../src/cluster/cluster.js';
import { record } from '../../../src/report/live/record.js';

test('regression: a recording names the removal of a leader whose transfer never arrives', async (t) => {
  await using cluster = await Cluster.start({ engine: 'simulation', seed: 1, nodes: 3 });
  const { id, term } = await cluster.settle();
  await cluster.setLink(id, '*', { loss: 1, messages: 'timeoutNow' });
  const recording = record(cluster);
  await cluster.removeNode(id);
  await cluster.waitForLeader({ afterTerm: term });
  const [election] = await recording.elections();
  t.like(election, { fault: 'remove', leader: id });
});
