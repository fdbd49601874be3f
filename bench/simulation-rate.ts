/**
 * Times `electorate bench --engine simulation` as a whole command, with its JSON result and its HTML report.
 * `node dist/bench/simulation-rate.js [FOLDER]` also times FOLDER, a built checkout, in turns with this build. The
 * short run shows what a change for long runs costs everyone else.
 */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Result } from '../src/lab/result/format/result.js';
import { median } from '../src/lab/result/statistics/statistics.js';
import { checkTarget, figure, inTurns, otherBuild, ownBuild, printHeader, size } from './support/harness.js';

interface Turn {
  readonly perSecond: number;
  /** The figures of the result, which are equal if two builds have simulated the same elections. */
  readonly latency: string;
}

const builds = [ownBuild, ...otherBuild()];
const rounds = size(7, 1);
printHeader(`Simulated elections per second, including the report: medians of ${rounds} rounds`);
for (const elections of [size(5000, 10), size(100_000, 20)]) {
  const [ours = [], theirs] = inTurns(rounds, builds, (build) => simulate(build, elections));
  const subject = `${elections.toLocaleString('en-US')} elections`;
  console.log(`${subject}, this build: ${describe(ours)}`);
  if (theirs === undefined) continue;
  console.log(`${subject}, ${builds[1]}: ${describe(theirs)}`);
  const percents = ours.map(({ perSecond }, round) => (100 * perSecond) / (theirs[round]?.perSecond ?? NaN));
  console.log(`% of the other rate, per round: ${percents.map(figure).join(', ')}`);
  checkTarget(subject, median(percents), '≥', 90, '% of the other rate');
}

function describe(turns: readonly Turn[]): string {
  return `${figure(median(turns.map(({ perSecond }) => perSecond)))} per second; ${turns[0]?.latency}`;
}

function simulate(build: string, elections: number): Turn {
  const folder = mkdtempSync(join(tmpdir(), 'electorate-bench-'));
  try {
    const json = join(folder, 'result.json');
    const command = `bench --engine simulation --elections ${elections} --election-jitter 150 --seed 1`.split(
      ' ',
    );
    const outputs = ['--json', json, '--report', join(folder, 'report.html')];
    const beganMs = performance.now();
    execFileSync(process.execPath, [join(build, 'dist/src/cli/main.js'), ...command, ...outputs], {
      stdio: 'pipe',
    });
    const perSecond = (1000 * elections) / (performance.now() - beganMs);
    const { p50, p99, mean } =
      (JSON.parse(readFileSync(json, 'utf8')) as Result).cells[0]?.summary.electedMs ?? {};
    return { perSecond, latency: `latency p50 ${p50}, p99 ${p99}, mean ${mean?.toFixed(6)} ms` };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
