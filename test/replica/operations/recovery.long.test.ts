/** Real groups that lose their majority, and `electorate recover`. */
import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import test from 'ava';
import { makeAuthority, makeCredentials } from '../../../src/runtime/network/tls/certificates.js';
import type { ReplicaOptions } from '../../../src/replica/options.js';
import type { Replica } from '../../../src/replica/replica.js';
import { electorate } from '../../cli/electorate.js';
import { eventually } from '../../cluster/support.js';
import { issue } from '../../runtime/network/issuer.js';
import { freePorts } from '../../runtime/network/support.js';
import { Group, nextMandate, writeToAll } from '../group.js';

async function isStopped(replica: Replica): Promise<boolean> {
  const { waitsFor, node } = await replica.status();
  return node === null && /left out.*check.*folder aside/u.test(waitsFor ?? '');
}

test.serial(
  'with TLS, an old majority that still leads is stopped by a recovered replica at a new address, and stays stopped',
  async (t) => {
    await using group = await Group.create();
    const authority = await makeAuthority('g', 1);
    const start = async (id: string, more: Partial<ReplicaOptions> = {}): Promise<Replica> =>
      await group.start(id, { tls: await makeCredentials(authority, { group: 'g', id, days: 1 }), ...more });
    const [a, b, c] = await Promise.all([start('a'), start('b'), start('c')]);
    await writeToAll([a, b, c]);
    // The other replicas know a later incarnation of c than its backup records.
    const folder = join(group.path, 'backup');
    await c.stop();
    await cp(join(group.path, 'c'), folder, { recursive: true });
    for (let life = 0; life < 2; life += 1) {
      await using again = await start('c');
      await again.propose({ set: 'life', to: life });
    }
    await a.propose({ set: 'x', to: 2 });
    const refused = await electorate(['recover', folder]);
    t.is(refused.code, 1);
    t.regex(refused.stderr, /These replicas are still running: a at .* and b at .*--force/u);
    t.regex((await electorate(['recover', '--force', folder])).stdout, /in generation 1,/u);

    const { mandate } = await nextMandate([a, b]);
    const members = { ...group.members, c: `127.0.0.1:${(await freePorts(1))[0]}` };
    const survivor = await start('c', { dataDir: folder, members });
    await eventually(async () => (await isStopped(a)) && (await isStopped(b)));
    t.true(mandate.signal.aborted);
    t.deepEqual<unknown, object>(await survivor.read({ get: 'x' } as never), { x: 1 });
    await t.throwsAsync(survivor.changeMembers(members), { message: /left out.*check.*folder aside/u });
    await group.stopAll();
    const restarted = await start('a');
    await eventually(() => isStopped(restarted));

    // The folders are kept, with the write that the survivor lacks.
    await restarted.stop();
    const { stdout } = await electorate(['recover', join(group.path, 'a'), join(group.path, 'b')]);
    const [, id = ''] = /(\w) becomes the only member, in generation 2,/u.exec(stdout) ?? [];
    t.deepEqual<unknown, object>(await (await start(id)).read({ get: 'x' } as never), { x: 2 });
  },
);

test.serial('a member added after the recovered backup was made is stopped when it connects', async (t) => {
  await using group = await Group.create();
  const { a = '', b = '' } = group.members;
  await writeToAll([await group.start('a', { members: { a } })]);
  await group.stopAll();
  const dataDir = join(group.path, 'backup');
  await cp(join(group.path, 'a'), dataDir, { recursive: true });
  const [first, added] = await Promise.all([group.start('a'), group.start('b')]);
  await first.changeMembers({ a, b });
  await first.stop();
  t.regex((await electorate(['recover', dataDir])).stdout, /Removed members: none/u);
  const survivor = await group.start('a', { dataDir, members: { a } });
  await eventually(() => isStopped(added));
  t.deepEqual<unknown, object>(await survivor.read({ get: 'x' } as never), { x: 1 });
});

test.serial(
  'of two separately recovered directories, the one with the higher tokens continues',
  async (t) => {
    await using group = await Group.create();
    const token = await writeToAll(await group.startAll());
    await group.stopAll();
    await electorate(['recover', join(group.path, 'a')]);
    await electorate(['recover', '--after-token', String(token + 500), join(group.path, 'b')]);
    const a = await group.start('a');
    await a.waitForLeader();
    const b = await group.start('b');
    await eventually(() => isStopped(a));
    t.true((await b.propose({ set: 'x', to: 2 })).term > token + 1_000_500);
  },
);

test.serial(
  'with certificates by host, an old majority is stopped although `members` no longer lists it',
  async (t) => {
    await using group = await Group.create();
    const tls = await issue(await makeAuthority('g', 1), { host: '127.0.0.1' });
    await writeToAll(await group.startAll({ tls }));
    await group.stopAll();
    t.is((await electorate(['recover', join(group.path, 'c')])).code, 0);
    const [a, b] = await Promise.all([group.start('a', { tls }), group.start('b', { tls })]);
    const { mandate } = await nextMandate([a, b]);
    const survivor = await group.start('c', { tls, members: { c: group.members['c'] ?? '' } });
    await eventually(async () => (await isStopped(a)) && (await isStopped(b)));
    t.true(mandate.signal.aborted);

    await a.stop();
    const emptied = await group.start('a', { tls, dataDir: join(group.path, 'empty') });
    const members = { a: group.members['a'] ?? '', c: group.members['c'] ?? '' };
    await t.throwsAsync(survivor.changeMembers(members), { message: /`members` of c lists only c/u });
    await survivor.stop();
    await (await group.start('c', { tls })).changeMembers(members);
    t.deepEqual<unknown, object>(await emptied.read({ get: 'x' } as never), { x: 1 });
  },
);
