/**
 * Measures the wall time of `electorate bench` on threads, with the defaults and with a 12 ms timeout, and the
 * election latency that it reports. Each time includes start-up, the result file and the report.
 *
 * `node dist/bench/threads-command.js [FOLDER]` runs FOLDER, a built checkout, in turns with this build.
 */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isFaultInduced } from '../src/lab/result/election.js';
import type { Result } from '../src/lab/result/result.js';
import { median, summarize } from '../src/lab/result/statistics.js';
import { checkTarget, figure, inTurns, otherBuild, ownBuild, printHeader, size } from './support/harness.js';

interface Turn {
  readonly seconds: number;
  readonly latenciesMs: readonly number[];
}

const builds = [ownBuild, ...otherBuild()];
const rounds = size(3, 1);
printHeader(`Wall time of electorate bench: medians of ${rounds} rounds, latency of all their elections`);

for (const { flags, limit } of [
  { flags: `--elections ${size(60, 2)}`, limit: 100 },
  { flags: `--elections ${size(100, 2)} --election-timeout 12`, limit: 50 },
]) {
  console.log(`bench ${flags}`);
  const sides = inTurns(rounds, builds, (build) => run(build, flags));
  const [own = NaN, other] = sides.map((turns, at) => {
    const seconds = median(turns.map((turn) => turn.seconds));
    const { count, p50, p90, p99 } = summarize(turns.flatMap((turn) => turn.latenciesMs));
    console.log(
      `  ${at === 0 ? 'this' : 'other'} build: ${figure(seconds)} s, ${figure(count / rounds / seconds)} elections/s; ` +
        `p50 ${figure(p50)}, p90 ${figure(p90)}, p99 ${figure(p99)} ms`,
    );
    return seconds;
  });
  if (other !== undefined)
    checkTarget(
      'wall time relative to the other build, if that is 0.3.0',
      (100 * own) / other,
      '≤',
      limit,
      '%',
    );
}

function run(build: string, flags: string): Turn {
  const folder = mkdtempSync(join(tmpdir(), 'electorate-bench-'));
  const [json, report] = [join(folder, 'result.json'), join(folder, 'report.html')];
  const words = [join(build, 'dist/src/cli/main.js'), 'bench', ...flags.split(' ')];
  try {
    const fromMs = performance.now();
    execFileSync(process.execPath, [...words, '--json', json, '--report', report], { stdio: 'pipe' });
    const seconds = (performance.now() - fromMs) / 1000;
    const { cells } = JSON.parse(readFileSync(json, 'utf8')) as Result;
    const elections = cells.flatMap((cell) => cell.elections).filter((election) => isFaultInduced(election));
    return { seconds, latenciesMs: elections.flatMap(({ electedMs }) => electedMs ?? []) };
  } finally {
    rmSync(folder, { recursive: true });
  }
}
