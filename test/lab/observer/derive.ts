/** Derives the figures of a measurement from the observer's log. It shares no code with the lab. */
import type { ClusterEvent } from '../../../src/index.js';
import type { Election } from '../../../src/lab.js';
import type { Injection, Log, Request } from './probe.js';

/** One injected fault and what followed it. */
export interface Failover {
  readonly fault: string;
  readonly leader: string;
  /** When the leader stopped serving. One that gives way does so when it steps down. */
  readonly lostMs: number;
  readonly atMs: number;
  /** The next leader that committed an entry, or null if there was none. */
  readonly winner: string | null;
  readonly latencyMs: number;
  readonly failedRounds: number;
  /** By how much the election raised the term. */
  readonly terms: number;
  /**
   * Whether the fault hit a leader that nobody had challenged. Otherwise an election may have been under way, as
   * happens on a busy machine, and the lab is free to leave the fault out.
   */
  readonly isClear: boolean;
}

type Interval = readonly [fromMs: number, untilMs: number];

/** Returns the failovers of one cluster, in order. */
export function failoversOf(log: Log): Failover[] {
  const events = log.events.toSorted((a, b) => a.atMs - b.atMs);
  return log.injections.flatMap((injection) => {
    const fault = faultOf(injection);
    if (fault === null) return [];
    const lastReady = ofType(events, 'ready').findLast(({ atMs }) => atMs <= injection.atMs);
    const { id, term } =
      lastReady === undefined
        ? (log.first ?? { id: '', term: 0 })
        : { id: lastReady.node, term: lastReady.term };
    const leader = typeof injection.args[0] === 'string' ? injection.args[0] : id;
    const downMs =
      ofType(events, 'steppedDown').find(
        (event) => event.node === leader && event.from === 'leader' && event.atMs >= injection.atMs,
      )?.atMs ?? injection.atMs;
    const atMs = fault === 'remove' ? downMs : injection.atMs;
    const ready = ofType(events, 'ready').find((event) => event.term > term);
    const electedMs = ofType(events, 'elected').find((event) => event.term === ready?.term)?.atMs ?? Infinity;
    const during = events.filter(
      (event) => event.atMs >= atMs && event.atMs <= electedMs && event.node !== leader,
    );
    // A pre-vote that is won and its vote are one round.
    const rounds =
      ofType(during, 'roundOpened').length -
      ofType(during, 'roundWon').filter(({ phase }) => phase === 'preVote').length;
    const isChallenged = events.some(
      (event) =>
        event.atMs < atMs &&
        'term' in event &&
        ((event.type === 'roundOpened' && event.term > term) ||
          (event.type === 'steppedDown' &&
            event.from === 'leader' &&
            event.term >= term &&
            event.atMs < injection.atMs)),
    );
    return {
      fault,
      leader,
      lostMs: ['transfer', 'shutdown'].includes(fault) ? downMs : atMs,
      atMs,
      winner: ready?.node ?? null,
      latencyMs: electedMs - atMs,
      failedRounds: rounds - 1,
      terms: (ready?.term ?? term) - term,
      isClear: leader === id && !isChallenged,
    };
  });
}

/** Returns the name of the fault, or null for a call that prepares or undoes one. */
function faultOf({ method, args: [target, options] }: Injection): string | null {
  const { direction = 'both', forMs } = (options ?? {}) as { direction?: string; forMs?: number };
  if (method === 'transferLeadership') return typeof target === 'string' ? null : 'transfer';
  if (method === 'stallDisk') return forMs === undefined ? 'disk-stall' : null;
  if (method === 'isolate') return direction === 'both' ? 'isolate' : `cut-${direction}`;
  return method === 'removeNode' ? 'remove' : method.toLowerCase();
}

/**
 * Bounds the time without a leader. It is at least the time from each fault to the next election. At most, it lasts from
 * every fault, step-down and missed heartbeat until the node has a leader that commits.
 */
