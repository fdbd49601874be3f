/**
 * Snapshots and log compaction (§5). The log discards entries that a snapshot covers. A follower that needs
 * entries which the leader has discarded receives the snapshot instead, in chunks.
 */
import { adoptTerm, becomeFollower } from '../roles.js';
import { asLogIndex } from '../brands.js';
import { applyConfiguration } from './follower.js';
import { invariant } from '../invariant.js';
import {
  baseAt,
  configurationInForce,
  compactUpTo,
  lastIndexOf,
  holds,
  truncateLog,
  type ConfigurationInForce,
  type LogPosition,
  type Snapshot,
} from '../log.js';
import type { SnapshotPart, SnapshotPartReply } from '../messages.js';
import { advance, findPeer, type Progress } from './progress.js';
import { advanceCommit, replicate, resume } from './replicator.js';
import type { RaftState } from '../state.js';
import type { Time } from '../time.js';
import { observe, persistLog, send, type Turn } from '../turn.js';

/**
 * Compacts the log after the state machine has saved a snapshot, keeping only the newest of the entries that
 * it covers.
 */
export function handleSnapshotTaken(turn: Turn, snapshot: Snapshot): void {
  const { state } = turn;
  const { log } = state;
  const { index } = snapshot.position;
  const earlierIndex = state.snapshot?.position.index ?? 0;
  if (index === earlierIndex) return replaceSnapshot(turn, snapshot);
  // A newer snapshot from the leader was installed in the meantime.
  if (index < earlierIndex) return;
  invariant(
    index <= state.commitIndex,
    () => `a snapshot at index ${index} is beyond the commit index ${state.commitIndex}`,
  );
  state.snapshot = snapshot;
  observe(turn, { type: 'snapshotTaken', index, bytes: snapshot.bytes });
  const keptIndex = index - Math.floor((index - earlierIndex) * keptShare);
  if (keptIndex <= log.base.index) return;
  const base = baseAt(log, keptIndex);
  compactUpTo(log, base);
  persistLog(turn, null, [], base);
  for (const peer of state.leadership?.peers ?? []) {
    if (peer.nextIndex > keptIndex || !isCatchingUp(state, turn.time, peer)) continue;
    observe(turn, { type: 'snapshotReplaced', peer: peer.id, index });
  }
}

/**
 * Adopts a snapshot that replaced a damaged one at the same index. If its bytes differ, a peer could mix parts of the
 * two. Peers start over in a new term, so the leader steps down.
 */
function replaceSnapshot(turn: Turn, snapshot: Snapshot): void {
  const { state } = turn;
  const { index } = snapshot.position;
  const isSame = snapshot.sum === state.snapshot?.sum && snapshot.bytes === state.snapshot?.bytes;
  if (isSame) return;
  state.snapshot = snapshot;
  const isSent = ({ matchIndex, receipt }: Progress): boolean =>
    receipt?.index === index && matchIndex < index;
  if (state.leadership?.peers.some(isSent) === true)
    becomeFollower(turn, 'snapshotRewritten', 'electionTimer');
}

/**
 * The fraction of a snapshot's new entries that stays in the log, so that a slightly lagging peer needs no
 * snapshot.
 */
export const keptShare: number = 1 / 10;

/**
 * Whether this node may replace its snapshot. A leader may not while a peer is receiving the snapshot or the
 * entries after it, because the peer would have to start over. The driver overrides this when the retained
 * entries use too much memory.
 */
export function mayTakeSnapshot(state: RaftState, time: Time): boolean {
  return !(state.leadership?.peers.some((peer) => isCatchingUp(state, time, peer)) ?? false);
}

/** Whether the peer is responsive and is receiving a snapshot or the entries after it. */
function isCatchingUp({ timeoutMs }: RaftState, { nowMs }: Time, { receipt, contact }: Progress): boolean {
  return receipt !== null && contact !== null && nowMs - contact.nowMs < timeoutMs;
}

/**
 * Whether the peer has received the whole snapshot and is restoring its state machine from it. A large
 * snapshot takes many election timeouts, during which the peer replies to heartbeats but shows no progress.
 */
export function isInstalling(state: RaftState, time: Time, peer: Progress): boolean {
  const { receipt, matchIndex } = peer;
  return (
    isCatchingUp(state, time, peer) &&
    receipt?.index === state.snapshot?.position.index &&
    receipt?.bytes === state.snapshot?.bytes &&
    matchIndex < (receipt?.index ?? 0)
  );
}

/**
 * Receives a snapshot chunk from the current leader. A duplicate or out-of-order chunk is discarded, but
 * still gets a reply with the offset that the follower needs next.
 */
export function handleSnapshotPart(turn: Turn, part: SnapshotPart): void {
  const { state } = turn;
  const { snapshot, offset, data } = part;
  if (part.term !== state.currentTerm || part.from !== state.leaderId) return;
  const { index } = snapshot.position;
  if (index > state.commitIndex) {
    // Start over in a new term: another leader's snapshot can have different bytes, even at the same index.
    if (state.receipt?.index !== index || state.receipt.term !== part.term)
      state.receipt = { term: part.term, index, bytes: 0 };
    if (offset === state.receipt.bytes && data.length > 0) {
      state.receipt.bytes += data.length;
      turn.effects.push({ type: 'keepPart', snapshot, offset, data });
    }
  }
  sendSnapshotPartReply(turn, snapshot.position);
}

