/** Turns a cluster's events and polled statuses into the changes and messages that the page draws. It sets no timer. */
import type { NodeStatus } from '../actor/node-ports.js';
import type { EventLoop } from '../base/time/event-loop.js';
import type { ClusterEvent } from '../supervision/events.js';
import { ActiveFaults, linkEventTypes } from '../client/active-faults.js';
import { isOfNode } from '../lab/analysis/recorder.js';
import type { NodeId } from '../raft/brands.js';
import { initialNodeView, type TimelineEvent, type NodeView } from './browser/timeline.js';

/** Rounds to 0.01 ms, which is enough to order two replies that arrive almost together. */
const toHundredth = (ms: number): number => Math.round(100 * ms) / 100;
/**
 * The interval for polling nodes and delivering events. Batching keeps the work during an election to a few
 * array pushes.
 */
export const pollMs = 200;
/** Two heartbeat timestamps within this distance are treated as the same heartbeat. */
const toleranceMs = 5;
/**
 * For this long after an event changes a node's role, the role in polled statuses is ignored. A status
 * reflects the node's last completed turn, so it can lag behind events, especially while the turn waits for a
 * slow disk.
 */
const roleEventPriorityMs = 1000;

/** The part of the cluster API that polling needs. */
interface PolledCluster {
  readonly nodeIds: readonly NodeId[];
  node(id: NodeId): { status(): Promise<NodeStatus> };
}

/**
 * Returns a function that converts the cluster's time to that of a timeline.
 *
 * @param beginMs Events from before the observation began can still arrive. They are clamped to this time.
 */
export function timeSince(startMs: number, beginMs: number = startMs): (atMs: number) => number {
  return (atMs) => toHundredth(Math.max(beginMs, atMs) - startMs);
}

/** Emits the initial state of each node. The caller passes every event to `see`, and decides when to `poll`. */
export function followNodes(
  cluster: PolledCluster,
  clock: Pick<EventLoop, 'nowMs'>,
  since: (atMs: number) => number,
  emit: (event: TimelineEvent) => void,
): { readonly see: (event: ClusterEvent) => void; readonly poll: () => void } {
  for (const node of cluster.nodeIds) emit({ atMs: since(-Infinity), node, change: initialNodeView });
  const faults = new ActiveFaults();
  const broken = new Set<string>();
  const polling = new Set<NodeId>();
  const shown = new Set<NodeId>();
  const lastCauses = new Map<string | null, number>();
  const lastHeardMs = new Map<NodeId, number>();
  const quietUntilMs = new Map<string, number>();
  /**
   * The last status emitted for each node, used to emit only changes. An event that changes the node clears
   * its entry.
   */
  const lastViews = new Map<string, Partial<NodeView>>();
  /** The time at which an event last changed each node's role. */
  const roleChangedMs = new Map<string, number>();
  /** The time at which each node's role was last taken from a status. */
  const rolePolledMs = new Map<string, number>();

  /** Returns the heartbeat times of this node that have not been emitted yet. */
  const newHeartbeats = (node: NodeId, heardMs: readonly number[]): number[] => {
    const known = lastHeardMs.get(node) ?? 0;
    const later = heardMs.filter((ms) => ms > known + toleranceMs);
    lastHeardMs.set(node, Math.max(known, ...later));
    return later.map(since);
  };
  const onEvent = (event: ClusterEvent): void => {
    const { node, atMs } = event;
    // Poll on every supervisor event, such as a crash. A later poll could not separate the old leader's
    // heartbeats from the new leader's.
    if (!isOfNode(event)) pollAll();
    if (linkEventTypes.some((type) => type === event.type)) {
      // A slow or lossy link still delivers messages, so it is not drawn as broken.
      for (const { from, to, policy } of faults.see(event, cluster.nodeIds).links)
        if (policy.cut) broken.add(`${from}>${to}`);
        else broken.delete(`${from}>${to}`);
      emit({ atMs: since(atMs), broken: [...broken] });
    }
    if (node === null) return;
    // Under load these events occur thousands of times per second. One per type and node in each tenth of a
    // poll interval is enough to draw.
    if (event.type === 'committed' || (event.type === 'written' && !event.hardState)) {
      const kind = `${event.type} ${node}`;
      if (atMs < (quietUntilMs.get(kind) ?? 0)) return;
      quietUntilMs.set(kind, atMs + pollMs / 10);
    }
    const change = changeOf(event);
    if (change?.role !== undefined && atMs >= (roleChangedMs.get(node) ?? -Infinity)) {
      roleChangedMs.set(node, atMs);
      // A status has its own port and is dated by its arrival, so one that was taken before this event may
      // already follow it on the timeline. Repeat the change there, or the old role would stay on the page.
      const polledMs = rolePolledMs.get(node) ?? -Infinity;
      const { state: _, ...roleChange } = change;
      if (atMs < polledMs) emit({ atMs: since(polledMs), node, change: roleChange });
    }
    // A commit need not clear the cached status: the commit index only grows, so the next status is at least
    // as new.
    if (change !== null && change.committed === undefined) lastViews.delete(node);
    const message = isOfNode(event) && event.cause.id !== lastCauses.get(node) ? messageOf(event) : null;
    if (isOfNode(event)) lastCauses.set(node, event.cause.id);
    const wroteMs = event.type === 'written' ? toHundredth(event.durationMs) : null;
    if (change === null && message === null && wroteMs === null) return;
    emit({
      atMs: since(atMs),
      node,
      ...(change === null ? {} : { change }),
      ...(wroteMs === null ? {} : { wroteMs }),
      ...(message === null
        ? {}
        : { message: { ...message, sentMs: since(message.sentMs), arrivedMs: since(message.arrivedMs) } }),
      ...(event.type === 'leaderKnown'
        ? { heardMs: newHeartbeats(event.node, [event.cause.handledMs]) }
        : {}),
      ...(event.type === 'suspected'
        ? { heardMs: newHeartbeats(event.node, [atMs - event.sharedSilentMs]) }
        : {}),
    });
  };

  /**
   * Polls one node and emits what changed. A hung node replies once it resumes. A crashed node never
   * replies, but its crash was already emitted.
   */
  const pollStatus = async (id: NodeId): Promise<void> => {
    if (polling.has(id)) return;
    polling.add(id);
    try {
      const requestedMs = clock.nowMs();
      const status = await cluster.node(id).status();
      const atMs = clock.nowMs();
      const { role, term, leader, ...log } = viewOf(status);
      const isOld = requestedMs < (roleChangedMs.get(id) ?? Number.NEGATIVE_INFINITY) + roleEventPriorityMs;
      const view: Partial<NodeView> = isOld ? log : { role, term, leader, ...log };
      if (!isOld) rolePolledMs.set(id, atMs);
      const last = lastViews.get(id) ?? {};
      lastViews.set(id, { ...last, ...view });
      const isNew = ([name, value]: [string, unknown]): boolean => last[name as keyof NodeView] !== value;
      const change = Object.entries(view).filter(isNew);
      const heardMs = newHeartbeats(
        id,
        heartbeatTimesOf(status, requestedMs, atMs, lastHeardMs.get(id) ?? 0),
      );
      const heartbeats = status.peers.reduce((sum, peer) => sum + peer.heartbeatsAnswered, 0);
      if (change.length === 0 && heardMs.length === 0 && heartbeats === 0) return;
      emit({
        atMs: since(atMs),
        node: id,
        ...(change.length === 0 ? {} : { change: Object.fromEntries(change) }),
        // Always set, even if empty: this field distinguishes a status from replication events, which may be
        // dropped.
        heardMs,
        ...(heartbeats === 0 ? {} : { heartbeats }),
      });
    } catch {
      // The next poll asks the node again.
    } finally {
      polling.delete(id);
    }
  };
  const pollAll = (): void => {
    for (const id of cluster.nodeIds) {
      shown.add(id);
      void pollStatus(id);
    }
  };
  const poll = (): void => {
    for (const id of shown) {
      if (cluster.nodeIds.includes(id)) continue;
      shown.delete(id);
      lastViews.delete(id);
      emit({ atMs: since(clock.nowMs()), node: id, change: null });
    }
    pollAll();
  };
  return { see: onEvent, poll };
}

