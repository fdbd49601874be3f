/** Tests that no label makes a result lose its cases. */
import test from 'ava';
import { layoutOf } from '../../../../src/lab/result/cases/layout.js';
import type { CellResult, Result } from '../../../../src/lab/result/format/result.js';
import { checkResult } from '../../../../src/lab/verdict/check-result.js';
import { csvOf } from '../../../../src/report/render/csv.js';
import { renderText } from '../../../../src/report/render/text.js';
import { reportOf } from '../../../../src/report/report.js';
import { cellOf, electionOf, resultOf, runOf, throughputOf } from '../../../report/fixture.js';

const labels = [
  'bench',
  'stress',
  'advise',
  'ablate',
  'figure-16',
  'wide-area',
  'dynatune',
  'mine',
  '',
] as Result['experiment'][];
const elections = cellOf({ name: 'idle' }, [electionOf(140)]);
const stressed = cellOf({ contention: 'burners:4x' }, [], [runOf()]);

function outputsOf(label: Result['experiment'], ...cells: CellResult[]): { text: string; csv: string } {
  const result = resultOf(label, cells);
  return { text: renderText(reportOf(result)), csv: [...csvOf(result)].join('') };
}

for (const [kind, layout, measured] of [
  ['elections', 'bench', elections],
  [
    'elections under load',
    'bench',
    cellOf({ contention: 'burners:4x', elections: 1 }, [electionOf(140)], [runOf()]),
  ],
  ['throughput', 'bench', cellOf({ writes: true }, [], [], [throughputOf(100)])],
  ['stress runs', 'stress', stressed],
] as const)
  test(`a case of ${kind} has the same report and CSV under every label`, (t) => {
    for (const label of labels) {
      t.is(layoutOf(resultOf(label, [measured])), layout, label);
      t.deepEqual(outputsOf(label, measured), outputsOf(layout, measured), label);
    }
  });

test('a mix of elections and stress runs keeps both under every label', (t) => {
  for (const label of labels) {
    const { text, csv } = outputsOf(label, elections, stressed);
    t.deepEqual(checkResult(resultOf(label, [elections, stressed])).findings, [], label);
    t.regex(text, /Election latency: 140 ms .* in the case "idle"/u, label);
    t.regex(text, /the cluster held under burners:4x/u, label);
    t.regex(csv, /\nidle,.*,140,.*\nburners:4x,.*,measured,/u, label);
  }
});

test('regression: a limit that each case of a mixed result measures applies under every label', (t) => {
  const system = { name: 'lock', about: '1.0', askEveryMs: 5 };
  const served = cellOf({ contention: 'burners:4x', clients: 1 }, [], [runOf()]);
  const ofSystem = (measured: CellResult): CellResult => ({
    ...measured,
    cell: { ...measured.cell, system },
  });
  for (const label of labels) {
    t.notThrows(() => checkResult(resultOf(label, [ofSystem(elections), served]), 'client-wait=1s'), label);
    t.notThrows(
      () => checkResult(resultOf(label, [elections, ofSystem(stressed)]), 'false-elections=0'),
      label,
    );
  }
});

test('regression: a stress case without a fault has no election latency to exceed a limit', (t) => {
  t.like(checkResult(resultOf('bench', [elections, stressed]), 'max=1s'), {
    passed: false,
    message: '✗ Election latency max was not measured (burners:4x).',
  });
});
