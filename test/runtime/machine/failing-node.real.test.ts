/** A node that fails during a call of its state machine lets that call finish, like one that a script ends. */
import test from 'ava';
import { startWith, type Cluster } from '../../../src/cluster/cluster.js';
import { explode } from '../../cluster/entries/bomb.js';
import { patient, poll, Watch } from '../../cluster/support.js';
import { createTrace } from './trace.js';

const failures = [
  {
    what: 'is replaced after a failed write',
    entry: new URL('../../cluster/entries/flaky-disk.js', import.meta.url),
    // `cluster.propose` would first open a session, which waits for the state machine.
    fail: (cluster: Cluster) =>
      void cluster
        .node('n1')
        .propose('lost')
        .catch(() => {}),
    exit: { source: 'store', errno: 'EIO' },
  },
  {
    what: 'dies of an uncaught error',
    entry: new URL('../../cluster/entries/node.js', import.meta.url),
    fail: () => explode('n1'),
    exit: { source: 'node', reason: 'it threw: boom' },
  },
];

for (const { what, entry, fail, exit } of failures)
  test.serial(`regression: a node that ${what} lets the running call finish`, async (t) => {
    await using trace = await createTrace();
    const { stateMachine } = trace;
    await using cluster = await startWith({ ...patient, nodes: 1, stateMachine }, { node: entry.href });
    await cluster.settle();
    const watch = new Watch(cluster);
    trace.hold('running');
    const refused = t.throwsAsync(cluster.node('n1').read('running' as never, { consistency: 'local' }));
    await trace.began('running');

    const exited = cluster.waitFor('exited');
    fail(cluster);
    await poll(cluster, async () => (await cluster.status()).nodes[0]?.lifecycle !== 'up');
    // No event says that a thread was spared. A termination that does not wait takes far less than this.
    await t.throwsAsync(cluster.waitFor('exited', { timeoutMs: 200 }), { code: 'timedOut' });
    t.deepEqual(watch.all('exited'), []);
    trace.release('running');

    t.like(await exited, { incarnation: 1, planned: false, ...exit });
    t.true(trace.has('running.ended'));
    await refused;
  });