/** Returns how the event changes the displayed state of its node, or null if nothing visible changes. */
function changeOf(event: ClusterEvent): Partial<NodeView> | null {
  switch (event.type) {
    case 'nodeStarted':
    case 'restarted':
      // Leave the role alone: the node may already be leader by the time the supervisor reports its start.
      return { state: 'up' };
    case 'crashed':
    case 'shutDown':
    case 'exited':
    case 'failed':
      return { state: 'down', role: 'follower', leader: null };
    case 'hung':
      return { state: 'hung' };
    case 'resumed':
      return { state: 'up' };
    case 'suspected':
      return { leader: null };
    case 'roundOpened':
      return { role: 'candidate', leader: null, ...(event.phase === 'vote' ? { term: event.term } : {}) };
    case 'roundLost':
      return { role: 'follower' };
    case 'elected':
      return { role: 'leader', term: event.term, leader: event.node };
    case 'leaderKnown':
      return { role: 'follower', term: event.term, leader: event.leaderId };
    case 'steppedDown':
      return { role: 'follower', leader: null };
    case 'ready':
    case 'committed':
      return { committed: event.index };
    default:
      return null;
  }
}

function viewOf(status: NodeStatus): Omit<NodeView, 'state'> {
  return {
    role: status.role,
    term: status.term,
    leader: status.leaderId,
    last: status.lastLogIndex,
    committed: status.commitIndex,
    snapshot: status.snapshotIndex,
    timeoutMs: status.electionTimeoutMs,
  };
}

/** Returns the message that caused an event, or null if a timer or an API call caused it. */
function messageOf(event: ClusterEvent): NonNullable<TimelineEvent['message']> | null {
  if (!isOfNode(event)) return null;
  const { kind, from, sentMs, arrivedMs } = event.cause;
  if (from === null || sentMs === null || arrivedMs === null) return null;
  const times = { from, sentMs, arrivedMs };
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
