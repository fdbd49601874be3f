import test from 'ava';
import { checkResult } from '../../../src/lab.js';
import type { Lateness } from '../../../src/lab/result/format/election.js';
import type { CellResult, Result } from '../../../src/lab/result/format/result.js';
import type { CellOptions } from '../../../src/lab/run/options/cell-options.js';
import { renderText } from '../../../src/report/render/text.js';
import { reportOf } from '../../../src/report/report.js';
import { cellOf, electionOf, resultOf } from '../../report/fixture.js';
import { kinds, resultWith, withElections } from './kinds.js';
import { pageTextOf } from '../../report/page-text.js';

/** Builds 20 elections, of which some took 300 ms with a stall of this source. */
function stalledBy(source: Lateness, count: number, options: CellOptions = {}): Result {
  const elections = Array.from({ length: 20 }, (_, at) =>
    at < count ? electionOf(300, { lateMs: { [source]: 160 } }) : electionOf(140),
  );
  return resultWith(cellOf(options, elections));
}

const typesOf = (result: Result): string[] => checkResult(result).findings.map(({ type }) => type);

for (const [source, options, counts] of [
  ['timer', {}, true],
  ['survivor', {}, true],
  ['host', {}, true],
  ['disk', {}, true],
  ['observer', {}, false],
  ['clocks', {}, false],
  ['router', {}, false],
  ['router', { fault: 'isolate' }, false],
  ['router', { cluster: { routing: 'supervisor' } }, true],
  ['router', { cluster: { rules: { exitNotice: true } } }, true],
  ['router', { linkDelay: 5 }, true],
  ['router', { linkLoss: 0.1 }, true],
] as const)
  test(`regression: stalls of the ${source} with ${JSON.stringify(options)} ${counts ? 'are a finding above a fifth of the elections' : 'are no finding'}`, (t) => {
    const few = stalledBy(source, 4, options);
    const many = stalledBy(source, 5, options);
    t.deepEqual([typesOf(few), typesOf(many)], [[], counts ? ['machineStalls'] : []]);
    t.is(many.cells[0]?.summary.stalled, 5);
    t.regex(renderText(reportOf(few)), /^Election latency/u);
    t.is(pageTextOf(few).includes('Excluding machine stalls'), counts);
  });

test('late polls of a system are a finding above a tenth of the elections', (t) => {
  t.deepEqual(typesOf(resultWith(withElections(kinds.systemBench, { lateMs: { observer: 9 } }, 5))), [
    'machineStalls',
  ]);
});

test('a limit that only stalled elections exceed says so, and still fails', (t) => {
  const { passed, message } = checkResult(stalledBy('host', 2), 'max=200ms');
  t.false(passed);
  t.regex(message, /Only stalled elections exceed it: without the 2 .* it is 140 ms/u);
  t.notRegex(checkResult(stalledBy('host', 2), 'max=100ms').message, /stalled/u);
  t.notRegex(checkResult(stalledBy('observer', 2), 'max=200ms').message, /stalled/u);
  t.regex(
    checkResult(stalledBy('host', 20), 'max=200ms').message,
    /200 ms\.\nWarning: The machine was too busy/u,
  );
});

const calm = (count: number, options: CellOptions = {}): CellResult =>
  cellOf(
    options,
    Array.from({ length: count }, () => electionOf(140)),
  );

for (const [what, result, expected] of [
  ['20 elections with few stalls', stalledBy('host', 4), []],
  ['20 elections with many stalls', stalledBy('host', 5), ['machineStalls']],
  ['20 elections in two cases', resultWith(calm(10), calm(10, { fault: 'isolate' })), []],
  ['19 elections', resultWith(calm(19)), ['busyMachine']],
  [
    '20 elections, one of them simulated',
    resultWith(calm(19), calm(1, { engine: 'simulation' })),
    ['busyMachine'],
  ],
  [
    '20 elections under a load',
    resultWith(withElections({ ...kinds.loadedBench, elections: calm(20).elections }, { outageMs: 150 })),
    ['busyMachine'],
  ],
  ['throughput', resultWith(kinds.throughput), ['busyMachine']],
  ['a stress test', resultOf('stress', [calm(20)]), ['busyMachine']],
] as const)
  test(`regression: a busy sample before ${what} gives ${expected[0] ?? 'no finding'}`, (t) => {
    t.deepEqual(typesOf({ ...result, machine: { ...result.machine, busy: 0.6 } }), [...expected]);
  });
