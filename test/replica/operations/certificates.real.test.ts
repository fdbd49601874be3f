/** Certificates of replicas are checked at the start, renewed while they run, and may name a host. */
import { EventEmitter, once } from 'node:events';
import { readdir } from 'node:fs/promises';
import { mock } from 'node:test';
import { runInNewContext } from 'node:vm';
import test from 'ava';
import { makeAuthority, makeCredentials } from '../../../src/runtime/network/tls/certificates.js';
import type { Credentials } from '../../../src/runtime/network/tls/credentials.js';
import { Keyring } from '../../../src/runtime/network/tls/keyring.js';
import type { Replica } from '../../../src/replica/replica.js';
import { eventually } from '../../cluster/support.js';
import { issue } from '../../runtime/network/issuer.js';
import { End, freePorts, membersOf } from '../../runtime/network/support.js';
import { Group, steady } from '../group.js';

const authority = await makeAuthority('g', 100);
const host = '127.0.0.1';
const namesake = (): Promise<Credentials> => issue(authority, { name: 'between', isAuthority: true });
const own = (id: string, days = 90): Promise<Credentials> =>
  makeCredentials(authority, { group: 'g', id, days });
const daysLeft = async (replica: Replica): Promise<number> =>
  (await replica.status()).certificate?.daysLeft ?? Number.NaN;

async function isConnected(replica: Replica): Promise<boolean> {
  const { links } = await replica.status();
  return links.length > 0 && links.every(({ connected }) => connected);
}

test.serial('a bad certificate is reported with a fix before any file is touched', async (t) => {
  await using group = await Group.create(steady);
  const stranger = await makeAuthority('g', 1);
  for (const [tls, message] of [
    [
      { ...(await issue(await namesake(), { host })), ca: `${(await namesake()).cert}\n${authority.cert}` },
      /`tls.ca`/u,
    ],
    [await issue(authority, { host, usages: { serverAuth: true } }), /`tls.cert`.*clientAuth/u],
    [await issue(authority, { host, usages: { clientAuth: true } }), /`tls.cert`.*serverAuth/u],
    [await issue(authority, { host, fromMs: 600_000 }), /valid already.*correct the clock/u],
    [await issue(authority, { host, forMs: -5_000 }), /`tls.cert`.*expired, renew/u],
    [await issue(await makeAuthority('g', -0.01), { host }), /`tls.ca`.*expired, replace/u],
    [await issue(authority, { name: host }), /\(SAN\).*DNS:nowhere.invalid/u],
    [{ ...(await own('a')), ca: stranger.cert }, /`tls.ca` to contain the CA/u],
    [() => Promise.reject(new Error('no such file')), /`tls` to return.*no such file/u],
    [() => undefined as never, /`tls` to return.*got undefined/u],
    [() => own('b'), /certificate of a \(CN\)/u],
  ] as const)
    await t.throwsAsync(group.start('a', { tls }), { code: 'invalidOption', message });
  t.deepEqual(await readdir(group.path), []);
});

test.serial(
  'the expiry is that of the CA if the CA expires first, and is announced weeks ahead',
  async (t) => {
    await using group = await Group.create(steady);
    const between = await issue(authority, { name: 'between', isAuthority: true, forMs: 20 * 86_400_000 });
    const { cert, key } = await makeCredentials(between, { group: 'g', id: 'a', days: 90 });
    const a = await group.start('a', { tls: { ca: authority.cert, cert: `${cert}\n${between.cert}`, key } });
    const told = new Promise<number>((resolve) => {
      a.subscribe((event) => event.type === 'certificateEnding' && resolve(event.daysLeft));
    });
    t.is(Math.round(await daysLeft(await group.start('b', { tls: await own('b', 500) }))), 100);
    t.is(Math.round(await told), 20);
  },
);

test.serial(
  'a host in a certificate is trusted if `members`, `changeMembers` or the log lists it, but not if only the peer claims it',
  async (t) => {
    await using group = await Group.create(steady);
    const [port, other] = await freePorts(2);
    const first = { a: group.members['a'] ?? '' };
    const members = { ...first, d: `localhost:${port}` };
    // The option lists another replica, so that only the call can make a trust the host of d.
    const listed = { ...first, b: group.members['b'] ?? '' };
    const a = await group.found('a', listed, { tls: await issue(authority, { host }) });
    const d = await group.start('d', { members, tls: await issue(authority, { host: 'localhost' }) });
    await a.changeMembers(members);
    await d.propose({ set: 'x', to: 1 });
    await eventually(async () => (await isConnected(a)) && (await isConnected(d)));

    // The replica announces the host in its certificate, while d is listed under another host.
    await a.stop();
    await group.start('a', { members: first, tls: await issue(authority, { host }) });
    const known = membersOf({ a: Number(first.a.split(':')[1]), d: other });
    await using caller = await new End('d', other, known, {
      credentials: new Keyring(await issue(authority, { host }), () => [first.a]),
    }).open();
    await caller.until(() => caller.refusals.length > 0 || caller.isConnectedTo('a'));
    t.like(caller.refusals[0], { by: 'a', refusal: { reason: 'otherName' } });
  },
);

test.serial(
  'a certificate is checked and renewed in real time under fake timers, and may come from another realm',
  async (t) => {
    await using group = await Group.create(steady);
    const first = await own('a', 30);
    const next = await own('a', 90);
    const key = runInNewContext('Uint8Array.from(bytes)', { bytes: Buffer.from(first.key) }) as Uint8Array;
    const results = [{ ...first, key }];
    const events = new EventEmitter();
    // This timer is real, and keeps the process alive while the test waits for the event.
    const limit = setTimeout(() => events.emit('error', new Error('No renewal')), 60_000);
    mock.timers.enable({ apis: ['setTimeout', 'Date'], now: Date.UTC(2100, 0) });
    try {
      const a = await group.start('a', { tls: () => results.pop() ?? next });
      a.subscribe((event) => event.type === 'certificateRenewed' && events.emit('renewed', event.daysLeft));
      t.is(Math.round((await once(events, 'renewed'))[0]), 90);
    } finally {
      mock.timers.reset();
      clearTimeout(limit);
    }
  },
);
