import test from 'ava';
import { Cluster } from '../../../src/cluster/cluster.js';
import { watchElections } from '../../../src/report/live/watch-elections.js';
import { patient } from '../../cluster/support.js';
import { Group, steady } from '../../replica/group.js';
import { checkEnding, endings } from './ending-a-node.js';
import type Traced from '../../state-machines/traced.js';
import { createTrace } from './trace.js';

for (const name of Object.keys(endings))
  test.serial(
    `regression: ${name} lets the leader's running call finish, starts no other, and delays no failover`,
    async (t) => {
      await checkEnding(t, name);
    },
  );

test.serial("regression: a cluster's stop() lets the running call finish, and starts no other", async (t) => {
  await using trace = await createTrace('async');
  await using cluster = await Cluster.start<Traced>({
    ...patient,
    nodes: 2,
    stateMachine: trace.stateMachine,
    stateMachineTimeoutMs: 1000,
  });
  trace.hold('running');
  for (const query of ['running', 'queued'])
    cluster
      .node('n1')
      .read(query, { consistency: 'local' })
      .catch(() => {});
  await trace.began('running');
  // Otherwise `stop()` would wait for the call before it ends any node.
  await cluster.waitFor('machineStuck');
  cluster.subscribe(({ type, node }) => type === 'exited' && node === 'n2' && trace.release('running'));
  await cluster.stop();
  t.deepEqual([trace.has('running.ended'), trace.has('queued.began')], [true, false]);
});

test.serial(
  "regression: a replica's stop() lets the running call finish, and its peers go on meanwhile",
  async (t) => {
    await using trace = await createTrace();
    await using others = await createTrace();
    await using group = await Group.create({ ...steady, stateMachine: others.stateMachine });
    const [a, b] = await Promise.all([
      group.start('a', { stateMachine: trace.stateMachine }),
      group.start('b'),
      group.start('c'),
    ]);
    await a.propose('first');
    trace.hold('running');
    const written = b.propose('running');
    await trace.began('running');
    const shutDown = new Promise((resolve) =>
      a.subscribe(({ type }) => type === 'shutDown' && resolve(null)),
    );
    const stopped = a.stop();
    await Promise.all([shutDown, written]);
    await b.propose('later');
    trace.release('running');
    await stopped;
    t.deepEqual([trace.has('running.ended'), trace.has('later.began')], [true, false]);
  },
);

test.serial(
  'a call that never returns only delays a restart, which remains the cause of the election',
  async (t) => {
    await using trace = await createTrace();
    await using cluster = await Cluster.start<Traced>({ ...patient, stateMachine: trace.stateMachine });
    const { id } = await cluster.settle();
    const fault = new Promise((resolve) =>
      t.teardown(watchElections(cluster as never, ({ election }) => resolve(election.fault))),
    );
    trace.hold('running');
    cluster
      .node(id)
      .read('running', { consistency: 'local' })
      .catch(() => {});
    await trace.began('running');
    await cluster.restart(id);
    t.false(trace.has('running.ended'));
    t.is(await fault, 'restart');
  },
);
