/**
 * A cluster's history as a list of events, with the cluster state after each one. This module runs both in Node.js and
 * in the browser.
 */
import { countUpTo } from '../../../base/time/count-up-to.js';
import { isOutage } from './outage.js';

/** One event and its state change. Recordings store these as JSON, so the field names must not change. */
export interface TimelineEvent {
  /** Milliseconds since the start of the timeline. */
  readonly atMs: number;
  /** The line to show in the event log. */
  readonly text?: string;
  /** The node on which the event occurred. */
  readonly node?: string;
  /** The changed fields of that node's state, or null if the node left the cluster. */
  readonly change?: Partial<NodeView> | null;
  /** The message that caused the event, with its send and arrival times. */
  readonly message?: {
    readonly kind: 'request' | 'granted' | 'refused' | 'entries' | 'answer';
    readonly from: string;
    readonly sentMs: number;
    readonly arrivedMs: number;
  };
  /** The duration of a disk write that finished at `atMs`. */
  readonly wroteMs?: number;
  /** The times at which the node heard from its leader since the previous poll. */
  readonly heardMs?: readonly number[];
  /** The heartbeats that this leader's peers have acknowledged in its term. Messages with entries do not count. */
  readonly heartbeats?: number;
  /** The times at which client writes were acknowledged since the previous such event. */
  readonly answeredMs?: readonly number[];
  /** All links that are cut from this event on, e.g. `n1>n2`. */
  readonly broken?: readonly string[];
  /** All links with a delay and all with a loss from this event on, named like `broken`. */
  readonly impaired?: Readonly<Record<'delayed' | 'lossy', readonly string[]>>;
  /** The line of JavaScript that reproduces the user's action. */
  readonly script?: string;
  /** The module that repeats all actions. It is recorded when the page's server stops. */
  readonly wholeScript?: string;
  /** The design, the engine and the seed of the cluster from this event on. */
  readonly origin?: string;
  /** A failure of the run. The first one is the headline of a recording. */
  readonly failure?: string;
  /** A completed election, from the leader's loss to its successor's first commit. `body` is HTML. */
  readonly election?: {
    readonly lostMs: number;
    readonly readyMs: number;
    readonly title: string;
    readonly body: string;
  };
  /** A full cluster state. An event with this field resets the timeline to that state. */
  readonly picture?: ClusterView;
}

/** The state of a cluster at one point in time. */
export interface ClusterView {
  readonly nodes: Readonly<Record<string, NodeView>>;
  readonly broken: readonly string[];
  readonly impaired?: NonNullable<TimelineEvent['impaired']>;
  readonly leader: string | null;
  readonly origin?: string;
  /** Since when no leader has reached a quorum. It is part of the state, because an outage can outlast its events. */
  readonly outageSinceMs?: number | undefined;
  /** The time of the latest acknowledged write that has been reported. */
  readonly answeredMs?: number;
}

/** The displayed state of one node. */
export interface NodeView {
  readonly state: 'up' | 'down' | 'hung';
  readonly role: 'follower' | 'candidate' | 'leader';
  readonly term: number;
  readonly leader: string | null;
  /** The candidate that the node voted for, until that election is over. */
  readonly vote?: string | null;
  /** The last log index. `committed` is the commit index, and `snapshot` is the snapshot's last index. */
  readonly last: number;
  readonly committed: number;
  readonly snapshot: number;
  /** The node's minimum election timeout. */
  readonly timeoutMs: number;
  /** False for a node without an election timer, such as a learner. A stored recording may lack it. */
  readonly isVoter?: boolean;
  /** The node's latest period of being unfit to lead, which may have expired. `untilMs` is a time of the timeline. */
  readonly unfit?: { readonly cause: string; readonly untilMs: number } | null;
  /** The uncommitted entries that the node last removed from its log, and the time on the timeline. */
  readonly discarded?: IndexRange & { readonly atMs: number };
}

