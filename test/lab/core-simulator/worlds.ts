/** Simulated worlds for these tests. By default the network has no faults and disks take no time. */
import { fixedDelay } from '../../../src/base/options/delay.js';
import { coreOptions } from '../../../src/base/options/core-options.js';
import { asNodeId, type NodeId } from '../../../src/raft/brands.js';
import type { SimulatedNode } from '../../../src/lab/core-simulator/node.js';
import type { WorldObserver } from '../../../src/lab/core-simulator/observer.js';
import { World } from '../../../src/lab/core-simulator/world.js';
import type { WorldOptions } from '../../../src/lab/core-simulator/world-options.js';

export function idsOf(count: number): NodeId[] {
  return Array.from({ length: count }, (_, at) => asNodeId(`n${at + 1}`));
}

/** Creates a world with five voters by default. */
export function createWorld(
  { nodes = 5, ...options }: Partial<WorldOptions> & { readonly nodes?: number } = {},
  observer: WorldObserver = {},
): World {
  return new World(
    {
      seed: 1,
      configuration: { voters: idsOf(nodes), oldVoters: null, learners: [] },
      core: coreOptions({ retryJitterMs: 2, successorSlotMs: 4 }),
      linkDelay: fixedDelay(0.5),
      storeDelay: fixedDelay(0),
      exitNoticeDelayMs: 0.2,
      mailbox: { control: 1024, data: 1024 },
      ...options,
    },
    observer,
  );
}

/**
 * Runs until the leader's first entry is committed. @throws if no leader is elected within two virtual
 * seconds
 */
export function leaderOf(world: World): SimulatedNode {
  world.run(2000, () => world.leader()?.state.leadership?.ready === true);
  const leader = world.leader();
  if (leader === undefined) throw new Error('nobody leads');
  return leader;
}

/** Every node except the leader. There must be at least two. */
export function followersOf(world: World): [SimulatedNode, SimulatedNode, ...SimulatedNode[]] {
  const [first, second, ...others] = world.nodes.filter((node) => node !== world.leader());
  if (first === undefined || second === undefined) throw new Error('too few nodes');
  return [first, second, ...others];
}
