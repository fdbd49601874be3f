import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import test from 'ava';
import type { Pressure } from '../../../src/lab/contention/pressure.js';
import type { Blame } from '../../../src/lab/result/format/election.js';
import type { RunSeries } from '../../../src/lab/result/format/run.js';

const program = fileURLToPath(new URL('../../child-programs/hours-of-samples.js', import.meta.url));

test('regression: two hours of a contention run are recorded and analysed in a heap of 64 MB', async (t) => {
  const { stdout } = await promisify(execFile)(process.execPath, [
    '--expose-gc',
    '--max-old-space-size=64',
    program,
    '2',
  ]);
  const { keptMb, writesMs, blames, series } = JSON.parse(stdout) as Pick<Pressure, 'writesMs'> & {
    keptMb: number;
    blames: Blame[];
    series: RunSeries;
  };
  t.true(keptMb < 45, `${keptMb} MB`);
  t.deepEqual(
    [writesMs.count, writesMs.p50.toFixed(2), writesMs.max.toFixed(2)],
    [2_160_000, '0.50', '1.00'],
  );
  t.is(blames.filter(({ cause, thread }) => cause === 'runQueue' && thread === 'n1').length, 120);
  t.true(series.load.cpuWait.every((percent) => percent === 2 || percent === 3));
  t.deepEqual(new Set(series.gapMs), new Set([51]));
});
