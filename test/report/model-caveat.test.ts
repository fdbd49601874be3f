/** A figure of a model that lies outside its scope says so, wherever it appears. */
import test from 'ava';
import { designNames, type Design } from '../../src/base/options/designs.js';
import { compareCases } from '../../src/lab/comparison/compare.js';
import { whyOutsideModel } from '../../src/lab/result/cases/model-scope.js';
import type { CellOptions } from '../../src/lab/run/options/cell-options.js';
import { checkResult } from '../../src/lab/verdict/check-result.js';
import { comparisonReport } from '../../src/report/compare/compare.js';
import { explanationReport } from '../../src/report/explain.js';
import { csvOf } from '../../src/report/render/csv.js';
import { reportOf } from '../../src/report/report.js';
import { modelCaveat } from '../../src/report/setup/model-caveat.js';
import { subtitleOf } from '../../src/report/setup/subtitle.js';
import { cellOf, electionOf, resultOf } from './fixture.js';

const caveat = /may not hold for the library/u;
const isOutsideModel = (measured: Parameters<typeof whyOutsideModel>[0]) =>
  whyOutsideModel(measured) !== null;
const election = electionOf(140);
const caseOf = (design: Design, options: CellOptions = {}) =>
  cellOf(
    {
      elections: options.writes ? undefined : 1,
      ...options,
      cluster: { design, electionTimeoutMs: 1000, ...options.cluster },
    },
    [election],
  );
const fixed = (ms: number) => ({ type: 'fixed', ms }) as const;

for (const [design, options, isOutside] of [
  ['etcd', { fault: 'remove' }, true],
  ['etcd', { fault: 'disk-stall' }, false],
  ['etcd', { fault: 'transfer' }, true],
  ['etcd', { fault: 'transfer', engine: 'simulation' }, false],
  ['etcd', { storeDelay: fixed(300) }, false],
  ['etcd', { linkDelay: fixed(400) }, true],
  ['etcd', { linkLoss: 0.4 }, true],
  ['etcd', { logs: 'different' }, true],
  ['etcd', { contention: 'hog:100/1000@all+burners:1' }, true],
  ['etcd', { writes: true }, true],
  ['etcd', { cluster: { nodes: 31 } }, true],
  ['etcd', { cluster: { rules: { exitNotice: true } } }, true],
  ['etcd', { cluster: { priorities: { n1: 1 } } }, true],
  ['etcd', { cluster: { electionTimeoutMs: 'adaptive' } }, true],
  ['etcd', { cluster: { heartbeatMs: 100 } }, false],
  ['etcd', { cluster: { heartbeatMs: 500 } }, true],
  ['etcd', { cluster: { electionJitterMs: 10 } }, true],
  ['etcd', { contention: 'disk:3000/9000' }, false],
  ['etcd', { contention: 'disk:3000/9000@current-leader' }, false],
  ['etcd', { contention: 'disk:3000/9000@all' }, true],
  ['etcd', { contention: 'disk:3000/9000@n2:n3:n4' }, true],
  ['etcd', { contention: 'stop:1000/9000@current-leader' }, true],
  ['etcd', { contention: 'disk:900/~9000@leader' }, true],
  ['etcd', { contention: 'stop:800/9000@current-leader', cluster: { heartbeatMs: 100 } }, false],
  ['etcd', { contention: 'stop:1200/9000@current-leader', cluster: { heartbeatMs: 100 } }, false],
  ['etcd', { contention: 'stop:1000/9000' }, false],
  ['hashicorp', { contention: 'stop:1000/9000@current-leader' }, false],
  ['hashicorp', { cluster: { electionTimeoutMs: 5000, heartbeatMs: 70 } }, false],
  ['hashicorp', { cluster: { heartbeatMs: 150 } }, true],
  ['hashicorp', { fault: 'transfer', engine: 'simulation' }, true],
  ['hashicorp', { contention: 'disk:300' }, true],
  ['hashicorp', { fault: 'shutdown' }, true],
  ['hashicorp', { contention: 'stop:700/2000' }, true],
  ['hashicorp', { storeDelay: fixed(300) }, true],
  ['hashicorp', { contention: 'hog:100/1000@all' }, false],
  ['hashicorp', { contention: 'hog:100/1000@all', clients: 1 }, true],
  ['sofajraft', { fault: 'hang' }, true],
  ['sofajraft', { fault: 'isolate' }, true],
  ['sofajraft', { fault: 'crash' }, false],
  ['standard', { fault: 'remove' }, false],
  ['lease-only', { fault: 'remove' }, false],
] as const)
  test(`${design} with ${JSON.stringify(options)} ${isOutside ? 'gets the' : 'needs no'} caveat of a model`, (t) => {
    t.is(isOutsideModel(caseOf(design, options)), isOutside);
  });

