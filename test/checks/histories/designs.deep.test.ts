/** The history profile `designs`, and the checks of the rules that model other implementations. */
import test from 'ava';
import { coreOptions } from '../../../src/base/options/core-options.js';
import { designs } from '../../../src/base/options/designs.js';
import { planHistory, type HistorySettings } from '../../../src/checks/histories/history-plan.js';
import { runHistory } from '../../../src/checks/histories/history.js';
import { SafetyChecker } from '../../../src/checks/oracles/safety.js';
import { SafetyViolation } from '../../../src/checks/oracles/violation.js';
import type { withoutModelRules } from '../../../src/raft/options.js';
import { seedCount } from '../../support/seeded.js';
import { createWorld, followersOf, leaderOf } from '../../lab/core-simulator/worlds.js';

type ModelRule = keyof typeof withoutModelRules;

const settings: HistorySettings = { profile: 'designs', nodes: [3, 4, 5, 6, 7] };

test('histories of the profile designs break no rule', (t) => {
  for (let seed = 0; seed < seedCount(8, 1); seed += 1)
    t.is(runHistory(planHistory(seed, settings)).violation, null, `seed ${seed}`);
});

test('the profile designs draws each model with its times', (t) => {
  const cores = Array.from({ length: 40 }, (_, seed) => planHistory(seed, settings).world.core);
  for (const design of ['lease-only', 'sofajraft', 'etcd', 'hashicorp'] as const)
    t.true(
      cores.some(
        (core) => core.rules === designs[design].rules && core.electionJitterMs === core.electionTimeoutMs,
      ),
      design,
    );
});

const options = coreOptions({ design: 'hashicorp' });
const without = (rule: ModelRule) => ({ rules: { ...options.rules, [rule]: false } });

for (const [name, change, message] of [
  ['repeatingTimer', without('repeatingTimer'), /restarts a repeating timer/u],
  ['leaseUntilTimeout', without('leaseUntilTimeout'), /before it has timed out/u],
  ['preVoteRetry', without('preVoteRetry'), /not retried at once/u],
  ['the patience of a plain quorum check', { quorumPatience: 1, quorumCheckMs: 10 }, /still leads/u],
] as const) {
  test(`the checker detects a core that ignores ${name}`, (t) => {
    const core = { ...options, ...change };
    const told = new SafetyChecker().observer();
    const world = createWorld(
      { core },
      {
        ...told,
        stepped: (node, ...step) => {
          Object.assign(node.state, { options });
          told.stepped(node, ...step);
          Object.assign(node.state, { options: core });
        },
      },
    );
    const isolateLeader = (): void => {
      const leader = leaderOf(world);
      for (const { id } of followersOf(world)) {
        world.setLink(leader.id, id, { up: false });
        world.setLink(id, leader.id, { up: false });
      }
      world.run(2000);
    };
    t.throws(isolateLeader, { instanceOf: SafetyViolation, message });
  });
}

test('regression: a repeating timer may count from a backdated heartbeat', (t) => {
  t.is(runHistory(planHistory(360, { profile: 'designs', nodes: [3] })).violation, null);
});
