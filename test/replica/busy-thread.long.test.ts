/**
 * A leader's node shares its thread with the sockets. These loads fill that thread with TLS and parsing, and must not
 * keep it from renewing its lease.
 */
import ava from 'ava';
import { eventually } from '../cluster/support.js';
import { Processes } from './processes.js';

const test = ava.serial;
/** The default of a replica. `Processes` would choose a shorter one. */
const options = { electionTimeoutMs: 500, shutdownMs: 0 };

async function settledLeadership(processes: Processes) {
  await processes.untilAllWatch('local');
  return await processes.leading();
}

test('the leader and its job stay while a follower catches up on 100 MB over TLS', async (t) => {
  t.timeout(300_000);
  await using processes = await Processes.start(options);
  const { id: writer } = await settledLeadership(processes);
  const [behind = ''] = processes.followers;
  await processes.kill(behind);
  // Each length is another key of the state.
  for (let bytes = 950_000; bytes < 950_106; bytes += 1) {
    processes.tell(writer, `long ${bytes}`);
    await processes.until((_, [word]) => word === 'committed');
  }
  const leadership = await processes.leading();
  const commitIndex = (await processes.status(leadership.id)).node?.commitIndex ?? Infinity;
  await processes.start(behind);
  await eventually(async () => ((await processes.status(behind)).node?.appliedIndex ?? 0) >= commitIndex);
  t.is(processes.leaderships.at(-1), leadership);
  t.is(leadership.untilMs, Infinity);
});

for (const source of ['the leader', 'its followers'])
  test(`the leader and its job stay beside a flood of proposals from ${source}`, async (t) => {
    t.timeout(300_000);
    await using processes = await Processes.start(options);
    const leadership = await settledLeadership(processes);
    const floods = (source === 'the leader' ? [leadership.id] : processes.followers).map((id) => {
      processes.tell(id, 'flood 10000');
      return processes.until((who, [word]) => who === id && word === 'flooded');
    });
    const committed = (await Promise.all(floods)).map(([, count]) => Number(count));
    t.log(`${committed.join(' and ')} writes`);
    t.true(committed.every((count) => count > 0));
    t.is(processes.leaderships.at(-1), leadership);
    t.is(leadership.untilMs, Infinity);
  });
