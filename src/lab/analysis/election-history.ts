/**
 * Finds the elections of a cluster whose faults are known only from its events, as with a script or the live page.
 * Events may arrive in any order. It reads no clock, and its memory is bounded.
 *
 * `findElections` shares `ElectionAnalysis` with this module, but defines an election differently. An experiment
 * knows its faults, and counts every other challenge to the leader as a false election, even one without a winner. A
 * recording counts only elections with a winner, and infers their fault, which may be injected load.
 */
import type { NodeId, Term } from '../../raft/brands.js';
import type { ClusterEvent } from '../../runtime/supervision/events.js';
import type { Leader } from '../../runtime/supervision/leader-view.js';
import { isWon, toMicrosecond, type WonElection } from '../result/format/election.js';
import type { CellResult } from '../result/format/result.js';
import { analyse } from './analyse.js';
import { explain } from './explain.js';
import { FaultHistory, type Timing } from './fault-history.js';
import { causeOfLoss, type LossCause } from './loss-cause.js';
import { isKept, type EventOf } from '../watch/recorder.js';
import { timelineOf } from './timeline.js';

/** An election of a recording. It always has a winner, phases and a timeline. */
export interface RecordedElection extends WonElection {
  /** The term that the winner leads. */
  readonly term: Term;
  /** The event of the fault from which the latency is measured, or null if no fault caused the election. */
  readonly faultEvent: ClusterEvent | null;
  /** For how long faults of nodes and cut links left no quorum before the winner's election, in ms. */
  readonly noQuorumMs?: number;
  /** One sentence with the outcome and the part of the election that took longest. */
  readonly explanation: string;
}

/** An election, with the data needed to explain it step by step. */
export interface WatchedElection extends Pick<CellResult, 'costs'> {
  readonly election: RecordedElection;
  /** The time at which the leader was lost, on the cluster's clock. */
  readonly lostAtMs: number;
}

/** What the history needs to know of its cluster. */
export interface ClusterSetup {
  readonly nodeIds: readonly NodeId[];
  readonly options: Timing & { readonly learners: readonly NodeId[] };
}

/** A leader and the time of its first commit. */
type Leadership = Leader & { readonly atMs: number };

const maxEvents = 20_000;
const maxElections = 1000;
/** The analysis needs only a node's first log writes under each leader. */
const writesPerLeader = 3;
/** The events that show how a leadership ended. They outlast the other events in a long time without a leader. */
const decisiveTypes: ReadonlySet<ClusterEvent['type']> = new Set([
  'suspected',
  'exitNoticed',
  'steppedDown',
] as const);

export class ElectionHistory {
  /** Whether events or elections were dropped that a result would have needed. */
  isIncomplete = false;
  readonly #cluster: ClusterSetup;
  readonly #startMs: number;
  readonly #faults: FaultHistory;
  readonly #writesLeft = new Map<NodeId, number>();
  /** Includes removed nodes, and added ones that the cluster does not list yet. */
  #nodeIds: readonly NodeId[];
  #events: ClusterEvent[] = [];
  readonly #initialVoters: readonly NodeId[];
  /** The leader, the voters in each node's log, and the elections before the first of `#events`. */
  #leader: Leadership | null = null;
  readonly #voters = new Map<NodeId, readonly NodeId[]>();
  #finished: WatchedElection[] = [];

  /** @param startMs When the observation began, on the cluster's clock. */
  constructor(cluster: ClusterSetup, startMs: number) {
    this.#cluster = cluster;
    this.#startMs = startMs;
    this.#faults = new FaultHistory(cluster.options);
    this.#nodeIds = cluster.nodeIds;
    this.#initialVoters = cluster.nodeIds.filter((id) => !cluster.options.learners.includes(id));
  }

  /** Names the leader that was elected before the observation began. */
  assumeLeader(leader: Leader | Leadership): void {
    this.#leader ??= { atMs: -Infinity, ...leader };
  }

  /** Names the voters in a node's log at the start, which differ from the options after a membership change. */
  assumeVoters(id: NodeId, voters: readonly NodeId[]): void {
    this.#voters.set(id, voters);
  }

