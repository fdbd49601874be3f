import test from 'ava';
import { mean } from 'simple-statistics';
import { fixedDelay } from '../../../src/base/options/delay.js';
import { coreOptions } from '../../../src/base/options/core-options.js';
import { wideAreaPercentiles } from '../../../src/lab/result/prediction/published.js';
import { standardRules, vanillaRules } from '../../../src/raft/options.js';
import { LostLeader } from '../../../src/lab/core-simulator/lost-leader.js';
import { SafetyChecker } from '../../../src/checks/oracles/safety.js';
import type { WorldObserver } from '../../../src/lab/core-simulator/observer.js';
import { createWorld, idsOf, leaderOf } from './worlds.js';

const quiet = {
  voters: 5,
  core: coreOptions(),
  linkDelay: fixedDelay(0.5),
  storeDelay: fixedDelay(1),
};

test('a seed determines one election, which satisfies every safety rule', (t) => {
  const lost = new LostLeader({ ...quiet, exitNoticeDelayMs: 0.3 });
  const elect = (seed: number, observer?: WorldObserver): { term: number; electedMs: number } => {
    const world = lost.crash(seed, observer);
    const crashedAtMs = world.nowMs;
    world.run(1000, () => world.leader() !== undefined);
    const electedMs = world.nowMs - crashedAtMs;
    const { state } = leaderOf(world);
    return { term: state.currentTerm, electedMs };
  };
  for (let seed = 0; seed < 200; seed += 1) {
    const checker = new SafetyChecker(lost.committed);
    const election = elect(seed, checker.observer());
    checker.checkAll();
    t.deepEqual(elect(seed), election);
    t.is(election.term, 2);
    // The exit notice, plus one vote round with the voters' writes. The candidate's own write finishes before
    // they reply.
    t.true(Math.abs(election.electedMs - (0.3 + 2 * 0.5 + 1)) < 1e-3);
  }
});

test('with differing logs, only nodes as up to date as a quorum are elected, and ranking puts the longest log first', (t) => {
  for (const [rankedSuccessors, winners] of [
    [true, ['n5']],
    [false, ['n4', 'n5']],
  ] as const) {
    const core = coreOptions({ rules: { ...standardRules, exitNotice: false, rankedSuccessors } });
    const lost = new LostLeader({ ...quiet, logs: 'different', core });
    const elected = new Set<string>();
    for (let seed = 0; seed < 100; seed += 1) elected.add(leaderOf(lost.crash(seed)).id);
    t.deepEqual([...elected].toSorted(), winners);
  }
});

test('without jitter, vanilla Raft candidates split the vote forever', (t) => {
  const core = coreOptions({ electionJitterMs: 0, rules: vanillaRules });
  const world = new LostLeader({ ...quiet, core }).crash(1);
  t.false(world.run(60_000, () => world.leader() !== undefined));
});

/**
 * Ongaro 2014, §9.4 simulates a wide-area cluster with an independent program: five servers with equal logs
 * whose timers start together, timeouts of 300 to 600 ms, one-way latency of 30 to 40 ms, and instant disks.
 * Returns the times in ascending order.
 */
function wideAreaTimes(failed: number, trials: number): number[] {
  const core = coreOptions({
    electionTimeoutMs: 300,
    electionJitterMs: 300,
    heartbeatMs: 150,
    rules: vanillaRules,
  });
  return Array.from({ length: trials }, (_, seed) => {
    const world = createWorld({ seed, core, linkDelay: { type: 'uniform', minMs: 30, maxMs: 40 } });
    for (const id of idsOf(5).slice(5 - failed)) world.crash(id);
    world.run(60_000, () => world.leader() !== undefined);
    return world.nowMs;
  }).toSorted((a, b) => a - b);
}

const publishedMeansMs = [null, 469, 632];

for (const failed of [0, 1, 2]) {
  test(`a wide-area cluster of five, ${failed} failed, elects as in the dissertation`, (t) => {
    const electedMs = wideAreaTimes(failed, 10_000);
    const publishedMs = publishedMeansMs[failed] ?? null;
    // With two failed nodes, each split vote shows the cost of our candidates restarting their timers (see
    // figure 16).
    if (publishedMs !== null)
      t.true(Math.abs(mean(electedMs) / publishedMs - 1) < 0.03, `${mean(electedMs)}`);
    const percentiles = wideAreaPercentiles(failed, 'equal');
    t.is(percentiles.size, 9);
    for (const [share, ms] of percentiles) {
      const below = electedMs.filter((sample) => sample <= ms).length / electedMs.length;
      t.true(Math.abs(below - share) < 0.02, `${ms} ms: ${below} against ${share}`);
    }
  });
}