test('the comparison of all six designs needs no caveat', (t) => {
  t.deepEqual(
    modelCaveat(designNames.map((design) => cellOf({ engine: 'simulation', cluster: { design } }, []))),
    [],
  );
});

test('a stored mark of older hosts adds the caveat to disk figures only', (t) => {
  t.true(isOutsideModel({ ...caseOf('etcd', { fault: 'disk-stall' }), hasOlderHosts: true }));
  t.false(isOutsideModel({ ...caseOf('etcd'), hasOlderHosts: true }));
});

test('the caveat names the affected cases of a sweep', (t) => {
  const cells = (['crash', 'remove'] as const).map((fault) =>
    caseOf('etcd', { fault, name: `fault=${fault}` }),
  );
  t.regex(modelCaveat(cells).join(''), /^The figures of etcd \(fault=remove\) may not hold/u);
});

test('regression: every view of a removed etcd leader has the caveat, and the verdict does not', (t) => {
  const measured = caseOf('etcd', { fault: 'remove' });
  const result = resultOf('bench', [measured]);
  const views = [
    reportOf(result).blocks.filter(({ pageOnly }) => !pageOnly),
    subtitleOf(result),
    [...csvOf(result)],
    explanationReport(measured, election),
    comparisonReport(compareCases([result], [result], 0), 0).blocks,
  ];
  for (const view of views) t.regex(JSON.stringify(view), caveat);
  t.notRegex(JSON.stringify(checkResult(result)), caveat);
});

test('regression: a comparison gives the caveat only to the result that needs it', (t) => {
  const measured = caseOf('etcd', { fault: 'disk-stall' });
  const inside = resultOf('bench', [measured]);
  const outside = resultOf('bench', [{ ...measured, hasOlderHosts: true }]);
  for (const [a, b, subject] of [
    [outside, inside, 'The figures of etcd in the first result'],
    [inside, outside, 'The figures of etcd in the second result'],
    [outside, outside, 'The figures of etcd'],
  ] as const) {
    const text = JSON.stringify(comparisonReport(compareCases([a], [b], 0), 0).blocks);
    t.deepEqual([...(text.match(/The figures of .*?(?= may not)/gu) ?? [])], [subject]);
  }
});

for (const [design, options, condition] of [
  ['etcd', { fault: 'remove' }, 'the fault remove'],
  ['etcd', { contention: 'stop:1000/9000@leader' }, 'pauses about as long as the timeout'],
  ['etcd', { linkDelay: fixed(400) }, 'a link delay above 20 % of the timeout'],
  ['etcd', { cluster: { rules: { exitNotice: true } } }, 'the rule exitNotice on'],
  ['etcd', { contention: 'hog:100/1000@all+burners:1' }, 'the load burners:1'],
  ['hashicorp', { contention: 'hog:100/1000@all', clients: 1 }, 'the load hog:100/1000@all with clients'],
] as const)
  test(`the caveat of ${design} names ${condition}`, (t) => {
    t.deepEqual(modelCaveat([caseOf(design, options)]), [
      `The figures of ${design} may not hold for the library: the model does not cover ${condition}.`,
    ]);
  });
