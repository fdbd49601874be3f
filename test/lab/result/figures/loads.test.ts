/** Tests what a result says about its loads. */
import test from 'ava';
import { loadFigures, testsContention, whyNotTested } from '../../../../src/lab/result/figures/loads.js';
import { generatorsOf } from '../../../../src/lab/contention/generators.js';
import { checkLoads } from '../../../../src/lab/load/check.js';
import { declareLoad } from '../../../../src/lab/load/declared-load.js';
import { kinds } from '../../../../src/lab/load/kinds.js';
import { parseLoads } from '../../../../src/lab/load/parse.js';
import { runOf } from '../../../report/fixture.js';
import { n1, n2, n3 } from '../../events.js';

test('each kind of load declares whom it pauses, and a valid per-node form', (t) => {
  for (const form of Object.values(kinds).flatMap(({ forms }) => forms))
    for (const load of parseLoads(form)) {
      const { pauses, perNodeForm } = declareLoad(load);
      if (load.traits.takes === 'all') t.not(pauses, null, form);
      t.not(checkLoads(perNodeForm, 2)[0]?.nodes, 'leader', form);
    }
});

test('a load records the nodes that it hit, and how long they led', (t) => {
  const periods = [
    { leader: n2, ms: 100 },
    { leader: null, ms: 50 },
    { leader: n3, ms: 850 },
  ];
  for (const [target, nodes, ledMs] of [
    ['', [n1, n2, n3], 950],
    ['@all', [n1, n2, n3], 950],
    ['@leader', [n2], 100],
    ['@current-leader', [n2, n3], 950],
    ['@follower', [n1], 0],
    ['@n1:n3', [n1, n3], 850],
  ] as const) {
    const { loads } = loadFigures(generatorsOf(`stop:1/2${target}`), [], {
      ids: [n1, n2, n3],
      first: n2,
      periods,
    });
    t.like(loads, [{ nodes, ledMs, othersLedMs: 950 - ledMs }], target);
  }
});

test('a run without effect tested its contention only if it ran, and had nothing but a limit', (t) => {
  t.true(testsContention('quota:50', runOf({ exerted: false })));
  t.false(testsContention('quota:50+burners:2', runOf({ exerted: false })));
  t.false(testsContention('quota:50', runOf({ missing: { type: 'skipped', reason: 'no cgroup' } })));
});

test('regression: a run whose load died is not tested, whatever the average shows', (t) => {
  const shown = { exerted: true, evidence: 'the nodes waited' };
  const figures = loadFigures(
    generatorsOf('burners:2+processes:4'),
    [
      { ...shown, text: 'burners:2', keptCpusBusy: true, deaths: [] },
      { ...shown, text: 'processes:4', deaths: ['a process was killed', 'a process exited'] },
    ],
    { ids: [n1], first: n1, periods: [] },
  );
  t.like(figures, { exerted: false, loads: [{ exerted: true, keptCpusBusy: true }, { exerted: false }] });
  t.is(
    whyNotTested(figures),
    'the load processes:4 did not last, because a process was killed and 1 more died',
  );
});
