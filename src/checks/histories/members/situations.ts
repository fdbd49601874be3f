/** The situations that the `members` profile is meant to cover. A trace prints each one when it occurs. */
import { isVoter } from '../../../raft/configuration.js';
import type { CoreEvent } from '../../../raft/events.js';
import { configurationInForce } from '../../../raft/log.js';
import type { SimulatedNode } from '../../../lab/core-simulator/node.js';
import { byNode, nodeNamed } from '../../../lab/core-simulator/stores.js';
import type { World } from '../../../lab/core-simulator/world.js';

/** Each phrase follows the name of the node that it applies to. */
export const situations = [
  'replaces a store whose process is still running',
  'replaces a store whose process has stopped',
  'replaces the leader',
  'replaces the founder of a group of one',
  'replaces a learner',
  'is added again after its removal',
  'starts with an empty store that is never added',
  'starts with a store of another history',
  'is refused as a store of another history',
  'is asked for its store while it starts',
  'gets a membership change right after the previous one',
  'gets a membership change that removes it as leader',
  'gets a delayed membership change with outdated store names',
  'finds its name with another store in an entry',
  'finds its name with another store in a snapshot',
  'stalls while it catches up',
  'restarts while it catches up',
  'loses its leader while it catches up',
  'follows a leader whose store it does not know',
  'gets a message for another store',
  'refuses a connection',
  'refuses a second store of a connected name',
  'drops a connected store for a newer one',
  'drops a store that its configuration has replaced',
  'disconnects a removed member after notifying it',
] as const;

export type Situation = (typeof situations)[number];

export type Report = (situation: Situation, node: SimulatedNode) => void;

export interface SituationObserver {
  /** Called when a situation occurs. It must not change the world. */
  readonly met?: Report;
}

/** Reports the situation that a node's event shows, if any. */
export function reportEvent(world: World, node: SimulatedNode, event: CoreEvent, report: Report): void {
  const { type } = event;
  if (type !== 'configurationInForce' && type !== 'snapshotInstalled' && type !== 'leaderKnown') return;
  const { id, log } = node.state;
  const { configuration } = configurationInForce(log);
  if (type === 'leaderKnown') {
    const { leaderId } = event;
    const leader = world.leader();
    if (leader?.state.id !== leaderId || !isVoter(configuration, leaderId)) return;
    if (nodeNamed(configuration, leaderId) !== leader.id)
      report('follows a leader whose store it does not know', node);
  } else if (isVoter(configuration, id) && nodeNamed(configuration, id) !== node.id) {
    if (type === 'snapshotInstalled') report('finds its name with another store in a snapshot', node);
    else if (event.index > log.base.index) report('finds its name with another store in an entry', node);
  }
}

/**
 * Reports each learner whose catch-up is interrupted by a fault of this type. Call this before injecting the
 * fault.
 */
export function reportFault(world: World, node: SimulatedNode, type: string, report: Report): void {
  const leader = world.leader();
  if (leader === undefined || !['stall', 'freeze', 'crash', 'isolate'].includes(type)) return;
  for (const id of byNode(configurationInForce(leader.state.log).configuration).learners) {
    if (node === leader) report('loses its leader while it catches up', world.node(id));
    else if (node.id === id && type !== 'isolate')
      report(`${type === 'crash' ? 'restarts' : 'stalls'} while it catches up`, node);
  }
}
