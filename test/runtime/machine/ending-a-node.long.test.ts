import test from 'ava';
import { Cluster } from '../../../src/cluster/cluster.js';
import { patient } from '../../cluster/support.js';
import { checkEnding } from './ending-a-node.js';
import type Traced from '../../state-machines/traced.js';
import { createTrace } from './trace.js';

for (const name of ['shutDown', 'restart', 'removeNode'])
  test.serial(
    `${name} lets the running call of a node's process finish, and delays no failover`,
    async (t) => {
      await checkEnding(t, name, { placement: 'processes', store: 'disk' });
    },
  );

test.serial("crash kills a node's process in the middle of a call", async (t) => {
  await using trace = await createTrace();
  const { stateMachine } = trace;
  await using cluster = await Cluster.start<Traced>({
    ...patient,
    nodes: 1,
    placement: 'processes',
    store: 'disk',
    stateMachine,
  });
  trace.hold('running');
  cluster.read('running').catch(() => {});
  await trace.began('running');
  const exited = cluster.waitFor('exited');
  await cluster.crash('n1');
  trace.release('running');
  await exited;
  t.false(trace.has('running.ended'));
});

test.serial(
  "regression: the exit notice of a process has the node's term, although all its messages were routed",
  async (t) => {
    await using cluster = await Cluster.start({
      ...patient,
      placement: 'processes',
      store: 'disk',
      routing: 'supervisor',
    });
    const { id, term } = await cluster.settle();
    const [exited] = await Promise.all([cluster.waitFor('exited'), cluster.crash(id)]);
    t.is(exited.term, term);
  },
);
