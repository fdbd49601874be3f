/**
 * Real replicas whose names pass to other folders: docs/replicas/operating.md, and rules 6 to 8 of
 * docs/internals/protocol.md, "Member identity".
 */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import test from 'ava';
import { ElectorateError } from '../../../src/base/errors.js';
import { fetchPeerInfo } from '../../../src/runtime/network/peer-info.js';
import { asNodeId } from '../../../src/raft/brands.js';
import { changeMembers } from '../../../src/replica/change-members.js';
import { firstTermAt } from '../../../src/replica/joining/first-term.js';
import type { Introduction } from '../../../src/replica/joining/founding.js';
import type { Replica } from '../../../src/replica/replica.js';
import { heartbeat } from '../../runtime/actor/messages.js';
import { eventually } from '../../cluster/support.js';
import { Caller, freePorts, helloOf } from '../../runtime/network/support.js';
import { configurationOf } from '../../raft/stores.js';
import { Group, steady, follows, timeout } from '../group.js';

async function introductionOf(id: string, address: string): Promise<Introduction> {
  return (await fetchPeerInfo({ id, group: 'g', address }, null, { timeoutMs: 60_000 })) as Introduction;
}

test.serial(
  'rule 6: a member gets a new machine while the old process runs on, and then leaves',
  async (t) => {
    await using group = await Group.create(steady);
    const [a, b, old] = (await group.startAll({ priorities: { a: 1 } })) as [Replica, Replica, Replica];
    await using _ = old;
    await Promise.all([follows(b, a), follows(old, a)]);
    const { c: _c, ...others } = group.members;
    const members = { ...others, c: `127.0.0.1:${(await freePorts(2))[0]}` };
    const refusal = { code: 'invalidOption', message: /call `changeMembers` on another replica/u };
    await a.changeMembers(others, timeout());
    const successor = await group.start('c', { members, dataDir: join(group.path, 'new') });
    await a.changeMembers(members, timeout());
    await t.throwsAsync(old.changeMembers(members, timeout()), refusal);
    await follows(successor, a);
    await eventually(async () => (await old.status()).links.every(({ connected }) => !connected));
    await old.stop();
    await b.stop();
    await follows(successor, a);
    t.is((await successor.status()).supervised.failure, null);
  },
);

test.serial('rule 7: the folder of an earlier group is refused, and added once it is emptied', async (t) => {
  await using group = await Group.create(steady);
  const { a: atA = '', c: atC = '' } = group.members;
  // c must form its group before a lists it, or it would wait to be added.
  const foreign = await group.start('c', { members: { c: atC } });
  const { term } = await foreign.waitForLeader(timeout());
  // Groups that form in the same second cannot be told apart.
  await eventually(async () => firstTermAt(Date.now()) >= term);
  const members = { a: atA, c: atC };
  const a = await group.found('a', members);
  await t.throwsAsync(a.changeMembers(members, timeout()), {
    code: 'storeForeign',
    message: /two groups have this name.*which holds the data.*folders aside/iu,
  });
  t.deepEqual((await a.status()).node?.configuration.learners, []);
  await foreign.stop();
  const emptied = await group.start('c', { members, dataDir: join(group.path, 'emptied') });
  await a.changeMembers(members, timeout());
  await follows(emptied, a);
});

test.serial(
  'rule 8: a starting replica introduces itself only with the configuration in its log',
  async (t) => {
    await using group = await Group.create(steady);
    const { a: atA = '', c: atC = '' } = group.members;
    const members = { a: atA, c: atC };
    const a = await group.found('a', members);
    const added = await group.start('c', { members });
    await a.changeMembers(members, timeout());
    await follows(added, a);
    await Promise.all([a.stop(), added.stop()]);
    // The state machine loads slowly, so that the first request arrives before the node has opened.
    const stateMachine = pathToFileURL(join(group.path, 'slow.mjs'));
    const map = new URL('../../../src/machine/map.js', import.meta.url);
    await writeFile(
      stateMachine,
      `await new Promise((done) => setTimeout(done, 500)); export { default } from "${map}";`,
    );
    const starting = group.start('c', { members, stateMachine });
    let introduction: Introduction | null = null;
    await eventually(async () => (introduction = await introductionOf('c', atC).catch(() => null)) !== null);
    await starting;
    t.like(introduction, { founding: { voters: [] }, configuration: { voters: ['a', 'c'] } });
  },
);

test.serial(
  'rule 8: a node reports its stored configuration before its replica asks or answers others',
  async (t) => {
    await using group = await Group.create(steady);
    const { a: atA = '', c: atC = '' } = group.members;
    const members = { a: atA, c: atC };
    const a = await group.found('a', members);
    const added = await group.start('c', { members });
    await a.changeMembers(members, timeout());
    await a.changeMembers({ c: atC }, timeout());
    await follows(added, added);
    await Promise.all([a.stop(), added.stop()]);
    // A sole voter polls its peers for one election timeout before its node starts.
    await group.start('c', { members, electionTimeoutMs: 60_000 });
    t.like(await introductionOf('c', atC), { configuration: { voters: ['c'] } });
  },
);

