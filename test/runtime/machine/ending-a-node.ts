/** Checks that a node which ends during a call of its state machine is gone at once, and lets that call finish. */
import type { ExecutionContext } from 'ava';
import { Cluster } from '../../../src/cluster/cluster.js';
import type { ClusterOptions } from '../../../src/base/options/cluster-options.js';
import { patient, Watch } from '../../cluster/support.js';
import type Traced from '../../state-machines/traced.js';
import { createTrace } from './trace.js';

type Ending = (cluster: Cluster<Traced>, id: string) => Promise<unknown>;

export const endings: Readonly<Record<string, Ending>> = {
  crash: (cluster, id) => cluster.crash(id),
  shutDown: (cluster, id) => cluster.shutDown(id),
  restart: (cluster, id) => cluster.restart(id),
  removeNode: (cluster, id) => cluster.removeNode(id),
  'restart after hang': (cluster, id) => cluster.hang(id).then(() => cluster.restart(id)),
  'crash after hang': (cluster, id) => cluster.hang(id).then(() => cluster.crash(id)),
  'restart after stallDisk': (cluster, id) => cluster.stallDisk(id).then(() => cluster.restart(id)),
};

export async function checkEnding(
  t: ExecutionContext,
  name: string,
  options: ClusterOptions = {},
): Promise<void> {
  await using trace = await createTrace();
  await using cluster = await Cluster.start<Traced>({
    ...patient,
    // The failover must end within the time that a running call gets, which is less than this election timeout.
    rules: { exitNotice: true },
    ...options,
    stateMachine: trace.stateMachine,
  });
  const { id, term } = await cluster.settle();
  const node = cluster.node(id);
  const watch = new Watch(cluster);
  trace.hold('running');
  const reads = Promise.allSettled(
    ['running', 'queued'].map((query) => node.read(query, { consistency: 'local' })),
  );
  await trace.began('running');

  const exited = cluster.waitFor('exited', { node: id });
  // After a transfer, the successor leads before the node ends.
  const transfers = name === 'shutDown' || name === 'removeNode';
  const gone = transfers ? cluster.waitFor('shutDown', { node: id }) : null;
  const ending = endings[name]?.(cluster, id);
  await Promise.all([gone, cluster.waitForLeader({ afterTerm: term })]);
  await Promise.all([cluster.propose('later'), reads]);
  await t.throwsAsync(node.propose('refused'), { code: 'nodeDown' });
  t.deepEqual(watch.all('exited'), [], 'the others go on while the call still runs');
  trace.release('running');

  const [{ closedAtMs }] = await Promise.all([exited, ending]);
  t.true(trace.has('running.ended'));
  t.false(trace.has('queued.began'));
  t.deepEqual(
    (await reads).map(({ status }) => status),
    ['rejected', 'rejected'],
  );
  const late = watch.events.filter(
    (event) => event.node === id && event.incarnation === 1 && event.atMs > closedAtMs,
  );
  t.deepEqual(
    late.map(({ type }) => type),
    ['exited'],
  );
}
