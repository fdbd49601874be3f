/**
 * All mutants: one for each guard of each Raft handler, for each pitfall of the protocol, and for the rules of member
 * identity (`npm run mutations -- identity`). They are listed by source area in `mutants/`.
 */
import { actor } from './mutants/actor.js';
import { client } from './mutants/client.js';
import { machine } from './mutants/machine.js';
import { mandate } from './mutants/mandate.js';
import type { Mutant, MutantsByFile } from './mutants/mutant.js';
import { network } from './mutants/network.js';
import { raftElections } from './mutants/raft-elections.js';
import { raftLeases } from './mutants/raft-leases.js';
import { raftMembership } from './mutants/raft-membership.js';
import { raftNetworks } from './mutants/raft-networks.js';
import { raftReplication } from './mutants/raft-replication.js';
import { raftRoles } from './mutants/raft-roles.js';
import { raftStep } from './mutants/raft-step.js';
import { raftTimeouts } from './mutants/raft-timeouts.js';
import { replica } from './mutants/replica.js';
import { storage } from './mutants/storage.js';

export const mutants: MutantsByFile = merge([
  actor,
  client,
  machine,
  mandate,
  network,
  raftElections,
  raftLeases,
  raftMembership,
  raftNetworks,
  raftReplication,
  raftRoles,
  raftStep,
  raftTimeouts,
  replica,
  storage,
]);

/** Keeps the mutants of a source file that several areas list. */
function merge(areas: readonly MutantsByFile[]): MutantsByFile {
  const all: Record<string, Mutant[]> = {};
  for (const [file, list] of areas.flatMap((area) => Object.entries(area))) (all[file] ??= []).push(...list);
  return all;
}
