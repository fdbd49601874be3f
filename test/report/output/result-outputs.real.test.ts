/** Tests the files of a result without measurements, and the paths that a script may pass. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { writeReport } from '../../../src/lab.js';
import type { CellResult } from '../../../src/lab/result/format/result.js';
import { ResultOutputs } from '../../../src/report/output/result-outputs.js';
import { csvOf, isResultCsv } from '../../../src/report/render/csv.js';
import { reportOf } from '../../../src/report/report.js';
import { folderOf } from '../../cli/support.js';
import { kinds, resultWith } from '../../lab/verdict/kinds.js';

const result = resultWith(kinds.bench);
const failure = { code: 'systemFailed', message: 'n1 exited' } as const;
const failed = (of: CellResult): CellResult => ({ ...of, elections: [], runs: [], throughput: [], failure });
const csvText = (of: CellResult): string => [...csvOf(resultWith(of))].join('');

test('regression: a CSV without rows has its usual header', (t) => {
  for (const [kind, of] of Object.entries(kinds)) {
    t.is(csvText(failed(of)), `${csvText(of).split('\n')[0]}\n`, kind);
    t.true(isResultCsv(csvText(failed(of))), kind);
  }
});

test('regression: the line about the charts says if there are none', async (t) => {
  const folder = await folderOf(t);
  const empty = resultWith(failed(kinds.systemBench));
  for (const svg of [join(folder, 'charts'), join(folder, 'charts.svg')]) {
    const outputs = new ResultOutputs(empty, { svg, csv: null, html: null }, false, {});
    await outputs.writePages(reportOf(empty));
    t.deepEqual(outputs.written, ['SVG charts: none, because the report has no chart']);
  }
});

test('regression: a refused path names the missing folder, and no command', async (t) => {
  const folder = await folderOf(t);
  for (const option of ['html', 'svg', 'csv', 'json'])
    await t.throwsAsync(writeReport(result, { [option]: join(folder, 'out', 'a') }), {
      code: 'invalidOption',
      message: /the folder .*out does not exist/u,
    });
  const json = join(folder, 'package.json');
  writeFileSync(json, '{}');
  await t.throwsAsync(writeReport(result, { json }), { message: /earlier output of the same kind/u });
});
