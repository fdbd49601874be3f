/**
 * Builds an `Election` from the events that the nodes report after the loss of a leader, in one pass in time
 * order. No side effects.
 */
import type { NodeId, Term } from '../../raft/brands.js';
import type { CoreEvent } from '../../raft/events.js';
import type { ActorEvent, EventStamp } from '../../runtime/actor/node-events.js';
import {
  toMicrosecond,
  type Election,
  type Lateness,
  type Mark,
  type Phases,
} from '../result/format/election.js';
import type { LossName } from '../model/faults.js';
import { isOfNode, type KeptEvent } from '../watch/recorder.js';
import type { Costs } from '../result/format/result.js';
import { UnfitDelays } from './unfit-delays.js';

/** The start of an election: which leader was lost, when and how. */
export interface LeaderLoss {
  readonly fault: LossName | null;
  readonly leader: NodeId | null;
  /** The term of the lost leader. */
  readonly term: Term;
  /** When the fault was injected or the leader was first suspected, on the shared clock. */
  readonly atMs: number;
  /**
   * The voters that were up at that time, without the target of the fault. Other nodes count only for the waits of unfit nodes.
   */
  readonly survivors: readonly NodeId[];
}

/** The fields of an election that cannot be derived from node events. */
export type Measured = Pick<Election, 'run' | 'atMs' | 'messages' | 'outageMs' | 'lateMs' | 'keptLeader'>;

type Observation = CoreEvent | ActorEvent;
type Observed<K extends Observation['type']> = Extract<Observation, { type: K }>;
/** An idle disk, even a spinning one, flushes within this time. Only the excess counts as a delay. */
const flushMs = 15;

/** The node that reported an event, its time, and the input that caused it. */
type Stamp = Pick<EventStamp, 'node' | 'atMs' | 'cause'>;

/** A node's most recent campaign. A pre-vote and the vote that follows it are one campaign. */
interface LastCampaign {
  readonly term: Term;
  readonly campaignStartMs: number;
  preVoteWonMs: number | null;
  /**
   * How late the timer that started the campaign fired, including thread stalls. Null if no timer started it.
   */
  readonly lateMs: number | null;
}

interface Survivor {
  readonly id: NodeId;
  /** Whether the node timed out before the loss and has not heard from the leader since. */
  suspected: boolean;
  /** The id of the input that caused the node's last event. */
  causeId: number;
  timer: { readonly causeId: number; readonly lateMs: number } | null;
  campaign: LastCampaign | null;
  /** The later terms in which the node heard from a leader or was leader itself. */
  readonly heard: { readonly term: Term; readonly atMs: number }[];
}

/** A node that was elected, with the election's counters at that time. */
interface Elected extends Pick<Election, 'rounds' | 'splitVotes' | 'refusals'> {
  readonly node: NodeId;
  readonly term: Term;
  readonly atMs: number;
  readonly campaign: LastCampaign | null;
  establishedMs: number | null;
  readyMs: number | null;
}

/**
 * Analyses one election incrementally. Pass each event to `see` once, in time order, from when the cluster
 * was stable until {@link isOver}.
 */
export class ElectionAnalysis {
  readonly loss: LeaderLoss;
  #survivors: readonly Survivor[];
  readonly #leaders: Elected[] = [];
  readonly #votes = new Map<Term, { candidates: number; decided: boolean }>();
  readonly #refusals: Partial<Record<keyof Election['refusals'], number>> = {};
  readonly #refusedRequests = new Set<string>();
  readonly #writes: (Observed<'written'> & Pick<Stamp, 'node' | 'atMs'>)[] = [];
  readonly #messages: number[] = [];
  readonly #notices: number[] = [];
  readonly #unfitDelays = new UnfitDelays();
  #rounds = 0;
  readonly #burdenMs = new Map<NodeId, number>();
  #suspectedMs: number | null = null;
  #winner: Elected | null = null;

