/** SIGTERM and SIGINT stop the replicas of a process, and then the process. */
import test from 'ava';
import { inContainer, interrupt, startService } from './signalled.js';

for (const [signal, code] of [
  ['SIGTERM', 143],
  ['SIGINT', 130],
] as const)
  inContainer.serial(
    `${signal} ends PID 1 of a container after its lead callback has finished`,
    async (t) => {
      await using service = await startService(t, 'plain', 'container');
      await interrupt(service, signal);
      t.is(await service.ends(), code);
    },
  );

test.serial('a second Ctrl-C does not wait for the lead callback', async (t) => {
  await using service = await startService(t, 'plain');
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
    await using service = await startService(t, 'repeats');
    await interrupt(service, 'SIGTERM');
    t.is(await service.ends(), 'SIGTERM');
  },
);

for (const kind of ['on', 'once'])
  test.serial(`a service that handles the signal with \`${kind}\` ends its process itself`, async (t) => {
    await using service = await startService(t, kind);
    await interrupt(service, 'SIGTERM');
    await service.prints('outlives a');
    service.writeLine('exit');
    t.is(await service.ends(), 7);
  });

test.serial('a process that has loaded signal-exit ends, and cleans up', async (t) => {
  await using service = await startService(t, 'signal-exit');
  await interrupt(service, 'SIGINT');
  t.is(await service.ends(), 130);
  t.is(service.lines.at(-1), 'cleans up');
});

test.serial('a signal during the start stops the replica of a service that handles it itself', async (t) => {
  await using service = await startService(t, 'early, handled');
  await service.prints('outlives a');
  t.deepEqual(service.lines, ['outlives a']);
});
