/** Turns a cluster's events and polled statuses into the changes and messages that the page draws. It sets no timer. */
import type { EventLoop } from '../../base/time/event-loop.js';
import type { NodeEvent } from '../../runtime/actor/node-events.js';
import type { NodeStatus } from '../../runtime/actor/node-status.js';
import type { ClusterEvent } from '../../runtime/supervision/events.js';
import { ActiveFaults, linkEventTypes } from '../../runtime/client/active-faults.js';
import { layersOf, type ResolvedLinkPolicy } from '../../runtime/supervision/routing/link.js';
import { isOfNode } from '../../lab/watch/recorder.js';
import type { NodeId } from '../../raft/brands.js';
import { isVoter } from '../../raft/configuration.js';
import { initialNodeView, type TimelineEvent, type IndexRange, type NodeView } from './browser/timeline.js';
import { describeUncommitted } from './event-text.js';

/** Rounds to 0.01 ms, which is enough to order two replies that arrive almost together. */
const toHundredth = (ms: number): number => Math.round(100 * ms) / 100;
/** The interval for polling nodes and delivering events. Batches keep that work out of an election. */
export const pollMs = 200;
/** Two heartbeat timestamps within this distance are treated as the same heartbeat. */
const toleranceMs = 5;
/**
 * For this long after an event changes a node's role, the role in polled statuses is ignored. A status
 * reflects the node's last completed turn, so it can lag behind events, especially while the turn waits for a
 * slow disk.
 */
const roleEventPriorityMs = 1000;

/** Receives an event for the page's timeline. */
export type Emit = (event: TimelineEvent) => void;

/** The caller passes every event to `see`, and decides when to `poll`. */
export type NodeFollower = { readonly see: (event: ClusterEvent) => void; readonly poll: () => void };

/**
 * Returns a function that converts the cluster's time to that of a timeline.
 *
 * @param beginMs Events from before the observation began can still arrive. They are clamped to this time.
 */
export function timeSince(startMs: number, beginMs: number = startMs): (atMs: number) => number {
  return (atMs) => toHundredth(Math.max(beginMs, atMs) - startMs);
}

/** Emits the initial state of each node, and then follows the members and the links between them. */
export function followNodes(
  members: { readonly nodeIds: readonly NodeId[] },
  statusOf: (id: NodeId) => Promise<NodeStatus>,
  clock: Pick<EventLoop, 'nowMs'>,
  since: (atMs: number) => number,
  emit: Emit,
): NodeFollower {
  for (const node of members.nodeIds) emit({ atMs: since(-Infinity), node, change: initialNodeView });
  const faults = new ActiveFaults();
  const polling = new Set<NodeId>();
  const shown = new Set<NodeId>();
  const trackers = new Map<NodeId, NodeTracker>();
  const trackerOf = (id: NodeId): NodeTracker => {
    if (!trackers.has(id)) trackers.set(id, new NodeTracker(since, (event) => emit({ node: id, ...event })));
    return trackers.get(id) as NodeTracker;
  };
  /** A hung node replies once it resumes. A crashed node never replies, but its crash was already emitted. */
  const pollNode = async (id: NodeId): Promise<void> => {
    shown.add(id);
    if (polling.has(id)) return;
    polling.add(id);
    const requestedMs = clock.nowMs();
    try {
      trackerOf(id).seeStatus(await statusOf(id), requestedMs, clock.nowMs());
    } catch {
      // The next poll asks the node again.
    }
    polling.delete(id);
  };
  return {
    see(event) {
      // Poll on every supervisor event, such as a crash. A later poll could not separate the old leader's
      // heartbeats from the new leader's.
      if (!isOfNode(event)) for (const id of members.nodeIds) void pollNode(id);
      if (linkEventTypes.some((type) => type === event.type)) {
        faults.see(event, members.nodeIds);
        emit({
          atMs: since(event.atMs),
          broken: faults.linksWhere(({ cut }) => cut),
          impaired: { delayed: faults.linksWhere(isDelayed), lossy: faults.linksWhere(isLossy) },
        });
      }
      if (event.node !== null) trackerOf(event.node).seeEvent(event);
    },
    poll() {
      for (const id of shown) {
        if (members.nodeIds.includes(id)) continue;
        shown.delete(id);
        trackers.delete(id);
        emit({ atMs: since(clock.nowMs()), node: id, change: null });
      }
      for (const id of members.nodeIds) void pollNode(id);
    },
  };
}

/** The slider of the delay leaves a delay of 0 ms behind. */
function isDelayed(policy: ResolvedLinkPolicy): boolean {
  return layersOf(policy).some(({ delay }) => delay !== null && (delay.type !== 'fixed' || delay.ms > 0));
}

function isLossy(policy: ResolvedLinkPolicy): boolean {
  return layersOf(policy).some(({ loss, entriesLost }) => loss > 0 || entriesLost);
}