/** Consecutive log entries, including both ends. */
export interface IndexRange {
  readonly firstIndex: number;
  readonly lastIndex: number;
}

/** The state assumed for a node until its first status arrives. */
export const initialNodeView: NodeView = {
  state: 'up',
  role: 'follower',
  term: 0,
  leader: null,
  last: 0,
  committed: 0,
  snapshot: 0,
  timeoutMs: 150,
};

/** Stores recent events in time order, with the cluster state after each one. */
export class ClusterTimeline {
  readonly #maxEvents: number;
  readonly events: TimelineEvent[] = [];
  /** The cluster state before the oldest retained event. */
  first: ClusterView = { nodes: {}, broken: [], leader: null };
  readonly #views: ClusterView[] = [];
  /** For each node, the times at which it heard from its leader. */
  readonly #heartbeatTimes = new Map<string, number[]>();
  /** The longest time by which the start of a message or a disk write has preceded its event. */
  longestFlightMs = 0;

  /**
   * @param maxEvents The number of events to retain. The default covers about ten minutes with 5 nodes, or
   * two with 25. Recordings are finite and pass `Infinity`.
   */
  constructor(maxEvents = 20_000) {
    this.#maxEvents = maxEvents;
  }

  get firstMs(): number {
    return this.events[0]?.atMs ?? 0;
  }

  get lastMs(): number {
    return this.events.at(-1)?.atMs ?? 0;
  }

  add(event: TimelineEvent): void {
    if (event.picture !== undefined) this.#reset(event.picture);
    // Each node reports over its own port, so an event can arrive slightly out of order.
    const at = this.indexAfter(event.atMs);
    this.events.splice(at, 0, event);
    for (let next = at; next < this.events.length; next += 1) {
      this.#views[next] = applyEvent(this.#views[next - 1] ?? this.first, this.events[next] as TimelineEvent);
    }
    this.#recordHeartbeats(event);
    const { atMs, message, wroteMs = 0 } = event;
    this.longestFlightMs = Math.max(this.longestFlightMs, wroteMs, atMs - (message?.sentMs ?? atMs));
    if (this.events.length > 1.1 * this.#maxEvents) this.#evict();
  }

  /** Returns the index of the first event later than `atMs`. */
  indexAfter(atMs: number): number {
    return countUpTo(this.events, atMs, (event) => event.atMs);
  }

  /** Returns the events in `(afterMs, untilMs]`. */
  between(afterMs: number, untilMs: number): TimelineEvent[] {
    return this.events.slice(this.indexAfter(afterMs), this.indexAfter(untilMs));
  }

  /** Returns the latest log line of the past minute. The summary of an election is too long for a caption. */
  captionAt(atMs: number): string {
    return this.between(atMs - 60_000, atMs).findLast(({ text, election }) => text && !election)?.text ?? '';
  }

  /** Returns the acknowledgement times of client writes in `(afterMs, untilMs]`, in order. */
  acknowledgedWrites(afterMs: number, untilMs: number): readonly number[] {
    // Acknowledgements are reported in later batches, so search past the end of the range.
    const answers = this.between(afterMs, untilMs + 1000).flatMap(({ answeredMs = [] }) => answeredMs);
    return answers.filter((ms) => ms > afterMs && ms <= untilMs);
  }

  viewAt(atMs: number): ClusterView {
    return this.#views[this.indexAfter(atMs) - 1] ?? this.first;
  }

  /** Returns the times in `(afterMs, untilMs]` at which a node heard from its leader, in order. */
  heartbeatTimes(node: string, afterMs: number, untilMs: number): readonly number[] {
    const times = this.#heartbeatTimes.get(node) ?? [];
    return times.slice(countUpTo(times, afterMs, Number), countUpTo(times, untilMs, Number));
  }

  #reset(picture: ClusterView): void {
    this.first = picture;
    this.events.length = 0;
    this.#views.length = 0;
    this.#heartbeatTimes.clear();
  }

