import test from 'ava';
import { FaultMoments, faultTimingOf, waitBeforeTrialsMs } from '../../../src/lab/faults/fault-moments.js';
import { resolveCell } from '../../../src/lab/run/options/cell.js';
import { generatorsOf } from '../../../src/lab/contention/generators.js';

const seeds = Array.from({ length: 20 }, (_, seed) => seed);

/** Returns the moments of 60 faults. `readyAfter` says when the members are ready again after a fault. */
function momentsOf(moments: FaultMoments, readyAfter: (faultMs: number) => number): number[] {
  let readyMs = 0;
  return Array.from({ length: 60 }, () => {
    const momentMs = moments.choose(readyMs) ?? Number.NaN;
    if (!(momentMs >= readyMs)) throw new Error(`The moment ${momentMs} precedes ${readyMs}`);
    moments.record(true);
    readyMs = readyAfter(momentMs);
    return momentMs;
  });
}

for (const [runner, everyMs] of Object.entries({ bench: 0, stress: 1000 }))
  test(`regression: the faults of ${runner} cover the period evenly, whenever the members are ready`, (t) => {
    for (const periodMs of [100, 500, 1000, 2000, 5000])
      for (const readyAfter of [
        (ms: number) => ms + 700,
        (ms: number) => Math.ceil((ms + 200) / periodMs) * periodMs,
      ])
        for (const seed of seeds) {
          const moments = new FaultMoments({ contention: `main:1/2+stop:50/${periodMs}@n3` }, seed, everyMs);
          const phases = momentsOf(moments, readyAfter).map((ms) => (ms % periodMs) / periodMs);
          const errors = phases
            .toSorted((a, b) => a - b)
            .map((phase, at) => Math.abs(phase - (at + 0.5) / 60));
          t.true(Math.max(...errors) < 0.05, `period ${periodMs}, seed ${seed}`);
        }
  });

test('stress averages one fault a second under any period', (t) => {
  for (const periodMs of [10, 300, 500, 700, 1000, 1500, 2000, 2500, 3000, 5000, 10_000, 60_000])
    for (const seed of seeds) {
      const moments = new FaultMoments({ contention: `stop:5/${periodMs}` }, seed, 1000);
      const meanMs = Number(momentsOf(moments, (ms) => ms + 680).at(-1)) / 60;
      t.true(meanMs > 950 && meanMs < 1150, `period ${periodMs}, seed ${seed}: ${meanMs}`);
    }
});

test('the seed decides the first moment, so that short turns cover the period together', (t) => {
  const [first, again] = [seeds, seeds].map((all) =>
    all.map((seed) => Number(new FaultMoments({ contention: 'stop:5/3000' }, seed).choose(0))),
  );
  t.deepEqual(first, again);
  t.deepEqual([...new Set(first?.map((ms) => Math.floor(ms / 1000)))].toSorted(), [0, 1, 2]);
});

test('a run that is shorter than the period still gets a fault', (t) => {
  for (const seed of seeds)
    t.true(Number(new FaultMoments({ contention: 'stop:5/60000' }, seed).choose(100, 900)) < 900);
});

test('after three dropped trials in a row, faults do not wait until one gives a sample', (t) => {
  const moments = new FaultMoments({ contention: 'stop:400/1000@all' }, 1);
  const waits = [false, false, false, false, true].map((isSample) => {
    moments.record(isSample);
    return moments.choose(0) !== null;
  });
  t.deepEqual(waits, [true, true, false, false, true]);
});

test('regression: the faults cover the period of a load on the current leader, and hit whoever leads then', (t) => {
  const cell = resolveCell({ contention: 'stop:50/2000@current-leader', elections: 20 });
  for (const everyMs of [0, 1000]) {
    const moments = new FaultMoments(cell, 1, everyMs);
    t.true(moments.followsLeader);
    t.is(new Set(momentsOf(moments, (ms) => ms + 680).map((ms) => Math.floor((ms % 2000) / 100))).size, 20);
  }
  t.is(waitBeforeTrialsMs(cell, 20), 2000);
  t.is(faultTimingOf(cell), 'spread');
  t.false(new FaultMoments({ contention: 'stop:50/2000@all+burners:1@current-leader' }, 1).followsLeader);
});

test('regression: even a short turn, as after a suspension, lasts until a pause has verified its load', (t) => {
  const cell = resolveCell({ contention: 'stop:50/3000@n3', elections: 20 });
  for (const seed of seeds)
    for (const elections of [1, 2, 3, 4]) {
      const moments = new FaultMoments(cell, seed);
      let nowMs = waitBeforeTrialsMs(cell, elections);
      for (let trial = 0; trial < elections; trial += 1) nowMs = moments.choose(nowMs) ?? 0;
      t.true(nowMs >= 3000, `${elections} elections with the seed ${seed}`);
    }
  t.is(waitBeforeTrialsMs(cell, 3), 0);
});

test('without a periodic load, no fault waits', (t) => {
  for (const contention of [undefined, 'none', 'burners:1', 'quota:50/100']) {
    const cell = resolveCell({ contention, elections: 1 });
    t.is(waitBeforeTrialsMs(cell, 1), 0);
    t.is(new FaultMoments(cell, 1, 1000).choose(0), null);
    t.is(faultTimingOf(cell), undefined);
  }
});

test('regression: a load on all nodes is not called ineffective because a fault held one of them down', (t) => {
  for (const text of ['hog:90/100@all', 'memory:100'])
    for (const [downMs, expected] of [
      [0, false],
      [9500, true],
    ] as const) {
      const [load] = generatorsOf(text);
      const evidence =
        load !== undefined && 'evaluate' in load
          ? load.evaluate({
              durationMs: 10_000,
              threads: null,
              burdened: [
                { node: 'n1', blockedMs: 9000, allocatedMb: 1000 },
                { node: 'n2', blockedMs: 450, allocatedMb: 50, downMs },
              ],
              mailbox: { fullest: 0, dropped: 0 },
              writesMs: { count: 0, p50: 0, max: 0 },
            })
          : undefined;
      t.is(evidence?.exerted, expected, text);
    }
});