  constructor(loss: LeaderLoss) {
    this.loss = loss;
    this.#survivors = loss.survivors.map((id) => {
      return { id, suspected: false, causeId: -1, timer: null, campaign: null, heard: [] };
    });
  }

  /**
   * Whether a leader of a later term has committed its first entry, and every survivor has heard from that
   * leader or a later one.
   */
  get isOver(): boolean {
    return (
      this.#winner !== null && this.#survivors.every((survivor) => this.#knownBy(survivor) !== undefined)
    );
  }

  /** Whether a leader of a later term has committed its first entry. */
  get hasWinner(): boolean {
    return this.#winner !== null;
  }

  /**
   * Whether another node was already leader when the fault was injected, so that the fault caused no
   * election.
   */
  get wasTooLate(): boolean {
    return this.#leaders.some(({ atMs }) => atMs < this.loss.atMs);
  }

  /**
   * Processes one event.
   * @param stamp The event's node, time and cause. Events from threads contain these, and are passed as both
   * arguments.
   */
  see(event: Observation, stamp: Stamp): void {
    this.#unfitDelays.see(event, stamp);
    const node = this.#survivors.find(({ id }) => id === stamp.node);
    if (node === undefined) return;
    const { atMs } = stamp;
    const isAfter = atMs >= this.loss.atMs;
    if (isAfter && this.#suspectedMs === null && this.#survivors.some(({ suspected }) => suspected)) {
      this.#suspectedMs = this.loss.atMs;
    }
    this.#noteMessage(node, stamp);
    switch (event.type) {
      case 'exitNoticed':
      case 'suspected':
        if (isAfter) this.#suspectedMs ??= atMs;
        else node.suspected = true;
        if (isAfter && event.type === 'exitNoticed') this.#notices.push(atMs - this.loss.atMs);
        break;
      case 'timerFired':
        node.timer = { causeId: stamp.cause.id, lateMs: event.lateMs + event.lostMs };
        break;
      case 'roundOpened':
        // In a new cluster there is no leader to suspect, so the first campaign ends the detection phase.
        if (isAfter) this.#suspectedMs ??= atMs;
        this.#noteRound(node, event, stamp);
        break;
      case 'roundWon':
        if (event.phase === 'preVote' && node.campaign !== null) node.campaign.preVoteWonMs = atMs;
        break;
      case 'roundLost':
        if (!isAfter && event.reason === 'leaderHeard') node.suspected = false;
        break;
      case 'voteRefused':
        if (this.#suspectedMs !== null) this.#noteRefusal(node, event);
        break;
      case 'elected':
        this.#noteLeader(node, event, atMs);
        break;
      case 'established':
      case 'ready':
        this.#noteProgress(event, stamp);
        break;
      case 'leaderKnown':
        if (event.term > this.loss.term) node.heard.push({ term: event.term, atMs });
        else if (!isAfter) node.suspected = false;
        break;
      case 'written':
        if (this.#suspectedMs !== null && this.#winner === null) {
          this.#writes.push({ ...event, node: stamp.node, atMs });
        }
        break;
      case 'stalled':
        this.#burdenMs.set(stamp.node, (this.#burdenMs.get(stamp.node) ?? 0) + event.burdenMs);
        break;
      default:
    }
  }

  /**
   * Removes a survivor whose thread has exited, so that the analysis does not wait for it to hear from the
   * new leader.
   */
  leave(id: NodeId): void {
    this.#survivors = this.#survivors.filter((survivor) => survivor.id !== id);
  }

  /**
   * The message and write times of this election, as input for the analytical model. Empty until there is a
   * winner.
   */
  get costs(): Costs {
    const winner = this.#winner;
    if (winner === null) return noCosts;
    // A write that finished after the winner was elected did not delay the election.
    const ofTerm = this.#writes.filter((write) => write.hardState && write.atMs <= winner.atMs);
    return {
      message: this.#messages.map(toMicrosecond),
      candidateWrite: durationsOf(ofTerm.filter(({ node }) => node === winner.node)),
      voterWrite: durationsOf(ofTerm.filter(({ node }) => node !== winner.node)),
      logWrite: durationsOf(this.#writes.filter(({ node, entries }) => node === winner.node && entries > 0)),
      notice: this.#notices.map(toMicrosecond),
    };
  }

  /**
   * Returns the election record.
   * @param outcome The outcome to use if there is no winner. With a winner it is `elected`, or `returned` if
   * the old leader won a false election.
   */
  election(
    { run, atMs, messages, outageMs, lateMs, keptLeader }: Measured,
    outcome: 'saved' | 'nobody' = 'nobody',
  ): Election {
    const { fault, leader, term } = this.loss;
    const winner = this.#winner;
    const first = this.#leaders[0];
    const phases = winner && phasesOf(this.loss.atMs, this.#suspectedMs ?? winner.atMs, winner);
    const electedMs = phases && phases.detect + phases.lostRounds + phases.preVote + phases.vote;
    const returned = fault === null && winner?.node === leader;
    // Built as one object literal, because object spreads would take longer than the rest of the analysis.
    const election: Election = {
      run,
      atMs: toMicrosecond(atMs),
      fault,
      leader,
      outcome: winner === null ? outcome : returned ? 'returned' : 'elected',
      winner: winner && winner.node,
      phases,
      electedMs: electedMs && toMicrosecond(electedMs),
      readyMs: phases && toMicrosecond((electedMs ?? 0) + phases.establish + phases.ready),
      knownMs: this.#knownMs(),
      firstElectedMs: first === undefined ? null : toMicrosecond(Math.max(0, first.atMs - this.loss.atMs)),
      outageMs: outageMs && toMicrosecond(outageMs),
      // The winner's campaign may have started before the loss, and then was not counted.
      rounds: winner === null ? this.#rounds : Math.max(1, winner.rounds),
      splitVotes: winner?.splitVotes ?? this.#splitVotes(),
      termSteps:
        winner === null
          ? this.#votes.keys().reduce((most, voted) => Math.max(most, voted - term), 0)
          : winner.term - term,
      refusals: winner?.refusals ?? this.#refusals,
      messages,
      lateMs: this.#latenessOf(lateMs),
      marks: this.#marks(),
      blame: null,
      timeline: null,
    };
    if (keptLeader === true && winner === null) return { ...election, keptLeader };
    const unfitDelays = winner === null ? [] : this.#unfitDelays.between(this.loss, winner.term);
    return unfitDelays.length === 0 ? election : { ...election, unfitDelays };
  }

  /**
   * Adds the timer and disk delays from the events to the measured ones. Injected load is subtracted, because
   * it is not machine noise.
   */
  #latenessOf(measured: Election['lateMs']): Election['lateMs'] {
    const timer = this.#winner?.campaign?.lateMs;
    const slowestMs = this.#writes.reduce(
      (ms, { durationMs, heldMs = 0 }) => Math.max(ms, durationMs - heldMs),
      0,
    );
    const lateMs: { [L in Lateness]?: number } = {
      ...(timer === undefined || timer === null ? {} : { timer: toMicrosecond(timer) }),
      ...measured,
      ...(slowestMs > flushMs ? { disk: toMicrosecond(slowestMs - flushMs) } : {}),
    };
    // Each delay belongs to one thread, so the injected load of several threads is not summed.
    const burdenMs = Math.max(0, ...this.#burdenMs.values());
    if (burdenMs === 0) return lateMs;
    for (const late of Object.keys(lateMs) as Lateness[]) {
      const ms = lateMs[late] ?? 0;
      if (late !== 'clocks') lateMs[late] = toMicrosecond(Math.max(0, ms - burdenMs));
    }
    return lateMs;
  }

  #knownMs(): number | null {
    let lastMs = this.loss.atMs;
    for (const survivor of this.#survivors) {
      const known = this.#knownBy(survivor);
      if (known === undefined) return null;
      lastMs = Math.max(lastMs, known.atMs);
    }
    return toMicrosecond(lastMs - this.loss.atMs);
  }

  /**
   * Records the latency of each message once, however many events it caused, from the first timeout until the
   * first commit.
   */
  #noteMessage(node: Survivor, { cause }: Stamp): void {
    if (cause.id === node.causeId) return;
    node.causeId = cause.id;
    if (cause.sentMs === null || this.#suspectedMs === null || this.#winner !== null) return;
    this.#messages.push(cause.handledMs - cause.sentMs);
  }

  /** Counts a refused request once, however often its candidate has resent it. */
  #noteRefusal({ id }: Survivor, { candidateId, phase, reason, round }: Observed<'voteRefused'>): void {
    const request = `${id} ${candidateId} ${phase} ${round.incarnation} ${round.counter}`;
    if (this.#refusedRequests.has(request)) return;
    this.#refusedRequests.add(request);
    this.#refusals[reason] = (this.#refusals[reason] ?? 0) + 1;
  }

  #noteRound(node: Survivor, { phase, term }: Observed<'roundOpened'>, { atMs, cause }: Stamp): void {
    const { campaign, timer } = node;
    const goesOn = phase === 'vote' && campaign?.term === term && campaign.preVoteWonMs !== null;
    if (!goesOn) {
      const lateMs = timer?.causeId === cause.id ? timer.lateMs : null;
      node.campaign = { term, campaignStartMs: atMs, preVoteWonMs: null, lateMs };
    }
    if (this.#suspectedMs === null) return;
    if (!goesOn) this.#rounds += 1;
    if (phase === 'preVote') return;
    this.#votes.getOrInsert(term, { candidates: 0, decided: false }).candidates += 1;
  }

  #noteLeader(node: Survivor, { term }: Observed<'elected'>, atMs: number): void {
    if (term <= this.loss.term) return;
    node.heard.push({ term, atMs });
    const vote = this.#votes.get(term);
    if (vote !== undefined) vote.decided = true;
    this.#leaders.push({
      node: node.id,
      term,
      atMs,
      campaign: node.campaign,
      establishedMs: null,
      readyMs: null,
      rounds: this.#rounds,
      splitVotes: this.#splitVotes(),
      refusals: { ...this.#refusals },
    });
  }

  /**
   * The winner is the first leader that commits an entry. A leader that is replaced before that does not
   * count.
   */
  #noteProgress({ type, term }: Observed<'established' | 'ready'>, { node, atMs }: Stamp): void {
    const leader = this.#leaders.find((known) => known.term === term && known.node === node);
    if (leader === undefined) return;
    leader.establishedMs ??= atMs;
    if (type === 'established') return;
    leader.readyMs ??= atMs;
    this.#winner ??= leader;
  }

  /**
   * When a survivor first heard from the winner. A later leader also counts, because its followers will never
   * hear from the winner.
   */
  #knownBy({ heard }: Survivor): Survivor['heard'][number] | undefined {
    const term = this.#winner?.term ?? Number.POSITIVE_INFINITY;
    return heard.find((leader) => leader.term >= term);
  }

  #splitVotes(): number {
    return [...this.#votes.values()].filter(({ candidates, decided }) => candidates > 1 && !decided).length;
  }

  #marks(): readonly Mark[] {
    const winner = this.#winner;
    const marks: Mark[] = [];
    if (this.#survivors.some(({ suspected }) => suspected)) marks.push('suspectedBefore');
    if (winner === null) return marks;
    if (this.#leaders[0]?.term !== winner.term) marks.push('leaderLost');
    if (this.#survivors.some((each) => (this.#knownBy(each)?.term ?? 0) > winner.term))
      marks.push('winnerReplaced');
    return marks;
  }
}

/** Analyses all events that were recorded since the cluster was last stable. */
export function analyse(loss: LeaderLoss, events: readonly KeptEvent[]): ElectionAnalysis {
  const analysis = new ElectionAnalysis(loss);
  for (const event of events) if (isOfNode(event)) analysis.see(event, event);
  return analysis;
}

export const noCosts: Costs = { message: [], candidateWrite: [], voterWrite: [], logWrite: [], notice: [] };

function durationsOf(writes: readonly Observed<'written'>[]): number[] {
  return writes.map(({ durationMs }) => toMicrosecond(durationMs));
}

/**
 * Computes the phase durations. They are clamped at 0, because a campaign may have started before the leader
 * was lost.
 */
function phasesOf(
  lostMs: number,
  suspectedMs: number,
  { campaign, atMs, establishedMs, readyMs }: Elected,
): Phases {
  const campaignStartMs = campaign?.campaignStartMs ?? atMs;
  let sinceMs = lostMs;
  const until = (momentMs: number): number => {
    const lengthMs = Math.max(0, momentMs - sinceMs);
    sinceMs = Math.max(sinceMs, momentMs);
    return toMicrosecond(lengthMs);
  };
  return {
    detect: until(suspectedMs),
    lostRounds: until(campaignStartMs),
    preVote: until(campaign?.preVoteWonMs ?? campaignStartMs),
    vote: until(atMs),
    establish: until(establishedMs ?? atMs),
    ready: until(readyMs ?? atMs),
  };
}
