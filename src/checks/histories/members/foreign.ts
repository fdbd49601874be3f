/**
 * Generates foreign stores: data directories of a different group that used the same group name and member
 * names.
 */
import { asLogIndex, asTerm, type NodeId } from '../../../raft/brands.js';
import type { Configuration } from '../../../raft/configuration.js';
import type { Entry } from '../../../raft/log.js';
import type { RandomState } from '../../../raft/random.js';
import { drawInt } from '../faults.js';
import { applyEntry, encodeMachine, newMachine } from '../../../lab/core-simulator/machine.js';
import { createDisk, type Disk } from '../../../lab/core-simulator/node.js';
import { firstNames, firstTerm, maxVoters, placeOf } from './plan.js';

/**
 * Generates the disk of a member that joined the other group after its founding, so only its log or snapshot
 * contains a configuration. The other members of that group are gone, so the store is never elected in it.
 * @param founding the initial configuration of the simulated group. If that group was recovered, the other
 * group is the one before the recovery, and both list the survivor's store.
 */
export function drawForeignDisk(
  random: RandomState,
  name: NodeId,
  store: NodeId,
  founding: Configuration,
): Disk {
  const survivor = founding.generation?.survivor;
  const term = asTerm(1 + drawInt(random, survivor === undefined ? 2 * firstTerm : firstTerm - 1));
  const voters = [...new Set([name, ...firstNames(maxVoters)])];
  const storeOf = (id: NodeId): string => (id === survivor ? `${id}1` : `${store}-${id}`);
  const places = Object.fromEntries(voters.map((id) => [id, placeOf(id === name ? store : storeOf(id))]));
  const configuration = { voters, oldVoters: null, learners: [], places };
  const entries = Array.from({ length: 1 + drawInt(random, 40) }, (_, at): Entry => {
    const index = asLogIndex(at + 1);
    return {
      index,
      term,
      payload: at === 0 ? { type: 'configuration', configuration } : { type: 'command', json: '0' },
    };
  });
  const hardState = { currentTerm: term, votedFor: null };
  const kind = drawInt(random, 3);
  if (kind === 0) return createDisk(hardState, entries);

  const data = encodeMachine(entries.reduce(applyEntry, newMachine()));
  const position = { term, index: asLogIndex(entries.length) };
  const inForce = { position: { term, index: asLogIndex(1) }, configuration };
  const disk = {
    ...createDisk(hardState),
    saved: { snapshot: { position, inForce, bytes: data.length }, data },
  };
  // The process may have ended after it stored the leader's snapshot but before it updated its log.
  return kind === 1 ? disk : { ...disk, base: position, inForce };
}
