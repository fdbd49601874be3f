/** Mutants of linearizable reads. */
import type { MutantsByFile } from './mutant.js';

export const raftReads: MutantsByFile = {
  'raft/reads.ts': [
    ['§6.4: a read needs no proof', 'reads[0].askedMs <= confirmedMs', 'true'],
    ['each read has a round of its own', ' || leadership.readRoundMs > confirmedMs', ''],
    [
      '§6.4: a new leader reads at the commit that it knew',
      'Math.max(reads[0].index, leadership.firstIndex)',
      'reads[0].index',
    ],
  ],
};
