import test from 'ava';
import { heartbeatGapsOf, type Heartbeats } from '../../../src/lab/analysis/heartbeat-gaps.js';
import { seriesOf } from '../../../src/lab/analysis/run-series.js';
import type { LateHeartbeat } from '../../../src/runtime/actor/node-status.js';
import { at, n1, n2, n3 } from '../events.js';
import { election, suspects, runOf, slices } from '../runs.js';

const punctual: Heartbeats = { onTime: [{ atMs: 2000, forMs: 900 }], late: [], nearMisses: [] };

function late(atMs: number, gapMs: number, changes: Partial<LateHeartbeat> = {}): LateHeartbeat {
  return { atMs, term: 1, gapMs, sharedGapMs: gapMs, timeoutMs: 150, ...changes };
}

test('the gap that ended in a timeout is the longest heartbeat gap, and is marked', (t) => {
  const gaps = heartbeatGapsOf(runOf([suspects(1500, n2, 165)]), { ...punctual, late: [late(1200, 90)] }, []);
  t.like(gaps, { timedOutGaps: 1, heartbeatGaps: { count: 32, p50: 0.2, max: 1.1 } });
  t.deepEqual([...gaps.long].map(({ timedOut }) => timedOut), [false, true]); // prettier-ignore
});

test('a gap reaches the timeout even if the follower timed out because it stalled itself', (t) => {
  const stalled = { term: 1, leaderId: n1, silentMs: 10, sharedSilentMs: 300, timeoutMs: 150 };
  const run = runOf([at(1500, n2, { type: 'suspected', ...stalled })]);
  t.is(heartbeatGapsOf(run, punctual, []).heartbeatGaps?.max, 2);
});

test('gaps, timeouts and near misses that an injected fault caused do not count as contention', (t) => {
  const run = runOf([suspects(1650, n2), ...election(1660, n2, 2), suspects(2500, n3, 180, 2, n2)]);
  const all = [late(1400, 125), late(1640, 140)];
  const gaps = heartbeatGapsOf(run, { ...punctual, late: all, nearMisses: all }, [
    { fault: 'isolate', leader: n1, atMs: 1500 },
  ]);
  t.deepEqual([...gaps.long].map(({ atMs }) => atMs), [1400, 2500]); // prettier-ignore
  t.like(gaps, { nearMisses: 1, timedOutGaps: 1 });
});

test('gaps outside the measured period do not count', (t) => {
  const gaps = heartbeatGapsOf(runOf([suspects(3100, n2)]), { ...punctual, late: [late(900, 100)] }, []);
  t.like(gaps, { timedOutGaps: 0, heartbeatGaps: { max: 0.2 } });
});

const nothing = { stalls: [], writes: [], gaps: [], acknowledged: [], waits: [] };

test('the series of a run puts the load, the gaps, the client wait and the leader at the same steps', (t) => {
  const run = runOf([suspects(1545, n2), suspects(1545, n3), ...election(1600, n2, 2)], {
    slices: slices(1400, 1440, { waitedMs: { n1: 10, n2: 4 }, throttledMs: 40 }),
  });
  const { stepMs, load, ...series } = seriesOf(run, {
    ...nothing,
    stalls: [{ node: n1, fromMs: 1390, untilMs: 1440 }],
    gaps: heartbeatGapsOf(run, { ...punctual, late: [late(1100, 5, { sharedGapMs: 80 })] }, []).long,
    acknowledged: [{ fromMs: 1001, untilMs: 1004 }],
    waits: [{ fromMs: 1400, untilMs: 1610 }],
  });
  t.is(stepMs, 20);
  t.deepEqual(load.stalled.slice(18, 23), [0, 50, 100, 100, 0]);
  t.deepEqual([load.cpuWait[20], load.throttled[20]], [50, 100]);
  t.deepEqual([series.gapMs[5], series.sharedGapMs[5]], [30, 80]);
  t.deepEqual(series.gapMs.slice(26, 29), [null, 160, null]);
  t.deepEqual(series.timedOutMs.slice(26, 29), [null, 160, null]);
  t.deepEqual([0, 1, 20, 21, 30].map((step) => series.clientMs[step]), [3, null, 20, 40, 210]); // prettier-ignore
  t.deepEqual([18, 26, 31].map((step) => series.leader[step]), [n1, null, n2]); // prettier-ignore
});

test('the series of an hour has 200 steps, and keeps a single long gap', (t) => {
  const run = runOf([], { measured: { fromMs: 1000, untilMs: 3_601_000 } });
  const { gapMs } = seriesOf(run, { ...nothing, gaps: [{ ...late(2_000_000, 140), timedOut: false }] });
  t.is(gapMs.length, 200);
  t.deepEqual(gapMs.filter((ms) => ms !== 30), [140]); // prettier-ignore
});
