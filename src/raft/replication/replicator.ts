/**
 * The leader's side of replication: sends entries and heartbeats to the peers, and commits entries that a
 * quorum has stored.
 */
import { isQuorum, quorumValue } from '../ballot.js';
import { asLogIndex, asTerm, type LogIndex, type NodeId } from '../brands.js';
import type { ProposalRequest } from '../inputs.js';
import { quorumWriteTimeoutMs, writeMsOf } from '../extensions/disks.js';
import { invariant } from '../invariant.js';
import {
  appendToLog,
  bytesOf,
  configurationInForce,
  entriesFrom,
  firstBatchOf,
  lastIndexOf,
  maxBatchBytes,
  termAt,
  type Entry,
} from '../log.js';
import type { AppendEntries } from '../messages.js';
import { findVoter, type Progress } from './progress.js';
import type { Leadership } from '../state.js';
import { quorumMsOf } from '../extensions/distances.js';
import { samplesOf } from '../extensions/round-trips.js';
import { extraResendWaitMs } from '../extensions/starvation.js';
import { addressTo, observe, persistLog, reply, send, type Turn } from '../turn.js';

/**
 * The maximum number of batches in flight to one peer. The peer's mailbox has room for this many from each
 * sender.
 */
const maxInFlight = 8;
/**
 * The maximum bytes in flight to one peer. This limit is needed because a batch may be a single large entry.
 */
const maxBytesInFlight = 4 * maxBatchBytes;
/**
 * The assumed minimum throughput of a peer and of a link that reports no backlog. It keeps a large entry that
 * follows small ones from being mistaken for lost.
 */
const slowestBytesPerMs = 4_000;

/**
 * Sends the entries that a peer lacks, in pipelined batches. While the leader is still probing for the point
 * where the logs match, only one batch is in flight. When the window is full, later entries wait and share
 * the next batch.
 */
export function replicate(turn: Turn, peer: Progress): void {
  const { state } = turn;
  const { commitIndex, log, options } = state;
  // End the catch-up when the peer is nearly up to date. Under load it never has everything, because more is
  // always being committed.
  const isNear = peer.matchIndex + options.maxAppendEntries >= commitIndex;
  if (peer.receipt !== null && peer.matchIndex >= peer.receipt.index && isNear) peer.receipt = null;
  const lastIndex = lastIndexOf(log);
  while (peer.nextIndex <= lastIndex && hasRoom(turn, peer)) {
    if (peer.nextIndex <= log.base.index) {
      if (peer.inFlight.length > 0) return;
      recordSent(turn, peer, []);
      sendPart(turn, peer);
      return;
    }
    const entries = firstBatchOf(entriesFrom(log, peer.nextIndex, options.maxAppendEntries));
    const prevIndex = peer.nextIndex - 1;
    recordSent(turn, peer, entries);
    peer.nextIndex = asLogIndex(prevIndex + entries.length + 1);
    sendAppendEntries(turn, peer, prevIndex, entries, commitIndex);
  }
}

function hasRoom({ state }: Turn, { id, inFlight, matchIndex }: Progress): boolean {
  const oldest = inFlight[0];
  if (oldest === undefined) return true;
  // Each batch costs the peer a write, so entries for a slow disk wait here, where they share one.
  if (state.slowWrites !== null && inFlight.length * writeMsOf(state, id) > state.timeoutMs) return false;
  const bytes = inFlight.reduce((sum, batch) => sum + batch.bytes, 0);
  // A new leader assumes that its peers' logs match its own, so that its first clients need not wait for a
  // probe.
  const isGuess = oldest.prevIndex + 1 === state.leadership?.firstIndex;
  return (
    (isGuess || oldest.prevIndex <= matchIndex) && inFlight.length < maxInFlight && bytes < maxBytesInFlight
  );
}

/**
 * Sends the leader's new entries to all peers and persists them. Followers write in parallel with the leader,
 * whose own copy counts only once it is flushed.
 */