export function leaderlessMs(log: Log): { readonly least: number; readonly most: number } {
  const events = log.events.toSorted((a, b) => a.atMs - b.atMs);
  const failovers = failoversOf(log);
  const endMs = events.at(-1)?.atMs ?? 0;
  const nextReadyMs = (afterMs: number): number =>
    ofType(events, 'ready').find(({ atMs }) => atMs > afterMs)?.atMs ?? endMs;
  const doubts = events.flatMap((event): Interval[] => {
    if (event.type === 'steppedDown' && event.from === 'leader') {
      // A hung or isolated leader steps down long after its successor has taken over.
      const isReplaced = ofType(events, 'ready').some(
        ({ term, atMs }) => term > event.term && atMs <= event.atMs,
      );
      return isReplaced ? [] : [[event.atMs, nextReadyMs(event.atMs)]];
    }
    if (event.type !== 'suspected' && event.type !== 'voteGranted' && event.type !== 'termAdopted') return [];
    const known = events.find(
      ({ type, node, atMs }) =>
        (type === 'leaderKnown' || type === 'ready') && node === event.node && atMs > event.atMs,
    );
    // A former leader reports the silence since it last followed another node.
    const hasLed =
      events.findLast(
        ({ type, node, atMs }) =>
          (type === 'leaderKnown' || type === 'elected') && node === event.node && atMs < event.atMs,
      )?.type === 'elected';
    const silentMs = event.type === 'termAdopted' || hasLed ? 0 : (event.sharedSilentMs ?? 0);
    return [[event.atMs - silentMs, known?.atMs ?? endMs]];
  });
  return {
    least: lengthOf(
      failovers
        .filter(({ isClear }) => isClear)
        .map(({ lostMs, atMs, latencyMs }) => [lostMs, Math.min(endMs, atMs + latencyMs)]),
    ),
    most: lengthOf([...failovers.map(({ atMs }): Interval => [atMs, nextReadyMs(atMs)]), ...doubts]),
  };
}

/** Returns the time for which a leader's thread was blocked until another node was elected in its place. */
export function blockedLeaderMs({ events, first }: Log): number {
  const elections = ofType(events, 'elected').toSorted((a, b) => a.term - b.term);
  return lengthOf(
    ofType(events, 'stalled').flatMap(({ node, atMs, durationMs }): Interval[] => {
      const fromMs = atMs - durationMs;
      const leader = elections.findLast((event) => event.atMs <= fromMs)?.node ?? first?.id;
      const next = elections.find((event) => event.atMs > fromMs && event.atMs < atMs);
      return node === leader && next !== undefined ? [[fromMs, next.atMs]] : [];
    }),
  );
}

/** The figures of one phase of a throughput run. */
export interface Load {
  readonly sendingMs: number;
  /** The time from the first request to the last reply. */
  readonly totalMs: number;
  /** The latency without a backlog. The second request may have had to wait for the first one's round trip. */
  readonly firstLatencyMs: number;
  /** The longest time between two replies, and the longest part of such a time in which a request was pending. */
  readonly betweenRepliesMs: number;
  readonly pendingMs: number;
}

/** @param requests The requests of the phase, in the order of their replies. */
export function loadOf(requests: readonly Request[]): Load {
  const sent = requests.map(({ sentMs }) => sentMs).toSorted((a, b) => a - b);
  const [beganMs = 0] = sent;
  const lastMs = requests.at(-1)?.doneMs ?? 0;
  const gaps = gapsOf(requests);
  const betweenRepliesMs = gaps.reduce((longest, gap) => Math.max(longest, gap.betweenRepliesMs), 0);
  const pendingMs = longestPendingMs(gaps);
  const firstLatencyMs = Math.max(...requests.slice(0, 2).map(({ sentMs, doneMs }) => doneMs - sentMs));
  return {
    sendingMs: (sent.at(-1) ?? 0) - beganMs,
    totalMs: lastMs - beganMs,
    firstLatencyMs,
    betweenRepliesMs,
    pendingMs,
  };
}

