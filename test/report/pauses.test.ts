/** What a report says about pauses, about the limits of a simulation, and about rates in a comparison. */
import test from 'ava';
import { learningMs } from '../../src/lab/model/learning-time.js';
import { falseElectionsOf } from '../../src/lab/result/figures/false-elections.js';
import { compareCases } from '../../src/lab/comparison/compare.js';
import type { CellResult } from '../../src/lab/result/format/result.js';
import type { CellOptions } from '../../src/lab/run/options/cell-options.js';
import { checkResult } from '../../src/lab/verdict/check-result.js';
import { comparisonReport } from '../../src/report/compare/compare.js';
import { renderText } from '../../src/report/render/text.js';
import { resultWith, simulatedUnder, withLoad } from '../lab/verdict/kinds.js';
import { cellOf, electionOf, runOf } from './fixture.js';
import { textOf } from './sweep-cases.js';

for (const [contention, words] of [
  ['hog:~80/~1000@all', 'Each node pauses about once a second, for 80 ms on average'],
  ['stop:6000/60000@current-leader', 'The current leader pauses once a minute, for 6 s'],
  ['freeze:400/2500', 'All nodes pause together every 2.5 s, for 400 ms'],
  ['hog:10/~150@n1:n2', 'Each of n1 and n2 pauses about every 150 ms, for 10 ms'],
  ['hog:10/150@n2', 'n2 pauses every 150 ms, for 10 ms'],
  ['disk:200/1000@leader', 'The disk of the first leader stalls once a second, for 200 ms'],
] as const)
  test(`a report says ${contention} in words, with the pauses that hit a leader`, (t) => {
    const measured = withLoad(simulatedUnder(contention), {
      pauseCounts: { all: 5000, onLeader: 990, longestMs: 9 },
    });
    t.regex(textOf(resultWith(measured)), new RegExp(`^${words}; 990 of 5,000 \\w+ hit a leader\\.$`, 'mu'));
  });

const disk = /says nothing about the disk/u;
const preVote = /really suspended can time out/u;
const phase = /keep step with an exact period/u;
const vanilla = { design: 'vanilla', electionTimeoutMs: 500 } as const;

for (const [options, sentence] of [
  [{ storeDelay: 50, durationMs: 60_000 }, disk],
  [{ storeDelay: 50 }, disk],
  [{ storeDelay: 50, clients: 1 }, null],
  [{}, null],
  [{ contention: 'hog:140/1000@current-leader' }, phase],
  [{ contention: 'hog:140/~1000@current-leader' }, null],
  [{ contention: 'hog:140/1000@current-leader', clients: 1 }, null],
  [{ contention: 'hog:100/1000@current-leader' }, null],
  [{ contention: 'stop:900/~3000@follower', cluster: vanilla }, preVote],
  [{ contention: 'stop:~90/~3000@all', cluster: { rules: { preVote: false } } }, preVote],
  [{ contention: 'stop:90/~3000@follower', cluster: vanilla }, null],
  [{ contention: 'hog:900/~3000@follower', cluster: vanilla }, null],
  [{ contention: 'stop:900/~3000@follower' }, null],
] as const satisfies (readonly [CellOptions, RegExp | null])[])
  test(`a simulation with ${JSON.stringify(options)} states ${sentence?.source ?? 'no limit'}`, (t) => {
    const measured = cellOf({ engine: 'simulation', ...options }, [electionOf(140, { outageMs: 150 })]);
    const result = resultWith({ ...measured, stability: { durationMs: 60_000, falseElections: 0 } });
    t.deepEqual(
      [disk, preVote, phase].filter((each) => each.test(textOf(result))),
      sentence === null ? [] : [sentence],
    );
    t.like(checkResult(result, 'false-elections=0'), { passed: true, findings: [] });
  });

test('regression: the time in which an adaptive timeout learns its load on threads is not observed', (t) => {
  const options = {
    contention: 'burners:1',
    elections: 1,
    cluster: { electionTimeoutMs: 'adaptive' },
  } as const;
  const older = cellOf(options, [electionOf(140)], [runOf({ durationMs: 60_000 })]);
  t.is(falseElectionsOf(older).observedMs, 60_000);
  t.true(learningMs(older.cell) > 0);
  t.is(falseElectionsOf({ ...older, pauseMethod: 'corrected' }).observedMs, 60_000 - learningMs(older.cell));
});

function comparisonOf(a: CellResult, b: CellResult): string {
  return renderText(comparisonReport(compareCases([resultWith(a)], [resultWith(b)], null), 0), {
    columns: 1000,
  });
}

const lost = (count: number): CellResult => simulatedUnder('hog:~80/~1000@all', count, 1_800_000);
const faster = (of: CellResult): CellResult => ({
  ...of,
  elections: of.elections.map(({ atMs, electedMs }) =>
    electionOf(Number(electedMs) - 50, { atMs, outageMs: 123 }),
  ),
});

test('regression: a comparison of simulations gives rates per hour, with their counts', (t) => {
  t.regex(
    comparisonOf(lost(810), lost(1000)),
    /^false elections per hour +1620 \(810\) +2000 \(1000\) +\+380/mu,
  );
  t.regex(comparisonOf(lost(810), lost(810)), /more false elections per hour/u);
  t.notRegex(comparisonOf(lost(810), lost(810)), /minute/u);
});

test('regression: a faster result says so if its false elections are too few to judge', (t) => {
  t.regex(
    comparisonOf(lost(2), faster(lost(6))),
    /^The second result is faster.* too few to judge \(6 against 2\); raise `--duration`/u,
  );
  t.notRegex(comparisonOf(lost(800), faster(lost(810))), /too few/u);
});
