/** Turns the events of a finished period into a short log. No side effects. */
import type { EventOf } from '../../cluster/wait-for.js';
import type { WatchedElection } from '../../lab/analysis/election-history.js';
import type { NodeId, Term } from '../../raft/brands.js';
import type { ClusterEvent } from '../../runtime/supervision/events.js';
import type { Leader } from '../../runtime/supervision/leader-view.js';
import { counted, inMs, listed, refusalClause } from '../../base/text/format.js';
import { describeLatency, eventDescriber, hasText } from './event-text.js';
import { failureOf } from './heading.js';
import { describeLinks, isLinkChange, knownCutFilter } from './link-text.js';

export interface LogLine {
  /** The time on the cluster's clock. */
  readonly atMs: number;
  readonly text: string;
  /** The election, if the line summarizes one. */
  readonly election?: WatchedElection;
}

/** Like events within this time can share a line. */
const mergeMs = 50;
const maxLogged = 20_000;

/** Collects what the log of a recording needs, in bounded memory. */
export class RecordedLog {
  /** The text of the first failure. */
  failure: string | null = null;
  hasDropped = false;
  readonly #opening: { readonly atMs: number; text: string };
  readonly #events: ClusterEvent[] = [];
  #ended: LogLine[] = [];
  /** Turns have their own limit, so that they never displace a fault or an election. */
  readonly #turns: EventOf<'turn'>[] = [];
  #droppedTurns = 0;

  constructor(leader: Leader | null, startMs: number) {
    const text = leader === null ? 'there is no leader' : `${leader.id} is the leader of term ${leader.term}`;
    this.#opening = { atMs: startMs, text };
  }

