/** The rule `voterSendsEntries` in the core simulator. */
import test from 'ava';
import { injectFault } from '../../../src/checks/histories/faults.js';
import { planHistory } from '../../../src/checks/histories/history-plan.js';
import { runHistory } from '../../../src/checks/histories/history.js';
import type { World } from '../../../src/lab/core-simulator/world.js';
import type { LinkQuality } from '../../../src/lab/core-simulator/links.js';
import { maxBatchBytes } from '../../../src/raft/log.js';
import { createWorld, followersOf, leaderOf } from './worlds.js';

/** Returns a world whose only connected node lacks ten full batches, and receives over links of this quality. */
function withStaleHub(quality: Partial<LinkQuality>): World {
  const world = createWorld();
  const leader = leaderOf(world);
  const [hub] = followersOf(world);
  injectFault(world, { type: 'isolate', node: hub.index, direction: 'both' });
  for (let batch = 0; batch < 10; batch += 1) world.propose(leader.id, 'x'.repeat(maxBatchBytes));
  world.run(100);
  injectFault(world, { type: 'star', node: hub.index });
  world.crash(leader.id);
  for (const { id } of world.nodes) world.setLink(id, hub.id, quality);
  return world;
}

for (const [name, quality, withinMs, isElected] of [
  ['catches up over fast links', {}, 1500, true],
  ['catches up over links on which a batch takes a second', { bytesPerMs: 256 }, 40_000, true],
  ['stays behind if entries are lost', { entriesLost: true }, 5000, false],
] as const) {
  test(`the only connected node ${name}`, (t) => {
    const world = withStaleHub(quality);
    t.is(
      world.run(withinMs, () => world.leader() !== undefined),
      isElected,
    );
  });
}

test('random histories append entries from voters, and stay safe', (t) => {
  const seeds = new Set<number>();
  for (let seed = 1; seed <= 100 && seeds.size < 3; seed += 1) {
    const plan = planHistory(seed, { profile: 'standard', nodes: [5] });
    if (!plan.faults.some(({ fault }) => fault.type === 'star')) continue;
    const { violation } = runHistory(plan, {
      stepped(_node, input, _time, effects) {
        if (input.type !== 'message' || !('missing' in input.message)) return;
        if (effects.some((each) => each.type === 'persist' && each.entries.length > 0)) seeds.add(seed);
      },
    });
    t.is(violation, null);
  }
  t.is(seeds.size, 3);
});
