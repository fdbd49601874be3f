import test from 'ava';
import { Cluster } from '../../../src/cluster/cluster.js';
import { injectLeaderFaults } from '../../../src/lab/run/leader-faults.js';
import { quick } from '../../cluster/support.js';

test('a leader that was only cut off stays lost until it has a successor', async (t) => {
  await using cluster = await Cluster.start({ ...quick, electionTimeoutMs: 800 });
  const { id, term } = await cluster.settle();
  const { signal } = new AbortController();
  const struck = await injectLeaderFaults(cluster, 'isolate', {
    forMs: 1,
    seed: 1,
    signal,
    interrupted: signal,
  });
  t.deepEqual(
    struck.map(({ leader }) => leader),
    [id],
  );
  t.true((await cluster.waitForLeader()).term > term);
});
