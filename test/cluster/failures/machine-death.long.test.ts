/** Tests that a script learns of a state machine that dies, and that its calls settle. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import type { ElectorateError } from '../../../src/base/errors.js';
import { Cluster } from '../../../src/cluster/cluster.js';
import type Mortal from '../entries/mortal.js';
import { eventually, followersOf, quick, temporaryFolder, Watch } from '../support.js';
import { collectWarnings } from '../warnings.js';
import { expectFailure } from '../expect-failure.js';

const options = { ...quick, stateMachine: new URL('../entries/mortal.js', import.meta.url) };
const died = { code: 'stateMachineFailed', message: /its state machine died: the audit log is down/u };

for (const placement of ['threads', 'processes'] as const) {
  for (const death of ['rejection', 'timer', 'exit'] as const) {
    test.serial(
      `${placement}: a state machine that dies (${death}) warns with its stack and fails calls`,
      async (t) => {
        const warnings = collectWarnings(t);
        await using cluster = await Cluster.start<Mortal>({
          ...options,
          placement,
          store: 'disk',
          restart: { maxRestarts: 1, withinMs: 60_000 },
        });
        expectFailure(cluster, 'exited');
        const expected = death === 'exit' ? { ...died, message: /exited with code 3/u } : died;
        const earlier = t.throwsAsync(cluster.waitForLeader({ afterTerm: 1_000 }), expected);
        await cluster.propose({ death }).catch(() => {});
        const error = await earlier;
        t.regex((error.cause as Error).stack ?? '', /AuditLog .*mortal\.[jt]s/u);
        await eventually(async () => (await cluster.status()).leader === null);
        await t.throwsAsync(cluster.propose({}), expected);
        await t.throwsAsync(cluster.read(null), expected);
        await t.throwsAsync(cluster.transferLeadership(), expected);
        await t.throwsAsync(cluster.changeMembers({ voters: ['n1'] }), expected);
        const exits = warnings.filter((text) => text.includes('exited unexpectedly'));
        t.regex(exits[0] ?? '', /its state machine died: .*\n +at [\w.]+AuditLog .*mortal\.[jt]s/u);
        t.true(exits.length <= 3, 'each node warns once of the same exit');
      },
    );
  }
}

test.serial(
  'with `restart: false`, calls fail at the first death and work again after `restart()`',
  async (t) => {
    collectWarnings(t);
    await using folder = await temporaryFolder();
    const cure = join(folder.path, 'cure');
    await using cluster = await Cluster.start<Mortal>({ ...options, nodes: 1, restart: false });
    const failed = cluster.waitFor('failed', { timeoutMs: 60_000 });
    await cluster.propose({ death: 'timer', cure });
    // No call is running when the timer throws.
    t.regex((await failed).stack ?? '', /flushAuditLog/u);
    await t.throwsAsync(cluster.read(null), died);
    writeFileSync(cure, '');
    await cluster.restart('n1');
    t.is(await cluster.read(null), 1);
    t.is((await cluster.status()).nodes[0]?.failure, null);
  },
);

test.serial('a crash loop below the restart limit fails calls, and ends with its cause', async (t) => {
  const warnings = collectWarnings(t);
  await using folder = await temporaryFolder();
  const cure = join(folder.path, 'cure');
  await using cluster = await Cluster.start<Mortal>({ ...options, nodes: 1, restart: { withinMs: 1 } });
  expectFailure(cluster, 'exited');
  const watch = new Watch(cluster);
  const proposal = cluster.propose({ death: 'exit', afterMs: 500, cure });
  await t.throwsAsync(proposal, { code: 'outcomeUnknown', message: /n1 has failed.*exited with code 3/u });
  await t.throwsAsync(cluster.read(null), { code: 'stateMachineFailed' });
  const restarts = watch.all('restarting').at(-1)?.restarts;
  while (watch.all('restarted', { restarts }).length === 0) await cluster.sleep(5);
  t.regex((await cluster.status()).nodes[0]?.failure?.message ?? '', /exited with code 3/u);
  t.is(warnings.filter((text) => text.includes('is in a crash loop')).length, 1);

  const stabilized = cluster.waitFor('stabilized');
  writeFileSync(cure, '');
  await stabilized;
  t.is(await cluster.read(null), 1);
  t.is((await cluster.status()).nodes[0]?.failure, null);
  t.deepEqual(watch.all('failed'), []);
});

test.serial(
  'a `restore` that throws on a follower warns with its stack, and the majority goes on',
  async (t) => {
    const warnings = collectWarnings(t);
    await using cluster = await Cluster.start<Mortal>({ ...options, snapshotAfter: 2 });
    const watch = new Watch(cluster);
    const leader = await cluster.settle();
    const [follower] = await followersOf(cluster, leader.id);
    await cluster.crash(follower);
    await cluster.propose({ death: 'restore' });
    while (watch.all('snapshotTaken', { node: leader.id }).length < 3) await cluster.propose({});
    const failed = cluster.waitFor('failed', { timeoutMs: 60_000 });
    await cluster.restart(follower);
    t.like(await failed, { node: follower, code: 'stateMachineFailed' });
    await cluster.propose({});
    t.regex(warnings[0] ?? '', /its state machine died: the audit log is down\n +at flushAuditLog/u);
    t.regex(warnings.at(-1) ?? '', /has failed and will not be restarted/u);
  },
);

test.serial('a majority that the script has crashed or hung causes no warning, and calls wait', async (t) => {
  const warnings = collectWarnings(t);
  await using cluster = await Cluster.start<Mortal>(options);
  const leader = await cluster.settle();
  const [follower] = await followersOf(cluster, leader.id);
  await cluster.hang(follower);
  await cluster.crash(leader.id);
  const read = cluster.read(null).catch(({ code }: ElectorateError) => code);
  await cluster.restart(leader.id);
  t.is(await read, 0);
  t.deepEqual(warnings, []);
});

test.serial('regression: a node that is removed in a crash loop no longer counts as failed', async (t) => {
  collectWarnings(t);
  await using folder = await temporaryFolder();
  const flag = join(folder.path, 'flag');
  const stateMachine = join(folder.path, 'flagged.mjs');
  writeFileSync(
    stateMachine,
    `import { existsSync } from 'node:fs';
    if (existsSync(${JSON.stringify(flag)})) setTimeout(() => process.exit(3), 1500);
    export default class { apply() {} snapshot() { return null; } restore() {} }`,
  );
  await using cluster = await Cluster.start({ ...quick, stateMachine, restart: { withinMs: 1 } });
  const [node] = await followersOf(cluster, (await cluster.settle()).id);
  writeFileSync(flag, '');
  const looping = cluster.waitFor('crashLooping', { node, timeoutMs: 60_000 });
  await cluster.restart(node);
  await looping;
  const stabilized = cluster.waitFor('stabilized');
  await cluster.removeNode(node);
  t.like(await stabilized, { node });
});

for (const placement of ['threads', 'processes'] as const) {
  test.serial(`regression: ${placement}: a read that kills the state machine is not retried`, async (t) => {
    collectWarnings(t);
    await using cluster = await Cluster.start<Mortal>({ ...options, placement, store: 'disk' });
    expectFailure(cluster, 'exited');
    const watch = new Watch(cluster);
    await cluster.settle();
    const restarted = cluster.waitFor('restarted');
    const fatal = cluster.read('fatal');
    const harmless = cluster.read(null).catch(String);
    const error = await t.throwsAsync(fatal, {
      code: 'queryFailed',
      message: /died.*the audit log is down/u,
    });
    t.regex((error.cause as Error).stack ?? '', /writeAuditLog .*mortal\.[jt]s/u);
    t.is(await harmless, 0);
    await restarted;
    t.is(watch.all('exited').length, 1);
  });
}

test.serial('regression: a failover right after a crash loop does not fail calls', async (t) => {
  collectWarnings(t);
  await using folder = await temporaryFolder();
  const cure = join(folder.path, 'cure');
  await using cluster = await Cluster.start<Mortal>({ ...options, restart: { withinMs: 1 } });
  expectFailure(cluster, 'exited');
  const watch = new Watch(cluster);
  await t.throwsAsync(cluster.propose({ death: 'exit', afterMs: 1_000, cure }), { code: 'outcomeUnknown' });
  writeFileSync(cure, '');
  await eventually(() => cluster.propose({}).then(Boolean, () => false));
  const leader = await cluster.settle();
  await eventually(async () => (await cluster.status()).nodes.every(({ lifecycle }) => lifecycle === 'up'));
  t.log(`${watch.all('stabilized').length} nodes had stabilized`);
  await cluster.crash(leader.id);
  await t.notThrowsAsync(cluster.propose({}));
});
