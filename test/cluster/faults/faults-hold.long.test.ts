/** Each fault holds until it is undone, whatever else a script does to the cluster meanwhile. */
import test, { type ExecutionContext } from 'ava';
import { Cluster } from '../../../src/cluster/cluster.js';
import { openHost } from '../../../src/cluster/hosts/host.js';
import type { ClusterOptions, LinkPolicy } from '../../../src/index.js';
import { childrenOf } from '../../lab/processes.js';
import { testRequiring } from '../../support/requirements.js';
import { eventually, quick, valuesAt } from '../support.js';
import { expectFailure } from '../expect-failure.js';

/** Every fault hits the follower n3, and all but the burden keep later writes from it. */
interface Fault {
  inject(cluster: Cluster): Promise<unknown>;
  /** Set if the fault keeps the node from running. */
  readonly lifecycle?: 'down' | 'hung';
  /** Whether the fault concerns only the links from n1 and n2, so that a new leader would reach the node. */
  readonly isPerLink?: boolean;
}

const anHour = { type: 'fixed', ms: 3_600_000 } as const;

function onLinks(policy: LinkPolicy): Fault {
  return {
    inject: (cluster) => Promise.all(['n1', 'n2'].map((id) => cluster.setLink(id, 'n3', policy))),
    isPerLink: true,
  };
}

const faults = {
  crash: { inject: (cluster) => cluster.crash('n3'), lifecycle: 'down' },
  shutDown: { inject: (cluster) => cluster.shutDown('n3'), lifecycle: 'down' },
  hang: { inject: (cluster) => cluster.hang('n3'), lifecycle: 'hung' },
  isolate: { inject: (cluster) => cluster.isolate('n3') },
  'isolate in': { inject: (cluster) => cluster.isolate('n3', { direction: 'in' }) },
  partition: { inject: (cluster) => cluster.partition([['n3']]) },
  cut: { inject: (cluster) => Promise.all(['n1', 'n2'].map((id) => cluster.cut(id, 'n3'))), isPerLink: true },
  loss: onLinks({ loss: 1 }),
  delay: onLinks({ delay: anHour }),
  stallDisk: { inject: (cluster) => cluster.stallDisk('n3') },
  slowDisk: { inject: (cluster) => cluster.slowDisk('n3', anHour) },
} satisfies Record<string, Fault>;

/** What a script may do meanwhile, in order. */
const actions: Record<string, (cluster: Cluster, fault: Fault) => Promise<unknown>> = {
  'a write': async () => {},
  'a restart of the node with a write pending': restartIfRunning,
  'a restart of a peer': (cluster) => cluster.restart('n2'),
  'a crash and a restart of the leader': async (cluster) => {
    const { id } = await cluster.waitForLeader();
    await cluster.crash(id);
    await cluster.restart(id);
  },
  'other faults that are undone one by one': async (cluster) => {
    await cluster.hang('n2');
    await cluster.resume('n2');
    await cluster.heal(await cluster.cut('n1', 'n2'));
    await cluster.setLink('n1', 'n2', { loss: 1 });
    await cluster.setLink('n1', 'n2', {});
    await cluster.burden('n3', null);
  },
  'a transfer to the node': (cluster) => cluster.transferLeadership('n3').catch(() => {}),
  'a new node': (cluster) => retried(() => cluster.addNode('n4')),
  'a transfer to the new node': (cluster, { isPerLink = false }) =>
    retried(() => cluster.transferLeadership(isPerLink ? 'n2' : 'n4')),
  'the removal of the new node': (cluster) => retried(() => cluster.removeNode('n4')),
  snapshots: async (cluster) => {
    for (let write = 0; write < 3 * snapshotAfter; write += 1) await cluster.propose(null);
  },
  'a restart of the node that needs a snapshot': restartIfRunning,
  'a restart of the node by the supervisor': async (cluster, { lifecycle }) => {
    // Hosts run no state machine that could exit.
    if (lifecycle !== undefined || cluster.options.hosts !== null) return;
    expectFailure(cluster, 'exited');
    const restarted = cluster.waitFor('restarted', { node: 'n3' });
    await Promise.allSettled([cluster.node('n3').read(null as never, { consistency: 'local' })]);
    await restarted;
  },
};

const snapshotAfter = 20;
const options: ClusterOptions = {
  ...quick,
  store: 'disk',
  snapshotAfter,
  stateMachine: new URL('../../state-machines/exits-on-query.js', import.meta.url),
};

async function restartIfRunning(cluster: Cluster, { lifecycle }: Fault): Promise<void> {
  if (lifecycle === undefined) await cluster.restart('n3');
}

/** Repeats a call that an election on a busy machine can make fail. */
async function retried(call: () => Promise<unknown>): Promise<void> {
  await eventually(async () => (await Promise.allSettled([call()]))[0].status === 'fulfilled');
}

async function holdsThroughout(t: ExecutionContext, setup: ClusterOptions, fault: Fault): Promise<void> {
  await using cluster = await Cluster.start({ ...options, ...setup });
  await retried(() => cluster.transferLeadership('n1'));
  await cluster.settle();
  const node = cluster.node('n3');
  await cluster.propose(null);
  await cluster.settle();
  await fault.inject(cluster);
  const { index } = await cluster.propose('hidden');
  for (const [name, act] of Object.entries(actions)) {
    await act(cluster, fault);
    // A slow write does finish when its node stops, so this fault is seen only in later entries.
    const { index: latest } = await cluster.propose('hidden');
    const { nodes } = await cluster.status();
    t.is(nodes.find(({ id }) => id === 'n3')?.lifecycle, fault.lifecycle ?? 'up', name);
    if (fault.lifecycle !== undefined) continue;
    t.true((await node.status()).appliedIndex < (fault === faults.slowDisk ? latest : index), name);
    if (fault !== faults.slowDisk) t.false((await valuesAt(cluster, 'n3')).includes('hidden'), name);
  }
  if (fault.lifecycle === undefined) await cluster.heal();
  else await (fault.lifecycle === 'hung' ? cluster.resume('n3') : cluster.restart('n3'));
  const after = await cluster.propose(null);
  await cluster.settle();
  t.true((await node.status()).appliedIndex >= after.index);
}

for (const placement of ['threads', 'processes'] as const) {
  for (const [name, fault] of Object.entries<Fault>(faults)) {
    // Routing makes no difference to a fault of the node itself.
    const isOfLinks = fault.lifecycle === undefined && !name.endsWith('Disk');
    for (const routing of isOfLinks ? (['direct', 'supervisor'] as const) : (['direct'] as const))
      test.serial(`${name} holds with ${placement} and ${routing} routing`, (t) =>
        holdsThroughout(t, { placement, routing }, fault),
      );
  }
}

for (const name of ['hang', 'isolate', 'stallDisk'] as const) {
  test.serial(`${name} holds on a host`, async (t) => {
    await using host = await openHost({ host: '127.0.0.1', port: 0 }, null, () => {});
    await holdsThroughout(t, { hosts: [host.address], stateMachine: undefined }, faults[name]);
  });
}

testRequiring('posix').serial(
  "a hung process stays hung after a shell's `fg` has sent SIGCONT",
  async (t) => {
    await using cluster = await Cluster.start({ ...quick, store: 'disk', placement: 'processes' });
    const { id, term } = await cluster.settle();
    await cluster.hang(id);
    for (const pid of childrenOf(process.pid, 'node-process')) process.kill(pid, 'SIGCONT');
    t.not((await cluster.waitForLeader({ afterTerm: term, signal: AbortSignal.timeout(30_000) })).id, id);
  },
);
