/** Exit sockets between real processes on one machine: a death is noticed at once, and nothing else is. */
import { fileURLToPath } from 'node:url';
import { eventually } from '../../cluster/support.js';
import { testRequiring } from '../../support/requirements.js';
import { endlessLeases, Processes } from '../processes.js';

const withProcesses = testRequiring('posix').serial;

withProcesses('SIGSTOP ends no exit socket, so the leader is replaced by timeout', async (t) => {
  await using processes = await Processes.start({ electionTimeoutMs: 500 });
  await processes.untilAllWatch('local');
  const { leader, followers } = processes;
  const next = processes.until((id, [word]) => id !== leader && word === 'leads');
  processes.signal(leader, 'SIGSTOP');
  await next;
  for (const id of followers) t.is((await processes.status(id)).exitSockets[leader], 'local');
  t.deepEqual(processes.noticed, []);
});

withProcesses(
  'a supervisor thread that dies is no exit until the service has aborted its signal',
  async (t) => {
    await using processes = await Processes.start(endlessLeases);
    await processes.untilAllWatch('local');
    const { leader } = processes;
    const next = processes.until((_, [word]) => word === 'leads');
    const lost = processes.until((_, [word]) => word === 'lost');
    // The blocked service keeps its signal, long after the supervisor's connections have closed.
    processes.tell(leader, 'lose-supervisor 1000');
    await Promise.all([next, lost]);
    t.not(processes.leader, leader);
    t.deepEqual(processes.overlaps, []);
  },
);

withProcesses('a replica in a worker thread is noticed when that thread is terminated', async (t) => {
  const program = fileURLToPath(new URL('../../child-programs/replica-in-worker.js', import.meta.url));
  await using processes = await Processes.start({ ...endlessLeases, program });
  await processes.untilAllWatch('local');
  const { leader } = processes;
  const next = processes.until((id, [word]) => id !== leader && word === 'leads');
  processes.tell(leader, 'terminate');
  await next;
  t.true(processes.isUp(leader));
});

withProcesses(
  'a leader without free file descriptors causes no exit notice, and is watched later',
  async (t) => {
    const command = ['sh', '-c', 'ulimit -n 256 && exec "$@"', 'sh'];
    const places = Object.entries(await Processes.onThisMachine()).map(([id, place]) => [
      id,
      { ...place, command },
    ]);
    await using processes = await Processes.start(endlessLeases, Object.fromEntries(places));
    await processes.untilAllWatch('local');
    const { leader, followers } = processes;
    const atStart = processes.leaderships.length;
    const [restarted = '', other = ''] = followers;
    const exhausted = processes.until((_, [word]) => word === 'exhausted');
    processes.tell(leader, 'exhaust');
    await exhausted;
    // The leader now accepts and closes the connections of the restarted replica.
    await processes.kill(restarted);
    await processes.start(restarted);
    await eventually(async () => other in (await processes.status(restarted)).exitSockets);
    processes.tell(leader, 'release');
    await processes.untilAllWatch('local');
    t.deepEqual(processes.noticed, []);
    t.is(processes.leaderships.length, atStart);
  },
);

withProcesses('with the rule exitNotice off, a replica neither watches nor is watched', async (t) => {
  await using processes = await Processes.create({ electionTimeoutMs: 500, counts: true });
  await Promise.all(processes.ids.map((id) => processes.start(id, { rules: { exitNotice: id !== 'c' } })));
  for (const id of processes.ids) await processes.writes(id);
  await processes.untilWatched('a', { b: 'local' });
  t.deepEqual((await processes.status('c')).exitSockets, {});
});
