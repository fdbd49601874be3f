/** A starting replica waits for the ports and the folder that its predecessor still holds. */
import { once } from 'node:events';
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { ReplicaProcess } from '../../../bench/support/replica-process.js';
import type { ReplicaOptions } from '../../../src/replica/options.js';
import { Replica } from '../../../src/replica/replica.js';
import { freePorts } from '../../runtime/network/support.js';
import { testRequiring } from '../../support/requirements.js';
import { Group } from '../group.js';

const patient = { predecessorTimeoutMs: 120_000, windUpMs: 0 };

/** Resolves with the warning that a replica emits once it has waited longer than a normal deployment takes. */
async function nextWarning(): Promise<string> {
  const [warning] = await once(process, 'warning', { signal: AbortSignal.timeout(60_000) });
  return (warning as Error).message;
}

async function freeAddress(): Promise<string> {
  return `127.0.0.1:${(await freePorts(1))[0]}`;
}

/** The options of a group whose only member is `a`. */
function alone(group: Group): Partial<ReplicaOptions> {
  return { members: { a: group.members['a'] ?? '' } };
}

/** Runs `a` in another process, which prints `waits`, `started` or the code of its error. */
function startElsewhere(group: Group, more: Partial<ReplicaOptions>, prelude = ''): ReplicaProcess {
  const options = { id: 'a', group: 'g', dataDir: join(group.path, 'a'), ...alone(group), ...more };
  const script = `
    import { Replica } from ${JSON.stringify(import.meta.resolve('../../../src/index.js'))};
    process.on('warning', () => console.log('waits'));
    ${prelude}
    const replica = await Replica.start(${JSON.stringify(options)}).catch(({ code }) => console.log(code));
    await replica?.lead(() => console.log('started'));`;
  return new ReplicaProcess([process.execPath, '--no-warnings', '--input-type=module', '--eval', script]);
}

/** Starts and stops `a` repeatedly in another process, which prints each incarnation. */
function takeTurns(group: Group, more: Partial<ReplicaOptions>, turns: number): ReplicaProcess {
  const options = { id: 'a', group: 'g', dataDir: join(group.path, 'a'), ...alone(group), ...more };
  const script = `
    import { Replica } from ${JSON.stringify(import.meta.resolve('../../../src/index.js'))};
    for (let turn = 0; turn < ${turns}; turn++) {
      await using replica = await Replica.start(${JSON.stringify(options)});
      console.log(String((await replica.status()).node.incarnation));
    }`;
  return new ReplicaProcess([process.execPath, '--no-warnings', '--input-type=module', '--eval', script]);
}

/** Lists every file with its inode, which a replacement or a rotation changes. */
function filesIn(folder: string): string[] {
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' });
  return names.map((name) => `${name} ${statSync(join(folder, name)).ino}`).toSorted();
}

for (const held of ['peer port', 'monitor port', 'store'] as const) {
  test.serial(`a replica waits for a ${held} in another process, and leaves its files alone`, async (t) => {
    await using group = await Group.create();
    const monitor = held === 'monitor port' ? { monitorAt: await freeAddress() } : {};
    const listen = held === 'peer port' ? {} : { listen: await freeAddress() };
    await using old = startElsewhere(group, monitor);
    await old.prints('started');
    const before = filesIn(group.path);

    const warning = nextWarning();
    const starting = group.start('a', { ...alone(group), ...patient, ...monitor, ...listen });
    const name = held === 'store' ? 'the store' : `the address ${monitor.monitorAt ?? group.members['a']}`;
    t.true((await warning).startsWith(`Replica a waits for ${name}`));
    t.deepEqual(filesIn(group.path), before);

    old.signal('SIGKILL');
    const replica = await starting;
    await replica.waitForLeader();
    t.is((await replica.status()).node?.incarnation, 2);
  });
}

for (const shared of ['ports and store', 'store'] as const) {
  test.serial(
    `processes that all wait for the same ${shared} take turns, each as a new incarnation`,
    async (t) => {
      await using group = await Group.create();
      const old = await group.start('a', alone(group));
      await old.propose({ set: 'x', to: 1 });
      const [monitorPort, ...ports] = await freePorts(5);
      const turns = 3;
      await using contenders = new AsyncDisposableStack();
      const processes = ports.map((port) => {
        const where =
          shared === 'store' ? { listen: `127.0.0.1:${port}` } : { monitorAt: `127.0.0.1:${monitorPort}` };
        const options = { ...patient, ...where };
        return contenders.use(takeTurns(group, options, turns));
      });
      await old.stop();
      t.deepEqual(await Promise.all(processes.map((each) => each.ends())), [0, 0, 0, 0]);
      const incarnations = processes.flatMap(({ lines }) => lines.map(Number));
      t.is(new Set(incarnations).size, ports.length * turns);
    },
  );
}

test.serial('waiting for a stopping replica of the same process does not release its lock', async (t) => {
  await using group = await Group.create();
  const old = await group.start('a', { ...alone(group), windUpMs: 120_000 });
  await old.propose({ set: 'x', to: 1 });
  const [began, job] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  void old.lead(() => (began.resolve(), job.promise));
  await began.promise;
  const stopped = old.stop();
  const warning = nextWarning();
  const starting = group.start('a', { ...alone(group), ...patient, listen: await freeAddress() });
  await warning;
  await using third = startElsewhere(group, { listen: group.members['b'] ?? '', predecessorTimeoutMs: 0 });
  await third.prints('storeLocked');
  job.resolve();
  await stopped;
  t.deepEqual(await (await starting).read({ get: 'x' } as never), { x: 1 } as never);
});

test.serial('the wait is bounded, and ends with the error of the port or the store', async (t) => {
  await using group = await Group.create();
  await using old = startElsewhere(group, {});
  await old.prints('started');
  const before = filesIn(group.path);
  const brief = { ...alone(group), predecessorTimeoutMs: 200 };
  const message = /still in use after `predecessorTimeoutMs` \(200 ms\)/u;
  await t.throwsAsync(group.start('a', brief), { code: 'startFailed', message });
  await t.throwsAsync(group.start('a', { ...brief, listen: await freeAddress() }), {
    code: 'storeLocked',
    message,
  });
  t.deepEqual(filesIn(group.path), before);
});

test.serial('an abort signal ends the wait', async (t) => {
  await using group = await Group.create();
  await using old = startElsewhere(group, {});
  await old.prints('started');
  const members = { a: group.members['a'] ?? '' };
  const options = { id: 'a', group: 'g', members, dataDir: join(group.path, 'a') };
  const cancel = new AbortController();
  const warning = nextWarning();
  const starting = Replica.start({ ...options, ...patient }, { signal: cancel.signal });
  await warning;
  const reason = new Error('no longer needed');
  cancel.abort(reason);
  await t.throwsAsync(starting, { is: reason });
});

for (const [service, prelude, end] of [
  ['without a handler', '', 'SIGTERM'],
  ['with its own handler', "process.on('SIGTERM', () => {});", 0],
  ['whose handler exits', "process.on('SIGTERM', () => process.exit(7));", 7],
] as const) {
  testRequiring('posix').serial(`SIGTERM ends the wait of a service ${service}`, async (t) => {
    await using group = await Group.create();
    await (await group.start('a', alone(group))).waitForLeader();
    await using next = startElsewhere(group, patient, prelude);
    await next.prints('waits');
    next.signal('SIGTERM');
    t.is(await next.ends(), end);
    t.deepEqual(next.lines, ['waits']);
  });
}
