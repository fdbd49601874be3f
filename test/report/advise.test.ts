/** What advice under a load claims about its check. */
import test from 'ava';
import { advise } from '../../src/lab/result/prediction/advice.js';
import type { CellResult } from '../../src/lab/result/format/result.js';
import { renderText } from '../../src/report/render/text.js';
import { reportOf } from '../../src/report/report.js';
import { cellOf, electionOf, resultOf, runOf } from './fixture.js';

const elections = Array.from({ length: 30 }, () => electionOf(47));
const simulated = cellOf({ name: 'tried', engine: 'simulation' }, elections);

function tried(contention: string, exerted = true, othersLedMs = 0): CellResult {
  const measured = cellOf({ name: 'tried', contention, fault: 'crash' }, elections, [runOf({ exerted })]);
  const loads = (measured.runs[0]?.loads ?? []).map((load) => ({ ...load, othersLedMs }));
  return { ...measured, runs: [runOf({ exerted, loads })] };
}

function textOf(contention: string, checks: readonly CellResult[], holds = true): string {
  const advice = {
    ...advise(
      { delayMs: 1, writeMs: 1, stalls: null },
      { nodes: 5, profile: 'standard', falseElectionsPerHour: 1, toleratedStallMs: 0, lostHeartbeats: 3 },
    ),
    given: [],
    predicted: { meanMs: 47, p99Ms: 50, splitVotes: 0 },
    holds,
    meanError: holds ? 0.01 : 0.3,
    p99Error: 0,
    reasons: [],
  };
  const cells = [cellOf({ name: 'stalls', contention }, [], [runOf()]), ...checks];
  return renderText(reportOf(resultOf('advise', cells, { advice }))).replaceAll(/\s+/gu, ' ');
}

const idleWatch = cellOf({ name: 'left alone', contention: 'burners:2' }, [], [runOf({ exerted: false })]);

for (const [what, contention, checks, why] of [
  ['was simulated', 'disk:2000', [simulated], 'the check ran in virtual time'],
  ['had no effective load', 'burners:2', [tried('burners:2', false)], 'the load did not'],
  ['lost its load after the crashes', 'burners:2', [tried('burners:2'), idleWatch], 'the load did not'],
  [
    'crashed the only loaded leader',
    'hog:10/20@leader',
    [tried('hog:10/20@leader', true, 9000)],
    'only the first leader',
  ],
] as const)
  test(`regression: advice claims nothing under a load if its check ${what}`, (t) => {
    const text = textOf(contention, checks);
    t.true(text.includes(`Not confirmed under ${contention}: ${why}`), text);
    t.notRegex(text, /prediction held|(?:Tested|this machine) under/u);
    t.regex(textOf(contention, checks, false), /did not hold\. Mean election latency was 30 % higher/u);
  });

for (const [contention, exerted] of [
  ['burners:2', true],
  ['quota:50', false],
] as const)
  test(`advice holds under ${contention} if its check had that load`, (t) => {
    const text = textOf(contention, [tried(contention, exerted)]);
    t.true(text.includes(`Tested under ${contention} with 30 elections: the prediction held`), text);
  });
