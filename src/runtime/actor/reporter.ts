/**
 * Posts a node's events in batches. Events that a script may be waiting for are posted right after the
 * messages of their turn. The rest are briefly deferred, so that the receiving thread does not compete for
 * CPU with an election, and are dropped if there are no listeners. In virtual time nothing competes for CPU, so
 * each event is posted at once.
 */
import type { NodeId } from '../../raft/brands.js';
import type { CoreEvent } from '../../raft/events.js';
import type { Cause } from './cause.js';
import type { Cancel, EventLoop } from '../../base/time/event-loop.js';
import type { EventSink } from './host.js';
import type { ActorEvent, NodeEvent } from './node-events.js';

/** How long deferrable events are held back, in ms. Most elections finish sooner once they have started. */
export const batchDelayMs = 3;

/**
 * Events within an election round, and events of each write. `Cluster` and `Replica` must not depend on
 * them. The exception is a replica's own candidacy, to which its client sends the pending proposals.
 */
const deferrable: ReadonlySet<string> = new Set<NodeEvent['type']>([
  'committed',
  'timerFired',
  'suspected',
  'exitNoticed',
  'roundOpened',
  'answered',
  'roundWon',
  'voteGranted',
  'voteRefused',
  'termAdopted',
  'written',
  'turn',
]);

/** Events that a listener gets without delay, but that would otherwise wake two threads during a failover or a stall. */
const onlyForListeners: ReadonlySet<string> = new Set<NodeEvent['type']>([
  'leaderKnown',
  'established',
  'stalled',
]);

export class Reporter {
  readonly #sink: EventSink;
  readonly #node: NodeId;
  readonly #incarnation: number;
  readonly #loop: EventLoop;
  readonly #isReplica: boolean;
  #lastId = 0;
  #waiting: NodeEvent[] = [];
  #cancel: Cancel | null = null;
  #isUrgent = false;
  /** The virtual time of the latest event, until the script has had its turn. */
  #unseenMs: number | null = null;
  #isClosed = false;

  constructor(loop: EventLoop, sink: EventSink, node: NodeId, incarnation: number, isReplica = false) {
    this.#isReplica = isReplica;
    this.#loop = loop;
    this.#sink = sink;
    this.#node = node;
    this.#incarnation = incarnation;
  }

  get hasListeners(): boolean {
    return this.#sink.hasListeners;
  }

  add(event: CoreEvent | ActorEvent, cause: Cause, atMs: number): void {
    if (this.#isClosed) return;
    // A trace must not change the run, so a turn takes no id and does not make the node wait for the script.
    const isTurn = event.type === 'turn';
    if (!isTurn) this.#lastId += 1;
    const isVirtual = this.#loop.at !== undefined;
    if (isVirtual && !isTurn) this.#unseenMs = this.#loop.nowMs();
    const isCandidacy = event.type === 'roundOpened' && event.phase === 'vote';
    const isUrgent = !deferrable.has(event.type) || (isCandidacy && this.#isReplica);
    if (!this.hasListeners && (!isUrgent || onlyForListeners.has(event.type))) return;
    this.#waiting.push({
      id: isTurn ? 0 : this.#lastId,
      cause,
      node: this.#node,
      incarnation: this.#incarnation,
      atMs,
      // Spread last: V8 is ten times slower when an object literal starts with a spread and then adds fields.
      ...event,
    });
    if (isVirtual) {
      this.#post();
    } else if (isUrgent && !this.#isUrgent) {
      this.#isUrgent = true;
      this.#cancel?.();
      this.#cancel = this.#loop.soon(() => this.#post());
    } else {
      this.#cancel ??= this.#loop.after(batchDelayMs, () => this.#post());
    }
  }

  /**
   * In virtual time, resolves once the script has reacted to the events of this moment. Returns null if there are none.
   * Listeners make no difference, because they must not change the run.
   */
  yieldToScript(): Promise<void> | null {
    const unseenMs = this.#unseenMs;
    if (unseenMs === null || unseenMs < this.#loop.nowMs()) return null;
    this.#unseenMs = null;
    return new Promise((resolve) => void this.#loop.at?.(unseenMs, resolve));
  }

  /** Posts the remaining events. */
  close(): void {
    this.#cancel?.();
    this.#post();
    this.#isClosed = true;
  }

  /** Posts all buffered events as one {@link NodeEvents} batch. */
  #post(): void {
    this.#cancel = null;
    this.#isUrgent = false;
    if (this.#waiting.length === 0) return;
    const batch = this.#waiting;
    this.#waiting = [];
    this.#sink.post(batch);
  }
}
