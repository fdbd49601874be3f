/** Tests for whether a simulated cluster has converged. */
import { configurationInForce, lastIndexOf } from '../raft/log.js';
import { otherMembers } from '../raft/configuration.js';
import type { Write } from './machine.js';
import type { SimulatedNode } from './node.js';
import type { World } from './world.js';

/** The final write of a history, which proves liveness. No other client writes this register. */
export const livenessProbe: Pick<Write, 'write' | 'value'> = { write: -1, value: 1 };

/** Returns the nodes in the leader's current configuration. */
export function membersOf(world: World): SimulatedNode[] {
  const leader = world.leader();
  if (leader === undefined) return [];
  const others = otherMembers(configurationInForce(leader.state.log).configuration, leader.id);
  return [leader, ...others.map((id) => world.node(id))];
}

/** Whether all members follow the same leader in the same term and have committed its whole log. */
export function isSettled(world: World): boolean {
  const leader = world.leader();
  if (leader === undefined) return false;
  const { currentTerm, log } = leader.state;
  return membersOf(world).every(
    ({ up, state }) =>
      up &&
      state.leaderId === leader.id &&
      state.currentTerm === currentTerm &&
      lastIndexOf(state.log) === lastIndexOf(log) &&
      state.commitIndex === lastIndexOf(log),
  );
}
