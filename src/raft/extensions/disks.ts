/**
 * Handling of slow disks, where a write takes more than one successor slot or half the election timeout. Each node
 * reports its own write latency. A single slow disk only costs its node its rank, or the leadership. If no quorum writes
 * faster, a new leader would do no better, so the whole group extends its timeouts instead.
 */
import { quorumValue } from '../ballot.js';
import type { NodeId } from '../brands.js';
import { configurationInForce } from '../log.js';
import type { Message } from '../messages.js';
import type { RaftState } from '../state.js';

/**
 * The longest wait for slow disks, in election timeouts. The cap is needed because a reported latency may be
 * stale and a reply may be lost.
 */
const maxTimeouts = 100;

/**
 * Records the duration of a node's last write, or of its pending write so far. The driver calls this for the
 * local node.
 */
export function recordWriteLatency(state: RaftState, id: NodeId, tookMs: number): void {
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
 * are fast.
 */
export function quorumWriteTimeoutMs(state: RaftState): number {
  if (state.slowWrites === null) return 0;
  const { configuration } = configurationInForce(state.log);
  return writeTimeoutMs(state, -quorumValue(configuration, (id) => -writeMsOf(state, id)));
}

/**
 * Returns how long a node keeps sending heartbeats, or replying to them, while one of its writes is pending.
 * The limit is the election timeout. It is longer for a leader whose quorum is also slow, and for a follower
 * whose leader is also slow.
 */
export function heartbeatWhileWritingLimitMs(state: RaftState): number {
  const { leaderId, role, timeoutMs } = state;
  const slowMs =
    role === 'leader'
      ? quorumWriteTimeoutMs(state)
      : writeTimeoutMs(state, leaderId === null ? 0 : writeMsOf(state, leaderId));
  return Math.max(timeoutMs, slowMs);
}

function writeTimeoutMs({ timeoutMs }: RaftState, writeMs: number): number {
  return Math.min(2 * writeMs, maxTimeouts * timeoutMs);
}