  /** @param origin The event that began a fault, if `event` only replays it. */
  see(event: ClusterEvent, origin?: ClusterEvent): void {
    if (event.node !== null && !this.#nodeIds.includes(event.node))
      this.#nodeIds = [...this.#nodeIds, event.node];
    this.#faults.see(event, this.#nodeIds, origin);
    if (this.#isNeeded(event) && this.#events.push(event) > maxEvents) this.#prune();
  }

  /** Returns the elections whose winner has committed an entry, oldest first, or only the one of `term`. */
  elections(term?: Term): WatchedElection[] {
    const isWanted = (other: { readonly term: Term }): boolean => term === undefined || other.term === term;
    const leaders = this.#leaders();
    return [
      ...this.#finished.filter(({ election }) => isWanted(election)),
      ...leaders.flatMap((winner, at) =>
        isWanted(winner)
          ? this.#analyse(leaders[at - 1] ?? this.#leader, winner, leaders[at + 1]?.atMs ?? Infinity)
          : [],
      ),
    ];
  }

  #isNeeded(event: ClusterEvent): boolean {
    if (event.type === 'elected' || event.type === 'termAdopted')
      this.#writesLeft.set(event.node, writesPerLeader);
    if (event.type !== 'written' || event.hardState)
      return isKept(event) || event.type === 'transferBegun' || event.type === 'configurationInForce';
    const left = this.#writesLeft.get(event.node) ?? 0;
    this.#writesLeft.set(event.node, left - 1);
    return left > 0;
  }

  /** Sorts the events, and returns the leaders in them. */
  #leaders(): Leadership[] {
    const leaders: Leadership[] = [];
    this.#events.sort((a, b) => a.atMs - b.atMs);
    for (const event of this.#events)
      if (event.type === 'ready' && event.term > ((leaders.at(-1) ?? this.#leader)?.term ?? 0))
        leaders.push({ id: event.node, term: event.term, atMs: event.atMs });
    return leaders;
  }

  /** Returns the election of `winner`, or nothing if its campaign began before the observation. */
  #analyse(leader: Leadership | null, winner: Leadership, untilMs: number): WatchedElection[] {
    const term = leader?.term ?? (0 as Term);
    const all = this.#events.filter(({ atMs }) => atMs >= (leader?.atMs ?? -Infinity) && atMs <= untilMs);
    const elected = all.find(
      (event): event is EventOf<'elected'> => event.type === 'elected' && event.term > term,
    );
    if (elected === undefined) return [];
    const before = all.slice(0, all.indexOf(elected));
    const campaign = before.find(({ type }) => type === 'roundOpened');
    if (leader === null && campaign === undefined) return [];
    const voters = this.#votersOf(elected.node, elected.atMs);
    const cause: LossCause =
      leader === null
        ? { fault: 'start', event: null, atMs: Math.min(this.#startMs, (campaign ?? elected).atMs) }
        : causeOfLoss({
            leader,
            elected,
            events: before,
            voters: this.#votersOf(leader.id, elected.atMs),
            faults: this.#faults,
            timing: this.#cluster.options,
          });
    const isLost = (id: NodeId): boolean => id === leader?.id && cause.fault !== null;
    const survivors = this.#nodeIds.filter(
      (id) =>
        id === winner.id ||
        id === elected.node ||
        (!isLost(id) && (elected.votes.includes(id) || (voters.includes(id) && this.#reaches(winner, id)))),
    );
    const loss = { fault: cause.fault, atMs: cause.atMs, leader: leader?.id ?? null, term, survivors };
    // After the winner's first commit, only the news of it and late votes belong to this election.
    const events = all
      .filter(isKept)
      .filter(
        (event) =>
          event.atMs >= loss.atMs &&
          (event.atMs <= winner.atMs ||
            event.type === 'leaderKnown' ||
            ('round' in event && event.term === winner.term && event.type !== 'roundOpened')),
      );
    // A leader whose disk hangs reports its wait when the write ends, which can be several elections later.
    const lateWaits = this.#events.filter(
      (event): event is EventOf<'unfitWait'> =>
        event.type === 'unfitWait' && event.atMs > winner.atMs && event.term >= term,
    );
    const analysis = analyse(loss, [...events, ...lateWaits]);
    const measured = {
      run: 1,
      atMs: Math.max(0, loss.atMs - this.#startMs),
      messages: null,
      outageMs: null,
      lateMs: {},
    };
    const noQuorumMs = toMicrosecond(this.#faults.withoutQuorumMs(voters, loss.atMs, elected.atMs));
    const election = { ...analysis.election(measured), timeline: timelineOf(loss, events), noQuorumMs };
    if (!isWon(election)) return [];
    const { costs } = analysis;
    const details = {
      term: winner.term,
      faultEvent: cause.event,
      explanation: explain(election, { costs }).sentence,
    };
    return [{ election: { ...election, ...details }, costs, lostAtMs: loss.atMs }];
  }

  /** A node that the winner cannot reach took no part in the election, however often it campaigned. */
  #reaches({ id, atMs }: Leadership, other: NodeId): boolean {
    return this.#faults
      .during([`down ${other}`, `hung ${other}`, `heartbeat ${id}>${other}`], atMs)
      .every(({ effect }) => effect !== 'certain');
  }

  /** Each node counts its quorum by its own log, which may lag, or hold a change that a later leader discards. */
  #votersOf(id: NodeId, atMs: number): readonly NodeId[] {
    let voters = this.#voters.get(id) ?? this.#initialVoters;
    for (const event of this.#events)
      if (event.type === 'configurationInForce' && event.node === id && event.atMs <= atMs)
        ({ voters } = event.configuration);
    return voters;
  }

  /** Drops the older half of the events, after analysing the elections that began in it. */
  #prune(): void {
    const leaders = this.#leaders();
    const cutMs = this.#events[maxEvents / 2]?.atMs ?? 0;
    const leader = leaders.find(({ atMs }) => atMs >= cutMs) ?? leaders.at(-1) ?? this.#leader;
    const finished = this.elections().filter(({ election }) => election.term <= (leader?.term ?? 0));
    this.#finished = finished.slice(-maxElections);
    this.#leader = leader;
    const dropped = this.#events.splice(0, maxEvents / 2);
    for (const event of dropped)
      if (event.type === 'configurationInForce') this.#voters.set(event.node, event.configuration.voters);
    const open = dropped.filter(({ atMs }) => atMs >= (leader?.atMs ?? -Infinity));
    this.#events.unshift(...open.filter(({ type }) => decisiveTypes.has(type)).slice(0, maxEvents / 10));
    this.isIncomplete ||= finished.length > maxElections || open.some(({ type }) => type === 'roundOpened');
  }
}
