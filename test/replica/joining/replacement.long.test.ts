/** Sole voters whose names pass to other folders. These tests depend on how long a starting replica asks its peers. */
import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import test from 'ava';
import { firstTermAt } from '../../../src/replica/joining/first-term.js';
import { eventually } from '../../cluster/support.js';
import { Caller, helloOf } from '../../runtime/network/support.js';
import { Group, follows, timeout } from '../group.js';

test.serial(
  'the emptied founder of a group that has grown waits to be added, although it lists only itself',
  async (t) => {
    await using group = await Group.create();
    const alone = { a: group.members['a'] ?? '' };
    const founder = await group.found('a', group.members);
    const [b] = await Promise.all([group.start('b'), group.start('c')]);
    await founder.changeMembers(group.members, timeout());
    await founder.stop();
    await follows(b, b);
    const emptied = await group.start('a', { members: alone, dataDir: join(group.path, 'emptied') });
    // b and c connect as well, but a busy machine may delay them until the founder has stopped listening.
    const port = Number(alone.a.split(':')[1]);
    using early = new Caller(port, '/control', helloOf('b', port, { configured: { term: 1, index: 1 } }));
    await early.answer;
    await eventually(async () => (await emptied.status()).node !== null);
    t.deepEqual((await emptied.status()).node?.configuration.voters, []);
    const { a: _, ...others } = group.members;
    await b.changeMembers(others, timeout());
    await t.throwsAsync(b.changeMembers(group.members, timeout()), {
      message: /`members` of a lists only a/u,
    });
    await emptied.stop();
    const listing = await group.start('a', { dataDir: join(group.path, 'emptied') });
    await b.changeMembers(group.members, timeout());
    await follows(listing, b);
  },
);

/** The group grows from a to a and b, and shrinks to b. Both are stopped, and `copy` is a's folder from before it grew. */
async function passToB(group: Group): Promise<{ a: string; b: string; copy: string; term: number }> {
  const { a = '', b = '' } = group.members;
  const copy = join(group.path, 'copy');
  const first = await group.start('a', { members: { a } });
  await first.waitForLeader(timeout());
  await first.stop();
  await cp(join(group.path, 'a'), copy, { recursive: true });
  const [founder, heir] = await Promise.all([
    group.start('a', { members: { a, b } }),
    group.start('b', { members: { a, b } }),
  ]);
  await founder.changeMembers({ a, b }, timeout());
  await founder.changeMembers({ b }, timeout());
  await follows(heir, heir);
  const { term } = await heir.waitForLeader(timeout());
  await Promise.all([founder.stop(), heir.stop()]);
  return { a, b, copy, term };
}

test.serial(
  'a sole voter is not mistaken for an old copy when a later group has the same name',
  async (t) => {
    await using group = await Group.create();
    const { a, b, term } = await passToB(group);
    // A new group takes its first term from the wall clock.
    await eventually(async () => firstTermAt(Date.now()) > term);
    const later = await group.start('a', { members: { a }, dataDir: join(group.path, 'later') });
    await later.waitForLeader(timeout());
    const sole = await group.start('b', { members: { a, b }, electionTimeoutMs: 2_000 });
    t.like(await sole.waitForLeader(timeout()), { id: 'b' });
  },
);

test.serial(
  'an old copy of a sole voter is refused when another store of its name is the sole voter now',
  async (t) => {
    await using group = await Group.create();
    const { a, b, copy } = await passToB(group);
    const moved = { a: group.members['c'] ?? '', b };
    const heir = await group.start('b', { members: moved });
    const successor = await group.start('a', { members: moved, dataDir: join(group.path, 'new') });
    await heir.changeMembers(moved, timeout());
    await successor.changeMembers({ a: moved.a }, timeout());
    await eventually(async () => (await heir.status()).node?.configuration.voters.join() === 'a');
    const old = await group.start('a', { members: { a, b }, dataDir: copy, electionTimeoutMs: 20_000 });
    await eventually(async () => (await old.status()).waitsFor?.includes('old copy') ?? false);
    t.false((await old.status()).isLeading);
  },
);
