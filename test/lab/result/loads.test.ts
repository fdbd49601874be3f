/** Tests what a result says about its loads, whether it stored that or comes from an earlier release. */
import test from 'ava';
import { contentions, declaredLoads, readContention } from '../../../src/contention/contentions.js';
import {
  couldNotTell,
  loadsOf,
  loadFigures,
  testsContention,
  throttlingQuotaOf,
} from '../../../src/lab/result/loads.js';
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
    const { loads } = loadFigures(readContention(`stop:1/2${target}`), [], {
      ids: [n1, n2, n3],
      first: n2,
      periods,
    });
    t.like(loads, [{ nodes, ledMs, othersLedMs: 950 - ledMs }], target);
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

test('a run without effect tested its contention only if it ran, and had nothing but a limit', (t) => {
  t.true(testsContention('quota:50', runOf({ exerted: false })));
  t.false(testsContention('quota:50+burners:2', runOf({ exerted: false })));
  t.false(testsContention('quota:50', runOf({ missing: { type: 'skipped', reason: 'no cgroup' } })));
});

test('the series of an earlier release shows whether a pause took effect, and who led', (t) => {
  const { cell } = cellOf({}, []);
  const idle = [0, 0];
  for (const [contention, throttled, sharedGapMs, gapMs, exerted] of [
    ['quota:50', 40, 30, 30, true],
    ['quota:50', 0, 400, 30, false],
    ['stop:400/2000', 0, 400, 30, true],
    ['stop:400/2000', 40, 150, 30, false],
    ['stop:400/2000', 0, 400, 400, false],
    ['hog:400/2000@leader', 0, 400, 30, false],
  ] as const) {
    const series = {
      stepMs: 1000,
      load: { stalled: idle, cpuWait: idle, throttled: [0, throttled], writing: idle, mainBusy: idle },
      gapMs: [null, gapMs],
      sharedGapMs: [null, sharedGapMs],
      timedOutMs: idle,
      clientMs: idle,
      leader: [null, n2],
    };
    t.like(
      loadsOf({ ...cell, contention }, runOf({ exerted: false, series })),
      [{ exerted, ledMs: 1000 }],
      contention,
    );
  }
});

test('only a run of an earlier release is excused for an effect that it could not tell', (t) => {
  const evidence = 'this operating system does not report run-queue delays';
  t.true(couldNotTell(runOf({ evidence })));
  t.false(couldNotTell(runOf({ evidence, loads: [] })));
});
