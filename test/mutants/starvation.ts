/** Mutants of the rules with which a replica saves CPU time. */
import type { MutantsByFile } from './mutant.js';

export const starvation: MutantsByFile = {
  'base/time/starvation.ts': [
    ['one pause counts as starvation', 'onsetTicks = 2', 'onsetTicks = 1'],
    ['starvation ends with the lateness', '>= starvedForMs', '>= 0'],
  ],
  'raft/extensions/starvation.ts': [
    [
      'starvation: a healthy leader collects proposals',
      '!isStarved || leadership === null || leadership.pending',
      'leadership === null || leadership.pending',
    ],
    ['starvation: a batch grows without a limit', 'waiting.length >= maxCollected', 'false'],
    ['starvation: entries are resent early', 'isStarved ? 2 * timeoutMs : 0', '0'],
    ['starvation: a leader steps down as early', 'leaderTimeouts = 8', 'leaderTimeouts = 0'],
    ['starvation: a follower suspects as early', 'followerTimeouts = 2', 'followerTimeouts = 1'],
    ['starvation: a follower waits without a stall', 'isStarved ? clockGrainMs :', 'isStarved ? -1 :'],
    ['starvation: a sudden load deposes the leader', 'stalledShare = 0.3', 'stalledShare = 3'],
  ],
  'raft/extensions/replaced-heartbeats.ts': [
    ['starvation: an idle leader skips heartbeats', 'leadership.pending.length > 0', 'true'],
    ['a stream of entries starts with one batch', 'time.nowMs - lastMs < heartbeatMsOf(state)', 'true'],
    ['a stream of entries replaces every heartbeat', 'healthy: 5', 'healthy: 50'],
    ['starvation: entries replace every heartbeat', 'starved: 20', 'starved: 200'],
    ['starvation: a slow disk ends a short lease', 'leaseShare = 0.25', 'leaseShare = 1'],
    ['a stream of entries leaves long links unmeasured', 'peer.distance !== null || ', ''],
    [
      'a stream of entries delays the next message',
      'isInStream ? heartbeatMs : 0',
      'isInStream ? 2 * heartbeatMs : 0',
    ],
  ],
};
