/**
 * Whether a leader's quorum replies well within the election timeout. That is the evidence that an unfit leader needs
 * no longer wait for its quorum. A commit is no such evidence, because a quorum at the edge of the timeout commits too.
 */
import type { Leadership, RaftState } from '../state.js';
import type { Time } from '../time.js';

/** A reply is prompt if it takes at most this share of the time that the election timeout leaves after a heartbeat. */
const promptShare = 0.75;

/** The replies must have been prompt for this many election timeouts, which span several periods of a CPU quota. */
const promptTimeouts = 5;

/** Records that a reply has moved the quorum contact from `beforeMs` to `afterMs`, on the running clock. */
export function timeQuorum(
  state: RaftState,
  leadership: Leadership,
  beforeMs: number,
  afterMs: number,
  time: Time,
): void {
  // The replies of a minority say nothing about the quorum.
  if (afterMs <= beforeMs) return;
  const { heartbeatMs } = state.options;
  const tookMs = time.runningMs - beforeMs - heartbeatMs;
  if (tookMs > promptShare * (state.timeoutMs - heartbeatMs)) leadership.promptMs = 0;
  else leadership.promptMs += afterMs - beforeMs;
}

/** Whether the quorum's latest replies were all prompt. It stays true if they then stop, as in a clean fault. */
export function hasPromptQuorum({ timeoutMs }: RaftState, { promptMs }: Leadership): boolean {
  return promptMs >= promptTimeouts * timeoutMs;
}
