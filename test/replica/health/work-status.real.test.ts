/** A broken job shows in `status()`, an event, the metrics and `electorate status`, but makes no replica unhealthy. */
import { execFile, execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import test from 'ava';
import { eventually, Watch } from '../../cluster/support.js';
import { freePorts } from '../../runtime/network/support.js';
import { Group, settledMandate, steady } from '../group.js';

const cli = fileURLToPath(new URL('../../../src/cli/main.js', import.meta.url));

test.serial('regression: a job that has thrown is reported, and changes no probe or exit code', async (t) => {
  await using group = await Group.create(steady);
  const address = group.members['a'] ?? '';
  const monitorAt = `127.0.0.1:${(await freePorts(1))[0]}`;
  const replica = await group.start('a', { members: { a: address }, monitorAt });
  const watch = new Watch(replica);
  const reaches = async (state: string, isRunning: boolean): Promise<void> => {
    await eventually(async () => {
      const work = watch.all('workChanged').at(-1)?.work;
      return work?.state === state && work.isRunning === isRunning;
    });
    t.like((await replica.status()).work, { state, isRunning });
    const metrics = await (await fetch(`http://${monitorAt}/metrics`)).text();
    t.true(metrics.includes(`work_state{state="${state}"} 1\n`));
    t.true(metrics.includes(`work_running ${Number(isRunning)}\n`));
  };
  t.is((await replica.status()).work.state, 'none');
  for await (const _ of replica.leadership()) break;
  await reaches('ended', false);
  const job = new EventTarget();
  void replica.lead(({ signal }) => once(job, 'done', { signal }));
  await reaches('running', true);
  await t.throwsAsync(replica.lead(() => Promise.reject(new Error('database\ndown'))));
  await reaches('failed', true);
  job.dispatchEvent(new Event('done'));
  await reaches('failed', false);

  const { stdout } = await promisify(execFile)(process.execPath, [cli, 'status', address]);
  t.regex(stdout, /No replica runs the job.*failed.*unwilling to lead.*once, with: database down/su);
  for (const probe of ['health', 'ready']) t.true((await fetch(`http://${monitorAt}/${probe}`)).ok);
  void replica.lead(() => {});
  await reaches('returned', false);
});

test.serial('a job whose event loop is blocked does not count as running', async (t) => {
  await using group = await Group.create();
  const monitorAt = `127.0.0.1:${(await freePorts(1))[0]}`;
  const replica = await group.start('a', {
    members: { a: group.members['a'] ?? '' },
    monitorAt,
    hostPatienceMs: 1_000,
  });
  const watch = new Watch(replica);
  void replica.lead(({ signal }) => once(signal, 'abort'));
  await eventually(async () => watch.all('workChanged').some(({ work }) => work.isRunning));
  const poll = `while (!/work_running 0.*"blocked"} 1/s.test(await (await fetch('http://${monitorAt}/metrics')).text()));`;
  t.notThrows(() => execFileSync(process.execPath, ['--input-type=module', '-e', poll], { timeout: 60_000 }));
});

test.serial('regression: an ignored error shows after a transfer, and even after the stop', async (t) => {
  await using group = await Group.create({ ...steady, windUpMs: 100 });
  const { replica, mandate } = await settledMandate(await group.startAll());
  const watch = new Watch(replica);
  const job = new EventTarget();
  const moments = new Set(['transferred', 'stopped']);
  const led = [...moments].map((moment) =>
    replica.lead(async () => {
      // After a long stall the replica may lead again, and a second run would wait for an event that has passed.
      if (!moments.delete(moment)) return;
      await once(job, moment);
      throw Object.assign(new Error(moment), { code: 'ECONNABORTED' });
    }),
  );
  await eventually(async () => (await replica.status()).work.isRunning);
  await replica.transferLeadership();
  job.dispatchEvent(new Event('transferred'));
  await eventually(async () => watch.all('workChanged').some(({ work }) => work.ignored?.count === 1));
  const { stdout } = await promisify(execFile)(process.execPath, [cli, 'status', group.members['a'] ?? '']);
  t.regex(stdout, /has ignored 1 of.*ECONNABORTED:\s+transferred/su);
  await replica.stop();
  job.dispatchEvent(new Event('stopped'));
  await Promise.all(led);
  t.like(watch.all('workErrorIgnored'), [
    { node: replica.id, term: mandate.term, reason: 'Error: ECONNABORTED: transferred' },
    { reason: 'Error: ECONNABORTED: stopped' },
  ]);
});
