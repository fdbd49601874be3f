/** SIGTERM and SIGINT stop the replicas of a process, and then the process. */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import test, { type ExecutionContext } from 'ava';
import { ReplicaProcess } from '../../bench/support/replica-process.js';
import { temporaryFolder } from '../cluster/support.js';
import { freePorts } from '../network/support.js';
import { asProcessOne, ProcessOne } from './process-one.js';
import { testRequiring } from '../support/requirements.js';

const script = fileURLToPath(new URL('../child-programs/signalled.js', import.meta.url));

async function start(
  t: ExecutionContext,
  kind: string,
  where: 'host' | 'container' = 'host',
  ids = ['a'],
): Promise<ReplicaProcess> {
  const folder = await temporaryFolder();
  t.teardown(async () => await folder[Symbol.asyncDispose]());
  const ports = await freePorts(ids.length);
  const options = ids.map((id, at) => {
    const members = { [id]: `127.0.0.1:${ports[at]}` };
    return JSON.stringify({ id, group: 'g', members, dataDir: join(folder.path, id), windUpMs: 600_000 });
  });
  const command = [process.execPath, script, kind, ...options];
  return where === 'host' ? new ReplicaProcess(command) : new ProcessOne([...asProcessOne, ...command]);
}

/** Sends the signal, and resolves when the lead callback of replica a has shut down gracefully. */
async function interrupt(service: ReplicaProcess, signal: NodeJS.Signals): Promise<void> {
  await service.prints('a works');
  service.signal(signal);
  await service.prints('a shuts down');
  service.writeLine('a');
  await service.prints('a is done');
}

const isPresent = spawnSync('unshare', [...asProcessOne.slice(1), 'true']).status === 0;
const inContainer = testRequiring('root', '/proc', { trait: 'PID namespaces', isPresent });

for (const [signal, code] of [
  ['SIGTERM', 143],
  ['SIGINT', 130],
] as const)
  inContainer.serial(
    `${signal} ends PID 1 of a container after its lead callback has finished`,
    async (t) => {
      await using service = await start(t, 'plain', 'container');
      await interrupt(service, signal);
      t.is(await service.ends(), code);
    },
  );

inContainer.serial('SIGTERM ends PID 1 while its replica is starting', async (t) => {
  await using service = await start(t, 'early', 'container');
  t.is(await service.ends(), 143);
});

test.serial('a process with two replicas ends by the signal when the slower one has stopped', async (t) => {
  await using service = await start(t, 'plain', 'host', ['a', 'b']);
  await service.prints('b works');
  await interrupt(service, 'SIGINT');
  await service.prints('outlives a');
  service.writeLine('b');
  t.is(await service.ends(), 'SIGINT');
  t.is(service.lines.at(-1), 'b is done');
});

test.serial('a second Ctrl-C does not wait for the lead callback', async (t) => {
  await using service = await start(t, 'plain');
  await service.prints('a works');
  const pressing = setInterval(() => service.signal('SIGINT'), 100);
  t.teardown(() => clearInterval(pressing));
  // A further signal may hit the process while it exits.
  t.regex(`${await service.ends()}`, /^(130|SIGINT)$/u);
  t.deepEqual(service.lines, ['a works', 'a shuts down']);
});

test.serial(
  'a signal that npm forwards immediately counts once, so the lead callback is awaited',
  async (t) => {
    await using service = await start(t, 'repeats');
    await interrupt(service, 'SIGTERM');
    t.is(await service.ends(), 'SIGTERM');
  },
);

for (const kind of ['on', 'once'])
  test.serial(`a service that handles the signal with \`${kind}\` ends its process itself`, async (t) => {
    await using service = await start(t, kind);
    await interrupt(service, 'SIGTERM');
    await service.prints('outlives a');
    service.writeLine('exit');
    t.is(await service.ends(), 7);
  });

test.serial('a process that has loaded signal-exit ends, and cleans up', async (t) => {
  await using service = await start(t, 'signal-exit');
  await interrupt(service, 'SIGINT');
  t.is(await service.ends(), 130);
  t.is(service.lines.at(-1), 'cleans up');
});

test.serial('a signal during the start stops the replica of a service that handles it itself', async (t) => {
  await using service = await start(t, 'early, handled');
  await service.prints('outlives a');
  t.deepEqual(service.lines, ['outlives a']);
});
