/** Tests for whether a simulated cluster has converged. */
import { configurationInForce, lastIndexOf } from '../../raft/log.js';
import { otherMembers } from '../../raft/configuration.js';
import { settlingOf } from '../../raft/settled.js';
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

/** Whether all members run, have settled, and keep no stale entry beyond the leader's log. */
export function isSettled(world: World, members: readonly SimulatedNode[] = membersOf(world)): boolean {
  const leader = world.leader();
  if (leader === undefined) return false;
  const end = { id: leader.id, term: leader.state.currentTerm, lastLogIndex: lastIndexOf(leader.state.log) };
  return members.every(
    ({ up, state: { leaderId, currentTerm: term, commitIndex, log } }) =>
      up &&
      lastIndexOf(log) === end.lastLogIndex &&
      settlingOf(end, { leaderId, term }, commitIndex) === 'settled',
  );
}
