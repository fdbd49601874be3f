/**
 * The core simulator must lose the same share of its leaders, and give the same write p99, as a scripted cluster in
 * virtual time, which has the real actors, supervisor, client and schedule. An exact period with a long rest has no row,
 * because only the core simulator keeps that from locking onto the heartbeats.
 */
import test from 'ava';
import { Cluster, type Design } from '../../../../src/index.js';
import { Commands } from '../../../../src/lab/client/commands.js';
import { WriteSchedule } from '../../../../src/lab/client/write-schedule.js';
import { startContention } from '../../../../src/lab/contention/start-contention.js';
import { generatorsOf } from '../../../../src/lab/contention/generators.js';
import { stress } from '../../../../src/lab/experiments/stress.js';
import { loadPeriodOf } from '../../../../src/lab/faults/fault-moments.js';

const periods = 60;
const seed = 1;

/** The design, the load at a timeout of 500 ms, the interval of one client or 0, and the share that is lost. */
const rows: readonly (readonly [Design, string, number, 'none' | 'some' | 'all'])[] = [
  ['standard', 'hog:450/~1500@current-leader', 0, 'some'],
  ['standard', 'hog:450/~1500@current-leader', 20, 'none'],
  ['standard', 'hog:480/~2400@all', 0, 'some'],
  ['standard', 'hog:440/470@current-leader', 0, 'none'],
  ['standard', 'hog:450/500@current-leader', 50, 'none'],
  ['standard', 'hog:475/500@current-leader', 10, 'none'],
  ['standard', 'hog:440/560@current-leader', 0, 'none'],
  ['standard', 'hog:470/650@current-leader', 0, 'some'],
  ['standard', 'hog:600/900@current-leader', 200, 'all'],
  ['standard', 'disk:900/2000@current-leader', 500, 'none'],
  ['etcd', 'hog:560/~1500@current-leader', 0, 'some'],
  ['etcd', 'hog:80/100@current-leader', 0, 'none'],
  ['etcd', 'disk:1000/2000@current-leader', 1000, 'some'],
  ['hashicorp', 'hog:240/~1500@current-leader', 0, 'some'],
  ['vanilla', 'hog:560/~1500@current-leader', 200, 'some'],
];

for (const [design, contention, intervalMs, share] of rows)
  test.serial(
    `both simulators lose ${share} of the leaders of ${design} to ${contention}, ${intervalMs === 0 ? 'without clients' : `with a write every ${intervalMs} ms`}`,
    async (t) => {
      const cluster = { design, nodes: 3, electionTimeoutMs: 500, seed };
      const durationMs = periods * loadPeriodOf({ contention });
      const { cells } = await stress({
        engine: 'simulation',
        contentions: [contention],
        durationMs,
        cluster,
        ...(intervalMs === 0 ? { clients: 0 } : { clients: 1, clientIntervalMs: intervalMs }),
      });
      const core = Number(cells[1]?.summary.falseElections);
      const { lost: scripted, p99Ms } = await runScript(cluster, contention, durationMs, intervalMs);
      const about = `${core} in the core simulator, ${scripted} in the script`;
      t.log(about);
      if (intervalMs > 0) {
        const coreP99Ms = Number(cells[1]?.runs[0]?.clients?.latency?.p99Ms);
        t.log(`write p99: ${coreP99Ms} ms in the core simulator, ${p99Ms} ms in the script`);
        t.true(Math.abs(coreP99Ms - p99Ms) <= 0.2 * p99Ms);
      }
      if (share !== 'some')
        return void t.deepEqual([core, scripted], share === 'all' ? [periods, periods] : [0, 0]);
      const mean = Math.min(0.9, (core + scripted) / 2 / periods);
      t.true(core > 0 && scripted > 0, about);
      t.true(Math.abs(core - scripted) <= 2.5 * Math.sqrt(2 * periods * mean * (1 - mean)), about);
    },
  );

async function runScript(
  options: Parameters<typeof Cluster.start>[0],
  contention: string,
  durationMs: number,
  intervalMs: number,
): Promise<{ lost: number; p99Ms: number }> {
  await using cluster = await Cluster.start({
    ...options,
    engine: 'simulation',
    rules: { exitNotice: false },
  });
  const { id: leader } = await cluster.settle();
  let lost = 0;
  cluster.subscribe(({ type }) => void (lost += Number(type === 'elected')));
  const load = await startContention(generatorsOf(contention), cluster, {
    commands: new Commands(),
    leader,
    seed,
  });
  const schedule = new WriteSchedule(0, intervalMs, seed);
  const writes: Promise<number>[] = [];
  let nowMs = 0;
  const writesUntilMs = intervalMs > 0 ? durationMs : 0;
  for (let next = 0; schedule.dueMs(next) < writesUntilMs; next += 1) {
    await cluster.sleep(schedule.dueMs(next) - nowMs);
    nowMs = schedule.dueMs(next);
    const dueMs = cluster.now();
    writes.push(cluster.propose(null).then(() => cluster.now() - dueMs));
  }
  await cluster.sleep(durationMs - nowMs);
  await load.end();
  const latenciesMs = (await Promise.all(writes)).toSorted((a, b) => a - b);
  await cluster.sleep(1500);
  return { lost, p99Ms: Number(latenciesMs[Math.ceil(0.99 * latenciesMs.length) - 1]) };
}