/** Merges the events and the statuses of one node, which arrive on different ports, and emits what is new. */
class NodeTracker {
  readonly #since: (atMs: number) => number;
  readonly #emit: Emit;
  readonly #quietUntilMs = { committed: 0, written: 0 };
  #lastCause: number | null = null;
  #lastHeardMs = 0;
  #decidedTerm = 0;
  /** The highest commit index that the node has reported. A status can be older, and a restart forgets it. */
  #committed = 0;
  /** The latest term that the node has led. */
  #ledTerm = -1;
  /** The entries of that term that the node was last seen to hold uncommitted. */
  #ownTail: IndexRange | null = null;
  /** The last status that was emitted. An event that changes the node clears it. */
  #lastView: Partial<NodeView> = {};
  /** The time at which an event last changed the role. */
  #roleChangedMs = -Infinity;
  /** The time at which the role was last taken from a status. */
  #rolePolledMs = -Infinity;

  constructor(since: (atMs: number) => number, emit: Emit) {
    this.#since = since;
    this.#emit = emit;
  }

  seeEvent(event: ClusterEvent): void {
    const { atMs } = event;
    this.#followOwnTail(event);
    // Under load these events occur thousands of times per second. One per type in each tenth of a poll interval is
    // enough to draw.
    if (event.type === 'committed' || (event.type === 'written' && !event.hardState && !event.discarded)) {
      if (atMs < this.#quietUntilMs[event.type]) return;
      this.#quietUntilMs[event.type] = atMs + pollMs / 10;
    }
    // A vote is reported after its disk write, by which time the node may know the winner.
    if (event.type === 'leaderKnown') this.#decidedTerm = event.term;
    const isLate = event.type === 'voteGranted' && event.term <= this.#decidedTerm;
    const change = isLate ? null : changeOf(event, this.#since);
    if (change?.role !== undefined && atMs >= this.#roleChangedMs) {
      this.#roleChangedMs = atMs;
      // A status has its own port and is dated by its arrival, so one that was taken before this event may
      // already follow it on the timeline. Repeat the change there, or the old role would stay on the page.
      const { state: _, ...role } = change;
      if (atMs < this.#rolePolledMs) this.#emit({ atMs: this.#since(this.#rolePolledMs), change: role });
    }
    // A commit need not clear the cached status: the commit index only grows, so the next status is at least
    // as new.
    if (change !== null && change.committed === undefined) this.#lastView = {};
    const message =
      isOfNode(event) && event.cause.id !== this.#lastCause ? messageOf(event, this.#since) : null;
    if (isOfNode(event)) this.#lastCause = event.cause.id;
    if (change === null && message === null && event.type !== 'written') return;
    this.#emit({
      atMs: this.#since(atMs),
      ...(change && { change }),
      ...(message && { message }),
      ...(event.type === 'written' && { wroteMs: toHundredth(event.durationMs) }),
      ...(event.type === 'leaderKnown' && { heardMs: this.#newHeartbeats([event.cause.handledMs]) }),
      ...(event.type === 'suspected' && { heardMs: this.#newHeartbeats([atMs - event.sharedSilentMs]) }),
    });
  }

  seeStatus(status: NodeStatus, requestedMs: number, atMs: number): void {
    if (status.role === 'leader') this.#ledTerm = status.term;
    const hasOwnTail = status.lastLogTerm === this.#ledTerm && status.lastLogIndex > status.commitIndex;
    // Only events end the tail, because a status from after a snapshot can overtake the snapshot's event.
    if (hasOwnTail && status.commitIndex >= this.#committed)
      this.#ownTail = { firstIndex: status.commitIndex + 1, lastIndex: status.lastLogIndex };
    this.#committed = Math.max(this.#committed, status.commitIndex);
    const committed = Math.min(this.#committed, status.lastLogIndex);
    const { role, term, leader, ...log } = { ...viewOf(status), committed };
    const isOld = requestedMs < this.#roleChangedMs + roleEventPriorityMs;
    const view: Partial<NodeView> = isOld ? log : { role, term, leader, ...log };
    if (!isOld) this.#rolePolledMs = atMs;
    const change = Object.entries(view).filter(([key, now]) => this.#lastView[key as keyof NodeView] !== now);
    Object.assign(this.#lastView, view);
    const heardMs = this.#newHeartbeats(heartbeatTimesOf(status, requestedMs, atMs, this.#lastHeardMs));
    const heartbeats = status.peers.reduce((sum, peer) => sum + peer.heartbeatsAnswered, 0);
    if (change.length === 0 && heardMs.length === 0 && heartbeats === 0) return;
    this.#emit({
      atMs: this.#since(atMs),
      ...(change.length === 0 ? {} : { change: Object.fromEntries(change) }),
      // Always set, even if empty: this field distinguishes a status from replication events, which may be
      // dropped.
      heardMs,
      ...(heartbeats === 0 ? {} : { heartbeats }),
    });
  }

  /** Reports a former leader's uncommitted entries that a snapshot replaces. No event names them. */
  #followOwnTail(event: ClusterEvent): void {
    if (event.type === 'elected') this.#ledTerm = event.term;
    if (event.type === 'committed') this.#committed = Math.max(this.#committed, event.index);
    const tail = this.#ownTail;
    if (tail === null) return;
    if (event.type === 'committed' && event.index >= tail.lastIndex) this.#ownTail = null;
    if (event.type === 'written' && event.discarded !== undefined) this.#ownTail = null;
    if (event.type !== 'snapshotInstalled') return;
    this.#ownTail = null;
    const atMs = this.#since(event.atMs);
    const text = `${event.node} discarded its ${describeUncommitted(tail)} for the leader's snapshot`;
    this.#emit({ atMs, text, change: { discarded: { ...tail, atMs } } });
  }

  /** Returns those of the heartbeat times that have not been emitted yet. */
  #newHeartbeats(heardMs: readonly number[]): number[] {
    const later = heardMs.filter((ms) => ms > this.#lastHeardMs + toleranceMs);
    this.#lastHeardMs = Math.max(this.#lastHeardMs, ...later);
    return later.map(this.#since);
  }
}

/** Returns how the event changes the displayed state of its node, or null if nothing visible changes. */
function changeOf(event: ClusterEvent, since: (atMs: number) => number): Partial<NodeView> | null {
  switch (event.type) {
    case 'nodeStarted':
    case 'restarted':
    case 'resumed':
      // Leave the role alone: the node may already be leader by the time the supervisor reports its start.
      return { state: 'up' };
    case 'crashed':
    case 'shutDown':
    case 'exited':
    case 'failed':
      return { state: 'down', role: 'follower', leader: null, vote: null, unfit: null };
    case 'becameUnfit':
      return { unfit: { cause: event.reason, untilMs: since(event.atMs + event.forMs) } };
    case 'becameFit':
      return { unfit: null };
    case 'hung':
      return { state: 'hung' };
    case 'suspected':
    case 'exitNoticed':
      return { leader: null };
    case 'roundOpened':
      return { role: 'candidate', leader: null, ...(event.phase === 'vote' ? { term: event.term } : {}) };
    case 'voteGranted':
      return event.phase === 'vote' ? { term: event.term, vote: event.candidateId } : null;
    case 'roundLost':
      return { role: 'follower', vote: null };
    case 'elected':
      return { role: 'leader', term: event.term, leader: event.node, vote: null };
    case 'leaderKnown':
      return { role: 'follower', term: event.term, leader: event.leaderId, vote: null };
    case 'steppedDown':
      return { role: 'follower', leader: null };
    case 'written': {
      const { discarded, entries, atMs } = event;
      if (discarded === undefined) return null;
      return { last: discarded.firstIndex - 1 + entries, discarded: { ...discarded, atMs: since(atMs) } };
    }
    case 'snapshotInstalled':
      return { snapshot: event.index, committed: event.index };
    case 'ready':
    case 'committed':
      return { committed: event.index };
    default:
      return null;
  }
}

function viewOf(status: NodeStatus): Omit<NodeView, 'state' | 'committed'> {
  return {
    role: status.role,
    term: status.term,
    leader: status.leaderId,
    last: status.lastLogIndex,
    snapshot: status.snapshotIndex,
    timeoutMs: status.electionTimeoutMs,
    isVoter: isVoter(status.configuration, status.id),
  };
}

/** Returns the message that caused an event, or null if a timer or an API call caused it. */
function messageOf(event: NodeEvent, since: (atMs: number) => number): TimelineEvent['message'] | null {
  const { kind, from, sentMs, arrivedMs } = event.cause;
  if (from === null || sentMs === null || arrivedMs === null) return null;
  const times = { from, sentMs: since(sentMs), arrivedMs: since(arrivedMs) };
  switch (kind) {
    case 'preVoteRequest':
    case 'voteRequest':
      return { kind: 'request', ...times };
    case 'preVoteReply':
    case 'voteReply':
      // Draw a vote reply only for its `answered` event. Other events with the same cause can be delayed
      // by a disk write until after the next reply.
      if (event.type !== 'answered') return null;
      return { kind: event.granted ? 'granted' : 'refused', ...times };
    case 'appendEntriesReply':
    case 'snapshotPartReply':
      return { kind: 'answer', ...times };
    default:
      return { kind: 'entries', ...times };
  }
}

/**
 * Estimates when a follower received heartbeats since the previous poll. The status was taken at some point
 * between the request and the reply, which can be far apart on a busy machine. Adding the reported gaps to
 * the last known heartbeat time narrows it down.
 */
function heartbeatTimesOf(
  { lastContactMs, electionTimeoutMs, strain }: NodeStatus,
  requestedMs: number,
  answeredMs: number,
  knownMs: number,
): number[] {
  if (lastContactMs === null) return [];
  const gaps = strain.heartbeatGaps.map((share) => share * electionTimeoutMs);
  const expectedMs = gaps.reduce((sum, gap) => sum + gap, knownMs);
  let heardMs = Math.min(answeredMs - lastContactMs, Math.max(requestedMs - lastContactMs, expectedMs));
  return gaps
    .toReversed()
    .map((gap) => (heardMs -= gap) + gap)
    .toReversed();
}