  #recordHeartbeats({ node, heardMs }: TimelineEvent): void {
    if (node === undefined || heardMs === undefined) return;
    const times = this.#heartbeatTimes.get(node) ?? [];
    for (const ms of heardMs) times.push(ms);
    if (times.length > 1.1 * this.#maxEvents) times.splice(0, times.length - this.#maxEvents);
    this.#heartbeatTimes.set(node, times);
  }

  /** Evicts older replication events from periods with a leader, which are the bulk, and then the oldest. */
  #evict(): void {
    const events = this.events.splice(0);
    const views = this.#views.splice(0);
    const kept = events.flatMap((event, at) => {
      const isRecent = at > events.length - this.#maxEvents / 2;
      return isRecent || !isReplicationEvent(event) || views[at]?.leader === null ? [at] : [];
    });
    const oldest = kept.at(-this.#maxEvents) ?? 0;
    this.first = views[oldest - 1] ?? this.first;
    for (const at of kept.slice(-this.#maxEvents)) {
      this.events.push(events[at] as TimelineEvent);
      this.#views.push(views[at] as ClusterView);
    }
  }
}

/** Returns whether the event only records entries being sent, written or committed. */
export function isReplicationEvent({ message, change, ...others }: TimelineEvent): boolean {
  const isVote = message !== undefined && message.kind !== 'entries' && message.kind !== 'answer';
  const changesMore = change === null || Object.keys(change ?? {}).some((name) => name !== 'committed');
  return !isVote && !changesMore && Object.keys(others).every((name) => replicationFields.has(name));
}

const replicationFields: ReadonlySet<string> = new Set(['atMs', 'node', 'wroteMs']);

/** Returns the state after an event. It shares unchanged parts with the previous state, to save memory. */
function applyEvent(before: ClusterView, event: TimelineEvent): ClusterView {
  const { atMs, origin, broken, impaired, change } = event;
  const answeredMs = event.answeredMs?.at(-1);
  let view = applyChange(before, event);
  if (origin !== undefined) view = { ...view, origin };
  if (broken !== undefined) view = { ...view, broken };
  if (impaired !== undefined) view = { ...view, impaired };
  if (answeredMs !== undefined) view = { ...view, answeredMs };
  const mayChangeQuorum = change === null || (broken ?? change?.state ?? change?.isVoter) !== undefined;
  if (!mayChangeQuorum && view.leader === before.leader) return view;
  const hasOutage = Object.keys(view.nodes).length > 0 && isOutage(view);
  return { ...view, outageSinceMs: hasOutage ? (view.outageSinceMs ?? atMs) : undefined };
}

function applyChange(before: ClusterView, { node, change }: TimelineEvent): ClusterView {
  if (node === undefined || change === undefined) return before;
  if (change === null) {
    const { [node]: _, ...others } = before.nodes;
    return { ...before, nodes: others, leader: leaderAmong(others) };
  }
  // Check for an own property, because a node may be named `constructor`.
  const known = (Object.hasOwn(before.nodes, node) ? before.nodes[node] : null) ?? initialNodeView;
  const now = { ...known, ...change };
  // The log reaches at least the commit index, even if the node has not reported its log length yet.
  const nodes = { ...before.nodes, [node]: { ...now, last: Math.max(now.last, now.committed) } };
  const isUnchanged = now.role === known.role && now.state === known.state && now.term === known.term;
  return { ...before, nodes, leader: isUnchanged ? before.leader : leaderAmong(nodes) };
}

/** Returns the running leader with the highest term, or null if there is none. */
function leaderAmong(nodes: ClusterView['nodes']): string | null {
  const leaders = Object.entries(nodes).filter(([, { state, role }]) => state === 'up' && role === 'leader');
  return leaders.toSorted(([, a], [, b]) => b.term - a.term)[0]?.[0] ?? null;
}
