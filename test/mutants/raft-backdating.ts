/** Mutants of the rule `backdateHeartbeats`. */
import type { MutantsByFile } from './mutant.js';

export const raftBackdating: MutantsByFile = {
  'raft/extensions/backdating.ts': [
    ['backdating: the rule is not read', '!state.options.rules.backdateHeartbeats ||', ''],
    ['backdating: a replica has the rule', ' || state.isReplica', ''],
    ['backdating: a heartbeat is dated before it was sent', 'maxClockRatio = 1.05', 'maxClockRatio = 0.5'],
    ['backdating: all clocks run alike', 'maxClockRatio = 1.05', 'maxClockRatio = 1'],
    ['backdating: a node that did not stall backdates', 'stalledSinceMs ?? arrivedMs', 'stalledSinceMs ?? 0'],
    [
      'backdating: a date lies before the stall',
      'stalledSinceMs ?? arrivedMs',
      'stalledSinceMs === undefined ? arrivedMs : 0',
    ],
    ['backdating: an overtaken heartbeat moves the date back', 'Math.max(atMs, last?.atMs ?? atMs)', 'atMs'],
    ['backdating: two leaders share a clock', 'last?.term === term', 'last !== null'],
    [
      'backdating: an overtaken heartbeat becomes the newest',
      'isSameLeader ? Math.max(sentMs, last.sentMs) : sentMs',
      'sentMs',
    ],
  ],
  'raft/election.ts': [
    [
      'backdating: of one stall, only the first heartbeat counts',
      'sentMs > datedContact.sentMs',
      'sentMs > Infinity',
    ],
  ],
};
