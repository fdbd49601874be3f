/** Measures the intervals between a follower's contacts with its leader. */
import type { NodeId } from '../../../raft/brands.js';
import type { RaftState } from '../../../raft/state.js';
import type { Time } from '../../../raft/time.js';
import type { LateHeartbeat, Strain } from '../node-status.js';

/**
 * The maximum number of stored gaps, which exceeds what a leader sends in a second. Further gaps are dropped
 * until `take` is called.
 */
const capacity = 4096;

/** At this many late heartbeats the shorter half is dropped, so that the longest gaps are never lost. */
const maxLate = 1024;

export class HeartbeatGaps {
  #leader: NodeId | null = null;
  #term = 0;
  #contactNowMs = 0;
  #contactRunningMs = 0;
  /** The timeout that the last contact started. The next contact may bring another adaptive one. */
  #timeoutMs = 0;
  #fractions: number[] = [];
  #onTimeMs = 0;
  #late: LateHeartbeat[] = [];

  /**
   * Records a gap if the last turn brought a new contact. The first contact with a leader only starts the
   * first gap.
   */
  observe(state: RaftState): void {
    const { role, leaderId, currentTerm, contact } = state;
    if (role !== 'follower' || leaderId === null || contact === null) {
      this.#leader = null;
      return;
    }
    const isSame = leaderId === this.#leader && currentTerm === this.#term;
    if (isSame && contact.runningMs > this.#contactRunningMs) this.#record(state, contact);
    this.#leader = leaderId;
    this.#term = currentTerm;
    this.#contactNowMs = contact.nowMs;
    this.#contactRunningMs = contact.runningMs;
    this.#timeoutMs = state.timeoutMs;
  }

  /** Returns the gaps since the last call. */
  take(): Pick<Strain, 'heartbeatGaps' | 'heartbeats'> {
    const heartbeats = { onTimeMs: this.#onTimeMs, late: this.#late };
    const heartbeatGaps = this.#fractions;
    this.#fractions = [];
    this.#onTimeMs = 0;
    this.#late = [];
    return { heartbeatGaps, heartbeats };
  }

  #record({ currentTerm: term, options }: RaftState, contact: Time): void {
    const timeoutMs = this.#timeoutMs;
    const gapMs = contact.runningMs - this.#contactRunningMs;
    const sharedGapMs = contact.nowMs - this.#contactNowMs;
    if (this.#fractions.length < capacity) this.#fractions.push(gapMs / timeoutMs);
    // Timers fire a little late even on an idle machine.
    if (sharedGapMs <= 1.05 * options.heartbeatMs + 1) {
      this.#onTimeMs += sharedGapMs;
      return;
    }
    this.#late.push({ atMs: contact.nowMs, term, gapMs, sharedGapMs, timeoutMs });
    if (this.#late.length >= maxLate)
      this.#late = this.#late.toSorted((a, b) => b.gapMs - a.gapMs).slice(0, maxLate / 2);
  }
}
