/** Replicas whose state machines are of different releases. */
import test from 'ava';
import { Cluster } from '../../../src/cluster/cluster.js';
import { eventually, followersOf, quick, Watch } from '../../cluster/support.js';
import { Group } from '../group.js';
import { deploy, firstOf, makeLeader, read, stock } from './stock-releases.js';

test.serial(
  'when no state machine knows a command, every client gets an error, and upgrading one replica is enough to continue',
  async (t) => {
    await using group = await Group.create();
    const replicas = await Promise.all([
      deploy(group, 'a', 'old'),
      deploy(group, 'b', 'old'),
      deploy(group, 'c', 'old'),
    ]);
    const [a] = replicas;
    await a.propose('add');
    const message = /waits for a `stateMachine` .*no remove here/u;
    await t.throwsAsync(a.propose('remove'), { code: 'outcomeUnknown', message });
    for (const each of replicas) {
      await t.throwsAsync(each.propose('add'), { code: 'unknownCommand', message });
      await t.throwsAsync(read(each), { code: 'unknownCommand', message });
    }
    await deploy(group, 'c', 'new');
    await eventually(async () => (await a.waitForLeader()).id === 'c');
    t.is(await read(a), 0);
  },
);

test.serial(
  'an old state machine halts at an unknown snapshot, from the leader or from its own disk',
  async (t) => {
    await using group = await Group.create();
    const [a, , first] = await Promise.all([
      deploy(group, 'a', 'new'),
      deploy(group, 'b', 'new'),
      deploy(group, 'c', 'old'),
    ]);
    await first.propose('add');
    await first.stop();
    for (let count = 0; count < 25; count += 1) await a.propose(count === 0 ? 'remove' : 'add');
    for (const count of [25, 26]) {
      const c = await deploy(group, 'c', 'old');
      await eventually(async () => /knows the snapshot/u.test((await c.status()).waitsFor ?? ''));
      const { index, result } = await c.propose('add');
      t.is<unknown, number>(result, count);
      await eventually(async () => ((await c.status()).node?.commitIndex ?? 0) >= index);
    }
    const upgraded = await deploy(group, 'c', 'new');
    await makeLeader(group, upgraded);
    t.is(await read(upgraded), 26);
  },
);

test.serial(
  'a state machine that skips a command with an ordinary error is detected by its replica and by the leader',
  async (t) => {
    await using group = await Group.create();
    const [a, c] = await Promise.all([
      deploy(group, 'a', 'new'),
      deploy(group, 'c', 'careless'),
      deploy(group, 'b', 'new'),
    ]);
    const atA = new Watch(a);
    const atC = new Watch(c);
    await c.propose('add');
    await makeLeader(group, a);
    const { index } = await a.propose('remove');
    const { peer, firstIndex, lastIndex } = await firstOf(atA, 'outcomesDiffer');
    t.true(peer === 'c' && firstIndex <= index && index <= lastIndex);
    await eventually(async () => atC.all('outcomesDiffer', { peer: 'a' }).length > 0);
    t.deepEqual((await a.status()).node?.differences, [{ peer, firstIndex, lastIndex }]);
  },
);

test.serial(
  'a Cluster halts too, and responds to a proposal without retries and to a follower read',
  async (t) => {
    await using cluster = await Cluster.start({ ...quick, stateMachine: stock('old') });
    await cluster.settle();
    const halts = cluster.nodeIds.map((node) => cluster.waitFor('machineHalted', { node }));
    await t.throwsAsync(cluster.propose('remove', { retry: false }), {
      code: 'outcomeUnknown',
      message: /is committed.*no remove here/u,
    });
    await t.throwsAsync(cluster.read(null as never), { code: 'unknownCommand' });
    const [id] = await followersOf(cluster, (await cluster.waitForLeader()).id);
    await halts[cluster.nodeIds.indexOf(id)];
    await t.throwsAsync(cluster.node(id).read(null as never, { consistency: 'local' }), {
      code: 'unknownCommand',
    });
  },
);
