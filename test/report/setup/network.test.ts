import test from 'ava';
import type { CellResult } from '../../../src/lab/result/format/result.js';
import type { CellOptions } from '../../../src/lab/run/options/cell-options.js';
import type { NodeId } from '../../../src/raft/brands.js';
import { renderText } from '../../../src/report/render/text.js';
import { reportOf } from '../../../src/report/report.js';
import { cellOf, electionOf, resultOf, throughputOf } from '../fixture.js';

const network = { regions: { eu: 2, us: 1 }, regionDelay: 20 };
const remote = { name: 'remote', cluster: { priorities: { n3: 1 } } };

const failing = (leader: string | null, options: CellOptions = {}): CellResult =>
  cellOf({ ...network, ...options }, [electionOf(200, { leader: leader as NodeId | null })]);
const writing = (options: CellOptions): CellResult =>
  cellOf({ ...network, writes: true, ...options }, [], [], [throughputOf(100)]);

for (const [what, cells, expected] of [
  ['regions', [failing('n1')], 'n1 in region eu'],
  ['a remote leader', [failing('n3', remote)], 'n3 in region us'],
  ['two leaders', [failing('n1'), failing('n3', remote)], 'n1 in region eu and n3 in region us'],
  ['two faults', [failing('n1'), failing('n1', { name: 'isolate', fault: 'isolate' })], 'n1 in region eu'],
  ['writes with a fault', [writing({ ...remote, fault: 'crash' })], 'n3 in region us'],
  ['writes without a fault', [writing({})], null],
  ['cold starts', [failing(null, { fault: 'start', engine: 'simulation' })], null],
  ['no regions', [cellOf({}, [electionOf(200)])], null],
] as const)
  test(`regression: a report of ${what} names ${expected ?? 'no node'} as the failed leader`, (t) => {
    const text = renderText(reportOf(resultOf('bench', cells))).replaceAll(/\s+/gu, ' ');
    const named = [...text.matchAll(/Failed leaders?: (.*?); `--priorities`/gu)].map(
      ([, leaders]) => leaders,
    );
    t.deepEqual(named, expected === null ? [] : [expected]);
  });
