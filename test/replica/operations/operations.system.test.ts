/** What an operator does with a running group: one test for each procedure. The `long` tier has the others. */
import { cp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import test from 'ava';
import { fetchGroupStatus } from '../../../src/replica/health/group-status.js';
import { makeAuthority, makeCredentials } from '../../../src/runtime/network/tls/certificates.js';
import type { Credentials } from '../../../src/runtime/network/tls/credentials.js';
import type { ClusterEvent } from '../../../src/runtime/supervision/events.js';
import { electorate } from '../../cli/electorate.js';
import { eventually, Watch } from '../../cluster/support.js';
import { Group, nextMandate, writeToAll } from '../group.js';
import { deploy, firstOf, makeLeader, read, resultOf } from './stock-releases.js';

test.serial(
  'after two of three disks are lost, the third recovers with its values and higher tokens, and the others are re-added',
  async (t) => {
    await using group = await Group.create();
    const token = await writeToAll(await group.startAll());
    const folder = join(group.path, 'c');
    t.regex((await electorate(['recover', '--force', folder])).stderr, /Stop its replica first/u);
    await group.stopAll();
    for (const id of ['a', 'b']) await rm(join(group.path, id), { recursive: true });
    // The emptied replicas meet a later incarnation of c than the copy records.
    const dataDir = join(group.path, 'copy');
    await cp(folder, dataDir, { recursive: true });
    const [, , stuck] = await Promise.all([group.start('a'), group.start('b'), group.start('c')]);
    await eventually(async () =>
      (await stuck.status()).links.some(({ problem }) => /another store/u.test(problem ?? '')),
    );
    await group.stopAll();
    const { stdout, code } = await electorate(['recover', dataDir]);
    t.is(code, 0);
    t.regex(stdout, /Removed members: a and b\.\nMay be lost: every write after entry \d+.*Recovered/su);
    const [a, b, c] = await Promise.all([group.start('a'), group.start('b'), group.start('c', { dataDir })]);
    const { term } = await c.waitForLeader();
    t.true(term > token + 1_000_000);
    await c.changeMembers(group.members);
    await c.stop();
    t.true((await nextMandate([a, b])).mandate.term > term);
    t.deepEqual<unknown, object>(await a.read({ get: 'x' } as never), { x: 1 });
    t.is((await b.status()).node?.configuration.generation?.number, 1);
  },
);

test.serial(
  'an old state machine halts at a new command, transfers leadership, keeps voting and storing, and resumes after an upgrade',
  async (t) => {
    await using group = await Group.create();
    const [a, b, c] = await Promise.all([
      deploy(group, 'a', 'new'),
      deploy(group, 'b', 'new'),
      deploy(group, 'c', 'old'),
    ]);
    const watch = new Watch(c);
    await c.propose('add');
    await makeLeader(group, c);
    // No service is willing to lead. The next leader responds, and applies each command once.
    t.deepEqual(await Promise.all([resultOf(b, 'remove'), resultOf(b, 'add')]), [0, 1]);
    const { index, waitsFor } = await firstOf(watch, 'machineHalted');
    t.regex(waitsFor, /knows the command at index \d+ \(no remove here\)/u);

    await a.stop();
    for (let count = 2; count <= 16; count += 1) t.is(await resultOf(c, 'add'), count);
    t.like(await c.status(), { waitsFor, node: { waitsFor, appliedIndex: index - 1 } });
    const { members } = await fetchGroupStatus(group.members['b'] ?? '', null);
    t.deepEqual(Object.fromEntries(members.map(({ id, isHalted }) => [id, isHalted])), {
      a: null,
      b: false,
      c: true,
    });
    t.deepEqual(watch.all('outcomesDiffer'), []);

    const upgraded = await deploy(group, 'c', 'new');
    await makeLeader(group, upgraded);
    t.is(await read(upgraded), 16);
    for (const each of [b, upgraded])
      t.like(await each.status(), { waitsFor: null, node: { differences: undefined } });
  },
);

test.serial(
  'a certificate is renewed while its replica runs, and connections succeed after the old one expires',
  async (t) => {
    await using group = await Group.create();
    const authority = await makeAuthority('g', 100);
    const own = (id: string, days = 90): Promise<Credentials> =>
      makeCredentials(authority, { group: 'g', id, days });
    const patient = { electionTimeoutMs: 1_000 };
    const b = await group.start('b', { ...patient, tls: await own('b') });
    await group.start('c', { ...patient, tls: await own('c') });
    const next = await own('a');
    let files = await own('a', 6 / 86_400);
    const a = await group.start('a', { ...patient, tls: () => files });
    const events: ClusterEvent[] = [];
    a.subscribe((event) => events.push(event));
    const heard = (type: ClusterEvent['type']): Promise<void> =>
      eventually(async () => events.some((event) => event.type === type));
    const daysLeft = async (): Promise<number> => (await a.status()).certificate?.daysLeft ?? Number.NaN;
    const endMs = Date.parse((await a.status()).certificate?.endsAt ?? '');
    await heard('certificateEnding');

    // This is the state after the certificate file is written and before the key file is.
    files = { ...files, cert: next.cert };
    await heard('renewalFailed');
    t.true((await daysLeft()) < 1);
    files = next;
    await heard('certificateRenewed');
    t.is(Math.round(await daysLeft()), 90);
    await a.propose({ set: 'x', to: 1 });

    await eventually(async () => Date.now() > endMs + 1_000);
    await Promise.all([b.stop(), group.running.get('c')?.stop()]);
    const again = await group.start('b', { tls: await own('b') });
    // This proposal needs a new connection in each direction.
    await t.notThrowsAsync(again.propose({ set: 'x', to: 2 }, { signal: AbortSignal.timeout(30_000) }));
  },
);
