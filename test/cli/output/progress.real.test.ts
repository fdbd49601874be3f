import { mock } from 'node:test';
import test from 'ava';
import { showProgress } from '../../../src/cli/output/terminal.js';

test.serial(
  'regression: without a terminal, a run without updates prints a line in every 30 s until it ends',
  (t) => {
    const lines: string[] = [];
    mock.timers.enable({ apis: ['setInterval'] });
    t.teardown(() => mock.timers.reset());
    const progress = showProgress({
      write: (line: string) => lines.push(line),
    } as unknown as NodeJS.WriteStream);
    progress.update(0.03, () => 'under none');
    for (let round = 0; round < 3; round += 1) {
      mock.timers.tick(30_000);
      t.regex(lines.splice(0).join(''), /^3 % after \d+ s: under none\n/u);
    }
    progress.stop();
    mock.timers.tick(60_000);
    t.deepEqual(lines, []);
  },
);

test.serial('regression: progress stops at 100 % while a run outlasts its time', (t) => {
  const lines: string[] = [];
  const now = mock.method(performance, 'now', () => 0);
  const progress = showProgress({
    write: (line: string) => lines.push(line),
  } as unknown as NodeJS.WriteStream);
  now.mock.mockImplementation(() => 12_000);
  for (const share of [1.2, 5.3]) progress.update(share, () => 'finishing');
  progress.stop();
  now.mock.restore();
  t.regex(lines.join(''), /^100 %, .*finishing\n$/u);
});

for (const isTTY of [false, true])
  test.serial(
    `regression: the time left leaves out a suspension, ${isTTY ? 'with' : 'without'} a terminal`,
    (t) => {
      const lines: string[] = [];
      const now = mock.method(performance, 'now', () => 0);
      const stream = { isTTY, write: (line: string) => lines.push(line) } as unknown as NodeJS.WriteStream;
      mock.timers.enable({ apis: ['setInterval'] });
      t.teardown(() => mock.reset());
      const progress = showProgress(stream, () => 600_000);
      now.mock.mockImplementation(() => 610_000);
      progress.update(0.25, () => 'measuring');
      mock.timers.tick(200);
      progress.stop();
      t.regex(lines.join(''), /, 30 s left/u);
    },
  );

test.serial('regression: without a terminal, a run of a few seconds prints no progress', (t) => {
  const lines: string[] = [];
  const now = mock.method(performance, 'now', () => 0);
  t.teardown(() => mock.reset());
  const progress = showProgress({
    write: (line: string) => lines.push(line),
  } as unknown as NodeJS.WriteStream);
  for (let second = 1; second <= 9; second += 1) {
    now.mock.mockImplementation(() => 1000 * second);
    progress.update(second / 9, () => 'measuring');
  }
  progress.stop();
  t.deepEqual(lines, []);
});
