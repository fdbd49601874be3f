/** The worker thread of the `simulated-elections` benchmark. */
import { coreOptions } from '../../src/options/core-options.js';
import { standardRules } from '../../src/raft/options.js';
import { fixedDelay } from '../../src/options/delay.js';
import { LostLeader } from '../../src/simulation/lost-leader.js';
import { SafetyChecker } from '../../src/simulation/checks/safety.js';

export interface Task {
  readonly elections: number;
  readonly seed: number;
  /** Whether to check every invariant after every step. */
  readonly checked: boolean;
}

export interface Reply {
  readonly meanMs: number;
  readonly steps: number;
  /** The wall-clock time for all elections. */
  readonly seconds: number;
}

/**
 * Simulates elections with five nodes, a timeout and jitter of 150 ms each, and zero network and disk
 * latency.
 */
export default function simulateElections(task: Task): Reply {
  const leader = new LostLeader({
    voters: 5,
    core: coreOptions({
      retryJitterMs: 2,
      successorSlotMs: 4,
      rules: { ...standardRules, exitNotice: false, rankedSuccessors: false },
    }),
    linkDelay: fixedDelay(0),
    storeDelay: fixedDelay(0),
  });
  return timeElections(leader, task);
}

/** Crashes the leader `elections` times, and runs each simulation until the next leader is ready. */
export function timeElections(leader: LostLeader, { elections, seed, checked }: Task): Reply {
  let sumMs = 0;
  let steps = 0;
  const start = performance.now();
  for (let election = 0; election < elections; election += 1) {
    const observer = checked ? new SafetyChecker(leader.committed).observer() : {};
    const world = leader.crash(seed * elections + election, observer);
    const crashedAtMs = world.nowMs;
    world.run(60_000, () => world.leader()?.state.leadership?.ready === true);
    sumMs += world.nowMs - crashedAtMs;
    steps += world.steps;
  }
  return { meanMs: sumMs / elections, steps, seconds: (performance.now() - start) / 1000 };
}
