/** Tests replicas that change address, join late, or restart from old copies of their directories. */
import { once } from 'node:events';
import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import test from 'ava';
import { makeAuthority, makeCredentials } from '../../../src/runtime/network/tls/certificates.js';
import type { Replica } from '../../../src/replica/replica.js';
import { recordReplica } from '../../../src/runtime/data-dir/data-dir.js';
import { readIdentity } from '../../../src/runtime/data-dir/identity.js';
import { eventually } from '../../cluster/support.js';
import { freePorts } from '../../runtime/network/support.js';
import { Group } from '../group.js';

type Addresses = Readonly<Record<string, string>>;
const ids = ['a', 'b', 'c'];

async function freeAddresses(): Promise<Record<'a' | 'b' | 'c', string>> {
  const [a, b, c] = await freePorts(3);
  return { a: `127.0.0.1:${a}`, b: `127.0.0.1:${b}`, c: `127.0.0.1:${c}` };
}

function replicaOf(group: Group, id: string): Replica {
  const replica = group.running.get(id);
  if (replica === undefined) throw new Error(`${id} was never started`);
  return replica;
}

/** Resolves once each replica has connected to both peers and written, with the addresses that they connected to. */
async function whole(group: Group): Promise<Addresses> {
  const found: Record<string, string> = {};
  for (const replica of group.running.values()) {
    await eventually(async () => {
      const links = (await replica.status()).links.filter(({ connected }) => connected);
      for (const { id, address } of links) found[id] = address;
      return links.length === 2;
    });
    await replica.propose({ set: replica.id, to: 1 });
  }
  return found;
}

async function formed(): Promise<Group> {
  const group = await Group.create();
  await group.startAll();
  await whole(group);
  return group;
}

/** Resolves with the reason once the replica is excluded from the group. */
async function out(replica: Replica): Promise<string> {
  await eventually(async () => {
    const { waitsFor, node } = await replica.status();
    return waitsFor !== null && node === null;
  });
  return (await replica.status()).waitsFor ?? '';
}

test.serial(
  'members that all come back at new addresses find each other, also when they swap them',
  async (t) => {
    await using group = await formed();
    const fresh = await freeAddresses();
    for (const members of [fresh, { a: fresh.b, b: fresh.c, c: fresh.a }]) {
      await group.stopAll();
      await group.startAll({ members });
      t.deepEqual(await whole(group), members);
    }
  },
);

test.serial('members move one by one, although each is given only its own new address', async (t) => {
  await using group = await formed();
  const fresh = await freeAddresses();
  for (const [id, address] of Object.entries(fresh)) {
    await replicaOf(group, id).stop();
    await group.start(id, { members: { ...group.members, [id]: address } });
    t.is((await whole(group))[id], address);
  }
});

test.serial(
  'changeMembers moves a member, which keeps its store, and every log records the new address',
  async (t) => {
    await using group = await formed();
    const members = { ...group.members, a: (await freeAddresses()).a };
    const placeAt = async (id: string): Promise<{ address?: string }> =>
      (await replicaOf(group, id).status()).node?.configuration.places?.['a'] ?? {};
    const before = await placeAt('b');
    await replicaOf(group, 'b').changeMembers(members);
    for (const id of ids) await eventually(async () => (await placeAt(id)).address === members.a);
    t.deepEqual(await placeAt('b'), { ...before, address: members.a });
    await replicaOf(group, 'a').stop();
    // The replica announces its old address, so only the log has the new one.
    await group.start('a', { listen: members.a });
    t.deepEqual(await whole(group), members);
  },
);

test.serial(
  'a founder that lists itself at an unreachable address is reached through its peers’ `members`',
  async (t) => {
    await using group = await Group.create();
    const members = { ...group.members, a: (await freeAddresses()).a };
    await Promise.all([
      group.start('a', { members, listen: group.members['a'] ?? '' }),
      group.start('b'),
      group.start('c'),
    ]);
    t.deepEqual(await whole(group), group.members);
  },
);