/** Bounds the write outage of a fault. It ends after the election, and by the reply to a write that was sent after it. */
export function writeOutageMs(
  { writes }: Log,
  { atMs, latencyMs }: Failover,
  slackMs: number,
): { readonly least: number; readonly most: number } {
  const gaps = gapsOf(writes);
  const until = (fromMs: number, last: Request | undefined): number =>
    longestPendingMs(gaps.filter(({ doneMs }) => doneMs >= fromMs && doneMs <= (last?.doneMs ?? Infinity)));
  return {
    least:
      until(
        atMs + slackMs,
        writes.find(({ doneMs }) => doneMs > atMs + latencyMs),
      ) - slackMs,
    most:
      until(
        atMs - slackMs,
        writes.find(({ sentMs }) => sentMs > atMs + latencyMs),
      ) + slackMs,
  };
}

/** Returns the time before each reply since the previous one, and the part of it in which a request was pending. */
function gapsOf(
  requests: readonly Request[],
): { doneMs: number; betweenRepliesMs: number; pendingMs: number }[] {
  const sent = requests.map(({ sentMs }) => sentMs).toSorted((a, b) => a - b);
  return requests.map(({ doneMs }, at) => {
    const lastMs = requests[at - 1]?.doneMs ?? sent[0] ?? 0;
    // After `at` replies, a request is pending once `at + 1` have been sent.
    return { doneMs, betweenRepliesMs: doneMs - lastMs, pendingMs: doneMs - Math.max(lastMs, sent[at] ?? 0) };
  });
}

function longestPendingMs(gaps: ReturnType<typeof gapsOf>): number {
  return gaps.reduce((longest, { pendingMs }) => Math.max(longest, pendingMs), 0);
}

/** Returns the slowest election, and the words for the phase in which it is furthest above the median. */
export function unusualPhaseOf(elections: readonly Election[]): { slowest: Election; words: RegExp } {
  const slowest = elections.reduce((a, b) => ((b.electedMs ?? 0) > (a.electedMs ?? 0) ? b : a));
  const above = (name: keyof NonNullable<Election['phases']>): number => {
    const all = elections.flatMap(({ phases }) => phases?.[name] ?? []).toSorted((a, b) => a - b);
    return (slowest.phases?.[name] ?? 0) - (all[Math.ceil(all.length / 2) - 1] ?? 0);
  };
  const { words } = [
    { ms: above('detect'), words: /; failure detection took/u },
    { ms: above('preVote') + above('vote'), words: /; voting took/u },
    { ms: above('lostRounds'), words: /; (?:failed rounds|the wait before the winning campaign) took/u },
  ].reduce((a, b) => (b.ms > a.ms ? b : a));
  return { slowest, words };
}

/** Counts the handovers to a node with a higher priority. */
export function handoversOf({ events }: Log): number {
  return ofType(events, 'handedOver').filter(
    ({ node, term, atMs }) =>
      ofType(events, 'transferBegun').findLast(
        (begun) => begun.node === node && begun.term === term && begun.atMs <= atMs,
      )?.reason === 'priority',
  ).length;
}

function ofType<T extends ClusterEvent['type']>(
  events: readonly ClusterEvent[],
  type: T,
): Extract<ClusterEvent, { type: T }>[] {
  return events.filter((event): event is Extract<ClusterEvent, { type: T }> => event.type === type);
}

/** Returns the time that the intervals cover. */
function lengthOf(intervals: readonly Interval[]): number {
  let totalMs = 0;
  let reachedMs = -Infinity;
  for (const [fromMs, untilMs] of intervals.toSorted(([a], [b]) => a - b)) {
    totalMs += Math.max(0, untilMs - Math.max(fromMs, reachedMs));
    reachedMs = Math.max(reachedMs, untilMs);
  }
  return totalMs;
}
