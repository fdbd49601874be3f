/** The statistics and the limits of files of pauses, and runs that last for hours. */
import test from 'ava';
import { drawGapMs } from '../../../../src/base/options/delay.js';
import { stress } from '../../../../src/lab/experiments/stress.js';
import { resolveCell } from '../../../../src/lab/run/options/cell.js';
import { runExperiment } from '../../../../src/lab/run/experiment.js';
import { createRandom } from '../../../../src/raft/random.js';
import { textOf } from '../../../report/sweep-cases.js';
import { pauseFile, rowsOf } from '../../pause-file/pause-files.js';

const engine = 'simulation';
const cluster = { nodes: 3, seed: 1 };
const count = 600;
const random = createRandom(1);

// The nodes of a fixed load take turns, whereas those of a file are independent. Only rare pauses make that alike.
for (const [pauses, target, lengthOf, periodOf] of [
  ['135/1000', '@current-leader', () => 135, () => 1000],
  ['~80/1000', '@current-leader', () => drawGapMs(80, random), () => 1000],
  ['135/~5000', '@all', () => 135, () => 135 + drawGapMs(4865, random)],
] as const)
  test(`a file that lists the pauses of hog:${pauses}${target} gives its rate within sampling error`, async (t) => {
    let durationMs = 0;
    const rows = Array.from({ length: count }, () => `${(durationMs += periodOf())}ms,${lengthOf()}ms`);
    const contentions = [pauses, pauseFile(t, rows.join('\n'))].map((each) => `hog:${each}${target}`);
    const { cells } = await stress({ engine, contentions, clients: 0, durationMs, cluster });
    const [, fixed = 0, replayed = 0] = cells.map(({ summary }) => summary.falseElections);
    t.log(`${fixed} and ${replayed} false elections`);
    t.true(fixed > 80 && Math.abs(fixed - replayed) < 3 * Math.sqrt(fixed + replayed));
  });

test('a file gives a benchmark the election latency of the load that it lists', async (t) => {
  const lengthsMs = Array.from({ length: 100 }, () => 100);
  const { cells } = await runExperiment(
    'bench',
    ['100/600', pauseFile(t, rowsOf(lengthsMs, 600))].map((pauses) => ({
      engine,
      contention: `hog:${pauses}@follower`,
      durationMs: 6000,
      cluster,
    })),
  );
  const [fixedMs = 0, replayedMs = 0] = cells.map(({ summary }) => summary.electedMs?.mean);
  t.true(fixedMs > 145 && Math.abs(replayedMs - fixedMs) < 5, `${fixedMs}, ${replayedMs}`);
});

test('hourly pauses of the leader cost one leader each, and the setup says that no client wrote', async (t) => {
  const result = await stress({
    engine,
    contentions: ['stop:6s/1h@current-leader'],
    durationMs: 3 * 3_600_000,
    cluster: { ...cluster, electionTimeoutMs: 2000 },
  });
  t.is(result.cells[1]?.summary.falseElections, 3);
  t.regex(textOf(result), /pauses once an hour, for 6 s.*no clients/su);
});

test('a day of disk stalls from a file runs with a slow client', async (t) => {
  const path = pauseFile(t, rowsOf([30_000, 30_000, 30_000], 28_800_000));
  const { cells } = await stress({
    engine,
    contentions: [`disk:${path}@current-leader`],
    clients: 1,
    clientIntervalMs: 5000,
    cluster: { ...cluster, electionTimeoutMs: 5000 },
  });
  t.like(cells[1]?.runs, [{ durationMs: 86_400_000, exerted: true }]);
  t.true(Number(cells[1]?.runs[0]?.clients?.latency?.maxMs) > 4000);
});

test('a file of over a million rows is refused', (t) => {
  const path = pauseFile(t, '1s,1ms\n'.repeat(1_000_001));
  const resolve = () => resolveCell({ engine, contention: `hog:${path}@all` });
  t.throws(resolve, { code: 'invalidOption', message: /over a million rows/u });
});
