/** An option that no case can use is refused. One case that uses it is enough. */
import test from 'ava';
import type { CellOptions } from '../../../../src/lab/run/options/cell-options.js';
import { resolveCells } from '../../../../src/lab/run/options/cells.js';
import { runExperiment } from '../../../../src/lab/run/experiment.js';

const simulated = { engine: 'simulation' } as const;
const rows: readonly (readonly [option: string, set: CellOptions, without: CellOptions])[] = [
  ['stateMachineTimeoutMs', { cluster: { stateMachineTimeoutMs: 60_000 } }, simulated],
  ['snapshotAfter', { cluster: { snapshotAfter: 5 } }, simulated],
  ['maxValueBytes', { cluster: { maxValueBytes: 2e6 } }, simulated],
  ['keep', { cluster: { keep: true } }, { contention: 'none' }],
  ['priorities', { cluster: { priorities: { n2: 1 } } }, { fault: 'start' }],
  ['logs', { logs: 'different' }, { clients: 1 }],
  ['logs', { logs: 'different' }, { contention: 'none', fault: 'crash' }],
];

for (const [option, set, without] of rows)
  test(`${option} is refused if all cases that set it have ${JSON.stringify(without)}`, async (t) => {
    const unused = { ...set, ...without };
    await t.throwsAsync(runExperiment('bench', [{}, unused, unused]), {
      code: 'invalidOption',
      message: new RegExp(`^Expected \`${option}\` to be omitted `, 'u'),
    });
    t.is(resolveCells([unused, set]).length, 2);
  });
