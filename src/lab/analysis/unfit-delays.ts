/**
 * Decides which longer waits of unfit nodes delayed an election. Many do not: the followers of an isolated leader time
 * out however long that leader waits, and a fit node campaigns on time while an unfit one holds back. No side effects.
 */
import type { NodeId, Term } from '../../raft/brands.js';
import type { CoreEvent } from '../../raft/events.js';
import type { ActorEvent, EventStamp } from '../../runtime/actor/node-events.js';
import { toMicrosecond, type UnfitDelay } from '../result/format/election.js';

interface Wait extends Pick<UnfitDelay, 'node' | 'cause' | 'waitsFor'> {
  readonly term: Term;
  readonly fromMs: number;
  untilMs: number;
  /** The candidates that the node refused during the wait because its own log was newer. */
  readonly outranked: NodeId[];
}

/** A vote that a node has won, even if it never committed. */
interface Victory {
  readonly node: NodeId;
  readonly term: Term;
  readonly atMs: number;
  /** The last time at which the previous leader kept one of the voters from electing another node. */
  readonly boundUntilMs: number;
  readonly votes: readonly NodeId[];
}

/** Follows one election. It needs the events of all nodes in time order, including those of the lost leader. */
export class UnfitDelays {
  #waits: Wait[] = [];
  readonly #victories: Victory[] = [];
  /** When each node last heard from a leader or, as a leader, last refused a candidate. */
  readonly #boundUntilMs = new Map<NodeId, number>();

  see(
    event: CoreEvent | ActorEvent,
    { node, atMs, cause }: Pick<EventStamp, 'node' | 'atMs' | 'cause'>,
  ): void {
    switch (event.type) {
      case 'unfitWait': {
        const { term, reason, waitsFor, forMs } = event;
        // A node announces a wait for its rivals, but reports the other waits at their end.
        const fromMs = waitsFor === 'rivals' ? atMs : atMs - forMs;
        this.#waits.push({
          node,
          term,
          cause: reason,
          waitsFor,
          fromMs,
          untilMs: fromMs + forMs,
          outranked: [],
        });
        break;
      }
      case 'suspected':
      case 'voteGranted':
        if (event.sharedSilentMs !== null) this.#bind(node, cause.handledMs - event.sharedSilentMs);
        break;
      case 'voteRefused':
        if (event.reason === 'leaderActive') this.#bind(node, atMs);
        if (event.reason === 'staleLog')
          this.#waits
            .find((wait) => wait.node === node && atMs < wait.untilMs)
            ?.outranked.push(event.candidateId);
        break;
      case 'takingOver':
        this.#bind(node, atMs);
        break;
      case 'roundOpened':
        for (const wait of this.#waits) if (wait.node === node) wait.untilMs = Math.min(wait.untilMs, atMs);
        break;
      case 'roundLost':
        // A node that finds no quorum after holding back would not have found one sooner.
        if (event.phase === 'preVote' && event.reason === 'timedOut')
          this.#waits = this.#waits.filter(
            (wait) =>
              wait.node !== node ||
              wait.waitsFor !== 'rivals' ||
              wait.term < event.term - 1 ||
              wait.untilMs > atMs,
          );
        break;
      case 'leaderKnown':
        // A node that hears from a leader while it holds back had no need to campaign.
        if (this.#waits.length > 0)
          this.#waits = this.#waits.filter((wait) => wait.node !== node || wait.untilMs <= atMs);
        break;
      case 'elected': {
        let boundUntilMs = -Infinity;
        for (const id of event.votes)
          boundUntilMs = Math.max(boundUntilMs, this.#boundUntilMs.get(id) ?? -Infinity);
        this.#victories.push({ node, term: event.term, atMs, boundUntilMs, votes: event.votes });
        for (const wait of this.#waits) wait.untilMs = Math.min(wait.untilMs, atMs);
        break;
      }
      default:
    }
  }

  /** Returns the delays between the loss of the leader and the victory in `winnerTerm`. */
  between(
    { atMs: lostMs, term: lostTerm }: { readonly atMs: number; readonly term: Term },
    winnerTerm: Term,
  ): UnfitDelay[] {
    return this.#waits.flatMap((reported) => {
      if (reported.waitsFor !== 'rivals' && reported.term < lostTerm) return [];
      const next = this.#victories.find(({ term }) => term > reported.term);
      if (next === undefined || next.term > winnerTerm) return [];
      const wait = reported.waitsFor === 'disk' ? endingAt(next.boundUntilMs, reported) : reported;
      if (!hasDelayed(wait, next)) return [];
      const { node, cause, waitsFor } = wait;
      const fromMs = Math.max(wait.fromMs, lostMs);
      const forMs = toMicrosecond(wait.untilMs - fromMs);
      return forMs > 0 ? [{ node, cause, waitsFor, atMs: toMicrosecond(fromMs - lostMs), forMs }] : [];
    });
  }

  #bind(node: NodeId, untilMs: number): void {
    this.#boundUntilMs.set(node, Math.max(untilMs, this.#boundUntilMs.get(node) ?? -Infinity));
  }
}

/** A leader whose disk hangs reports its wait shortly before its last heartbeat, which is where the wait ended. */
function endingAt(untilMs: number, wait: Wait): Wait {
  return { ...wait, fromMs: untilMs - (wait.untilMs - wait.fromMs), untilMs };
}

/**
 * A wait for rivals is a delay if the unfit node won the next election anyway, or if the winner needed its vote and was
 * refused during the wait. A leader's wait is a delay if a voter of the successor still received its heartbeats
 * meanwhile, or if the successor needed the vote of that leader, which still refused candidates.
 */
function hasDelayed(wait: Wait, next: Victory): boolean {
  if (next.atMs < wait.untilMs) return false;
  if (wait.waitsFor !== 'rivals') return next.boundUntilMs > wait.fromMs;
  if (next.node === wait.node) return true;
  // The rival needed the vote of the waiting node, which had the newer log and so could have won first.
  return next.votes.includes(wait.node) && wait.outranked.includes(next.node);
}
