/** What a replica reports in `waitsFor`, `/ready`, its metrics and `electorate status` when it is cut off. */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import test from 'ava';
import type { Replica } from '../../../src/replica/replica.js';
import { fetchGroupStatus } from '../../../src/replica/health/group-status.js';
import { electorate } from '../../cli/electorate.js';
import { eventually } from '../../cluster/support.js';
import { freePorts } from '../../runtime/network/support.js';
import { Group, steady } from '../group.js';

async function untilWaits(replica: Replica, text: RegExp): Promise<void> {
  await eventually(async () => text.test((await replica.status()).waitsFor ?? ''));
}

/** The status and body of `/ready`, and the value of `electorate_taking_part`. */
async function probe(monitorAt: string): Promise<{ status: number; body: string; takingPart: number }> {
  const ready = await fetch(`http://${monitorAt}/ready`);
  const metrics = await (await fetch(`http://${monitorAt}/metrics`)).text();
  const takingPart = Number(/^electorate_taking_part (\d)$/mu.exec(metrics)?.[1]);
  return { status: ready.status, body: await ready.text(), takingPart };
}

test.serial('an emptied disk reports the refusal and the remedy until it is removed and added', async (t) => {
  await using group = await Group.create(steady);
  const { a: addressOfA = '', b = '', c: addressOfC = '' } = group.members;
  const monitorAt = `127.0.0.1:${(await freePorts(2))[0]}`;
  await group.startAll();
  const a = group.running.get('a') as Replica;
  await group.running.get('c')?.propose({ set: 'x', to: 1 });
  await group.running.get('c')?.stop();
  await rm(join(group.path, 'c'), { recursive: true });
  const c = await group.start('c', { monitorAt });

  const refusal = /c connected with another store.*remove it with `changeMembers`, then add it again/u;
  await untilWaits(
    c,
    new RegExp(`^membership: .*Not connected to a at \\S+, b at \\S+: ${refusal.source}`, 'u'),
  );
  const probed = await probe(monitorAt);
  t.like(probed, { status: 503, takingPart: 0 });
  t.regex(probed.body, refusal);
  await eventually(async () => {
    const { members, outsider } = await fetchGroupStatus(addressOfC, null);
    return outsider === null && members.every(({ problems }) => refusal.test(problems.join()));
  });
  const { code, stdout } = await electorate(['status', addressOfA]);
  t.is(code, 3);
  t.regex(
    stdout.replaceAll(/\s+/gu, ' '),
    /a at \S+ it is not connected to c: c connected with another store/u,
  );
  t.notRegex(stdout, /.{81}/u);
  t.regex(stdout, /^ *c +outsider /mu);
  t.is((await a.status()).waitsFor, null);

  await a.changeMembers({ a: addressOfA, b });
  await a.changeMembers(group.members);
  t.is((await c.status()).waitsFor, null);
});

test.serial('a removed replica reports its removal, even if it was down at the time', async (t) => {
  await using group = await Group.create(steady);
  const { a = '', b = '', c = '' } = group.members;
  const [first, second, third] = (await group.startAll()) as [Replica, Replica, Replica];
  await third.propose({ set: 'x', to: 1 });
  await third.stop();
  await first.changeMembers({ a, b });
  await untilWaits(await group.start('c'), /c is no(?:t a)? member.*`changeMembers`/u);
  const { code, stdout } = await electorate(['status', c]);
  t.is(code, 3);
  t.regex(stdout, /^c at \S+ is not a member: it waits for .*`changeMembers`/msu);

  await first.changeMembers({ a });
  await untilWaits(second, /b is no(?:t a)? member.*`changeMembers`/u);
});

test.serial('one dead peer leaves a replica ready and is listed, and two make it wait', async (t) => {
  await using group = await Group.create(steady);
  const monitorAt = `127.0.0.1:${(await freePorts(2))[0]}`;
  const [a, b, c] = await Promise.all([group.start('a', { monitorAt }), group.start('b'), group.start('c')]);
  await eventually(async () => (await probe(monitorAt)).body === '{"ok":true,"problem":null}\n');

  await c.stop();
  const problem = 'connection refused: start the process, or correct its address or its `listen`';
  const linksDown = [{ id: 'c', address: group.members['c'], problem }];
  const body = `${JSON.stringify({ ok: true, problem: null, linksDown })}\n`;
  await eventually(async () => (await probe(monitorAt)).body === body);
  t.like(await probe(monitorAt), { status: 200, takingPart: 1 });
  t.is((await a.status()).waitsFor, null);

  await b.stop();
  await untilWaits(
    a,
    /^a majority of the voters\. Not connected to b at \S+, c at \S+: connection refused: /u,
  );
  t.like(await probe(monitorAt), { status: 503, takingPart: 0 });
  await group.start('b');
  await eventually(async () => (await probe(monitorAt)).status === 200);
});

test.serial('a replaced process is told to stop, and knows no leader', async (t) => {
  await using group = await Group.create(steady);
  const [monitorAt, moved] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`) as [string, string];
  const { a = '', c = '' } = group.members;
  const [first, old] = await Promise.all([
    group.start('a', { members: { a, c } }),
    group.start('c', { members: { a, c }, monitorAt }),
  ]);
  await using _ = old;
  await first.changeMembers({ a });
  await group.start('c', { members: { a, c: moved }, dataDir: join(group.path, 'new') });
  await first.changeMembers({ a, c: moved });
  await untilWaits(old, /removed or replaced on purpose, stop it.*If c was replaced, stop the old process/u);
  t.regex(await (await fetch(`http://${monitorAt}/metrics`)).text(), /^electorate_leader_known 0$/mu);
});
