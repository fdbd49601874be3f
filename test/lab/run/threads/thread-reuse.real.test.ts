/** Tests when a benchmark restarts a node on its old threads, and that the node still starts from its store alone. */
import { getPriority } from 'node:os';
import type { Cluster } from '../../../../src/index.js';
import { runExperiment } from '../../../../src/lab/run/experiment.js';
import type { ClusterOptions } from '../../../../src/base/options/cluster-options.js';
import { setupDifferences } from '../../../../src/report/compare/setup-differences.js';
import type { ClusterEvent } from '../../../../src/runtime/supervision/events.js';
import { temporaryFolder } from '../../../cluster/support.js';
import { testRequiring } from '../../../support/requirements.js';

/** Only Linux reports the ids of threads. */
const onLinux = testRequiring('linux').serial;
const stateMachine = new URL('../../../../src/machine/map.js', import.meta.url);

const rows: [name: string, isReused: boolean, options: (dataDir: string) => ClusterOptions][] = [
  ['logs in memory', true, () => ({ store: 'memory' })],
  ['locked stores on disk', true, (dataDir) => ({ dataDir })],
  ['an exit notice', false, () => ({ store: 'memory', rules: { exitNotice: true } })],
  ['a state machine', false, () => ({ store: 'memory', stateMachine })],
];

for (const [name, isReused, options] of rows) {
  onLinux(
    `with ${name}, a crashed leader restarts on ${isReused ? 'its old' : 'a new'} thread`,
    async (t) => {
      await using folder = await temporaryFolder();
      const events: ClusterEvent[] = [];
      let threadIds: Promise<(number | null)[]> | undefined;
      const result = await runExperiment(
        'bench',
        [{ elections: 2, cluster: { nodes: 3, ...options(folder.path) } }],
        {
          onCluster(cluster) {
            threadIds = cluster.status().then(({ nodes }) => nodes.map(({ threadId }) => threadId));
            cluster.subscribe((event) => {
              events.push(event);
              if (event.type === 'restarted') t.is(getPriority(Number(event.threadId)), getPriority());
            });
          },
        },
      );
      t.is(result.cells[0]?.reusedThreads, isReused);
      const cells = structuredClone(result.cells);
      for (const cell of cells) Reflect.deleteProperty(cell, 'reusedThreads');
      const listed = (version: string) =>
        setupDifferences([{ ...result, version, cells }], [result]).some(
          (difference) => difference.name === 'thread reuse',
        );
      t.deepEqual([listed('0.3.0'), listed('0.4.0')], [isReused, false]);
      const restarts = events.filter((event) => event.type === 'restarted');
      t.true(restarts.length >= 2);
      for (const { node, incarnation, threadId, term } of restarts) {
        t.is((await threadIds)?.includes(threadId), isReused);
        t.true(term > 0, 'the store has survived');
        const of = (type: string, number: number) =>
          events.find((event) => event.type === type && event.node === node && event.incarnation === number);
        t.like(of('exited', incarnation - 1), { planned: true, reason: 'crash() was called' });
        t.like(of('started', incarnation), { cause: { kind: 'start' } });
      }
    },
  );
}

const ownCalls: Record<string, (cluster: Cluster, id: string) => Promise<unknown>> = {
  crash: (cluster, id) => cluster.crash(id),
  shutDown: (cluster, id) => cluster.shutDown(id),
  restart: async () => {},
  'restart with a stalled disk': (cluster, id) => cluster.stallDisk(id),
};

for (const [name, call] of Object.entries(ownCalls))
  onLinux(`a script's own ${name} in a benchmark ends the node's thread`, async (t) => {
    const stop = new AbortController();
    const restartLearner = async (cluster: Cluster) => {
      const threadId = async () => (await cluster.status()).nodes.find(({ id }) => id === 'l1')?.threadId;
      const before = await threadId();
      await call(cluster, 'l1');
      await cluster.restart('l1');
      t.not(await threadId(), before);
    };
    let job: Promise<void> | undefined;
    // No election begins within the test, so the benchmark injects no fault of its own.
    const cluster = { nodes: 3, learners: ['l1'], electionTimeoutMs: 60_000, rules: { promptStart: false } };
    await runExperiment('bench', [{ cluster }], {
      signal: stop.signal,
      onCluster: (started) => void (job ??= restartLearner(started).finally(() => stop.abort())),
    });
    await job;
  });
