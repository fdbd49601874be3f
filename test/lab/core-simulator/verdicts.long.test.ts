import test from 'ava';
import { judgeInParts, type JudgedPartition } from '../../../src/lab/core-simulator/verdicts.js';

function judgeAll(seed: number, seeds: number): JudgedPartition[] {
  return [...judgeInParts({ seed, seeds })].filter((judged) => judged !== null);
}

const cells = judgeAll(1, 3);

for (const { scenario, profile, expected, outcome, verdicts } of cells) {
  test(`${scenario}, ${profile}: ${expected}`, (t) => {
    t.is(outcome, expected, JSON.stringify(verdicts));
  });
}

test('a node that rejoins with a high term costs the standard profile nothing, but deposes a vanilla leader', (t) => {
  t.true(termsBurnedByRejoin('standard').every((terms) => terms === 0));
  t.true(termsBurnedByRejoin('vanilla').every((terms) => terms > 0));
});

function termsBurnedByRejoin(profile: string): number[] {
  return cells
    .filter((cell) => cell.scenario === 'rejoin with a high term' && cell.profile === profile)
    .flatMap(({ verdicts }) => verdicts.map(({ termsBurned }) => termsBurned));
}

test('the same seed gives the same matrix', (t) => {
  t.deepEqual(judgeAll(9, 1), judgeAll(9, 1));
});