test.serial('rule 4: the handshake decides which store has sent a message or a goodbye', async (t) => {
  await using group = await Group.create(steady);
  const { a: atA = '' } = group.members;
  const port = Number(atA.split(':')[1]);
  const a = await group.start('a', { members: { a: atA }, electionTimeoutMs: 60_000 });
  const term = (await a.waitForLeader(timeout())).term + 1;
  const events: string[] = [];
  a.subscribe(({ type }) => events.push(type));
  /** Connects as a store named b that knows a newer configuration, and sends these frames. */
  const callAs = async (store: string, index: number, frames: readonly object[]): Promise<Caller> => {
    const caller = new Caller(port, '/control', helloOf('b', port, { store, configured: { term, index } }));
    t.is(await caller.answer, null);
    for (const frame of frames) caller.socket.send(JSON.stringify(frame));
    return caller;
  };
  const start = { term: 0, index: 0 };
  const beat = { ...heartbeat(), group: 'g', from: 'b', to: 'a', term, prevLog: start, leaderCommit: 0 };
  const deliver = { type: 'deliver', messages: [{ message: { ...beat, fromStore: 'second' }, sentMs: 1 }] };
  await callAs('first', 1, [deliver]);
  await eventually(async () => events.includes('leaderKnown'));
  using second = await callAs('second', 2, [{ type: 'goodbye', incarnation: 1, term }]);
  second.socket.close();
  await second.ended;
  t.is((await a.status()).node?.leaderId as string, 'b');
  await callAs('first', 3, [{ type: 'goodbye', incarnation: 1, term }]);
  await eventually(async () => events.includes('exitNoticed'));
});

test.serial('rule 7: an empty replica is not added while it may still form a group of its own', async (t) => {
  await using group = await Group.create(steady);
  const { a: atA = '', b = '', c = '' } = group.members;
  const a = await group.found('a', { a: atA, b });
  await group.start('b', { members: { b, c } });
  await a.waitForLeader(timeout());
  const signal = AbortSignal.timeout(1_000);
  t.is(await a.changeMembers({ a: atA, b }, { signal }).catch((error: unknown) => error), signal.reason);
  t.deepEqual(Object.keys((await a.status()).node?.configuration.places ?? {}), ['a']);
});

test('rule 7: a caller does not give its own name to a process that starts during the call', async (t) => {
  const leader = { configuration: async () => configurationOf(['a1', 'b1']) };
  const nodes = {
    options: { heartbeatMs: 30 },
    failures: { checkQuorum() {} },
    wait: async () => ({ id: 'a', term: 1 }),
    remote: () => leader,
    race: (begin: () => unknown) => begin(),
    until: () => new Promise(() => {}),
  };
  const id = asNodeId('c');
  let asked = 0;
  const identify = async () => {
    asked += 1;
    if (asked === 1) throw new ElectorateError('nodeDown', 'It has yet to start');
    return { id, store: 'c2', members: [id, asNodeId('a')], configuration: configurationOf([]) };
  };
  const caller = { id, store: 'c1', members: { a: 'h:1', b: 'h:2', c: 'h:3' }, identify };
  const change = changeMembers({ ...caller.members, c: 'h:4' }, nodes as never, caller, {});
  await t.throwsAsync(change, { code: 'invalidOption', message: /members\.c/u });
});

test.serial('no replica rejects a message while members are added, removed and replaced', async (t) => {
  await using group = await Group.create(steady);
  const { a = '', b = '', c = '' } = group.members;
  const rejected: string[] = [];
  const start = async (id: string, members: Record<string, string>, folder = id): Promise<Replica> => {
    const replica = await group.start(id, { heartbeatMs: 30, members, dataDir: join(group.path, folder) });
    replica.subscribe((event) => {
      if (event.type === 'messageRejected') rejected.push(`${id}: ${JSON.stringify(event)}`);
    });
    return replica;
  };
  const change = async (what: string, caller: Replica, members: Record<string, string>): Promise<void> => {
    await caller.changeMembers(members, timeout());
    await caller.propose({ set: 'key', to: what }, timeout());
    t.deepEqual(rejected.splice(0), [], what);
  };

  await (await group.found('a', { a, b, c })).stop();
  const first = await start('a', { a, b, c });
  await first.waitForLeader(timeout());
  const [second, third] = await Promise.all([start('b', { a, b, c }), start('c', { a, b, c })]);
  await change('a sole voter adds two members', first, { a, b, c });
  await third.stop();
  const fourth = await start('d', { a, b, d: c });
  await change('a follower replaces a member by another', second, { a, b, d: c });
  await change('the newcomer removes the first leader', fourth, { b, d: c });
  await first.stop();
  await start('c', { b, c: a, d: c }, 'empty');
  await change('a name returns with an empty folder', fourth, { b, c: a, d: c });
});
