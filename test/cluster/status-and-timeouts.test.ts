import { execFile } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { inspect } from 'node:util';
import test from 'ava';
import { Cluster } from '../../src/cluster/cluster.js';
import { poll, quick, temporaryFolder } from './support.js';

test.serial(
  'status shows a candidate without a listener, and leaves its counters to node.status()',
  async (t) => {
    await using cluster = await Cluster.start({
      engine: 'simulation',
      seed: 1,
      nodes: 3,
      profile: 'vanilla',
    });
    const { id, term } = await cluster.waitForLeader();
    const other = cluster.nodeIds.find((each) => each !== id) ?? '';
    // A contact after the first is recorded as a heartbeat gap.
    for (let count = 0; count < 3; count += 1) await cluster.propose(count);
    const answered = async (): Promise<number> =>
      (await cluster.node(id).status()).peers.find((peer) => peer.id === other)?.heartbeatsAnswered ?? 0;
    await poll(cluster, async () => (await answered()) >= 3);
    await cluster.isolate(other);
    await poll(cluster, async () =>
      (await cluster.status()).nodes.some(
        (node) => node.id === other && node.role === 'candidate' && node.term > term,
      ),
    );
    const { heartbeatGaps, heartbeats } = (await cluster.node(other).status()).strain;
    t.true(heartbeatGaps.length > 0);
    t.true((heartbeats?.onTimeMs ?? 0) + (heartbeats?.late.length ?? 0) > 0);
    t.deepEqual((await cluster.node(other).status()).strain.heartbeatGaps, []);
  },
);

test.serial(
  "an aborted call rejects with the signal's reason, which says what the nodes were doing",
  async (t) => {
    await using cluster = await Cluster.start(quick);
    await cluster.waitForLeader();
    await cluster.isolate('n3');
    await cluster.crash('n1');
    await cluster.hang('n2');
    await poll(cluster, async () => (await cluster.status()).leader === null);
    const calls: readonly ((signal: AbortSignal) => Promise<unknown>)[] = [
      (signal) => cluster.waitForLeader({ signal }),
      (signal) => cluster.read(null as never, { signal }),
      (signal) => cluster.propose(1, { signal }),
      (signal) => cluster.transferLeadership('n3', { signal }),
      (signal) => cluster.addNode('n4', { signal }),
      (signal) => cluster.node('n2').status({ signal }),
    ];
    for (const call of calls) {
      const signal = AbortSignal.timeout(5);
      const error = await call(signal).catch((thrown: unknown) => thrown);
      t.is(error, signal.reason);
      // AVA prints only the enumerable properties of a DOMException.
      t.deepEqual(Object.keys(signal.reason), ['message']);
      t.like(error, { name: 'TimeoutError', code: 23 });
      t.regex(
        inspect(error),
        /a quorum needs 2 of the 3 voters, and 1 is running\.\n {2}n1: crashed.*\n {2}n2: hung.*\n {2}n3: .*cut off from n1 and n2/u,
      );
    }
    const own = new DOMException('mine', 'TimeoutError');
    t.is(
      await cluster.waitForLeader({ signal: AbortSignal.abort(own) }).catch((error: unknown) => error),
      own,
    );
    t.is(own.message, 'mine');
  },
);

test.serial('node --test prints what each node was doing when waitForLeader timed out', async (t) => {
  await using folder = await temporaryFolder();
  const file = join(folder.path, 'wait.test.mjs');
  await writeFile(
    file,
    `import test from 'node:test';
    import { Cluster } from ${JSON.stringify(new URL('../../src/index.js', import.meta.url).href)};
    test('waits', async (t) => {
      const cluster = await Cluster.start({ nodes: 3, store: 'memory' });
      t.after(() => cluster.stop());
      await cluster.partition([['n1'], ['n2']]);
      await cluster.waitForLeader({ afterTerm: 99, signal: AbortSignal.timeout(5) });
    });`,
  );
  const printed = await new Promise<string>((resolve) => {
    execFile(process.execPath, ['--test', '--test-reporter=spec', file], (_, stdout) => resolve(stdout));
  });
  t.regex(printed, /No leader of a term after 99 was found in time/u);
  t.regex(printed, /n2: (?:\w+ in term \d+|running).*cut off from n1 and n3/u);
});