test.serial('`members` that mix loopback and other addresses cause a warning at start', async (t) => {
  await using group = await Group.create();
  const tls = await makeCredentials(await makeAuthority('g', 1), { group: 'g', id: 'a', days: 1 });
  const warned = once(process, 'warning');
  const members = { a: '127.0.0.1:7400', b: 'b.invalid:7400' };
  // The start fails on its directory, before the replica connects to any peer.
  await t.throwsAsync(group.start('a', { tls, members, dataDir: process.execPath }), {
    code: 'dataDirUnusable',
  });
  t.regex(
    String((await warned)[0]),
    /ElectorateWarning: `members` mixes loopback addresses \(a\).*`listen`/u,
  );
});

test('changeMembers polls a new replica until the signal aborts, or for 10 s without a signal', async (t) => {
  await using group = await Group.create();
  const { a: own = '', b = '' } = group.members;
  // A new member has ten election timeouts to reply, and this one is added while it is still starting.
  const timing = { electionTimeoutMs: 1000 };
  const a = await group.found('a', { a: own, b }, timing);
  const leader = await a.waitForLeader();
  const members = { a: own, b };
  const patient = a.changeMembers(members, { signal: new AbortController().signal });
  const signal = AbortSignal.timeout(200);
  t.is(await a.changeMembers(members, { signal }).catch((error: unknown) => error), signal.reason);
  const fromMs = performance.now();
  t.like(await t.throwsAsync(a.changeMembers(members)), { code: 'nodeDown', details: { node: 'b' } });
  t.true(performance.now() - fromMs >= 10_000);
  t.deepEqual((await a.status()).leader, leader);
  await group.start('b', { ...timing, members });
  await patient;
  t.is((await a.status()).node?.configuration.voters.join(), 'a,b');
});

test('restarted members reject an old copy however often it starts, and accept the newest directory', async (t) => {
  await using group = await formed();
  const copy = join(group.path, 'copy');
  const ofLowerTerm = join(group.path, 'lower');
  await group.stopAll();
  for (const to of [copy, ofLowerTerm]) await cp(join(group.path, 'a'), to, { recursive: true });
  // Both are needed for each write, so b sees a in a later term.
  const [, b] = await Promise.all([group.start('a'), group.start('b')]);
  await b.propose({ set: 'x', to: 1 });
  await group.stopAll();
  await group.start('b');
  for (let start = 0; start < 2; start += 1) {
    await using a = await group.start('a', { dataDir: copy });
    t.regex(await out(a), /^b: .* of a is an old copy \(incarnation 2 started twice\).*changeMembers/u);
  }
  {
    recordReplica(ofLowerTerm, readIdentity(ofLowerTerm).group, { lives: 9 });
    await using a = await group.start('a', { dataDir: ofLowerTerm });
    t.regex(await out(a), /old copy \(its term went back/u);
  }
  await Promise.all([group.start('a'), group.start('c')]);
  t.deepEqual(await whole(group), group.members);
});

test('a member that has accepted an old copy still accepts the newest directory', async (t) => {
  await using group = await formed();
  const copy = join(group.path, 'copy');
  await group.stopAll();
  await cp(join(group.path, 'a'), copy, { recursive: true });
  // Simulate a copy made during incarnation 2, before the election.
  recordReplica(copy, readIdentity(copy).group, { lives: 2 });
  const [, b] = await Promise.all([group.start('a'), group.start('b')]);
  await b.propose({ set: 'x', to: 1 });
  await group.stopAll();
  // No replica campaigns before the newest directory is back.
  const patient = { electionJitterMs: 100_000_000 };
  const [old, c] = await Promise.all([
    group.start('a', { ...patient, dataDir: copy }),
    group.start('c', patient),
  ]);
  await eventually(async () => (await c.status()).links.some(({ connected }) => connected));
  const knowing = await group.start('b', patient);
  t.regex(await out(old), /^b: .*old copy/u);
  await Promise.all([old.stop(), knowing.stop()]);
  const a = await group.start('a');
  t.deepEqual(await a.read({ get: 'x' } as never), { x: 1 } as never);
});
