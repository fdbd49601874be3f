/**
 * Linearizable reads with ReadIndex (§6.4). The leader records its `commitIndex` when a read arrives, and
 * returns it once a quorum has replied to a later heartbeat, which proves that no other leader had been
 * elected. The reader then waits until the state machine has applied that index. The same heartbeats carry
 * the commit index to the followers, so a read on a follower takes no longer. Leases are not used, because a
 * suspended machine would still believe in an expired one.
 */
import { asLogIndex } from './brands.js';
import type { Input } from './inputs.js';
import { quorumContactMs } from './extensions/follower-lease.js';
import { sendHeartbeat } from './replication/replicator.js';
import type { Leadership } from './state.js';
import { reply, type Turn } from './turn.js';

export function handleRead(turn: Turn, { requestIds }: Extract<Input, { type: 'read' }>): void {
  const { leadership, leaderId } = turn.state;
  if (leadership === null) {
    for (const requestId of requestIds) reply(turn, requestId, { type: 'notLeader', leaderId });
    return;
  }
  leadership.reads.push({ requestIds, askedMs: turn.time.nowMs, index: turn.state.commitIndex });
}

/**
 * Replies to the reads that a quorum has confirmed. The remaining reads share the next round of heartbeats,
 * which starts when the previous round is acknowledged. The leader must be `ready`, because until an entry of its
 * own term commits, it may not know the latest commit index. Called after every turn while reads wait,
 * because a membership change that leaves a sole voter also confirms reads.
 */
export function resolveReads(turn: Turn, leadership: Leadership): void {
  const { state, time } = turn;
  const { reads } = leadership;
  const confirmedMs = quorumContactMs(state, time, 'nowMs');
  while (reads[0] !== undefined && reads[0].askedMs <= confirmedMs) {
    const index = asLogIndex(Math.max(reads[0].index, leadership.firstIndex));
    for (const requestId of reads[0].requestIds) reply(turn, requestId, { type: 'readable', index });
    reads.shift();
  }
  if (reads.length === 0 || leadership.readRoundMs > confirmedMs) return;
  leadership.readRoundMs = time.nowMs;
  for (const peer of leadership.peers) sendHeartbeat(turn, peer);
}
