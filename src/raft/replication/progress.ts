/**
 * The leader's record of one peer: its replication progress and last contact. This file contains no protocol
 * logic.
 */
import { asLogIndex, type LogIndex, type NodeId } from '../brands.js';
import { isSameStore } from '../configuration.js';
import { noPeak, type Peak } from '../extensions/peak.js';
import type { AppendEntriesReply } from '../messages.js';
import type { Time } from '../time.js';

/** How much of a snapshot has reached a follower. */
export interface Receipt {
  readonly index: LogIndex;
  bytes: number;
}

/** A batch of entries or a snapshot chunk that has been sent but not yet acknowledged. */
export interface Batch {
  readonly sentMs: number;
  /** The index of the entry before the first one in the batch. */
  readonly prevIndex: LogIndex;
  readonly lastIndex: LogIndex;
  readonly bytes: number;
}

/** The position of one voter in the network. All times here are round trips, in ms. */
export interface Distance {
  readonly leaderMs: number;
  /** How much longer than `leaderMs` a round trip often takes. */
  readonly jitterMs: number;
  /** The round trip to its nearest quorum without the leader, or infinity if it reaches none. */
  quorumMs: number;
}

/** The backoff of transfers to one peer (`transfer-backoff.ts`). Times are on the `now` clock. */
export interface TimedOutTransfers {
  readonly times: number;
  /** When the last transfer timed out. */
  readonly lastMs: number;
  /** When the peer was last seen to lag. */
  readonly laggedMs: number;
}

/** Invariant: `0 <= matchIndex < nextIndex <= last index of the leader's log + 1`. */
export interface Progress {
  readonly id: NodeId;
  /** The ID of the peer's store. A different store with the same member name starts with a new `Progress`. */
  readonly store: string | undefined;
  /** Highest entry known to be on the peer (`matchIndex`, §5.3). */
  matchIndex: LogIndex;
  /** The next entry to send to the peer (`nextIndex`, §5.3), which follows the batches in flight. */
  nextIndex: LogIndex;
  /** The unacknowledged batches, consecutive and oldest first. */
  inFlight: readonly Batch[];
  /** Whether batches were lost or refused since the peer last acknowledged one. */
  isResending: boolean;
  /**
   * The progress of the snapshot transfer, kept until the peer has caught up after it. Null if the peer needs
   * no snapshot.
   */
  receipt: Receipt | null;
  /** The round-trip time of the last acknowledged batch, or 0 before the first. */
  repliedInMs: number;
  /** Replicas only: when the leader last sent the peer a heartbeat, or null if it has sent none. */
  heartbeatSentMs: number | null;
  /** Extra time allowed for a slow link: twice the backlog reported in the peer's last heartbeat reply. */
  linkPatienceMs: number;
  /**
   * The send time of the newest message of this term that the peer replied to, including the vote request.
   * Null if there is none.
   */
  contact: Time | null;
  /** When the leader last handled a reply of this peer. Only the rule `plainQuorumCheck` records it. */
  lastReply: Time | null;
  /**
   * The length of the lease that the peer granted, counted from `contact`. 0 if it has only voted, because a
   * vote is not a lease.
   */
  promisedMs: number;
  /** The lease length reported in the peer's newest reply, or 0 if it reported none. */
  reportedMs: number;
  /** Whether an exit notice for the peer has arrived since its last reply. */
  hasExited: boolean;
  /** Whether the peer's service wants to lead. */
  isWilling: boolean;
  /** Whether the peer's state machine has halted. */
  isHalted: boolean;
  /** The number of entries that wait for the peer's state machine if it is far behind, and otherwise 0. */
  unapplied: number;
  /** Whether the peer reports that it is unfit to lead (`fitness.ts`). */
  isUnfit: boolean;
  /** Whether the peer is unfit only because it was slow as leader. */
  wasSlow: boolean;
  /** This leader's automatic transfers to the peer that have timed out, or null if there are none. */
  timedOutTransfers: TimedOutTransfers | null;
  /** The delay that the peer adds to a write (`delay.ts`), or infinity if it reports none. */
  delayMs: number;
  /** Since when the peer has been ready to lead, on the `now` clock (`review.ts`). */
  readySinceMs: number | null;
  /** The worst heartbeat gap that the peer has reported. Used only with an adaptive election timeout. */
  heard: Peak;
  /** The number of heartbeats of this term that the peer has replied to. */
  heartbeatsAnswered: number;
  /**
   * How much longer than the first successor the peer waits before it campaigns. Null for a learner, or if
   * `rankedSuccessors` is off.
   */
  successorWaitMs: number | null;
  /** The peer's position in the network. Null unless `distances.ts` needs it, and for a silent peer or a learner. */
  distance: Distance | null;
  /** The peer's last report of its round trips, and the leader's own round trip to it at that survey. */
  survey: {
    readonly incarnation: number;
    readonly roundTrips: NonNullable<AppendEntriesReply['roundTrips']>;
    readonly leaderMs: number;
    /** Whether all probes have had the time to return, so that a missing link is cut. */
    readonly isComplete: boolean;
  } | null;
  /**
   * The index of the entry with which this leader added the peer, and the time. Null if the peer was a member
   * at the election.
   */
  readonly added: { readonly index: LogIndex; readonly nowMs: number } | null;
  /**
   * For a removed peer that still has to learn of its removal, the time on the `now` clock at which the
   * leader drops it. Null for a member.
   */
  removedUntilMs: number | null;
}

