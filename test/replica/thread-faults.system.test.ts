/** A replica whose node takes its thread with it. */
import { Processes, endlessLeases } from './processes.js';
import { freePorts } from '../runtime/network/support.js';
import { testRequiring } from '../support/requirements.js';

const test = testRequiring('posix').serial;

/** Starts three monitored replicas that watch each other's exit sockets. */
async function start(options: Parameters<typeof Processes.create>[0]) {
  const processes = await Processes.create({ shutdownMs: 0, ...options });
  const ports = await freePorts(3);
  const monitorOf = (id: string): string => `127.0.0.1:${ports[processes.ids.indexOf(id)]}`;
  await Promise.all(processes.ids.map((id) => processes.start(id, { monitorAt: monitorOf(id) })));
  await processes.leading();
  await processes.untilAllWatch('local');
  const isHealthy = (id: string, limitMs: number): Promise<boolean> =>
    fetch(`http://${monitorOf(id)}/health`, { signal: AbortSignal.timeout(limitMs) }).then(
      ({ ok }) => ok,
      () => false,
    );
  return { processes, isHealthy };
}

test("when the leader's thread hangs, its signal aborts before the next job starts, and /health fails", async (t) => {
  const started = await start({ electionTimeoutMs: 2_000 });
  await using processes = started.processes;
  const { id: leader } = await processes.leading();
  t.true(await started.isHealthy(leader, 60_000));
  const lost = processes.until((id, [word]) => id === leader && word === 'lost');
  const next = processes.until((id, [word]) => id !== leader && word === 'leads');
  processes.tell(leader, 'thread hang');
  t.is((await lost)[3], 'unconfirmed');
  await next;
  t.deepEqual(processes.overlaps, []);
  t.false(await started.isHealthy(leader, 1_000));
  t.is(await processes.end(leader), 0, 'stop() ends the thread');
});

test("when the leader's thread exhausts its heap, its signal aborts before its exit sockets close, and lead rejects", async (t) => {
  // Only the exit sockets can replace the leader.
  const started = await start(endlessLeases);
  await using processes = started.processes;
  const { id: leader } = await processes.leading();
  const failed = processes.until((id, [word]) => id === leader && word === 'failed');
  const next = processes.until((id, [word]) => id !== leader && word === 'leads');
  processes.tell(leader, 'thread heap');
  t.regex((await failed).join(' '), /The supervisor thread exited: .*memory limit.*--max-old-space-size/u);
  await next;
  t.deepEqual(processes.overlaps, []);
  t.false(await started.isHealthy(leader, 1_000));
});
