/** Streams the timeline events of a running cluster, for the live page and for `up --record`. */
import type { Cluster } from '../../cluster/cluster.js';
import type { WatchedElection } from '../../lab/analysis/election-history.js';
import { explanationMarkup } from '../render/page.js';
import type { TimelineEvent } from './browser/timeline.js';
import type { LogLine } from './condensed-log.js';
import { timeWidth } from './event-text.js';
import { failureOf, originOf } from './heading.js';
import { logEvents } from './log-events.js';
import { followNodes, pollMs, timeSince } from './node-changes.js';
import { clockOf } from './watch-elections.js';

/** The delay between polling and delivering a batch. Only a busy node takes longer to reply. */
const statusWaitMs = 15;

/** A running stream of timeline events. Dispose of it to stop polling the cluster. */
export interface EventFeed extends Disposable {
  /** Each listener receives batches of new events. Events can be out of order by a few milliseconds. */
  readonly listeners: Set<(events: readonly TimelineEvent[]) => void>;
  /** Returns the current time on the timeline, in ms. */
  readonly nowMs: () => number;
  /** Adds an event that does not come from the cluster. `atMs` defaults to the current time. */
  readonly emit: (event: Partial<TimelineEvent>) => void;
  /** Delivers pending events now. Call this before shutting down, or listeners miss the last batch. */
  readonly flush: () => void;
}

/**
 * Starts the feed of a cluster. Call this before the first leader is elected, because analyzing an election
 * needs the events since the previous one.
 *
 * @param listeners Existing listeners, when this cluster continues an earlier timeline.
 * @param startMs The time at which that timeline began.
 */
export function startFeed(
  cluster: Cluster,
  listeners: EventFeed['listeners'] = new Set(),
  startMs: number = clockOf(cluster).nowMs(),
): EventFeed {
  const clock = clockOf(cluster);
  const since = timeSince(startMs, Math.max(startMs, clock.nowMs()));
  const nowMs = (): number => since(clock.nowMs());
  let pending: TimelineEvent[] = [];
  const emit = (event: Partial<TimelineEvent>): void => void pending.push({ atMs: nowMs(), ...event });
  const nodes = followNodes(cluster, (id) => cluster.node(id).status(), clock, since, emit);
  emit({ atMs: since(-Infinity), origin: originOf(cluster.options) });
  const flush = (): void => {
    const batch = pending;
    pending = [];
    if (batch.length > 0) for (const read of listeners) read(batch);
  };
  const tick = (): void => {
    nodes.poll();
    flushTimer = setTimeout(flush, statusWaitMs);
  };

  let flushTimer: NodeJS.Timeout | null = null;
  const timer = setInterval(tick, pollMs);
  const stops = [
    cluster.subscribe((event) => {
      nodes.see(event);
      const failure = failureOf(event);
      if (failure !== null) pending.push({ atMs: since(event.atMs), failure });
    }),
    logEvents(cluster, (line, atMs, election) => {
      const text = line.slice(timeWidth);
      pending.push(lineEvent({ atMs, text, ...(election === null ? {} : { election }) }, since));
    }),
  ];
  tick();
  return {
    listeners,
    nowMs,
    emit,
    flush,
    [Symbol.dispose]() {
      clearInterval(timer);
      if (flushTimer !== null) clearTimeout(flushTimer);
      for (const end of stops) end();
    },
  };
}

/** Converts a log line to the event that shows it on the page. */
export function lineEvent({ atMs, text, election }: LogLine, since: (atMs: number) => number): TimelineEvent {
  return { atMs: since(atMs), text, ...(election && { election: electionSummary(election, since) }) };
}

function electionSummary(
  { election, costs, lostAtMs }: WatchedElection,
  since: (atMs: number) => number,
): NonNullable<TimelineEvent['election']> {
  return {
    lostMs: since(lostAtMs),
    readyMs: since(lostAtMs + election.readyMs),
    title:
      election.leader === null
        ? `Election of ${election.winner}`
        : `Failover from ${election.leader} to ${election.winner}`,
    body: explanationMarkup(election, { costs }),
  };
}
