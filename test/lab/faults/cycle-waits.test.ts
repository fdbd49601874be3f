/** Simulates benchmarks of services whose failover depends on where in their cycle the fault falls. */
import test from 'ava';
import { seedOf, streamOf } from '../../../src/base/random-streams.js';
import { CycleWaits, needsCycleWaits } from '../../../src/lab/faults/cycle-waits.js';
import { medianInterval } from '../../../src/lab/result/statistics.js';
import { CellLog } from '../../../src/lab/run/cell-log.js';
import { noCosts } from '../../../src/lab/analysis/analyse.js';
import { restsOf } from '../../../src/lab/systems/failover.js';
import { drawBetween } from '../../../src/raft/random.js';
import { cellOf, electionOf } from '../../report/fixture.js';

const { cell } = cellOf({ fault: 'hang' }, []);
const system = { name: 'lease', about: '', askEveryMs: 5, spreadsFaults: true };
const [benchmarks, elections] = [500, 12];

/** A fault at the start of the cycle takes `longestMs`, and a later one takes that much less. */
interface Service {
  readonly longestMs: number;
  readonly cycleMs: number;
}

/** Returns the percentage of benchmarks whose confidence interval covers the true p50. */
function coverageOf({ longestMs, cycleMs }: Service, perTurn: number, spreadsFaults: boolean): number {
  const trueP50 = longestMs - cycleMs / 2;
  let covered = 0;
  for (let benchmark = 0; benchmark < benchmarks; benchmark += 1) {
    // The cycle begins with each leadership, and the group always needs the same time to serve again.
    const servesMs = drawBetween(streamOf(benchmark, 'restart'), 0, cycleMs);
    const times: number[] = [];
    while (times.length < elections) {
      const seed = seedOf(benchmark, `${times.length} elections`);
      const rests = restsOf(cell, seed);
      const waits = new CycleWaits({ system: { ...system, spreadsFaults } }, seed, Math.max(0, ...times));
      for (let fault = 0; fault < perTurn; fault += 1) {
        const failoverMs = longestMs - ((servesMs + waits.next() + rests.next().value) % cycleMs);
        waits.record(failoverMs);
        times.push(failoverMs);
      }
    }
    const [low, high] = medianInterval(times) ?? [0, 0];
    if (low <= trueP50 && trueP50 <= high) covered += 1;
  }
  return (100 * covered) / benchmarks;
}

for (const [title, service] of Object.entries<Service>({
  'a lease that is renewed at half of its length': { longestMs: 2000, cycleMs: 1000 },
  'a lease that is renewed at a third': { longestMs: 3000, cycleMs: 1000 },
  'a lease that is renewed at a tenth': { longestMs: 2000, cycleMs: 200 },
  'a cycle that fits 21 times into the span': { longestMs: 10_500, cycleMs: 1000 },
  'followers that poll for a lock in step': { longestMs: 1000, cycleMs: 1000 },
}))
  test(`regression: the interval covers the true p50 of ${title}`, (t) => {
    const [inOneTurn, inTurnsOfThree] = [coverageOf(service, elections, true), coverageOf(service, 3, true)];
    const withoutWaits = coverageOf(service, elections, false);
    t.log(JSON.stringify({ inOneTurn, inTurnsOfThree, withoutWaits }));
    // A coverage of 95 % varies by 2 points among this many benchmarks.
    t.true(Math.min(inOneTurn, inTurnsOfThree) >= 93);
    t.true(withoutWaits < 25);
  });

test('the waits span twice the longest finished failover of all turns', (t) => {
  const log = new CellLog(cell, 1);
  t.is(new CycleWaits({ system }, 1, log.longestFailoverMs).next(), 0);
  for (const election of [electionOf(1000), { ...electionOf(1), electedMs: null }, electionOf(200)])
    log.found({ election, costs: () => noCosts, timeline: () => null });
  const waits = new CycleWaits({ system }, 1, log.longestFailoverMs);
  waits.record(null);
  waits.record(300);
  const tenths = Array.from({ length: 100 }, () => Math.floor(waits.next() / 200));
  t.deepEqual(
    [...new Set(tenths)].toSorted((a, b) => a - b),
    [0, 1, 2, 3, 4, 5, 6, 7, 8, 9],
  );
});

test('only the faults of an adapter module without a periodic load wait', (t) => {
  for (const contention of [null, 'none', 'processes:1', 'quota:100m@all'])
    t.true(needsCycleWaits('./etcd.mjs', { ...cell, contention }));
  for (const contention of ['stop:400/1000@n3', 'stop:400/1000@current-leader'])
    t.false(needsCycleWaits('./etcd.mjs', { ...cell, contention }));
  for (const builtIn of ['etcd', 'Electorate']) t.false(needsCycleWaits(builtIn, cell));
  t.false(needsCycleWaits('./etcd.mjs', { ...cell, fault: null }));
});
