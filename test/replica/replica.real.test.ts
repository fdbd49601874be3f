/** Tests replicas of one group over real sockets. They share a process, but each has its own threads and store. */
import { execFile } from 'node:child_process';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { inspect, promisify } from 'node:util';
import test from 'ava';
import { ElectorateError } from '../../src/base/errors.js';
import { firstTermAt } from '../../src/replica/joining/first-term.js';
import type { Replica } from '../../src/replica/replica.js';
import { eventually } from '../cluster/support.js';
import { freePorts } from '../runtime/network/support.js';
import { follows, Group, nextMandate, settledMandate, steady } from './group.js';

async function knowsLeader(replica: Replica): Promise<boolean> {
  return (await replica.status()).node?.leaderId === (await replica.waitForLeader()).id;
}

test.serial(
  'one replica leads, all can write and read, and a stop transfers leadership with a higher token',
  async (t) => {
    await using group = await Group.create(steady);
    const replicas = await group.startAll();
    const { replica: first, mandate } = await settledMandate(replicas);
    t.true(mandate.isCurrent());
    const others = replicas.filter((replica) => replica !== first);
    await Promise.all(replicas.map((replica) => replica.propose({ set: replica.id, to: 1 })));
    for (const replica of replicas) t.deepEqual(await replica.read({ get: 'a' } as never), { a: 1 } as never);

    const next = nextMandate(others);
    await first.stop();
    t.true(mandate.signal.aborted);
    t.like(mandate.signal.reason, { code: 'leadershipLost', details: { reason: 'handedOver' } });
    const { replica, mandate: second } = await next;
    t.true(second.term > mandate.term);
    t.deepEqual(await replica.read({ get: first.id } as never), { [first.id]: 1 } as never);

    // The old leader restarts as a new incarnation and follows.
    const again = await group.start(first.id);
    await eventually(async () => await knowsLeader(again));
    t.is((await again.status()).node?.incarnation, 2);
    t.deepEqual(await again.read({ get: first.id } as never), { [first.id]: 1 } as never);
  },
);

test.serial(
  'a proposal that times out after it was sent rejects with outcomeUnknown on any replica',
  async (t) => {
    const stateMachine = new URL('../state-machines/scripted.js', import.meta.url);
    await using group = await Group.create({ ...steady, stateMachine });
    const replicas = await group.startAll();
    await settledMandate(replicas);
    // The first proposal of a replica waits for a session before it is sent.
    await Promise.all(replicas.map((replica) => replica.propose({})));
    const wait = { until: join(group.path, 'go on'), by: 'promise' };
    for (const replica of replicas)
      await t.throwsAsync(replica.propose({ wait }, { timeoutMs: 20 }), { code: 'outcomeUnknown' });
    await writeFile(wait.until, '');
  },
);

test.serial('a replica with an emptied disk is rejected until it is removed and added again', async (t) => {
  await using group = await Group.create(steady);
  const replicas = await group.startAll();
  const { replica: leader } = await settledMandate(replicas);
  const [lost, kept] = replicas.filter((replica) => replica !== leader);
  if (lost === undefined || kept === undefined) throw new Error('There are three');
  await lost.stop();
  await rm(join(group.path, lost.id), { recursive: true });
  const empty = await group.start(lost.id);
  await eventually(async () =>
    (await empty.status()).links.some(({ problem }) => /changeMembers/u.test(problem ?? '')),
  );
  t.deepEqual((await empty.status()).node?.configuration.voters, []);

  const { [lost.id]: address = '', ...remaining } = group.members;
  await kept.changeMembers(remaining);
  await kept.changeMembers({ ...remaining, [lost.id]: address });
  await eventually(async () => await knowsLeader(empty));
  // The other two can commit the change by themselves, before this replica's log has it.
  await follows(empty, kept);
  t.is((await empty.status()).node?.configuration.voters.length, 3);
});

