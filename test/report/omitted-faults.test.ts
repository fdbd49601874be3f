/** Tests that a table or chart of times says how many faults it leaves out. */
import test from 'ava';
import { compareCases } from '../../src/lab/comparison/compare.js';
import { isChart, unfolded, type Block } from '../../src/report/blocks.js';
import { comparisonReport } from '../../src/report/compare/compare.js';
import { reportOf } from '../../src/report/report.js';
import { kinds, leaderless, resultWith, withElections, withRuns } from '../lab/verdict/kinds.js';
import { cellOf, resultOf } from './fixture.js';

/** Returns the note of each table and chart by its title. */
function notesOf(blocks: readonly Block[]): [title: string, note: string][] {
  return unfolded(blocks).flatMap((block): [string, string][] => {
    if (isChart(block)) return [[block.title, block.note]];
    return block.type === 'table' ? [[block.head[0] ?? '', block.note ?? '']] : [];
  });
}

test('regression: every table and chart of a benchmark counts the faults without a leader', (t) => {
  for (const sound of [kinds.bench, kinds.simulation, kinds.systemBench]) {
    const long = { ...sound, elections: [1, 2, 3, 4].flatMap(() => sound.elections) };
    const notes = notesOf(reportOf(resultWith(withElections(long, leaderless, 22))).blocks);
    t.true(notes.length >= 4);
    for (const [title, note] of notes) t.is(note.split('Left out: 2 of 24 faults').length, 2, title);
    t.notRegex(notesOf(reportOf(resultWith(long)).blocks).join(), /Left out/u);
  }
});

test('sweeps, ablations and stress tests count the faults that they leave out', (t) => {
  const sweep = resultWith(kinds.bench, withElections(kinds.bench, leaderless, 4));
  const stressed = withElections(kinds.systemFaultStress, leaderless, 4);
  const recovered = withRuns(withElections(kinds.faultStress, leaderless, 4), { relievedMs: 3500 });
  for (const [result, title, count] of [
    [sweep, 'Election latency range', /2 of 12 faults, without a leader \(case 2: 2\)/u],
    [sweep, 'Client write outage, ms', /2 of 12 faults, without a later write/u],
    [{ ...sweep, experiment: 'ablate' }, 'Election latency, ms', /2 of 12 faults/u],
    [resultWith(withElections(kinds.systemBench, { outageMs: null }, 5)), 'service, ms', /outage: 1 of 6/u],
    [resultWith(stressed), 'Client write outage, ms', /2 of 6 faults/u],
    [resultWith(recovered), 'Election latency in the recovery, ms', /2 of 3 faults/u],
  ] as const)
    t.regex(new Map(notesOf(reportOf(result).blocks)).get(title) ?? '', count, title);
});

test('a comparison counts the faults that its times leave out', (t) => {
  const worse = withElections(withElections(kinds.bench, { outageMs: null }, 3), leaderless, 4);
  const { blocks } = comparisonReport(compareCases([resultWith(kinds.bench)], [resultWith(worse)], 0), 0);
  t.regex(notesOf(blocks).join(), /0 vs\. 2 faults without a leader.*0 vs\. 1 fault without a later write/u);
});

for (const [experiment, options, table] of [
  ['figure-16', { logs: 'different', cluster: { profile: 'vanilla', electionJitterMs: 150 } }, 'Range, ms'],
  [
    'wide-area',
    { linkDelay: { type: 'uniform', minMs: 30, maxMs: 40 }, cluster: { electionTimeoutMs: 300 } },
    'Election latency, ms',
  ],
  ['dynatune', { name: 'fixed' }, 'Mean, ms'],
] as const)
  test(`every table and chart of ${experiment} counts the faults without a leader`, (t) => {
    const { elections } = withElections(kinds.simulation, leaderless, 4);
    const measured = cellOf(
      { engine: 'simulation', ...options },
      [1, 2, 3, 4, 5].flatMap(() => elections),
    );
    const { title, blocks } = reportOf(resultOf(experiment, [measured]));
    const notes = notesOf(blocks);
    t.regex(title, /Reproduction|Dynatune/u);
    t.is(notes[0]?.[0], table);
    t.true(notes.length > 1);
    for (const [name, note] of notes) t.regex(note, /Left out: 10 of 30 faults, without a leader/u, name);
  });