export function createProgress(id: NodeId, lastIndex: LogIndex, store?: string): Progress {
  return {
    id,
    store,
    matchIndex: asLogIndex(0),
    nextIndex: asLogIndex(lastIndex + 1),
    inFlight: [],
    isResending: false,
    receipt: null,
    repliedInMs: 0,
    heartbeatSentMs: null,
    linkPatienceMs: 0,
    contact: null,
    lastReply: null,
    promisedMs: 0,
    reportedMs: 0,
    hasExited: false,
    isWilling: true,
    isHalted: false,
    unapplied: 0,
    isUnfit: false,
    wasSlow: false,
    timedOutTransfers: null,
    delayMs: Infinity,
    readySinceMs: null,
    heard: noPeak,
    heartbeatsAnswered: 0,
    successorWaitMs: null,
    distance: null,
    survey: null,
    added: null,
    removedUntilMs: null,
  };
}

/** Returns the progress of the peer with this name and store, if the leader tracks it. */
export function findPeer(
  peers: readonly Progress[] | undefined,
  id: NodeId,
  store: string | undefined,
): Progress | undefined {
  for (const peer of peers ?? []) if (peer.id === id && isSameStore(peer.store, store)) return peer;
  return undefined;
}

/**
 * Returns the record of the voter at this position of a configuration. Peers are in the order of the voters, without the
 * leader, so the search usually ends within two steps.
 */
export function findVoter(peers: readonly Progress[], id: NodeId, position: number): Progress | undefined {
  for (let step = 0; step < peers.length; step += 1) {
    const peer = peers[(Math.max(0, position - 1) + step) % peers.length];
    if (peer?.id === id) return peer;
  }
  return undefined;
}

/** Records that the peer has all entries up to `matched`. The indexes never move backwards. */
export function advance(progress: Progress, matched: number): void {
  progress.matchIndex = asLogIndex(Math.max(progress.matchIndex, matched));
  progress.nextIndex = asLogIndex(Math.max(progress.nextIndex, progress.matchIndex + 1));
  progress.inFlight = progress.inFlight.filter(({ lastIndex }) => lastIndex > matched);
  progress.isResending = false;
}

/**
 * Handles a log conflict at index `mismatch` by moving `nextIndex` back to the hint: at least one entry, but
 * never below `matchIndex + 1`. Later batches in flight are dropped, because the peer will reject them too.
 */
export function retreat(progress: Progress, mismatch: number, hint: number): void {
  progress.inFlight = [];
  progress.isResending = true;
  progress.nextIndex = asLogIndex(Math.max(progress.matchIndex + 1, Math.min(hint, mismatch)));
}