test.serial('the monitor reports health and readiness, and serves Prometheus metrics', async (t) => {
  await using group = await Group.create(steady);
  const [port] = await freePorts(2);
  const ask = async (path: string): Promise<Response> => await fetch(`http://127.0.0.1:${port}${path}`);
  const first = await group.start('a', { monitorAt: `127.0.0.1:${port}` });
  t.is((await ask('/health')).status, 200);
  await eventually(async () => /it waits for [bc]/u.test(await (await ask('/ready')).text()));
  await Promise.all([group.start('b'), group.start('c')]);
  await first.propose({ set: 'x', to: 1 });
  await eventually(async () => (await ask('/ready')).status === 200);
  let text = '';
  const valueOf = (name: string): number =>
    Number(new RegExp(`^electorate_${name} (.*)$`, 'mu').exec(text)?.[1]);
  // A follower learns the commit index slightly later.
  await eventually(async () => {
    text = await (await ask('/metrics')).text();
    return valueOf('commit_index') >= 2 && valueOf(String.raw`link_up\{peer="b"\}`) === 1;
  });
  t.true(valueOf('term') >= 1);
  t.true(valueOf('write_seconds_count') >= 1);
  t.true(valueOf('without_leader_seconds_total') > 0);
  t.is((await ask('/')).status, 404);
});

test.serial('a waiting replica reports which peers it waits for, and stops at once', async (t) => {
  await using group = await Group.create(steady);
  const alone = await group.start('b');
  await eventually(async () => (await alone.status()).waitsFor !== null);
  t.regex((await alone.status()).waitsFor ?? '', /^[ac]: /u);
  await alone.stop();
  for await (const _ of alone.leadership()) t.fail();
  await t.throwsAsync(alone.propose(1), { instanceOf: ElectorateError });
});

test.serial('an address or a store that is in use is rejected, and nothing leaks', async (t) => {
  await using group = await Group.create(steady);
  await group.startAll();
  const taken = group.members['a'] ?? '';
  const atOnce = { predecessorTimeoutMs: 0 };
  await t.throwsAsync(group.start('a', atOnce), { code: 'startFailed', message: new RegExp(taken, 'u') });
  await nextMandate([...group.running.values()]);
  const [port] = await freePorts(2);
  const elsewhere = { ...atOnce, members: { ...group.members, a: `127.0.0.1:${port}` } };
  await t.throwsAsync(group.start('a', elsewhere), { code: 'storeLocked' });
});

test.serial('a timed-out call of a replica says that its peers are gone', async (t) => {
  // The test waits until the last replica gives up its leader, which may take an election timeout.
  await using group = await Group.create();
  const [replica, ...peers] = await group.startAll();
  if (replica === undefined) throw new Error('The group has no replica');
  await replica.waitForLeader();
  await Promise.all(peers.map((peer) => peer.stop()));
  await eventually(async () => {
    const { leader, links } = await replica.status();
    return leader === null && links.every(({ connected }) => !connected);
  });
  const printed = async (call: (signal: AbortSignal) => Promise<unknown>): Promise<string> => {
    const signal = AbortSignal.timeout(5);
    const error = await call(signal).catch((thrown: unknown) => thrown);
    t.is(error, signal.reason);
    return inspect(error);
  };
  t.regex(await printed((signal) => replica.waitForLeader({ signal })), /a knows no leader.*\n {2}a: /su);
  t.regex(await printed((signal) => replica.leadership({ signal }).next()), /a had not become the leader/u);
  t.regex(await printed((signal) => replica.read(null as never, { signal })), /The read had no result yet/u);
});

test('a new group leads in a term above its first term, which survives a membership change', async (t) => {
  await using group = await Group.create(steady);
  const { a = '', b = '' } = group.members;
  const before = firstTermAt(Date.now());
  const lone = await group.start('a', { members: { a } });
  const { term } = await lone.waitForLeader();
  t.true(term > before && term <= firstTermAt(Date.now()) + 1);
  await lone.stop();
  const founder = await group.start('a', { members: { a, b } });
  const added = await group.start('b', { members: { a, b } });
  t.is<unknown, number>((await added.status()).node?.term ?? 0, 0);
  await founder.changeMembers({ a, b });
  t.like((await founder.status()).node?.configuration, { voters: ['a', 'b'], firstTerm: term - 1 });
});

const module = new URL('../../src/replica/exit.js', import.meta.url).href;

test('two copies of the package do not compete forever for the last exit listener', async (t) => {
  const program = `
    for (const copy of ['first', 'second'])
      (await import(${JSON.stringify(module)} + '?' + copy)).atExit(() => console.log('hook'));
    await new Promise(setImmediate);
    process.on('exit', () => console.log('service'));
    await new Promise(setImmediate);`;
  const { stdout } = await promisify(execFile)(process.execPath, ['--input-type=module', '-e', program], {
    timeout: 60_000,
    killSignal: 'SIGKILL',
  });
  t.is(stdout, 'service\nhook\nhook\n');
});
