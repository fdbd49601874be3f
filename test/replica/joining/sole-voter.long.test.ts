/** Groups that grow from one voter, and shrink to one. */
import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import test from 'ava';
import { supervisorStopMs } from '../../../src/base/limits.js';
import { fetchPeerInfo } from '../../../src/runtime/network/peer-info.js';
import { Network } from '../../../src/runtime/network/network.js';
import { asLogIndex, asNodeId } from '../../../src/raft/brands.js';
import { eventually } from '../../cluster/support.js';
import { Group, nextMandate } from '../group.js';
import { Processes } from '../processes.js';

test.serial('a detected old copy stays excluded at a later start, even if no peer responds', async (t) => {
  await using group = await Group.create();
  const { a = '', b = '' } = group.members;
  const dataDir = join(group.path, 'copy');
  const first = await group.start('a', { members: { a } });
  await first.waitForLeader();
  await first.stop();
  await cp(join(group.path, 'a'), dataDir, { recursive: true });
  const grown = await group.start('a', { members: { a, b } });
  const other = await group.start('b', { members: { a, b } });
  await grown.changeMembers({ a, b });
  await grown.stop();
  const copy = await group.start('a', { dataDir, electionTimeoutMs: 60_000 });
  await eventually(async () => /old copy/u.test((await copy.status()).waitsFor ?? ''));
  const introduction = (await fetchPeerInfo({ id: 'a', group: 'g', address: a ?? '' }, null, {
    timeoutMs: 60_000,
  })) as { oldCopy?: string };
  t.regex(introduction.oldCopy ?? '', /old copy/u, 'peers refuse to add it without waiting for its restart');
  await Promise.all([copy.stop(), other.stop()]);
  t.regex((await (await group.start('a', { dataDir })).status()).waitsFor ?? '', /old copy/u);
});

function ignore(): void {}

test.serial(
  'a sole voter killed between sending and persisting a membership change leads again after a restart',
  async (t) => {
    await using group = await Group.create();
    const { a: own = '', b: address = '' } = group.members;
    const first = await group.start('a', { members: { a: own } });
    const { term } = await first.propose({ set: 'x', to: 1 });
    await first.stop();
    const a = asNodeId('a');
    const b = asNodeId('b');
    const configuration = { voters: [a, b], oldVoters: [a], learners: [] };
    const self = { group: 'g', id: b, address, store: 'of b', credentials: null };
    const other = new Network(
      { ...self, timeoutMs: 500 },
      { position: { term, index: asLogIndex(100) }, configuration },
      {
        onMet: ignore,
        onMessages: ignore,
        onGoodbye: ignore,
        onCall: ignore,
        onReply: ignore,
        onConnected: ignore,
        onLost: ignore,
        onRefused: ignore,
        introduce: () => ({ ...self, members: [a, b], founding: null, configuration }),
      },
    );
    t.teardown(() => other.close());
    await other.listen({ host: '127.0.0.1', port: Number(address.split(':')[1]) });
    other.join(1);
    // c is not running, and a waits for it for at most one election timeout.
    const again = await group.start('a');
    await eventually(async () => !/asks whether/u.test((await again.status()).waitsFor ?? ''));
    t.is((await again.status()).waitsFor, null);
    t.true((await nextMandate([again])).mandate.term > term);
  },
);

test.serial('a sole voter that is stopped while polling its peers does not wait for a reply', async (t) => {
  await using group = await Group.create();
  const first = await group.start('a', { members: { a: group.members['a'] ?? '' } });
  await first.waitForLeader();
  await first.stop();
  const again = await group.start('a', { electionTimeoutMs: 60_000 });
  t.regex((await again.status()).waitsFor ?? '', /asks whether/u);
  const fromMs = performance.now();
  await again.stop();
  t.true(performance.now() - fromMs < supervisorStopMs);
});

/** `RESIZES=50` takes some minutes. */
const resizes = Number(process.env['RESIZES'] ?? 2);

test.serial(
  `${resizes} resizes from one voter to three and back under write load: one leader at a time, and every write applied exactly once`,
  async (t) => {
    t.timeout(60_000 + 60_000 * resizes);
    await using processes = await Processes.create({
      electionTimeoutMs: 300,
      counts: true,
      snapshotAfter: 500,
    });
    let sole = 'a';
    await processes.start(sole, { members: processes.addressesOf([sole]) });
    await processes.writes(sole);
    await processes.end(sole);
    await processes.start(sole);
    for (let round = 0; round < resizes; round += 1) {
      const added = processes.ids.filter((id) => !processes.isUp(id));
      await Promise.all(added.map((id) => processes.start(id)));
      await processes.changeMembers(sole, processes.ids);
      await Promise.all(processes.ids.map((id) => processes.writes(id)));
      if (round % 2 === 1) await processes.failOver();
      // The leader stays in even rounds and is removed in odd ones.
      sole = round % 2 === 0 ? processes.leader : (processes.followers[0] ?? '');
      await processes.changeMembers(sole, [sole]);
      for (const id of processes.ids) if (id !== sole) await processes.kill(id);
      // The leases of the other replicas expire during this time.
      const untilMs = performance.now() + 600;
      while (performance.now() < untilMs) await processes.writes(sole);
      const last = sole;
      await eventually(async () => (await processes.status(last)).isLeading);
    }
    t.log(processes.summary);
    t.deepEqual(await processes.wrongWrites(sole), []);
    t.deepEqual(processes.overlaps, []);
  },
);
