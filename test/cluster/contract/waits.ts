/** The calls that wait, and their time limits. */
import test from 'ava';
import { Cluster, type CallOptions, type ClusterEvent, type ClusterOptions } from '../../../src/index.js';
import { fakeRealLimits } from '../fake-limits.js';
import { inert } from '../../state-machines/inert.js';

export function testWaits(options: ClusterOptions): void {
  test.serial('now reads the clock of faults and of sleep, also after the stop', async (t) => {
    await using cluster = await Cluster.start({ ...options, nodes: 1 });
    const beforeMs = cluster.now();
    const { atMs } = await cluster.isolate('n1');
    await cluster.sleep(2.5);
    const afterMs = cluster.now();
    t.true(beforeMs <= atMs && atMs + 2.5 <= afterMs);
    await cluster.stop();
    t.true(cluster.now() >= afterMs);
  });

  test.serial(
    'waitFor resolves with the next event that matches, and rejects bad input at once',
    async (t) => {
      await using cluster = await Cluster.start(options);
      await cluster.isolate('n1');
      const waits = Promise.all([
        cluster.waitFor('isolated'),
        cluster.waitFor('isolated', { node: 'n3' }),
        cluster.waitFor('isolated', { where: ({ direction }) => direction === 'in' }),
        cluster.waitFor((event) => event.type === 'isolated'),
        cluster.waitFor((event) => event.type === 'isolated' && event.node === 'n3'),
      ]);
      const refusals = Promise.all([
        t.throwsAsync(cluster.waitFor('electd' as never), {
          code: 'invalidOption',
          message: /mean 'elected'/u,
        }),
        t.throwsAsync(cluster.waitFor((async () => false) as never), { message: /not a promise/u }),
        t.throwsAsync(
          cluster.waitFor(() => JSON.parse('')),
          { name: 'SyntaxError' },
        ),
      ]);
      await cluster.isolate('n2');
      await cluster.sleep(20);
      await cluster.isolate('n3', { direction: 'in' });
      const events = await waits;
      t.is(events.map(({ node }: ClusterEvent) => node).join(' '), 'n2 n3 n3 n2 n3');
      t.deepEqual([events[0].direction, events[3].direction], ['both', 'both']);
      t.true(events[1].atMs - events[0].atMs >= 20);
      await refusals;
      const pending = [cluster.waitFor('healed'), cluster.sleep(60_000), cluster.settle()];
      await Promise.all([
        ...pending.map((wait) => t.throwsAsync(wait, { code: 'clusterStopped' })),
        cluster.stop(),
      ]);
      await t.throwsAsync(cluster.waitFor('healed'), { code: 'clusterStopped' });
    },
  );

  test.serial(
    'settle ends under continuous writes, and its timeout names the node that is behind',
    async (t) => {
      await using cluster = await Cluster.start({
        ...options,
        electionTimeoutMs: 60_000,
        electionJitterMs: 60_000,
      });
      const stop = new AbortController();
      const writes = (async () => {
        while (!stop.signal.aborted) await cluster.propose(1);
      })();
      await cluster.settle();
      stop.abort();
      await writes;
      await cluster.stallDisk('n3');
      await cluster.propose(2);
      await t.throwsAsync(cluster.settle({ timeoutMs: 500 }), {
        code: 'timedOut',
        message: /had not settled: .*\n[^]*n3: .*disk stalled/u,
      });
      await cluster.stallDisk('n2');
      await t.throwsAsync(cluster.propose(3, { timeoutMs: 50 }), {
        code: 'outcomeUnknown',
        message: /Timed out after 50 ms[^]*n2: .*disk stalled/u,
      });
    },
  );

  test.serial('timeoutMs ends every call of a cluster that waits, with a diagnosis', async (t) => {
    if (options.engine === 'simulation') fakeRealLimits(t);
    await using cluster = await Cluster.start({
      ...options,
      stateMachine: inert,
      electionTimeoutMs: 60_000,
      rules: { promptStart: false },
    });
    await cluster.crash('n1');
    await cluster.hang('n2');
    const sendsValue = (limit: CallOptions): Promise<unknown> => cluster.node('n2').propose(1, limit);
    const calls: readonly ((limit: CallOptions) => Promise<unknown>)[] = [
      (limit) => cluster.waitForLeader(limit),
      (limit) => cluster.waitFor('elected', limit),
      (limit) => cluster.settle(limit),
      (limit) => cluster.sleep(60_000, limit),
      (limit) => cluster.campaign('n3', limit),
      (limit) => cluster.propose(1, limit),
      (limit) => cluster.read(null as never, limit),
      (limit) => cluster.transferLeadership('n3', limit),
      (limit) => cluster.addNode('n4', limit),
      (limit) => cluster.removeNode('n1', limit),
      (limit) => cluster.replaceNode('n1', 'n4', limit),
      (limit) => cluster.changeMembers({ voters: ['n3'] }, limit),
      (limit) => cluster.node('n2').status(limit),
      (limit) => cluster.node('n2').log(limit),
      sendsValue,
      (limit) => cluster.node('n2').read(null as never, limit),
    ];
    for (const call of calls) {
      const expected =
        call === sendsValue
          ? { code: 'outcomeUnknown', message: /\. Timed out after 5 ms[^]*n1: crashed\n {2}n2: hung/u }
          : { code: 'timedOut', message: /^Timed out after 5 ms[^]*n1: crashed\n {2}n2: hung/u };
      await t.throwsAsync(call({ timeoutMs: 5 }), expected, call.toString());
      const mine = new Error('mine');
      const cancel = new AbortController();
      const cancelled = call({ timeoutMs: 60_000, signal: cancel.signal });
      cancel.abort(mine);
      await t.throwsAsync(cancelled, { is: mine }, call.toString());
    }
    for (const method of ['restart', 'shutDown'] as const) {
      const mine = new Error('mine');
      await t.throwsAsync(cluster[method]('n3', { signal: AbortSignal.abort(mine) }), { is: mine });
      t.like(
        (await cluster.status()).nodes[2],
        { lifecycle: 'up', incarnation: 1 },
        `an aborted ${method} ran`,
      );
    }
    await t.throwsAsync(Cluster.start(options, { timeoutMs: 0 }), { code: 'timedOut' });
  });
}
