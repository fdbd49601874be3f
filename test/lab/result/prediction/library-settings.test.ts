/** Checks the printed settings against the limits and timer rules of the libraries, which the models simplify. */
import test from 'ava';
import { advise } from '../../../../src/lab/result/prediction/advice.js';
import { librarySettings } from '../../../../src/lab/result/prediction/library-settings.js';

for (const lostHeartbeats of [0, 3, 20])
  test(`regression: each library accepts its settings and outlasts the stall, with ${lostHeartbeats} lost heartbeats`, (t) => {
    for (const [delayMs, stallMs] of [
      [0.01, 1],
      [0.1, 40],
      [1, 400],
      [20, 360],
      [1, 60_000],
    ] as const) {
      const advice = advise(
        { delayMs, writeMs: 0.1, stalls: null },
        {
          nodes: 3,
          profile: 'standard',
          falseElectionsPerHour: 1,
          toleratedStallMs: stallMs,
          lostHeartbeats,
        },
      );
      const [etcd = [], hashicorp = [], sofa = []] = librarySettings(advice).map(({ settings }) =>
        settings.match(/[\d.]+/gu)?.map(Number),
      );
      t.true([...etcd, ...hashicorp, ...sofa].every((value) => Number.isInteger(value) && value >= 1));
      const gapMs = (intervalMs: number): number =>
        intervalMs + Math.max(stallMs + 2 * delayMs, lostHeartbeats * intervalMs);

      const [tickMs = 0, etcdMs = 0] = etcd;
      if (stallMs > 50_000) t.deepEqual(etcd, [50], 'its longest timeout, in seconds');
      else t.true(etcdMs >= 5 * tickMs && gapMs(tickMs) < (Math.floor(etcdMs / tickMs) - 1) * tickMs);

      const [followerMs = 0, candidateMs = 0, leaseMs = 0] = hashicorp;
      t.true(leaseMs >= 5 && followerMs >= leaseMs && candidateMs >= followerMs);
      t.true(followerMs / 5 + stallMs + 2 * delayMs < leaseMs);

      const [sofaMs = 0, exclusiveJitterMs = 0, factor = 0] = sofa;
      t.is(exclusiveJitterMs - 1, librarySettings(advice)[2]?.model?.electionJitterMs ?? 0);
      t.true(exclusiveJitterMs > 1, 'regression: `maxElectionDelayMs 1` means no jitter');
      t.true(gapMs(Math.max(10, sofaMs / factor)) < 0.9 * sofaMs);
    }
  });