/** Forgets a snapshot that was received in full. The reply to the leader's next chunk restarts the transfer. */
export function handleSnapshotDiscarded({ state }: Turn, { position, bytes }: Snapshot): void {
  if (state.receipt?.index === position.index && state.receipt.bytes === bytes) state.receipt = null;
}

/** Resets the log to start after the leader's snapshot, once the state machine has been restored from it. */
export function handleSnapshotInstalled(turn: Turn, snapshot: Snapshot): void {
  const { state } = turn;
  const { position } = snapshot;
  state.receipt = null;
  // The entries arrived and were committed in the meantime, so treat the snapshot like one that this node
  // took itself.
  if (position.index <= state.commitIndex) return handleSnapshotTaken(turn, snapshot);
  const { configuration } = configurationInForce(state.log);
  state.snapshot = snapshot;
  beginLogAt(turn, snapshot);
  state.commitIndex = position.index;
  observe(turn, { type: 'snapshotInstalled', index: position.index, bytes: snapshot.bytes });
  applyConfiguration(turn, configuration);
  sendSnapshotPartReply(turn, position);
}

/**
 * Aligns the log with the snapshot at startup. The node may have crashed after storing a leader's snapshot
 * but before updating its log.
 */
export function resumeFromSnapshot(turn: Turn): void {
  const { state } = turn;
  const { log, snapshot } = state;
  if (snapshot === null) return;
  if (!holds(log, snapshot.position)) beginLogAt(turn, snapshot);
  state.commitIndex = asLogIndex(Math.max(state.commitIndex, snapshot.position.index));
}

/** The configuration that a node will have once it has started, which `resumeFromSnapshot` may take from the snapshot. */
export function storedConfiguration({ log, snapshot }: RaftState): ConfigurationInForce {
  return snapshot === null || holds(log, snapshot.position) ? configurationInForce(log) : snapshot.inForce;
}

/**
 * Discards the log up to the snapshot's position. Later entries are kept only if the log contains the entry
 * at that position, because otherwise they belong to a conflicting history.
 */
function beginLogAt(turn: Turn, snapshot: Snapshot): void {
  const { log } = turn.state;
  const first = asLogIndex(log.base.index + 1);
  const truncateFrom = holds(log, snapshot.position) || lastIndexOf(log) < first ? null : first;
  if (truncateFrom !== null) truncateLog(log, truncateFrom);
  const { position, inForce } = snapshot;
  compactUpTo(log, { position, inForce });
  persistLog(turn, truncateFrom, [], { position, inForce });
}

/**
 * Tells the leader how many bytes of its snapshot have arrived, and whether everything up to its position is
 * already committed here.
 */
function sendSnapshotPartReply(turn: Turn, position: LogPosition): void {
  const { state } = turn;
  if (state.leaderId === null || state.leaderId === state.id) return;
  send(turn, state.leaderStore, {
    type: 'snapshotPartReply',
    group: state.group,
    from: state.id,
    to: state.leaderId,
    incarnation: state.incarnation,
    term: state.currentTerm,
    position,
    receivedBytes: state.receipt?.index === position.index ? state.receipt.bytes : 0,
    installed: position.index <= state.commitIndex,
  });
}

/**
 * Sends the next snapshot chunk, or the entries after the snapshot once it is installed. Ignores a reply that
 * shows no change.
 */
export function handleSnapshotPartReply(turn: Turn, reply: SnapshotPartReply): void {
  const { state } = turn;
  if (reply.term > state.currentTerm) {
    adoptTerm(turn, reply.term, reply.from);
    return;
  }
  const peer = findPeer(state.leadership?.peers, reply.from, reply.fromStore);
  if (peer === undefined || reply.term !== state.currentTerm) return;
  if (reply.installed) {
    if (reply.position.index <= peer.matchIndex || reply.position.index > lastIndexOf(state.log)) return;
    if (reply.position.index < (peer.added?.index ?? 0)) return probeBehind(turn, peer, reply.position);
    advance(peer, reply.position.index);
    advanceCommit(turn);
    resume(turn, peer);
  } else if (peer.receipt?.index === reply.position.index && peer.receipt.bytes !== reply.receivedBytes) {
    peer.receipt.bytes = reply.receivedBytes;
    resume(turn, peer);
  }
}

/**
 * Sends the entries after a snapshot without advancing `matchIndex`, which only their reply will do. The
 * snapshot is older than the entry that added the peer, so the report may come from an earlier store of a
 * node that was removed and added again.
 */
function probeBehind(turn: Turn, peer: Progress, { index }: LogPosition): void {
  if (peer.nextIndex > index) return;
  // Reset the byte count so that the peer no longer counts as installing, which the leader would wait for
  // indefinitely.
  peer.receipt = { index, bytes: 0 };
  peer.nextIndex = asLogIndex(index + 1);
  peer.inFlight = [];
  replicate(turn, peer);
}
