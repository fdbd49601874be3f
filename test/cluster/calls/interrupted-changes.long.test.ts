/** Tests that every interrupted membership call can be repeated, and that `nodeIds` follows the configuration. */
import test, { type ExecutionContext } from 'ava';
import { Cluster } from '../../../src/cluster/cluster.js';
import type { CallOptions } from '../../../src/runtime/client/call-options.js';
import type { ClusterEvent } from '../../../src/runtime/supervision/events.js';
import { poll, quick, simulated, temporaryFolder } from '../support.js';
import { collectWarnings } from '../warnings.js';

const founders = ['n1', 'n2', 'n3'];

const stages = {
  starting: ({ type }) => type === 'nodeStarted' || type === 'restarted',
  appended: ({ type }) => type === 'configurationInForce',
  joint: (event) => event.type === 'configurationInForce' && event.configuration.oldVoters !== null,
  stopping: ({ type }) => type === 'shutDown',
} satisfies Record<string, (event: ClusterEvent) => boolean>;

interface Change {
  readonly call: (cluster: Cluster, options?: CallOptions) => Promise<void>;
  readonly at: readonly (keyof typeof stages)[];
  readonly voters: readonly string[];
  readonly learners: readonly string[];
}

const changes: Record<string, Change> = {
  addNode: {
    call: (cluster, options) => cluster.addNode('n4', options),
    at: ['starting', 'appended', 'joint'],
    voters: [...founders, 'n4'],
    learners: [],
  },
  'addNode of a learner': {
    call: (cluster, options) => cluster.addNode('n4', { ...options, learner: true }),
    at: ['starting', 'appended'],
    voters: founders,
    learners: ['n4'],
  },
  removeNode: {
    call: (cluster, options) => cluster.removeNode('n3', options),
    at: ['joint', 'stopping'],
    voters: ['n1', 'n2'],
    learners: [],
  },
  replaceNode: {
    call: (cluster, options) => cluster.replaceNode('n3', 'n4', options),
    at: ['starting', 'appended', 'joint', 'stopping'],
    voters: ['n1', 'n2', 'n4'],
    learners: [],
  },
};

for (const [name, change] of Object.entries(changes))
  for (const interruption of ['an abort', 'an abort and a failover', 'a stop'] as const)
    test.serial(`regression: ${name} can be repeated after ${interruption} at any stage`, async (t) => {
      t.timeout(120_000);
      const warnings = collectWarnings(t);
      await using folder = await temporaryFolder();
      // Only a stop needs files, from which the next cluster starts.
      const setup = interruption === 'a stop' ? { ...quick, dataDir: folder.path } : simulated;
      const options = { ...setup, store: 'disk' } as const;
      let cluster = await Cluster.start(options);
      await using _ = { [Symbol.asyncDispose]: () => cluster.stop() };
      for (const stage of change.at)
        for (const isRepeatedAtOnce of [true, false]) {
          // No change removes n1, so it can be restarted at any stage.
          await cluster.transferLeadership('n1');
          const caller = new AbortController();
          const unsubscribe = cluster.subscribe((event) => {
            if (!stages[stage](event)) return;
            if (interruption === 'a stop') void cluster.stop();
            else caller.abort(new Error('enough'));
          });
          const call = change.call(cluster, { signal: caller.signal });
          const [{ status }] = await Promise.allSettled([call]);
          // On real threads, the event of the last stage can arrive after the call has resolved.
          const mayFinish = interruption === 'a stop' && stage === change.at.at(-1);
          if (status === 'rejected' || !mayFinish)
            await t.throwsAsync(call, { message: /enough|stopped/u }, stage);
          unsubscribe();
          if (interruption === 'a stop') cluster = await cluster.stop().then(() => Cluster.start(options));
          else if (interruption === 'an abort and a failover') await cluster.restart('n1');
          if (!isRepeatedAtOnce) await poll(cluster, () => followsConfiguration(cluster));
          await change.call(cluster);
          await checkMembers(t, cluster, change);
          await cluster.changeMembers({ voters: founders });
        }
      t.deepEqual(
        warnings.filter((text) => text.includes('membership')),
        [],
      );
    });

test.serial('regression: a stop while new nodes start leaves a folder that can be reopened', async (t) => {
  await using folder = await temporaryFolder();
  const options = { ...quick, nodes: 1, store: 'disk', dataDir: folder.path } as const;
  // No event marks these stages. Each round trip to the supervisor moves the stop a little later.
  for (const roundTrips of [1, 2, 4, 16, 128]) {
    const id = `new${roundTrips}`;
    await using cluster = await Cluster.start(options);
    await cluster.changeMembers({ voters: ['n1'] });
    const change = cluster.addNode(id).catch(() => {});
    for (let trip = 0; trip < roundTrips; trip += 1) await cluster.status();
    await Promise.all([cluster.stop(), change]);
    await using reopened = await Cluster.start(options);
    await reopened.addNode(id);
    await checkMembers(t, reopened, { voters: ['n1', id], learners: [] });
  }
});

async function followsConfiguration(cluster: Cluster): Promise<boolean> {
  const { voters, oldVoters, learners } = (await cluster.node('n1').status()).configuration;
  return oldVoters === null && String(cluster.nodeIds) === String([...voters, ...learners]);
}

async function checkMembers(
  t: ExecutionContext,
  cluster: Cluster,
  { voters, learners }: Pick<Change, 'voters' | 'learners'>,
): Promise<void> {
  const { configuration } = await cluster.node((await cluster.waitForLeader()).id).status();
  t.deepEqual<unknown, unknown>(configuration, { voters, oldVoters: null, learners });
  t.deepEqual(cluster.nodeIds.map(String), [...voters, ...learners]);
  t.deepEqual((await cluster.status()).nodes.map(({ id }) => id).toSorted(), [...cluster.nodeIds].toSorted());
}
