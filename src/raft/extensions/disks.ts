/**
 * Handling of slow disks, where a write takes more than one successor slot or half the election timeout. Each node
 * reports its own write latency. A single slow disk only costs its node its rank, or the leadership. If the nodes that
 * reply have no faster quorum, a new leader would do no better, so the group extends its waits instead.
 */
import { quorumValue } from '../ballot.js';
import type { NodeId } from '../brands.js';
import { configurationInForce, lastPositionOf } from '../log.js';
import type { Message } from '../messages.js';
import type { RaftState } from '../state.js';
import type { Time } from '../time.js';
import { isStarvedSince } from './starvation.js';
import { waitsForOwnDisk, withWrite } from './unfit-waits.js';

/**
 * The longest wait for slow disks, in election timeouts. The cap is needed because a reported latency may be
 * stale and a reply may be lost.
 */
const maxTimeouts = 100;

/** A write that takes this share of the election timeout is slow, even if it is shorter than a successor slot. */
const slowWriteShare = 0.5;

/** A wait allows for this many writes, because the awaited one may queue behind another. */
const writesPerWait = 2;

/**
 * A leader among slow disks allows this much more, because slow writes vary widely. Without it, disks that take 100 to
 * 900 ms cause four times as many elections.
 */
const slowQuorumMargin = 1.5;

/** A node that its quorum may need takes its disk for hung only after this many election timeouts. */
const hungDiskTimeouts = 10;

/** The assumed latency grows by this factor with each term without an entry. Three such terms cover any slow disk. */
const growthPerEmptyTerm = 3;

/**
 * Records the duration of a node's last write, or of its pending write so far. The driver calls this for the
 * local node.
 */
export function recordWriteLatency(state: RaftState, id: NodeId, tookMs: number, isPending = false): void {
  if (id === state.id && !isPending) {
    state.flushMs = tookMs;
    state.slowSinceMs = null;
    if (state.unfit !== null) state.unfit = withWrite(state.unfit, tookMs, state.timeoutMs);
  }
  const { electionTimeoutMs, successorSlotMs } = state.options;
  const isSlow = tookMs > Math.min(slowWriteShare * electionTimeoutMs, successorSlotMs);
  const writeMs = isSlow ? tookMs : 0;
  const knownMs = state.slowWrites === null ? 0 : writeMsOf(state, id);
  if (writeMs === knownMs) return;
  const slowWrites = { ...state.slowWrites, [id]: writeMs };
  state.slowWrites = Object.values(slowWrites).some((ms) => ms > 0) ? slowWrites : null;
}

/** Adds this node's write latency to an outgoing message if its disk is slow. */
export function withWriteLatency(state: RaftState, message: Message): Message {
  const writeMs = writeMsOf(state, state.id);
  return writeMs === 0 ? message : { ...message, writeMs };
}

/** Returns a node's last known write latency, or 0 if its disk is not known to be slow. */
export function writeMsOf({ slowWrites }: RaftState, id: NodeId): number {
  const writeMs = slowWrites?.[id];
  // Check the type, because a node named `constructor` would find an inherited property.
  return typeof writeMs === 'number' ? writeMs : 0;
}

/**
 * Returns the minimum time to wait for a quorum to write: twice the quorum's write latency, or 0 if its disks
 * are fast. A voter that does not reply counts like the slowest voter.
 */
export function quorumWriteTimeoutMs(state: RaftState): number {
  if (state.slowWrites === null) return 0;
  const slowestMs = slowestWriteMs(state);
  // A voter that replies may still refuse its vote, so that the quorum needs a slower one. Failed terms show that.
  const emptyTerms = state.currentTerm - lastPositionOf(state.log).term;
  const grownMs = Math.min(slowestMs, state.timeoutMs * (growthPerEmptyTerm ** (emptyTerms - 1) - 1));
  // A follower cannot tell which voters reply.
  if (state.role === 'follower') return timeoutOf(state, () => grownMs);
  const replying = new Set([state.id, ...replyingPeers(state)]);
  return timeoutOf(state, (id) => (replying.has(id) ? grownMs : slowestMs));
}

function slowestWriteMs(state: RaftState): number {
  // Without a pre-vote, a candidate does not know which voters reply, so it assumes nothing about the others.
  if (!state.options.rules.preVote) return 0;
  // Other implementations draw no such conclusion from a pre-vote.
  if (state.options.rules.preVoteRetry) return 0;
  const { voters, oldVoters } = configurationInForce(state.log).configuration;
  const writesMs = [...voters, ...(oldVoters ?? [])].map((id) => writeMsOf(state, id));
  return Math.max(0, ...writesMs);
}

/** A leader compares each peer with the newest reply, because its own write or stall delays all replies alike. */
function replyingPeers({ leadership, responsive, timeoutMs }: RaftState): readonly NodeId[] {
  if (leadership === null) return responsive;
  const { peers, since } = leadership;
  const newestMs = Math.max(...peers.map(({ contact }) => contact?.nowMs ?? 0));
  return peers.filter(({ contact }) => (contact ?? since).nowMs > newestMs - timeoutMs).map(({ id }) => id);
}

/** Returns how long a node keeps sending heartbeats, or replying to them, while one of its writes is pending. */
export function heartbeatWhileWritingLimitMs(state: RaftState, time: Time): number {
  const { pauseWhileWriting, heartbeatsIgnoreDisk } = state.options.rules;
  if (pauseWhileWriting) return 0;
  if (heartbeatsIgnoreDisk) return Infinity;
  // A follower goes on, because the quorum may need it. A leader whose disk is slow too may share that disk.
  if (state.role !== 'leader')
    return neededNodeLimitMs(state, Math.max(state.flushMs, writeMsOf(state, state.leaderId ?? state.id)));
  // The writer of a starved leader may merely lack CPU time.
  const isStarved = isStarvedSince(state, time, state.leadership?.writeBegan ?? time);
  if (!isStarved && !waitsForOwnDisk(state, time)) return fitLeaderLimitMs(state);
  return Math.max(fitLeaderLimitMs(state), neededNodeLimitMs(state, state.flushMs));
}

/**
 * Returns how long a fit leader sends heartbeats during a write. It goes silent after one election timeout, so that a
 * faster node can replace it, unless its quorum is slow too.
 * The voters that it does not hear count as fast, because they may form a quorum.
 */
export function fitLeaderLimitMs(state: RaftState): number {
  const slowQuorumMs = slowQuorumMargin * timeoutOf(state, () => 0);
  return Math.min(Math.max(state.timeoutMs, slowQuorumMs), maxTimeouts * state.timeoutMs);
}

function neededNodeLimitMs({ timeoutMs }: RaftState, usualWriteMs: number): number {
  const limitMs = Math.max(hungDiskTimeouts * timeoutMs, writesPerWait * usualWriteMs);
  return Math.min(limitMs, maxTimeouts * timeoutMs);
}

/** Returns the wait for the fastest quorum, if each voter's write takes at least `minMsOf(id)`. */
function timeoutOf(state: RaftState, minMsOf: (id: NodeId) => number): number {
  const { configuration } = configurationInForce(state.log);
  // `quorumValue` finds the highest value that a quorum reaches, so the times are negated.
  const writeMs = -quorumValue(configuration, (id) => -Math.max(writeMsOf(state, id), minMsOf(id)));
  return Math.min(writesPerWait * writeMs, maxTimeouts * state.timeoutMs);
}
