import test from 'ava';
import { safePointMs } from '../../../src/base/limits.js';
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

/** Stops a cluster during a call on n1, and releases that call when n2 has exited. */
async function stopDuringCall(): Promise<{ heldMs: number; hasEnded: boolean; hasBegunNext: boolean }> {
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
  const stopAtMs = performance.now();
  let heldMs = 0;
  cluster.subscribe(({ type, node }) => {
    if (type !== 'exited' || node !== 'n2') return;
    trace.release('running');
    heldMs = performance.now() - stopAtMs;
  });
  await cluster.stop();
  return { heldMs, hasEnded: trace.has('running.ended'), hasBegunNext: trace.has('queued.began') };
}

test.serial("regression: a cluster's stop() lets the running call finish, and starts no other", async (t) => {
  let run = await stopDuringCall();
  // On a busy machine, the exit of n2 can use up the time that the call gets. Such a run tests nothing.
  for (let repeats = 0; repeats < 3 && run.heldMs > safePointMs / 2; repeats += 1)
    run = await stopDuringCall();
  t.like(run, { hasEnded: true, hasBegunNext: false }, `the call was held for ${run.heldMs} ms`);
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
