/** A simulated case whose leader outlasts the stall of its disk, from the run to its reports. */
import test from 'ava';
import { checkResult, compare, explain, runExperiment, type CellOptions } from '../../../src/lab.js';
import { compareCases } from '../../../src/lab/comparison/compare.js';
import { hasPassed } from '../../../src/lab/comparison/outcome.js';
import { judgeResult } from '../../../src/lab/verdict/check-result.js';
import { renderText } from '../../../src/report/render/text.js';
import { reportOf } from '../../../src/report/report.js';
import { watchWarnings } from '../warnings.js';

function stalled(cluster: CellOptions['cluster'], more: CellOptions = {}): CellOptions {
  return {
    engine: 'simulation',
    fault: 'disk-stall',
    elections: 30,
    cluster: { seed: 1, ...cluster },
    ...more,
  };
}

for (const [name, options] of Object.entries({
  hashicorp: stalled({ design: 'hashicorp' }),
  sofajraft: stalled({ design: 'sofajraft' }),
  'a long timeout': stalled({ design: 'hashicorp', electionTimeoutMs: 12_000 }),
  clients: stalled({ design: 'sofajraft' }, { clients: 2 }),
  'message loss': stalled({ design: 'sofajraft' }, { linkLoss: 0.05 }),
  'the rule in another design': stalled({ design: 'vanilla', rules: { heartbeatsIgnoreDisk: true } }),
}))
  test.serial(`with ${name}, a kept leader ends its case and fails only the limits`, async (t) => {
    const result = await runExperiment('bench', [options]);
    t.deepEqual(
      result.cells.flatMap((of) =>
        of.elections.map((each) => /remained leader/u.test(explain(each, of).sentence)),
      ),
      [true],
    );
    t.true(judgeResult(result, []).passed);
    const { passed, findings } = checkResult(JSON.parse(JSON.stringify(result)), 'p50=1000s');
    t.deepEqual([passed, findings.map(({ type }) => type)], [false, ['keptLeader']]);
  });

test.serial('a case measures all its elections unless it has the rule and its leader stays', async (t) => {
  const { cells } = await runExperiment('bench', [
    stalled({ design: 'hashicorp', rules: { heartbeatsIgnoreDisk: false } }),
    stalled({ design: 'hashicorp' }, { fault: 'hang' }),
  ]);
  for (const { elections, summary } of cells)
    t.deepEqual([summary.electedMs?.count, new Set(elections.map(({ run }) => run)).size], [30, 30]);
});

test.serial('leaders that message loss deposes give elections, until the first one lasts', async (t) => {
  const lossy = stalled(
    { design: 'vanilla', heartbeatMs: 50, rules: { heartbeatsIgnoreDisk: true } },
    { linkLoss: 0.45, elections: 500 },
  );
  const { cells } = await runExperiment('bench', [lossy]);
  const elections = cells[0]?.elections ?? [];
  t.regex(elections.map((each) => (each.keptLeader ? 'kept' : each.outcome)).join(), /^(?:elected,)+kept$/u);
  t.true(elections.every(({ run }, at) => run === at + 1));
});

test.serial('a sweep compares the designs that elect, and ranks none above a kept leader', async (t) => {
  const designs = ['hashicorp', 'standard', 'etcd'] as const;
  const result = await runExperiment(
    'bench',
    designs.map((design) => stalled({ design })),
  );
  const text = renderText(reportOf(result)).replaceAll(/\s+/gu, ' ');
  t.regex(text, /longer with design=standard than with design=etcd.*the leader stays in 1 case/u);
  t.notRegex(text, /no leader|unsound/iu);
});

test.serial('a comparison fails only if the second result alone keeps its leader', async (t) => {
  const warnings = watchWarnings(t);
  const keeps = await runExperiment('bench', [stalled({ design: 'sofajraft' })]);
  const elects = await runExperiment('bench', [stalled({})]);
  t.true(hasPassed(compareCases([keeps], [keeps], 0)));
  t.true(hasPassed(compareCases([keeps], [elects], 0)));
  t.false(hasPassed(compareCases([elects], [keeps], 0)));
  t.is(compare(keeps, keeps).length, 1);
  t.deepEqual(warnings, []);
});

test.serial('regression: an ablation whose leader stays does not ask for more elections', async (t) => {
  const result = await runExperiment('bench', [
    stalled({ design: 'hashicorp' }),
    stalled({ design: 'hashicorp', rules: { heartbeatsIgnoreDisk: false } }),
  ]);
  const text = JSON.stringify(reportOf({ ...result, experiment: 'ablate' }).blocks);
  t.regex(text, /With all features, the leader stayed/u);
  t.notRegex(text, /too few elections/iu);
});