  see(event: ClusterEvent): void {
    if (event.type === 'turn') return this.#seeTurn(event);
    this.failure ??= failureOf(event);
    if (!isLogged(event) || this.#events.push(event) <= maxLogged) return;
    this.#events.splice(0, maxLogged / 2);
    this.#ended = this.#ended.filter(({ atMs }) => atMs >= (this.#events[0]?.atMs ?? 0));
    this.#opening.text = 'earlier lines were dropped to bound memory';
    this.hasDropped = true;
  }

  #seeTurn(turn: EventOf<'turn'>): void {
    if (this.#turns.push(turn) <= maxLogged) return;
    for (const { omitted } of this.#turns.splice(0, maxLogged / 2)) this.#droppedTurns += 1 + omitted;
    this.hasDropped = true;
  }

  /** Returns one line for each turn, at its beginning, so that it precedes the lines of its events. */
  #turnLines(): LogLine[] {
    const describe = eventDescriber();
    const lines = this.#turns.map((turn) => ({ atMs: turn.beganMs, text: describe(turn) ?? '' }));
    if (this.#droppedTurns === 0) return lines;
    const atMs = lines.reduce((firstMs, line) => Math.min(firstMs, line.atMs), Infinity);
    return [
      { atMs, text: `${counted(this.#droppedTurns, 'earlier turn')} were dropped to bound memory` },
      ...lines,
    ];
  }

  /** Adds a line for a call that has ended partitions or isolations. */
  readonly addEnded = (call: string, ended: readonly string[], atMs: number): void => {
    this.#ended.push({ atMs, text: `${call} has also ended ${listed(ended)} on the links that it changed` });
  };

  /** Returns the lines in time order. One from before the start says how old it was then. */
  lines(elections: readonly WatchedElection[]): LogLine[] {
    const lines = [...this.#turnLines(), ...condensedLog(this.#events, elections), ...this.#ended].map(
      (line) => {
        const ageMs = this.#opening.atMs - line.atMs;
        return ageMs < 1 ? line : { ...line, text: `${line.text} (${inMs(ageMs)} earlier)` };
      },
    );
    return [this.#opening, ...lines.toSorted((a, b) => a.atMs - b.atMs)];
  }
}

/** Whether {@link condensedLog} uses the event. */
export function isLogged(event: ClusterEvent): boolean {
  if (event.type === 'voteGranted') return event.phase === 'vote';
  return isLinkChange(event) || (hasText(event) && event.type !== 'heartbeatNearMiss');
}

/**
 * Returns the lines for these events and elections, in time order. An event that joins a line moves up to it, so it
 * joins none above a line that could be its cause.
 */
export function condensedLog(
  unsorted: readonly ClusterEvent[],
  elections: readonly WatchedElection[],
): LogLine[] {
  // A restart is reported only once the old thread has exited.
  const events = unsorted
    .map((event) => (event.type === 'exited' ? { ...event, atMs: event.restartAtMs ?? event.atMs } : event))
    .toSorted((a, b) => a.atMs - b.atMs);
  const describe = eventDescriber();
  const groups: { readonly first: ClusterEvent; readonly text: string; readonly all: ClusterEvent[] }[] = [];
  const open = new Map<string, (typeof groups)[number]>();
  const withoutKnownCut = knownCutFilter();
  const ids = [...new Set(events.filter(isLinkChange).flatMap(({ from, to }) => [from, to]))];
  for (const event of events.flatMap((each) => withoutKnownCut(each, ids))) {
    const text = describe(event);
    if (text === null && !isLinkChange(event)) continue;
    const key = text === null ? 'links' : pluralOf(event);
    let group = key === null ? undefined : open.get(key);
    if (
      group === undefined ||
      event.atMs - group.first.atMs > mergeMs ||
      groups.slice(groups.lastIndexOf(group) + 1).some(({ first }) => mayCause(first, event))
    ) {
      group = { first: event, text: text ?? '', all: [] };
      groups.push(group);
      if (key !== null) open.set(key, group);
    }
    group.all.push(event);
  }
  return [
    ...groups.flatMap(({ first, text, all }) => {
      if (isLinkChange(first)) return describeLinks(all.filter(isLinkChange));
      const nodes = [...new Set(all.flatMap(({ node }) => node ?? []))].toSorted();
      return { atMs: first.atMs, text: nodes.length > 1 ? `${listed(nodes)} ${pluralOf(first)}` : text };
    }),
    ...splitVotes(events),
    ...elections.map((election) => ({
      // The rounded phases must not put this line before the one that names the winner.
      atMs: election.lostAtMs + election.election.readyMs + 0.01,
      text: describeLatency(election),
      election,
    })),
  ].toSorted((a, b) => a.atMs - b.atMs);
}

/** The log omits most messages, so it can rule out only that one refusal causes another. */
function mayCause(earlier: ClusterEvent, later: ClusterEvent): boolean {
  return earlier.type !== 'voteRefused' || later.type !== 'voteRefused';
}

/** Returns the text that follows several node ids, or null if each node gets its own line. */
function pluralOf(event: ClusterEvent): string | null {
  switch (event.type) {
    case 'nodeStarted':
      return 'started';
    case 'exitNoticed':
      return `are notified that ${event.leaderId} exited`;
    case 'voteRefused':
      return `refuse ${event.candidateId}: ${refusalClause(event.reason, event.followerLeaseLeftMs)}`;
    case 'roundOpened':
      return `${event.phase === 'vote' ? 'campaign in' : 'start a pre-vote for'} term ${event.term}`;
    default:
      return null;
  }
}

/** Returns a line with the tally of each term in which several candidates all lost, at its last vote. */
function splitVotes(events: readonly ClusterEvent[]): LogLine[] {
  const terms = new Map<Term, { votes: Map<NodeId, NodeId>; losers: Set<NodeId>; atMs: number }>();
  for (const event of events) {
    if (!('phase' in event) || event.phase !== 'vote') continue;
    const term = terms.get(event.term) ?? { votes: new Map(), losers: new Set(), atMs: 0 };
    terms.set(event.term, term);
    if (event.type === 'roundLost') term.losers.add(event.node);
    if ((event.type !== 'roundOpened' && event.type !== 'voteGranted') || term.votes.has(event.node))
      continue;
    term.votes.set(event.node, event.type === 'voteGranted' ? event.candidateId : event.node);
    term.atMs = event.atMs;
  }
  return [...terms].flatMap(([term, { votes, losers, atMs }]) => {
    const chosen = [...votes.values()];
    if (losers.size < 2 || chosen.some((id) => !losers.has(id))) return [];
    const candidates = [...losers].toSorted();
    const tally = candidates.map((id) => chosen.filter((other) => other === id).length).join(':');
    return { atMs, text: `${listed(candidates)} split the vote of term ${term}, ${tally}` };
  });
}
