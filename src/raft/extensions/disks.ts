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
import { extraWaitMs } from './fitness.js';

/**
 * The longest wait for slow disks, in election timeouts. The cap is needed because a reported latency may be
 * stale and a reply may be lost.
 */
const maxTimeouts = 100;

/**
 * Records the duration of a node's last write, or of its pending write so far. The driver calls this for the
 * local node.
 */
export function recordWriteLatency(state: RaftState, id: NodeId, tookMs: number, isPending = false): void {
  if (id === state.id && !isPending) state.flushMs = tookMs;
  const { electionTimeoutMs, successorSlotMs } = state.options;
  const writeMs = tookMs > Math.min(electionTimeoutMs / 2, successorSlotMs) ? tookMs : 0;
  if (writeMs === (state.slowWrites === null ? 0 : writeMsOf(state, id))) return;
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
  const { currentTerm, leadership, log, options, responsive, role, timeoutMs } = state;
  const { voters, oldVoters } = configurationInForce(log).configuration;
  const writesMs = [...voters, ...(oldVoters ?? [])].map((id) => writeMsOf(state, id));
  const slowestMs = options.rules.preVote ? Math.max(0, ...writesMs) : 0;
  // A voter that replies may refuse, and a follower cannot tell who replies. Each term without an entry adds to the wait.
  const grownMs = Math.min(slowestMs, timeoutMs * (3 ** (currentTerm - lastPositionOf(log).term - 1) - 1));
  if (role === 'follower') return timeoutOf(state, () => grownMs);
  const newestMs = Math.max(...(leadership?.peers ?? []).map(({ contact }) => contact?.nowMs ?? 0));
  const peers = leadership?.peers.filter(
    ({ contact }) => (contact ?? leadership.since).nowMs > newestMs - timeoutMs,
  );
  const replying = peers?.map(({ id }) => id) ?? responsive;
  return timeoutOf(state, (id) => (id === state.id || replying.includes(id) ? grownMs : slowestMs));
}

/**
 * Returns how long a node keeps sending heartbeats, or replying to them, while one of its writes is pending. A leader
 * goes silent after T unless its quorum is slow too, because the voters that it does not hear may have a faster one.
 * A follower goes on, because the quorum may need it, and so does a leader that has already let the others try.
 */
export function heartbeatWhileWritingLimitMs(state: RaftState, time: Time): number {
  const { flushMs, leaderId, role, timeoutMs } = state;
  const isLeader = role === 'leader';
  // Slow writes vary widely, and an election among slow disks costs several of them, so a leader allows for more.
  const sharedMs = isLeader ? 1.5 * timeoutOf(state, () => 0) : 2 * writeMsOf(state, leaderId ?? state.id);
  const ownMs =
    isLeader && extraWaitMs(state, time) === 0 ? timeoutMs : Math.max(10 * timeoutMs, 2 * flushMs);
  return Math.min(Math.max(ownMs, sharedMs), maxTimeouts * timeoutMs);
}

function timeoutOf(state: RaftState, minMsOf: (id: NodeId) => number): number {
  const { configuration } = configurationInForce(state.log);
  const writeMs = -quorumValue(configuration, (id) => -Math.max(writeMsOf(state, id), minMsOf(id)));
  return Math.min(2 * writeMs, maxTimeouts * state.timeoutMs);
}
