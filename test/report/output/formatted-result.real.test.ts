/** A tool that formats a saved result changes nothing about it. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { readResult, runExperiment, writeReport } from '../../../src/lab.js';
import { haveSameOptions } from '../../../src/lab/comparison/same-options.js';
import { withSortedKeys } from '../../../src/lab/result/cases/sorted-keys.js';
import { setupDifferences } from '../../../src/report/compare/setup-differences.js';
import { folderOf } from '../../cli/support.js';

const measure = () =>
  runExperiment(
    'bench',
    [4, 8].map((maxMs) => ({
      engine: 'simulation',
      elections: 3,
      linkDelay: { type: 'uniform', minMs: 1, maxMs },
      cluster: { nodes: 3, seed: 1, priorities: { n2: 2, n1: 1 } },
    })),
  );
const indent = (result: unknown): string => JSON.stringify(result, null, 2);

for (const [how, format] of Object.entries<(result: unknown) => Buffer>({
  indented: (result) => Buffer.from(indent(result)),
  'sorted by key': (result) => Buffer.from(JSON.stringify(withSortedKeys(result))),
  'saved with a BOM and CRLF': (result) => Buffer.from(`\uFEFF${indent(result).replaceAll('\n', '\r\n')}`),
  'saved as UTF-16': (result) => Buffer.from(`\uFEFF${indent(result)}`, 'utf16le'),
}))
  test(`regression: a result that is ${how} keeps its setup, and yields only to a complete one`, async (t) => {
    const result = await measure();
    const bytes = format(result);
    const json = join(await folderOf(t), 'baseline.json');
    writeFileSync(json, bytes);
    const read = await readResult(json);
    t.deepEqual(setupDifferences([read], [{ ...result, cells: result.cells.toReversed() }]), []);
    t.true(read.cells.every(({ cell }) => result.cells.some((each) => haveSameOptions(cell, each.cell))));
    t.is(await writeReport(read), await writeReport(result));
    await writeReport({ ...result, complete: false }, { json, force: true });
    t.true(readFileSync(json).equals(bytes));
    await t.throwsAsync(writeReport({ ...result, experiment: 'stress' }, { json }), {
      code: 'invalidOption',
    });
    await writeReport(result, { json });
    t.false(readFileSync(json).equals(bytes));
  });
