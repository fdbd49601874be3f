/** A replica whose start depends on a member that refuses it waits for that member, and warns. */
import { once } from 'node:events';
import { cp } from 'node:fs/promises';
import { createServer as createHttpServer, type ServerResponse } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import { connect, createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import test, { type ExecutionContext } from 'ava';
import type { ReplicaOptions } from '../../../src/replica/options.js';
import type { Replica } from '../../../src/replica/replica.js';
import { makeAuthority, makeCredentials } from '../../../src/runtime/network/tls/certificates.js';
import type { Credentials } from '../../../src/runtime/network/tls/credentials.js';
import { asLogIndex, asNodeId } from '../../../src/raft/brands.js';
import { Network } from '../../../src/runtime/network/network.js';
import { eventually } from '../../cluster/support.js';
import { watchWarnings } from '../../lab/warnings.js';
import { Group, nextMandate } from '../group.js';

const authority = await makeAuthority('g', 100);
const otherAuthority = await makeAuthority('g', 100);

function certificateOf(id: string, group = 'g', issuer = authority): Promise<Credentials> {
  return makeCredentials(issuer, { group, id, days: 90 });
}

/** Starts a TCP proxy, which makes the proof of the user's secret fail. Resolves with its address. */
async function proxyTo(t: ExecutionContext, address: string): Promise<string> {
  const server = createServer((client) => {
    pipeline(client, connect(Number(address.split(':')[1]), '127.0.0.1'), client, () => {});
  });
  t.teardown(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** What keeps a from connecting to b: the options of both, and the words of the warning. */
interface Mismatch {
  readonly a?: Partial<ReplicaOptions>;
  readonly b?: Partial<ReplicaOptions>;
  readonly isProxied?: true;
  readonly words: RegExp;
}

const tlsOfA = { tls: await certificateOf('a') };
const tlsOfB = { tls: await certificateOf('b') };
const mismatches: Readonly<Record<string, Mismatch>> = {
  'a proxy without TLS': { isProxied: true, words: /does not know the secret/u },
  'TLS only at the peer': { b: tlsOfB, words: /The server uses TLS/u },
  'TLS only at the replica': { a: tlsOfA, words: /does not use TLS/u },
  'another CA': { a: { tls: await certificateOf('a', 'g', otherAuthority) }, b: tlsOfB, words: /`tls.ca`/u },
};
/** A store records the name of its group, so only a new folder can have these. */
const mismatchesOfNames: Readonly<Record<string, Mismatch>> = {
  'another group': { a: { group: 'h' }, words: /correct `group`/u },
  'another group with TLS': {
    a: { group: 'h', tls: await certificateOf('a', 'h') },
    b: tlsOfB,
    words: /b of group g instead of b of group h/u,
  },
};

function pairOf({ members: { a = '', b = '' } }: Group): { readonly a: string; readonly b: string } {
  return { a, b };
}

async function optionsOfA(
  t: ExecutionContext,
  group: Group,
  mismatch: Mismatch,
): Promise<Partial<ReplicaOptions>> {
  const { a, b } = pairOf(group);
  return { ...mismatch.a, members: { a, b: mismatch.isProxied ? await proxyTo(t, b) : b } };
}

/** Resolves with whether the replica has reported `count` refusals before it became leader. */
function staysRefused(replica: Replica, count: number): Promise<boolean> {
  return new Promise((resolve) => {
    let seen = 0;
    replica.subscribe((event) => {
      if (event.type === 'elected') resolve(false);
      if (event.type === 'refused' && event.by === 'b' && (seen += 1) === count) resolve(true);
    });
  });
}

/** Grows a group from a to a and b, and stops both. Resolves with a copy of the folder of a from before that. */
async function growPastCopy(group: Group): Promise<string> {
  const members = pairOf(group);
  const copy = join(group.path, 'copy');
  const lone = await group.start('a', { members: { a: members.a } });
  await lone.waitForLeader();
  await lone.stop();
  await cp(join(group.path, 'a'), copy, { recursive: true });
  const [a] = await Promise.all([group.start('a', { members }), group.start('b', { members })]);
  await a.changeMembers(members);
  await group.stopAll();
  return copy;
}

const aboutB = (warnings: readonly string[]): string[] =>
  warnings.filter((message) => message.startsWith('This replica cannot connect to b: '));

for (const [name, mismatch] of Object.entries({ ...mismatches, ...mismatchesOfNames }))
  test.serial(`the first start of a group warns of ${name}`, async (t) => {
    const warnings = watchWarnings(t);
    await using group = await Group.create();
    await group.start('b', { ...mismatch.b, members: pairOf(group) });
    const a = await group.start('a', await optionsOfA(t, group, mismatch));
    t.timeout(30_000);
    t.true(await staysRefused(a, 2));
    t.is(aboutB(warnings).length, 1);
    t.regex(aboutB(warnings).join(), mismatch.words);
  });

for (const [name, mismatch] of Object.entries(mismatches))
  test.serial(`a folder from before the group grew does not lead despite ${name}`, async (t) => {
    await using group = await Group.create({ electionTimeoutMs: 300 });
    const dataDir = await growPastCopy(group);
    const warnings = watchWarnings(t);
    await group.start('b', { ...mismatch.b, members: pairOf(group) });
    // A refusal must arrive within the timeout, even on a busy machine.
    const options = { ...(await optionsOfA(t, group, mismatch)), dataDir, electionTimeoutMs: 1_500 };
    const a = await group.start('a', options);
    t.true(await staysRefused(a, 3));
    t.regex((await a.status()).waitsFor ?? '', mismatch.words);
    t.regex(aboutB(warnings).join(), mismatch.words);
  });

test.serial(
  'a sole voter keeps waiting while a member that refused it restarts, and then leads',
  async (t) => {
    await using group = await Group.create({ electionTimeoutMs: 1_000 });
    const members = pairOf(group);
    const wrong = await group.start('b', { ...tlsOfB, members });
    const a = await group.found('a', members);
    t.true(await staysRefused(a, 1));
    await wrong.stop();
    await t.throwsAsync(a.waitForLeader({ timeoutMs: 3_000 }));
    await group.start('b', { members });
    t.is((await nextMandate([a])).replica, a);
    t.is((await a.status()).waitsFor, null);
  },
);

test.serial(
  'a sole voter does not wait for a replica of another group at the address of a member',
  async (t) => {
    await using group = await Group.create();
    const members = pairOf(group);
    await group.start('b', { group: 'h', members: { b: members.b } });
    const a = await group.found('a', members);
    t.is((await nextMandate([a])).replica, a);
  },
);

for (const [name, member] of [
  ['still lists it', 'a'],
  ['has removed it', 'c'],
] as const)
  test.serial(`a sole voter waits for a member that reads a long log, which ${name}`, async (t) => {
    await using group = await Group.create({ electionTimeoutMs: 1_000 });
    const members = pairOf(group);
    const lone = await group.start('a', { members: { a: members.a } });
    const { term } = await lone.waitForLeader();
    await lone.stop();
    const id = asNodeId('b');
    const configuration = { voters: [id, asNodeId(member)], oldVoters: null, learners: [] };
    const self = { group: 'g', id, address: members.b, store: 'of b', credentials: null };
    let requests = 0;
    const b: Network = new Network(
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
        introduce() {
          // The requests that time out take longer than an election timeout together.
          requests += 1;
          if (requests <= 3) return new Promise(ignore);
          if (b.hello === null) b.join(1);
          return { ...self, members: configuration.voters, founding: null, configuration };
        },
      },
    );
    t.teardown(() => b.close());
    await b.listen({ host: '127.0.0.1', port: Number(members.b.split(':')[1]) });
    const a = await group.start('a', { members });
    await eventually(async () => !/asks whether/u.test((await a.status()).waitsFor ?? ''));
    t.regex((await a.status()).waitsFor ?? '', /old copy/u);
  });

function ignore(): void {}

function badGateway(_request: unknown, response: ServerResponse): void {
  response.writeHead(502).end('Bad Gateway');
}

for (const [name, a, b] of [
  ['without TLS', {}, {}],
  ['with TLS', tlsOfA, tlsOfB],
] as const) {
  test.serial(
    `regression: a sole voter ${name} leads although a proxy answers for a dead member`,
    async (t) => {
      const warnings = watchWarnings(t);
      await using group = await Group.create();
      const proxy = 'tls' in b ? createHttpsServer(b.tls, badGateway) : createHttpServer(badGateway);
      t.teardown(() => void proxy.close());
      const members = pairOf(group);
      await once(proxy.listen(Number(members.b.split(':')[1]), '127.0.0.1'), 'listening');
      await nextMandate([await group.found('a', members, a)]);
      t.deepEqual(warnings, []);
    },
  );

  test.serial(`a first start ${name} does not warn of a member that starts late`, async (t) => {
    const warnings = watchWarnings(t);
    await using group = await Group.create();
    const members = pairOf(group);
    const first = await group.start('a', { ...a, members });
    await eventually(async () => /connection refused/u.test((await first.status()).waitsFor ?? ''));
    await nextMandate([first, await group.start('b', { ...b, members })]);
    t.deepEqual(warnings, []);
  });

  test.serial(
    `a sole voter ${name} leads without a warning while one new member runs and one does not`,
    async (t) => {
      const warnings = watchWarnings(t);
      await using group = await Group.create();
      await (await group.found('a', group.members, a)).stop();
      await group.start('b', b);
      await nextMandate([await group.start('a', a)]);
      t.deepEqual(warnings, []);
    },
  );
}
