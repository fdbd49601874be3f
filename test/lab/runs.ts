/** Hand-written contention runs: three nodes, T = 150, h = 30, measured from 1000 to 3000. */
import { Recorder, type KeptEvent } from '../../src/lab/watch/recorder.js';
import type { Slice, WatchedRun } from '../../src/lab/watch/watched-run.js';
import { resolveClusterOptions, type ClusterOptions } from '../../src/base/options/cluster-options.js';
import type { NodeId } from '../../src/raft/brands.js';
import { at, n1, n2, n3, suspected } from './events.js';

/** Builds an event that the supervisor emitted. */
export function done(
  atMs: number,
  node: NodeId | null,
  event: { readonly type: KeptEvent['type'] } & Record<string, unknown>,
): KeptEvent {
  return { id: 1, cause: null, node, incarnation: 1, atMs, ...event } as unknown as KeptEvent;
}

/** The node campaigns in `term`, is elected after 2 ms, is known to its peers after 3 ms, and is ready after 4 ms. */
export function election(
  atMs: number,
  node: NodeId,
  term: number,
  { incarnation = 1, known = [n1, n2, n3] }: { incarnation?: number; known?: readonly NodeId[] } = {},
): KeptEvent[] {
  return [
    at(atMs, node, { type: 'roundOpened', phase: 'vote', term, round: {}, incarnation }),
    at(atMs + 2, node, { type: 'elected', term, round: null, votes: [], incarnation }),
    ...known
      .filter((id) => id !== node)
      .map((id) => at(atMs + 3, id, { type: 'leaderKnown', term, leaderId: node })),
    at(atMs + 4, node, { type: 'ready', term, index: 1, incarnation }),
  ];
}

/** A follower, by default in term 1, times out after `silentMs` without a heartbeat. */
export function suspects(
  atMs: number,
  node: NodeId,
  silentMs = 160,
  term = 1,
  leader: NodeId = n1,
): KeptEvent {
  return suspected(atMs, node, silentMs, term, leader);
}

export function steppedDown(atMs: number, node: NodeId, term: number, reason = 'quorumLost'): KeptEvent {
  return at(atMs, node, { type: 'steppedDown', term, from: 'leader', reason });
}

export function stalled(untilMs: number, node: NodeId, durationMs: number, more: object = {}): KeptEvent {
  return at(untilMs, node, { type: 'stalled', durationMs, gcMs: 0, burdenMs: 0, omitted: 0, ...more });
}

/** Builds slices of 20 ms each, all with the same figures. */
export function slices(fromMs: number, untilMs: number, figures: Partial<Slice>): Slice[] {
  return Array.from({ length: Math.round((untilMs - fromMs) / 20) }, (_, index) => ({
    ranMs: {},
    waitedMs: {},
    throttledMs: 0,
    stealMs: 0,
    ...figures,
    fromMs: fromMs + 20 * index,
    untilMs: fromMs + 20 * (index + 1),
  }));
}

/** Builds a run in which n1 has led term 1 since 500, followed by the given events in time order. */
export function runOf(
  events: readonly KeptEvent[],
  {
    options,
    slices: all = [],
    ...changes
  }: Partial<Omit<WatchedRun, 'slices'>> & {
    readonly options?: ClusterOptions;
    readonly slices?: readonly Slice[];
  } = {},
): WatchedRun {
  using recorder = new Recorder();
  for (const event of [...election(500, n1, 1), ...events]) recorder.see(event);
  return {
    cluster: resolveClusterOptions({ nodes: 3, seed: 1, ...options }),
    measured: { fromMs: 1000, untilMs: 3000 },
    events: recorder.events,
    slices: (span) => all.filter(({ fromMs, untilMs }) => untilMs > span.fromMs && fromMs < span.untilMs),
    suspensions: [],
    cores: 2,
    taken: new Set(),
    ...changes,
  };
}
