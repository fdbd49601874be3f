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
    ['starvation: an idle leader skips heartbeats', 'const skips = isBusy &&', 'const skips ='],
    ['starvation: entries replace every heartbeat', ' && peer.skippedHeartbeats < maxSkipped', ''],
    ['starvation: entries are resent early', 'isStarved ? 2 * timeoutMs : 0', '0'],
  ],
  'raft/extensions/entry-stream.ts': [
    ['a stream of entries starts with one batch', 'time.nowMs - lastMs < heartbeatMsOf(state)', 'true'],
    ['a stream of entries replaces every heartbeat', 'maxIntervals = 5', 'maxIntervals = 50'],
    ['a stream of entries leaves long links unmeasured', ' || distance !== null', ''],
    [
      'a stream of entries delays the next message',
      'contact.nowMs + heartbeatMs,',
      'contact.nowMs + 2 * heartbeatMs,',
    ],
  ],
};