export function replicateAndPersist(turn: Turn, leadership: Leadership, entries: readonly Entry[]): void {
  for (const peer of leadership.peers) replicate(turn, peer);
  persistLog(turn, null, entries);
  leadership.writeBegan = turn.time;
  leadership.durableIndex = lastIndexOf(turn.state.log);
  // No peer has these entries yet, so only a new configuration or a sole voter can commit anything now.
  const { voters } = configurationInForce(turn.state.log).configuration;
  if ((leadership.ready && leadership.isChanging) || voters.length === 1) advanceCommit(turn);
}

/**
 * Appends client proposals to the log and returns the new entries. Each client gets a reply when its entry
 * commits or leadership is lost.
 */
export function appendProposals(
  { state: { currentTerm, log }, time }: Turn,
  { pending }: Leadership,
  requests: readonly ProposalRequest[],
): readonly Entry[] {
  const firstIndex = lastIndexOf(log) + 1;
  const entries = requests.map(({ requestId, proposal }, at) => {
    const index = asLogIndex(firstIndex + at);
    pending.push({ index, requestId, atMs: time.nowMs });
    return { index, term: currentTerm, payload: proposal };
  });
  appendToLog(log, entries);
  return entries;
}

function recordSent({ time }: Turn, peer: Progress, entries: readonly Entry[]): void {
  const prevIndex = asLogIndex(peer.nextIndex - 1);
  const lastIndex = asLogIndex(prevIndex + entries.length);
  let bytes = 0;
  for (const entry of entries) bytes += bytesOf(entry);
  peer.inFlight = [...peer.inFlight, { sentMs: time.nowMs, prevIndex, lastIndex, bytes }];
}

/**
 * Sends the next chunk of the latest snapshot to a peer that needs entries which the leader has compacted.
 */
function sendPart(turn: Turn, peer: Progress): void {
  const { state } = turn;
  const { snapshot } = state;
  invariant(snapshot !== null, 'a compacted log has a snapshot');
  const { index } = snapshot.position;
  if (peer.receipt?.index !== index) peer.receipt = { index, bytes: 0 };
  turn.effects.push({
    type: 'sendPart',
    message: addressTo(peer.store, {
      type: 'snapshotPart',
      group: state.group,
      from: state.id,
      to: peer.id,
      incarnation: state.incarnation,
      term: state.currentTerm,
      snapshot,
      offset: peer.receipt.bytes,
    }),
  });
}

/**
 * Sends a heartbeat: an empty AppendEntries at `matchIndex`, regardless of what else is in flight. It takes
 * priority over bulk data so that large appends cause no timeout, and its consistency check always passes on a
 * correct peer. The reply proves contact but moves no index.
 */
export function sendHeartbeat(
  turn: Turn,
  peer: Progress,
  commitIndex: LogIndex = turn.state.commitIndex,
  survey: readonly NodeId[] | null = null,
): void {
  // If the entry at `matchIndex` was compacted, its term is unknown, so use index 0, which matches every log.
  const prevIndex = peer.matchIndex < turn.state.log.base.index ? 0 : peer.matchIndex;
  sendAppendEntries(turn, peer, prevIndex, [], asLogIndex(Math.min(commitIndex, peer.matchIndex)), survey);
}

/**
 * Resends entries if they or their reply appear lost: the peer has replied to a later heartbeat, and the
 * oldest batch has taken more than twice as long as both the previous batch and recent heartbeats. A
 * heartbeat reply alone proves nothing, because heartbeats bypass entries and never wait for a disk. A slow
 * link gets extra time, because a duplicate would slow it further. A dropped connection has no backlog, so
 * its entries are resent promptly.
 */
export function resendIfLost(turn: Turn, peer: Progress): void {
  const { repliedInMs, contact, inFlight } = peer;
  const [oldest] = inFlight;
  if (oldest === undefined || contact === null || contact.nowMs <= oldest.sentMs) return;
  // Cap the estimate at the election timeout, because a longer time is due to a stall or a slow disk.
  const { timeoutMs } = turn.state;
  const typicalMs = Math.min(timeoutMs, Math.max(repliedInMs, ...samplesOf(turn.state, peer.id)));
  // A reply waits for two writes: the peer's before it is sent, and the leader's before it is read. An early
  // copy would cost a slow peer one more write. The cap is for a latency that a past stall has left.
  const writesMs = writeMsOf(turn.state, peer.id) + writeMsOf(turn.state, turn.state.id);
  const disksMs = Math.min(writesMs, 2 * quorumWriteTimeoutMs(turn.state) + 10 * timeoutMs);
  const lateMs = 2 * Math.max(typicalMs, disksMs) + oldest.bytes / slowestBytesPerMs;
  const extraMs = peer.linkPatienceMs + extraResendWaitMs(turn.state);
  if (turn.time.nowMs - oldest.sentMs > lateMs + extraMs) resume(turn, peer);
}

