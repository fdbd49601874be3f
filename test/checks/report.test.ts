import test from 'ava';
import { failureBlocks, historiesReport } from '../../src/checks/report.js';
import { renderText } from '../../src/report/render/text.js';

test('the headline of a simulation with missing seeds says so and is not green', (t) => {
  const counts = {
    threads: 1,
    elapsedMs: 1,
    seeds: 5,
    steps: 1,
    virtualMs: 1,
    faults: 1,
    committed: 1,
    operations: 1,
  };
  const options = { profile: 'mixed', nodes: [3], firstSeed: 0 } as const;
  const result = {
    schema: 'electorate-histories/1',
    options,
    ...counts,
    failedSeeds: [],
    failures: [],
  } as const;
  t.like(historiesReport(result, 'Missing seeds: 2 to 3.').blocks, [
    { text: 'Missing seeds: 2 to 3.' },
    { text: 'No invariant violations in 5 seeds, but not all seeds ran.', tone: 'warning' },
  ]);
});

test('the timeline or stack of a violation is not wrapped like prose', (t) => {
  const line = `  1 ├────┤${' '.repeat(67)} c0 write 1`;
  const violation = { rule: 'linearizability', detail: `no order explains this history\n${line}`, atMs: 1 };
  const blocks = failureBlocks(
    { seed: 1, violation, faults: [], trace: [] },
    { profile: 'mixed', nodes: [3] },
  );
  t.true(renderText({ blocks }, { columns: 80 }).includes(`\n${line}\n`));
});
