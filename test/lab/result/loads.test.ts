/** Tests what a result says about its loads, whether it stored that or comes from an earlier release. */
import test from 'ava';
import { contentions, declaredLoads, readContention } from '../../../src/contention/contentions.js';
import { loadsOf, reachOf, throttlingQuotaOf } from '../../../src/lab/result/loads.js';
import { cellOf, runOf } from '../../report/fixture.js';
import { n1, n2, n3 } from '../events.js';

test('each kind of load declares what its generator does, and a valid per-node form', (t) => {
  for (const form of Object.values(contentions).flatMap(({ forms }) => forms)) {
    const [[load], [generator]] = [declaredLoads(form), readContention(form).generators];
    if (generator?.takes === 'all') t.not(load?.pauses, null, form);
    if (generator?.nodes === null) t.is(load?.selector, null, form);
    t.notRegex(readContention(load?.perNodeForm ?? '').text, /@leader/u);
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
    const reach = declaredLoads(`stop:1/2${target}`).map((load) =>
      reachOf(load, { ids: [n1, n2, n3], first: n2, periods }),
    );
    t.deepEqual(reach, [{ nodes, ledMs, othersLedMs: 950 - ledMs }], target);
  }
});

test('the loads of an earlier release are derived, even if this machine would refuse them', (t) => {
  const cell = { ...cellOf({}, []).cell, contention: 'quota:900000@pod+stop:1/2@leader+future:1' };
  t.like(loadsOf(cell, runOf()), [
    { pauses: 'together', isLimit: true, perNodeForm: 'quota:900000@all' },
    { pauses: 'singly', isLimit: false, perNodeForm: 'stop:1/2@current-leader' },
    { pauses: null, perNodeForm: 'future:1' },
  ]);
});

test('a quota around the command counts only for the runs that it throttled', (t) => {
  const cpuQuota = { cpus: 1, throttled: 0.5 };
  t.is(throttlingQuotaOf(runOf(), { cpuQuota }), cpuQuota);
  t.is(throttlingQuotaOf(runOf({ commandQuota: cpuQuota }), {}), cpuQuota);
  t.is(throttlingQuotaOf(runOf({ commandQuota: { cpus: 1, throttled: 0 } }), { cpuQuota }), null);
});