/** Resends from the oldest unacknowledged batch, and stops waiting for the earlier copies. */
export function resume(turn: Turn, peer: Progress): void {
  const heldIndex = peer.inFlight[0]?.prevIndex ?? peer.nextIndex - 1;
  // A snapshot may already have delivered part of that batch.
  peer.nextIndex = asLogIndex(Math.max(peer.matchIndex, heldIndex) + 1);
  peer.isResending = peer.inFlight.length > 0;
  peer.inFlight = [];
  replicate(turn, peer);
}

/**
 * Commits the highest index that a quorum holds and whose entry is of the leader's own term: an earlier term's
 * entry is never committed by counting (§5.4.2). Learners are in no quorum.
 */
export function advanceCommit(turn: Turn): void {
  const { state } = turn;
  const { leadership } = state;
  if (leadership === null) return;
  const matchOf = (id: NodeId, position: number): number => {
    if (id === state.id) return leadership.durableIndex;
    return findVoter(leadership.peers, id, position)?.matchIndex ?? 0;
  };
  const index = asLogIndex(quorumValue(configurationInForce(state.log).configuration, matchOf));
  if (index <= state.commitIndex || termAt(state.log, index) !== state.currentTerm) return;

  state.commitIndex = index;
  observe(turn, { type: 'committed', term: state.currentTerm, index });
  if (!leadership.ready) {
    leadership.ready = true;
    observe(turn, { type: 'ready', term: state.currentTerm, index: leadership.firstIndex });
  }
  const { pending } = leadership;
  leadership.commitMs = turn.time.nowMs - (pending[0]?.atMs ?? turn.time.nowMs);
  const left = pending.findIndex((proposal) => proposal.index > index);
  for (const { index: at, requestId } of pending.splice(0, left === -1 ? pending.length : left)) {
    reply(turn, requestId, { type: 'committed', index: at, term: state.currentTerm });
  }
}

/**
 * Records that a node replied to an AppendEntries of this term, and emits `established` once a quorum has.
 */
export function recordAcknowledgement(turn: Turn, id: NodeId): void {
  const { state } = turn;
  const replied = state.leadership?.replied ?? null;
  if (state.leadership === null || replied === null) return;
  if (!replied.includes(id)) replied.push(id);
  if (!isQuorum(configurationInForce(state.log).configuration, replied)) return;
  state.leadership.replied = null;
  observe(turn, { type: 'established', term: state.currentTerm });
}

function sendAppendEntries(
  turn: Turn,
  peer: Progress,
  prevIndex: number,
  entries: readonly Entry[],
  leaderCommit: LogIndex,
  survey: readonly NodeId[] | null = null,
): void {
  const { state, time } = turn;
  if (state.isReplica && entries.length === 0) peer.heartbeatSentMs = time.nowMs;
  const prevLogIndex = asLogIndex(prevIndex);
  const message: AppendEntries = {
    type: 'appendEntries',
    group: state.group,
    from: state.id,
    to: peer.id,
    incarnation: state.incarnation,
    term: state.currentTerm,
    prevLog: { term: termAt(state.log, prevLogIndex) ?? asTerm(0), index: prevLogIndex },
    entries,
    leaderCommit,
    successorWaitMs: peer.successorWaitMs,
    electionTimeoutMs: state.gaps === null ? null : state.timeoutMs,
    sent: time,
  };
  const quorumMs = entries.length > 0 ? null : quorumMsOf(state, peer);
  if (quorumMs === null) return send(turn, peer.store, message);
  const longLinks = { quorumMs };
  send(turn, peer.store, survey === null ? { longLinks, ...message } : { longLinks, survey, ...message });
}
