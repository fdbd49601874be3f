/** Each fault method, and the method that undoes it. */
import test from 'ava';
import { Cluster, type ClusterOptions } from '../../../src/index.js';
import type { GetCalm } from '../calm.js';
import { commitOf, followersOf, poll, valuesAt, Watch, writesOf } from '../support.js';
import { collectWarnings } from '../warnings.js';

export function testFaults(options: ClusterOptions, calm: GetCalm): void {
  test.serial(
    'crash: another node is elected, and the crashed node stays down until restarted, then follows',
    async (t) => {
      const { cluster, watch, leader: old } = await calm(t);
      const { incarnation } = await cluster.node(old.id).status();

      const exit = cluster.waitFor('exited', { node: old.id });
      const { atMs } = await cluster.crash(old.id);
      // A fault method emits its events before it resolves.
      t.is(watch.all('crashed', { node: old.id })[0]?.atMs, atMs);
      await t.throwsAsync(cluster.node(old.id).status(), { code: 'nodeDown' });
      const exited = await exit;
      t.like(exited, {
        planned: true,
        incarnation,
        term: old.term,
        cause: watch.all('crashed')[0]?.id ?? null,
      });
      t.true(exited.closedAtMs >= atMs);

      const next = await cluster.waitForLeader();
      t.not(next.id, old.id);
      t.true(next.term > old.term);
      t.is((await cluster.status()).nodes.find(({ id }) => id === old.id)?.lifecycle, 'down');
      await t.throwsAsync(cluster.crash(old.id), { code: 'nodeDown' });

      const follows = cluster.waitFor('leaderKnown', {
        node: old.id,
        where: (event) => event.leaderId === next.id,
      });
      await cluster.restart(old.id);
      t.like(watch.all('restarted')[0], {
        node: old.id,
        incarnation: incarnation + 1,
        restarts: incarnation,
      });
      await follows;
      t.like(await cluster.node(old.id).status(), { role: 'follower', incarnation: incarnation + 1 });
    },
  );

  test.serial(
    'hang: the peers elect a leader without an exit notice, calls wait, and the node resumes as a follower',
    async (t) => {
      const { cluster, watch, leader: old } = await calm(t);

      await cluster.hang(old.id);
      await cluster.hang(old.id);
      const next = await cluster.waitForLeader();
      t.not(next.id, old.id);
      t.deepEqual(watch.all('exitNoticed', { leaderId: old.id }), []);
      t.is((await cluster.status()).nodes.find(({ id }) => id === old.id)?.lifecycle, 'hung');
      const answer = cluster.node(old.id).status();
      // The other nodes keep responding.
      for (let call = 0; call < 5; call += 1) await cluster.node(next.id).status();
      const waiting = Symbol('waiting');
      t.is<unknown, symbol>(await Promise.race([answer, Promise.resolve(waiting)]), waiting);

      const steppedDown = cluster.waitFor('steppedDown', {
        node: old.id,
        where: (event) => event.from === 'leader',
      });
      const follows = cluster.waitFor('leaderKnown', {
        node: old.id,
        where: (event) => event.leaderId === next.id,
      });
      await cluster.resume(old.id);
      t.is((await answer).id, old.id);
      await steppedDown;
      await follows;
      t.is(watch.all('hung').length, 1);
    },
  );

  test.serial('hang: a hung node can be crashed, restarted and stopped', async (t) => {
    await using cluster = await Cluster.start({ ...options, nodes: 1 });
    await cluster.hang('n1');
    await cluster.crash('n1');
    await cluster.restart('n1');
    await cluster.hang('n1');
    await cluster.restart('n1');
    t.like(await cluster.node('n1').status(), { incarnation: 3 });
    await cluster.hang('n1');
    await cluster.stop();
  });

  test.serial('isolate: a leader cut off is replaced and steps down, and follows once healed', async (t) => {
    const { cluster, watch, leader: old } = await calm(t);

    const steppedDown = cluster.waitFor('steppedDown', {
      node: old.id,
      where: (event) => event.from === 'leader',
    });
    await cluster.isolate(old.id);
    const next = await cluster.waitForLeader({ afterTerm: old.term });
    t.not(next.id, old.id);
    const down = await steppedDown;
    t.is(down.reason, 'quorumLost');
    t.deepEqual(watch.all('exitNoticed', { leaderId: old.id }), []);

    const follows = cluster.waitFor('leaderKnown', {
      node: old.id,
      where: (event) => event.leaderId === next.id,
    });
    await cluster.heal();
    await follows;
    t.is((await cluster.waitForLeader()).id, next.id);
  });

  test.serial(
    'shut down: a leader transfers leadership, exits cleanly, its peers are notified, and it is not restarted automatically',
    async (t) => {
      const { cluster, watch, leader: old } = await calm(t);
      const { incarnation } = await cluster.node(old.id).status();

      const exit = cluster.waitFor('exited', { node: old.id });
      const election = cluster.waitFor('elected', { where: (event) => event.term === old.term + 1 });
      const { atMs } = await cluster.shutDown(old.id);
      const [told] = watch.all('shutDown', { node: old.id });
      t.is(told?.atMs, atMs);
      const exited = await exit;
      t.like(exited, { planned: true, reason: 'it was shut down', noticed: false, cause: told?.id ?? null });
      t.true(exited.closedAtMs >= atMs);
      // The node transferred leadership first, so the cluster had a leader when the node exited.
      const elected = await election;
      t.true(elected.atMs < atMs);
      t.deepEqual(watch.all('exitNoticed', { leaderId: old.id }), []);
      await t.throwsAsync(cluster.node(old.id).status(), { code: 'nodeDown' });
      await t.throwsAsync(cluster.shutDown(old.id), { code: 'nodeDown' });
      const next = await cluster.waitForLeader();
      t.true(next.id !== old.id && next.term > old.term);
      const follows = cluster.waitFor('leaderKnown', {
        node: old.id,
        where: (event) => event.leaderId === next.id && event.incarnation === incarnation + 1,
      });
      await cluster.restart(old.id);
      await follows;
    },
  );

  test.serial('partition: the majority elects and commits, the minority follows once healed', async (t) => {
    const { cluster, watch, leader: old } = await calm(t);

    await cluster.partition([[old.id]]);
    const lost = t.throwsAsync(cluster.node(old.id).propose('lost'), { code: 'outcomeUnknown' });
    const next = await cluster.waitForLeader({ afterTerm: old.term });
    t.not(next.id, old.id);
    await cluster.node(next.id).propose('kept');
    await lost;
    t.true((await valuesAt(cluster, old.id)).includes('lost'));

    await cluster.heal();
    await cluster.settle();
    for (const id of cluster.nodeIds) {
      t.is((await valuesAt(cluster, id)).at(-1), 'kept');
      t.false((await valuesAt(cluster, id)).includes('lost'));
    }
    t.deepEqual(watch.all('invariantViolated'), []);
  });

  test.serial(
    'cut: a node that receives nothing can neither win nor disrupt, and a one-way cut leaves the other direction open',
    async (t) => {
      await using cluster = await Cluster.start(options);
      const watch = new Watch(cluster);
      const leader = await cluster.settle();
      const [deaf, other] = await followersOf(cluster, leader.id);

      const refused = cluster.waitFor('answered', {
        node: deaf,
        where: (event) => event.from === other && event.reason === 'leaseLive',
      });
      await cluster.cut(leader.id, deaf, { oneWay: true });
      t.like(watch.all('linkCut')[0], { from: leader.id, to: deaf, oneWay: true });
      await refused;
      await cluster.propose('goes on');
      await cluster.cut(deaf, other);
      t.deepEqual(await cluster.waitForLeader(), leader);
      t.deepEqual(watch.all('steppedDown', { from: 'leader', term: leader.term }), []);

      await cluster.heal();
      await cluster.settle();
      t.deepEqual(await valuesAt(cluster, deaf), ['goes on']);
      t.deepEqual(await cluster.waitForLeader(), leader);
    },
  );

  test.serial('setLink: a slow link delays each message by the configured time', async (t) => {
    const { cluster, watch, leader } = await calm(t);
    const [slow] = await followersOf(cluster, leader.id);
    const delay = { type: 'fixed', ms: 37.5 } as const;
    await cluster.setLink(leader.id, slow, { delay });
    t.like(watch.all('linkSet')[0]?.policy, { delay, loss: 0, cut: false });

    const { index } = await cluster.propose('late');
    const { cause } = await commitOf(cluster, watch, slow, index);
    t.is(cause.kind, 'appendEntries');
    const tookMs = (cause.arrivedMs ?? 0) - (cause.sentMs ?? 0);
    t.true(tookMs >= 37.5, `${tookMs} ms`);
  });

  test.serial('stallDisk: a write blocks until the stall expires or is healed', async (t) => {
    const { cluster, watch, leader } = await calm(t);
    const [brief, endless] = await followersOf(cluster, leader.id);

    /** This ensures that the next write on either node is the stalled one. */
    const propose = async (value: string): Promise<void> => {
      const { index } = await cluster.propose(value);
      for (const node of [brief, endless]) await commitOf(cluster, watch, node, index);
    };

    await propose('zero');
    const briefly = writesOf(watch, brief).length;
    const stalled = cluster.waitFor('diskStalled', { node: brief });
    await cluster.stallDisk(brief, { forMs: 60 });
    const { untilMs } = await stalled;
    await propose('one');
    t.true((writesOf(watch, brief)[briefly]?.atMs ?? 0) >= (untilMs ?? Number.POSITIVE_INFINITY));

    const written = cluster.waitFor('written', { node: endless, where: ({ entries }) => entries > 0 });
    await cluster.stallDisk(endless);
    t.is(watch.all('diskStalled', { node: endless })[0]?.untilMs, null);
    await cluster.propose('two');
    await cluster.heal();
    const healedAtMs = watch.all('healed')[0]?.atMs ?? Number.POSITIVE_INFINITY;
    const late = await written;
    t.true(late.atMs >= healedAtMs);
    await cluster.settle();
    t.true((await valuesAt(cluster, endless)).includes('two'));
  });

  test.serial(
    'slowDisk: writes are delayed by the configured time, also after a restart, until heal',
    async (t) => {
      const { cluster, watch, leader } = await calm(t);
      const [slow] = await followersOf(cluster, leader.id);
      /** How long the write of the next entry took, in ms. */
      const write = async (value: string): Promise<number> => {
        const fromMs = watch.events.at(-1)?.atMs ?? 0;
        const { index } = await cluster.propose(value);
        await commitOf(cluster, watch, slow, index);
        // On a busy machine the events of earlier writes may still arrive.
        const written = writesOf(watch, slow).find(({ atMs, durationMs }) => atMs - durationMs >= fromMs);
        return written?.durationMs ?? Number.NaN;
      };

      const slowed = cluster.waitFor('diskSlowed', { node: slow });
      await cluster.slowDisk(slow, { type: 'uniform', minMs: 300, maxMs: 310 });
      await slowed;
      t.true((await write('one')) >= 300);
      await cluster.restart(slow);
      await cluster.settle();
      t.true((await write('two')) >= 300);
      await cluster.heal();
      // A busy machine can make one write this slow, but not every write.
      await poll(cluster, async () => (await write('three')) < 300);
    },
  );

  test.serial('restart: a running node shuts down gracefully and returns as a new incarnation', async (t) => {
    const { cluster, watch, leader } = await calm(t);
    const { incarnation } = await cluster.node(leader.id).status();
    await cluster.propose('before');
    await cluster.restart(leader.id);
    t.like(watch.all('exited')[0], { node: leader.id, planned: true, incarnation });
    t.like(watch.all('restarted')[0], { node: leader.id, incarnation: incarnation + 1 });
    await cluster.settle();
    t.true((await valuesAt(cluster, leader.id)).includes('before'));
  });

  test.serial('restart: concurrent calls restart the node once', async (t) => {
    const { cluster } = await calm(t);
    const { incarnation } = await cluster.node('n1').status();
    await cluster.crash('n1');
    const outcomes = await Promise.allSettled([1, 2, 3].map(() => cluster.restart('n1')));
    t.is(outcomes.filter(({ status }) => status === 'fulfilled').length, 1);
    t.like(await cluster.node('n1').status(), { incarnation: incarnation + 1 });
  });

  test.serial(
    'fault methods reject unknown nodes, nodes that are down and invalid arguments, and change nothing',
    async (t) => {
      const { cluster, watch } = await calm(t);
      const unknown = {
        code: 'unknownNode',
        message: "Unknown node 'n9'. The cluster's nodes are n1, n2, n3",
      };
      t.throws(() => cluster.node('n9'), unknown);
      const onUnknown: (() => Promise<unknown>)[] = [
        () => cluster.crash('n9'),
        () => cluster.hang('n9'),
        () => cluster.resume('n9'),
        () => cluster.isolate('n9'),
        () => cluster.shutDown('n9'),
        () => cluster.transferLeadership('n9'),
        () => cluster.restart('n9'),
        () => cluster.stallDisk('n9'),
        () => cluster.slowDisk('n9', { type: 'uniform', minMs: 1, maxMs: 2 }),
        () => cluster.burden('n9', null),
        () => cluster.cut('n1', 'n9'),
        () => cluster.setLink('n9', 'n1', {}),
        () => cluster.partition([['n1'], ['n9']]),
      ];
      for (const verb of onUnknown) await t.throwsAsync(verb, unknown);

      const senseless: (() => Promise<unknown>)[] = [
        () => cluster.cut('n1', 'n1'),
        () => cluster.setLink('n1', 'n1', {}),
        () => cluster.setLink('n1', 'n2', { loss: 2 }),
        () => cluster.partition([['n1', 'n2'], ['n2']]),
        () => cluster.stallDisk('n1', { forMs: Number.NaN }),
        () => cluster.stallDisk('n1', { forMs: -1 }),
        () => cluster.stallDisk('n1', { forMs: '500' as never }),
        () => cluster.slowDisk('n1', { type: 'fixed', ms: 1 }, { termsToo: 'yes' as never }),
        () => cluster.cut('n1', 'n2', { oneWay: (() => true) as never }),
        () => cluster.waitForLeader({ afterTerm: Number.NaN }),
        () => cluster.waitForLeader({ afterTerm: -1 }),
        () => cluster.slowDisk('n1', { type: 'uniform', minMs: -1, maxMs: 2 }),
        () => cluster.slowDisk('n1', { type: 'uniform', minMs: 2, maxMs: 1 }),
        () => cluster.slowDisk('n1', { type: 'uniform', minMs: 0, maxMs: Number.POSITIVE_INFINITY }),
      ];
      for (const verb of senseless) await t.throwsAsync(verb, { code: 'invalidOption' });

      const exited = cluster.waitFor('exited');
      await cluster.crash('n1');
      const onDown: (() => Promise<unknown>)[] = [
        () => cluster.crash('n1'),
        () => cluster.hang('n1'),
        () => cluster.resume('n1'),
        () => cluster.stallDisk('n1'),
        () => cluster.slowDisk('n1', { type: 'uniform', minMs: 1, maxMs: 2 }),
        () => cluster.burden('n1', { type: 'flood', fill: 1 }),
      ];
      for (const verb of onDown) await t.throwsAsync(verb, { code: 'nodeDown' });
      await exited;
      t.deepEqual(watch.supervised(), ['crashed', 'exited']);
    },
  );

  test.serial('short forms give the events of the long ones, and no warning', async (t) => {
    const { cluster, watch } = await calm(t);
    const warnings = collectWarnings(t);
    const delay = { type: 'fixed', ms: 20 };
    await cluster.setLink('*', '*', { delay: 20, messages: 'voteReply' });
    t.is(watch.all('linkSet').length, 6);
    t.like(watch.all('linkSet'), [{ from: 'n1', to: 'n2', policy: { delay, messages: ['voteReply'] } }]);
    await cluster.cut('*', '*');
    t.is(watch.all('linkCut').length, 3);
    await cluster.isolate('n1', 'out');
    t.like(watch.all('isolated'), [{ direction: 'out' }]);
    await cluster.slowDisk('n1', 20);
    t.like(watch.all('diskSlowed'), [{ delay: { delay } }]);
    await cluster.stallDisk('n1', 20);
    t.is(typeof watch.all('diskStalled')[0]?.untilMs, 'number');
    await cluster.burden('n1', { type: 'hog', forMs: 1, everyMs: 100 });
    t.like(watch.all('burdened'), [{ burden: { random: false } }]);
    await cluster.heal('n1');
    t.like(watch.all('nodeHealed'), [{ node: 'n1' }]);
    t.deepEqual([watch.all('healed'), warnings], [[], []]);
  });
}
