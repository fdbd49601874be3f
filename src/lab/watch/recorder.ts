/**
 * Records the events of nodes and their supervisor for later analysis. Memory grows with the number of
 * incidents, not with time.
 */
import { EventEmitter } from 'node:events';
import type { Cluster } from '../../cluster/cluster.js';
import type { NodeEvent } from '../../runtime/actor/node-events.js';
import type { ClusterEvent } from '../../runtime/supervision/events.js';
import { ElectorateError } from '../../base/errors.js';
import { firstFound } from './waiting.js';

/**
 * The event types to record. Frequent types are kept for `a while`, and for good only if they are close to an
 * election.
 */
const keptTypes = {
  started: 'always',
  suspected: 'always',
  exitNoticed: 'always',
  handedOver: 'always',
  transferFailed: 'always',
  takingOver: 'always',
  timerFired: 'always',
  roundOpened: 'always',
  roundWon: 'always',
  roundLost: 'always',
  answered: 'always',
  voteGranted: 'always',
  voteRefused: 'always',
  elected: 'always',
  established: 'always',
  ready: 'always',
  leaderKnown: 'always',
  steppedDown: 'always',
  unfitWait: 'always',
  termAdopted: 'always',
  timeoutChanged: 'always',
  crashed: 'always',
  exited: 'always',
  hung: 'always',
  resumed: 'always',
  diskStalled: 'always',
  linkSet: 'always',
  linkCut: 'always',
  isolated: 'always',
  partitioned: 'always',
  healed: 'always',
  nodeHealed: 'always',
  faultHealed: 'always',
  written: 'a while',
  stalled: 'a while',
} as const;

/** An event that the recorder keeps. */
export type KeptEvent = Extract<ClusterEvent, { type: keyof typeof keptTypes }>;

export type EventOf<K extends KeptEvent['type']> = Extract<KeptEvent, { type: K }>;

/** How far back a diagnosis looks, and also how late a blocked thread may deliver an event. */
const minLookBackMs = 15_000;
/** A repeating timer notices a lost leader after up to three timeouts, which a diagnosis must cover too. */
const lookBackTimeouts = 4;
/** Old frequent events are pruned only once there are at least this many. */
const minPruneThreshold = 20_000;
/** A cluster that produces this many events is electing continuously, and the measurement is aborted. */
const maxKept = 1_000_000;

/**
 * Records a cluster's events until it is disposed. Without a cluster, it records the events passed to `see`.
 */
export class Recorder implements Disposable {
  readonly #events: KeptEvent[] = [];
  readonly #unsubscribe: () => void;
  readonly #failure = new AbortController();
  readonly #changes = new EventEmitter();
  readonly #lookBackMs: number;
  #isInOrder = true;
  #frequent = 0;
  #pruneThreshold = minPruneThreshold;

  /** @param timeoutMs The longest election timeout, for a recording that is long enough to be pruned. */
  constructor(cluster: Pick<Cluster, 'subscribe'> | null = null, timeoutMs: number = 0) {
    this.#lookBackMs = Math.max(minLookBackMs, lookBackTimeouts * timeoutMs);
    this.#unsubscribe = cluster?.subscribe((event) => this.see(event)) ?? (() => {});
  }

  /** The events recorded so far, in time order. */
  get events(): readonly KeptEvent[] {
    // Each node reports over its own port, and an overloaded node can be seconds late.
    if (!this.#isInOrder) this.#events.sort((a, b) => a.atMs - b.atMs);
    this.#isInOrder = true;
    return this.#events;
  }

  /** Returns a copy of the events from this time on. */
  since(fromMs: number): KeptEvent[] {
    return this.events.filter(({ atMs }) => atMs >= fromMs);
  }

  see(reported: ClusterEvent): void {
    const event = backdated(reported);
    if (event.type === 'clusterFailed') this.#failure.abort(new ElectorateError(event.type, event.reason));
    if (!isKept(event)) return;
    this.#isInOrder &&= (this.#events.at(-1)?.atMs ?? event.atMs) <= event.atMs;
    this.#events.push(event);
    if (isFrequent(event)) this.#frequent += 1;
    if (this.#frequent >= this.#pruneThreshold) this.#prune(event.atMs);
    if (this.#events.length > maxKept) {
      this.#failure.abort(
        new ElectorateError(
          'trialTimedOut',
          'The cluster never stabilised: too many election events to record',
        ),
      );
    }
    if (event.type === 'elected' || event.type === 'ready' || event.type === 'leaderKnown')
      this.#changes.emit('news');
  }

  /**
   * Resolves with the first non-null result of `look`, which is called now and after each `elected`, `ready`
   * or `leaderKnown` event.
   * @throws The signal's reason, `clusterFailed` if no more events will arrive, or any error of `look`.
   */
  first<T>(look: () => T | null, until: AbortSignal): Promise<T> {
    return firstFound(look, this.#changes, AbortSignal.any([until, this.#failure.signal]));
  }

  [Symbol.dispose](): void {
    this.#unsubscribe();
  }

  #prune(nowMs: number): void {
    const triggersMs = this.events.filter(isElectionTrigger).map(({ atMs }) => atMs);
    let next = 0;
    const kept = this.#events.filter((event) => {
      if (!isFrequent(event) || event.atMs > nowMs - this.#lookBackMs) return true;
      while ((triggersMs[next] ?? Number.POSITIVE_INFINITY) + this.#lookBackMs <= event.atMs) next += 1;
      return (triggersMs[next] ?? Number.POSITIVE_INFINITY) - this.#lookBackMs < event.atMs;
    });
    this.#events.length = 0;
    for (const event of kept) this.#events.push(event);
    this.#frequent = kept.filter(isFrequent).length;
    this.#pruneThreshold = Math.max(minPruneThreshold, 2 * this.#frequent);
  }
}

/** Dates `exited` at the node's end. The event can come long after that, because it waits for the state machine. */
export function backdated(event: ClusterEvent): ClusterEvent {
  return event.type === 'exited' ? { ...event, atMs: event.closedAtMs } : event;
}

/**
 * Whether a node reported the event. The `cause` of a node's event is an input object, while that of a
 * supervisor's event refers to another event.
 */
export function isOfNode<E extends ClusterEvent>(event: E): event is E & NodeEvent {
  return typeof event.cause === 'object' && event.cause !== null;
}

/** Whether the analysis of elections uses events of this type. */
export function isKept(event: ClusterEvent): event is KeptEvent {
  return Object.hasOwn(keptTypes, event.type);
}

/**
 * Whether the event may be pruned. Writes of term and vote are rare outside elections, so they are always kept.
 */
function isFrequent(event: KeptEvent): boolean {
  return keptTypes[event.type] === 'a while' && !(event.type === 'written' && event.hardState);
}

/** Whether the event may start an election, so that the events around it are needed for a diagnosis. */
function isElectionTrigger({ type }: KeptEvent): boolean {
  return type === 'suspected' || type === 'steppedDown' || type === 'roundOpened';
}
