/** A replica accepts a certificate by its host only if its own certificate covers its own host. */
import { X509Certificate } from 'node:crypto';
import test from 'ava';
import { fetchGroupStatus } from '../../../src/replica/health/group-status.js';
import { fetchPeerInfo } from '../../../src/runtime/network/peer-info.js';
import { makeAuthority, makeCredentials } from '../../../src/runtime/network/tls/certificates.js';
import { Keyring, trustingHost } from '../../../src/runtime/network/tls/keyring.js';
import { eventually } from '../../cluster/support.js';
import { Group, steady } from '../../replica/group.js';
import { issue } from './issuer.js';
import { End, freePorts, membersOf } from './support.js';

const host = '127.0.0.1';
const authority = await makeAuthority('g', 1);
const byId = await makeCredentials(authority, { group: 'g', id: 'a', days: 1 });
const byHost = await issue(authority, { host });
const rule = /by its host only if its own certificate covers its own host/u;

test('the current certificate decides whether hosts count, also for a host that an operator adds', async (t) => {
  const keyring = new Keyring(byHost, () => [`${host}:2`], `${host}:1`);
  const peer = new X509Certificate(byHost.cert);
  for (const [own, isKnown] of [
    [byId, false],
    [byHost, true],
    [await issue(authority, { host: 'elsewhere.invalid' }), false],
  ] as const) {
    keyring.current = own;
    t.is(keyring.knowsByHost('b', peer), isKnown);
    t.is(trustingHost(keyring, `${host}:3`)?.knowsByHost('b', peer), isKnown);
  }
});

test.serial("a replica with a certificate by id refuses another service on a member's host", async (t) => {
  await using group = await Group.create(steady);
  const { a: address = '', b: other = '' } = group.members;
  const a = await group.start('a', { members: { a: address, b: other }, tls: byId });
  await group.start('b', { members: { a: address, b: other }, tls: byHost });
  await eventually(async () => rule.test((await a.status()).waitsFor ?? ''));

  const [port] = await freePorts(2);
  const credentials = new Keyring(byHost, () => [address]);
  const members = membersOf({ a: Number(address.split(':')[1]), b: port });
  await using caller = await new End('b', port, members, { credentials }).open();
  await caller.until(() => caller.refusals.length > 0);
  t.is(caller.refusals[0]?.refusal.reason, 'otherName');
  t.regex(caller.refusals[0]?.refusal.detail ?? '', rule);
  for (const path of ['/', '/status'])
    await t.throwsAsync(
      fetchPeerInfo({ id: 'a', group: 'g', address }, credentials, { path, timeoutMs: 60_000 }),
      {
        message: /certificate of another group/u,
      },
    );
});

test.serial(
  '`status` with either kind of certificate queries a replica with a host certificate',
  async (t) => {
    await using group = await Group.create(steady);
    const { a: address = '' } = group.members;
    await (await group.start('a', { members: { a: address }, tls: byHost })).waitForLeader();
    for (const credentials of [byId, byHost]) t.is((await fetchGroupStatus(address, credentials)).group, 'g');
  },
);
