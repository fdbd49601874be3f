/** Every report gives a count of false elections with its time, and never claims that a machine had no contention. */
import test from 'ava';
import type { CellResult } from '../../src/lab/result/format/result.js';
import { setupDifferences } from '../../src/report/compare/setup-differences.js';
import { renderMarkdown } from '../../src/report/render/markdown.js';
import { reportOf } from '../../src/report/report.js';
import { kinds, resultWith, withSystemRuns } from '../lab/verdict/kinds.js';
import { needlessOf, throughputOf } from './fixture.js';
import { broke, caseOf, gate, pause, sweep, throttled } from './stress-cases.js';

function unstable(of: CellResult, name = ''): CellResult {
  return {
    ...of,
    cell: { ...of.cell, name },
    elections: [...of.elections, needlessOf('runQueue', { atMs: 500 })],
  };
}

const recovering = caseOf('disk:5', {
  cell: { recovery: true },
  elections: [needlessOf('runQueue', { atMs: 25_000 })],
});
const { writes } = throughputOf(1000);
const twoSeconds = { ...writes, ms: { ...writes.ms, count: 2000 } };

// prettier-ignore
const reports: readonly [string, CellResult[], RegExp][] = [
  ['a benchmark', [unstable(kinds.bench)], /1 false election in 6\.1 s/u],
  ['a benchmark under load', [unstable(kinds.loadedBench)], /1 false election in 40 s/u],
  ['a simulation', [{ ...kinds.simulation, stability: { durationMs: 60_000, falseElections: 2 } }], /2 false elections in 60 s/u],
  ['a sweep', [unstable(kinds.bench, 'a'), unstable(kinds.bench, 'b')], /1 false election in 6\.1 s per case/u],
  ['a sweep with a stable case', [kinds.bench, unstable(kinds.bench, 'b')], /1 false election in 6\.1 s/u],
  ['throughput', [{ ...kinds.throughput, throughput: [{ run: 1, writes: twoSeconds, reads: twoSeconds, newTerms: 1 }] }], /1 new term began in 4 s/u],
  ['a benchmark of a system', [{ ...kinds.systemBench, lostLeaders: 2 }], /2 lost leaders in 6\.1 s/u],
  ['a stress test of a system', [withSystemRuns(kinds.systemStress, { interruptions: { count: 1, exact: true } })], /2 interruptions in 40 s/u],
  ['a stress test with faults', [unstable(kinds.faultStress)], /1 false election in 40 s/u],
  ['one load that broke', [caseOf('none'), caseOf('disk:5', broke), caseOf(pause)], /under disk:5 \(1 false election in 20 s/u],
  ['two loads that broke', [caseOf('disk:5', broke), caseOf(pause, broke)], /did not hold under .*\(1 false election in 20 s/u],
  ['a load that bounds no rate', [caseOf('disk:5', throttled)], /0 false elections in 20 s/u],
  ['a recovery', [recovering], /recovery after the load had 1 false election in 10 s/u],
  ['a quiet control', [caseOf('none')], /without an injected load .* in 20 s/u],
  ['a control that broke', [caseOf('none', broke)], /without an injected load \(1 false election in 20 s/u],
  ['timeouts of a control', sweep({ none: [broke, {}] }), /200 ms, the cluster held without an injected load \(0 false elections in 20 s/u],
];

for (const [title, cases, expected] of reports)
  test(`the report of ${title} gives the time of each count`, (t) => {
    const text = renderMarkdown(reportOf(resultWith(...cases)));
    t.regex(text, expected);
    t.notRegex(text, /\d (?:false election|interruption)s?\b(?! in \d)|without contention/u);
  });

test('a limit on the count gives the time, including the recovery', (t) => {
  for (const max of [0, 1]) t.regex(gate(`false-elections=${max}`, recovering).text, /count of 1 in 30 s/u);
});

test('a comparison gives the time of both counts', (t) => {
  t.deepEqual(setupDifferences([resultWith(kinds.bench)], [resultWith(unstable(kinds.bench))]), [
    { name: 'false elections', first: '0 in 6.1 s', second: '1 in 6.1 s' },
  ]);
});
