/**
 * All mutants: one for each guard of each Raft handler, for each entry of test/raft/pitfalls.md, and for the rules of
 * member identity (`npm run mutations -- identity`). They are listed by source area in this folder.
 */
import { actor } from './actor.js';
import { faultMoments } from './fault-moments.js';
import { client } from './client.js';
import { findings } from './findings.js';
import { gcLogs } from './gc-logs.js';
import { longStalls } from './long-stalls.js';
import { machine } from './machine.js';
import { lease } from './lease.js';
import type { Mutant, MutantsByFile } from './mutant.js';
import { network } from './network.js';
import { pauses } from './pauses.js';
import { raftBackdating } from './raft-backdating.js';
import { raftElections } from './raft-elections.js';
import { raftLeases } from './raft-leases.js';
import { raftMembership } from './raft-membership.js';
import { raftModelRules } from './raft-model-rules.js';
import { raftNetworks } from './raft-networks.js';
import { raftPartialFailures } from './raft-partial-failures.js';
import { raftReads } from './raft-reads.js';
import { raftReplication } from './raft-replication.js';
import { raftRoles } from './raft-roles.js';
import { raftSnapshots } from './raft-snapshots.js';
import { raftStep } from './raft-step.js';
import { raftTimeouts } from './raft-timeouts.js';
import { replica } from './replica.js';
import { starvation } from './starvation.js';
import { storage } from './storage.js';
import { timeoutAdvice } from './timeout-advice.js';

export const mutants: MutantsByFile = merge([
  actor,
  faultMoments,
  client,
  findings,
  gcLogs,
  machine,
  lease,
  longStalls,
  network,
  pauses,
  raftBackdating,
  raftElections,
  raftLeases,
  raftMembership,
  raftModelRules,
  raftNetworks,
  raftPartialFailures,
  raftReads,
  raftReplication,
  raftRoles,
  raftSnapshots,
  raftStep,
  raftTimeouts,
  replica,
  starvation,
  storage,
  timeoutAdvice,
]);

/** Keeps the mutants of a source file that several areas list. */
function merge(areas: readonly MutantsByFile[]): MutantsByFile {
  const all: Record<string, Mutant[]> = {};
  for (const [file, list] of areas.flatMap((area) => Object.entries(area))) (all[file] ??= []).push(...list);
  return all;
}
