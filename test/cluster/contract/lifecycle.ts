/** Starting and stopping a cluster, its status and its listeners. */
import test from 'ava';
import { Cluster, type ClusterEvent, type ClusterOptions } from '../../../src/index.js';
import type { GetCalm } from '../calm.js';
import { poll, Watch } from '../support.js';

export function testLifecycle(options: ClusterOptions, calm: GetCalm): void {
  test.serial('every node is running when start resolves, and its exit is emitted on stop', async (t) => {
    const cluster = await Cluster.start({ ...options, nodes: ['a', 'b'], learners: ['c'], seed: 7 });
    t.is(cluster.nodeIds.join(), 'a,b,c');
    t.is(cluster.options.seed, 7);
    const { nodes } = await cluster.status();
    t.true(nodes.every(({ lifecycle, incarnation }) => lifecycle === 'up' && incarnation === 1));
    await cluster.settle();
    const { index } = await cluster.propose('for the learner too');
    await cluster.settle();
    t.true((await cluster.node('c').status()).commitIndex >= index);
    t.like(await cluster.node('c').status(), {
      learner: true,
      role: 'follower',
      electionTimeoutMs: options.electionTimeoutMs,
    });

    const watch = new Watch(cluster);
    const beforeMs = Date.now();
    const stopped = cluster.stop();
    t.is(cluster.stop(), stopped);
    await stopped;
    t.deepEqual(
      watch.all('exited').map(({ planned }) => planned),
      [true, true, true],
    );
    // The calendar of a simulation starts at a fixed date.
    if (options.engine === 'threads') {
      const times = watch.all('exited').map(({ at }) => at.getTime());
      t.true(
        times.every((ms) => ms >= beforeMs - 5 && ms <= Date.now() + 5),
        'events have the time of the calendar',
      );
    }
    await cluster.stop();
  });

  test.serial('after stop, and during it, every call is refused with clusterStopped', async (t) => {
    const cluster = await Cluster.start({ ...options, nodes: 1 });
    const leader = await cluster.waitForLeader();
    const waiting = [
      cluster.waitForLeader({ afterTerm: leader.term + 100 }),
      cluster.node('n1').status(),
    ].map((call) => t.throwsAsync(call, { code: 'clusterStopped' }));
    const stopped = cluster.stop();
    await Promise.all(waiting);
    await t.throwsAsync(cluster.status(), { code: 'clusterStopped' });
    await stopped;
    await t.throwsAsync(cluster.crash('n1'), { code: 'clusterStopped' });
    await t.throwsAsync(cluster.propose('x'), { code: 'clusterStopped' });
    await t.throwsAsync(cluster.waitForLeader(), { code: 'clusterStopped' });
    t.throws(() => cluster.subscribe(() => undefined), { code: 'clusterStopped' });
  });

  test.serial('regression: a start that is aborted at once starts no node', async (t) => {
    const controller = new AbortController();
    const events: ClusterEvent[] = [];
    const starting = Cluster.start(options, {
      signal: controller.signal,
      onEvent: (event) => events.push(event),
    });
    controller.abort(new Error('enough'));
    await t.throwsAsync(starting, { message: 'enough' });
    t.deepEqual(events, []);
  });

  test.serial('an invalid argument is rejected with its name', async (t) => {
    const wrong = 5 as never;
    await t.throwsAsync(Cluster.start(options, { onEvent: wrong }), refused('onEvent'));
    await t.throwsAsync(Cluster.start(options, { onEvents: wrong } as object), refused('onEvents'));
    await t.throwsAsync(Cluster.start({ ...options, nodes: Array(3) }), refused('nodes\\[0\\]'));
    const { cluster } = await calm(t);
    t.throws(() => cluster.subscribe(wrong), refused('listener'));
    await t.throwsAsync(cluster.partition(wrong), refused('groups'));
    await t.throwsAsync(cluster.partition(['n1'] as never), refused('groups'));
    await t.throwsAsync(cluster.crash(Symbol('n1') as never), { code: 'unknownNode' });
  });

  test.serial(
    'a listener that throws causes a warning, and the other listeners still get the event',
    async (t) => {
      const cluster = await Cluster.start(options);
      const warnings: unknown[] = [];
      const { emitWarning } = process;
      process.emitWarning = (warning) => void warnings.push(warning);
      const mine = new Error('mine');
      const end = cluster.subscribe(() => {
        end();
        throw mine;
      });
      const watch = new Watch(cluster);
      await cluster.crash('n1');
      process.emitWarning = emitWarning;
      await t.throwsAsync(cluster.stop(), { is: mine });
      t.deepEqual(warnings, [mine]);
      t.is(watch.all('crashed').length, 1);
    },
  );

  test.serial(
    'status has the leader and each role and term, also of a hung leader and a crashed node',
    async (t) => {
      const { cluster } = await calm(t);
      await poll(cluster, async () => {
        const { leader, nodes } = await cluster.status();
        return nodes.every(
          ({ id, role, term }) =>
            term === leader?.term && role === (id === leader.id ? 'leader' : 'follower'),
        );
      });
      const old = await cluster.waitForLeader();
      await cluster.hang(old.id);
      const next = await cluster.waitForLeader({ afterTerm: old.term });
      await cluster.crash(next.id);
      const { leader, nodes } = await cluster.status();
      t.is(leader, null);
      t.like(
        nodes.find(({ id }) => id === old.id),
        { lifecycle: 'hung', role: 'leader', term: old.term },
      );
      t.like(
        nodes.find(({ id }) => id === next.id),
        { role: null, term: next.term },
      );
    },
  );
}

function refused(option: string) {
  return { code: 'invalidOption', message: new RegExp(`\`${option}\``, 'u') };
}
