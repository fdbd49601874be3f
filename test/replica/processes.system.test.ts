/** Replicas in processes of their own, over mutual TLS: one test for each feature. The `long` tier has the others. */
import test from 'ava';
import { testRequiring } from '../support/requirements.js';
import { growPastCopy, startWithCopy } from './joining/old-copy.js';
import { endlessLeases, Processes } from './processes.js';
import { inContainer, interrupt, startService } from './shutdown/signalled.js';

testRequiring('posix').serial(
  'after SIGKILL the next replica leads without a timeout, and so again after a restart',
  async (t) => {
    await using processes = await Processes.start({ ...endlessLeases, counts: true });
    await processes.untilAllWatch('local');
    const atStart = processes.leaderships.length;
    for (let kills = 0; kills < 2; kills += 1) {
      await processes.untilAllWatch('local');
      await processes.failOver();
    }
    t.is(processes.leaderships.length, atStart + 2);
    t.deepEqual(processes.overlaps, []);
    t.deepEqual(await processes.wrongWrites('a'), []);
  },
);

test.serial('a suspended leader is replaced, and its mandate is invalid when it resumes', async (t) => {
  await using processes = await Processes.start({ electionTimeoutMs: 1_000, counts: true });
  const { leader } = processes;
  const next = processes.until((id, [word]) => id !== leader && word === 'leads');
  const lost = processes.until((id, [word]) => id === leader && word === 'lost');
  processes.signal(leader, 'SIGSTOP');
  const [, , beganMs] = await next;
  // A suspended process blocks no peer: the others keep writing.
  await processes.until((id, [word]) => id !== leader && word === 'acknowledged');
  processes.signal(leader, 'SIGCONT');
  const [, , lostMs] = await lost;
  // The process was stalled until then, so it could not notice the loss earlier.
  t.true(Number(lostMs) > Number(beganMs));
  // The old leader now follows, and writes too.
  await processes.until((id, [word]) => id === leader && word === 'acknowledged');
});

test.serial(
  'a copy from before the group grew is excluded, whether its replica is still a member or was removed',
  async (t) => {
    await using processes = await Processes.create({ electionTimeoutMs: 500 });
    const copy = await growPastCopy(processes);
    t.regex(await startWithCopy(processes, copy), /^[bc]: .* is an old copy/u);
    await processes.changeMembers('b', ['b', 'c']);
    t.regex(await startWithCopy(processes, copy), /^[bc]: .* is an old copy/u);
    t.deepEqual(processes.overlaps, []);
  },
);

inContainer.serial('SIGTERM ends PID 1 while its replica is starting', async (t) => {
  await using service = await startService(t, 'early', 'container');
  t.is(await service.ends(), 143);
});

test.serial('a process with two replicas ends by the signal when the slower one has stopped', async (t) => {
  await using service = await startService(t, 'plain', 'host', ['a', 'b']);
  await service.prints('b works');
  await interrupt(service, 'SIGINT');
  await service.prints('outlives a');
  service.writeLine('b');
  t.is(await service.ends(), 'SIGINT');
  t.is(service.lines.at(-1), 'b is done');
});
