/**
 * Decides how long a replica's service may act as leader, and ensures that no other replica can lead before
 * it has stopped. The lease manager runs in the supervisor thread and sees every message to and from the
 * node, so neither the node nor a busy service can break that rule.
 *
 * Each reply of a follower grants a follower lease, during which that follower votes for no other node. The leader
 * lease, which is the service's right to act, lasts as long as the follower leases of a quorum. A message that would
 * release the followers (a vote for another node, or TimeoutNow) is held back until the service confirms that it was
 * told to stop, or until the leader lease expires.
 */
import type { Cancel, EventLoop } from '../../base/time/event-loop.js';
import type { FlatMessage } from '../../base/flat-entries.js';
import { quorumValue } from '../../raft/ballot.js';
import type { NodeId, Term } from '../../raft/brands.js';
import { isSoleVoter, isVoter, matchesStore, type Configuration } from '../../raft/configuration.js';
import type { CoreEvent } from '../../raft/events.js';
import type { Service } from '../../raft/inputs.js';
import type { Message } from '../../raft/messages.js';
import { isPromiseMs } from '../storage/parse-stored.js';
import { readOffsets, type ClockOffsets, type MachineClocks } from './suspension.js';
import type { EndReason, SharedLease } from './shared-lease.js';

/**
 * The fraction of each follower lease that the leader relies on. The rest is a margin for clocks that run faster while
 * they are being corrected.
 */
const trustedShare = 0.8;

/**
 * After a lapse, the follower leases must be renewed without a gap for this many election timeouts before the node
 * campaigns for a leader lease that its service does not want.
 */
const steadyTimeouts = 5;

/**
 * A replica that is elected while halted gets no leader lease for this many election timeouts. Its node plans a transfer
 * within that time, unless no peer can take over.
 */
const haltedTimeouts = 2;

/** A Raft message with its entries in either the object or the flat encoding. */
type AnyMessage = Message | FlatMessage;

interface LeaseManagerDeps<M extends AnyMessage> {
  readonly id: NodeId;
  /** The random ID of this replica's store. */
  readonly storeName?: string | undefined;
  /** This replica's election timeout, which is also assumed for a follower lease of unknown length. */
  readonly timeoutMs: number;
  readonly hostPatienceMs: number;
  readonly loop: EventLoop;
  readonly clocks: MachineClocks;
  /** The leader lease, in memory shared with the service thread. */
  readonly lease: SharedLease;
  /** Whether the node's state machine has halted or is stuck. */
  isHalted(): boolean;
  /** Tells the service that it may now act as leader of this term. */
  begin(term: Term, offsets: ClockOffsets): void;
  /** Tells the service to stop acting as leader. The service replies with `confirm` unless it is blocked. */
  end(term: Term, reason: EndReason): void;
  /** Tells the service to end this term gracefully, because the node has planned a transfer. */
  windUp(term: Term): void;
  /** Tells the Raft node that the state of the service has changed. */
  notify(service: Service): void;
  /** Sends messages that were held back. */
  send(messages: readonly M[], sentMs: number): void;
}

interface FollowerLease {
  /** The end of the part that the leader relies on. */
  readonly untilMs: number;
  /** The full length, which messages and stores call `promiseMs`. */
  readonly lengthMs: number;
  readonly store: string | undefined;
}

/** The latest term in which this node is or was the leader. */
interface LedTerm {
  readonly term: Term;
  /** When the term's leadership began. */
  readonly sinceMs: number;
  readonly offsets: ClockOffsets;
  /** The latest-expiring follower lease of each peer. */
  readonly followerLeases: Map<NodeId, FollowerLease>;
  /** Whether the first entry of the term is committed. */
  isReady: boolean;
  /** Whether the node waits for the service to end the term, and will then transfer leadership. */
  isTransferPlanned: boolean;
  /** When the quorum's follower leases expire, as of the last evaluation. 0 until a quorum has granted them. */
  quorumUntilMs: number;
  /** The last time at which the quorum's follower leases were found expired. */
  lapsedMs: number;
}

/** Grants, extends and ends the leader lease of one replica. */
export class LeaseManager<M extends AnyMessage = FlatMessage> {
  readonly #deps: LeaseManagerDeps<M>;
  /** The node's current configuration, or null while the node is not running. */
  #configuration: Configuration | null = null;
  #led: LedTerm | null = null;
  /** The term in which the service is acting as leader, or null if it is not. */
  #acting: Term | null = null;
  /** The service no longer acts as leader in this term or any earlier one. */
  #endedTerm = 0;
  #will: Service['will'] = 'unwilling';
  /** The service state last reported to the node, or null if there was none since the node started. */
  #reported: Service | null = null;
  /**
   * Set while the service has been told to stop but has not confirmed it. The wait ends at `untilMs`, when
   * the leader lease expires anyway.
   */
  #ending: { readonly term: Term; readonly untilMs: number } | null = null;
  /** Messages and exit notices that are held back until the service has stopped. */
  #held: (() => void)[] = [];
  #nextCheck: { readonly atMs: number; readonly cancel: Cancel } | null = null;

  constructor(deps: LeaseManagerDeps<M>) {
    this.#deps = deps;
  }

  /**
   * Sets the current configuration, after the turn that persisted it. It may therefore lag one step behind
   * the node's messages, which is safe because the quorums of consecutive configurations overlap.
   */
  setConfiguration(configuration: Configuration): void {
    this.#configuration = configuration;
    // A follower lease binds only the store that granted it, and not a later store with the same member name.
    for (const [id, { store }] of this.#led?.followerLeases ?? []) {
      const isMember = isVoter(configuration, id) || configuration.learners.includes(id);
      if (!isMember || !matchesStore(configuration, id, store)) this.#led?.followerLeases.delete(id);
    }
    this.#evaluate();
  }

  /** Inspects the node's outgoing messages. Returns those that may be sent now, and holds back the rest. */
  filterOutgoing(messages: readonly M[], sentMs: number): readonly M[] {
    return messages.filter((message) => this.#maySend(message, sentMs));
  }

  /** Inspects a peer's messages for follower leases, before the node receives them. */
  observeIncoming(from: NodeId, messages: readonly { readonly message: M }[]): void {
    if (this.#led === null) return;
    const { followerLeases, quorumUntilMs, term } = this.#led;
    const before = followerLeases.get(from);
    for (const { message } of messages) {
      if (message.type !== 'appendEntriesReply' || message.requestTerm !== term || message.term !== term)
        continue;
      const { promiseMs: lengthMs = this.#deps.timeoutMs, fromStore: store } = message;
      if (this.#configuration !== null && !matchesStore(this.#configuration, from, store)) continue;
      if (!Number.isFinite(message.sent?.nowMs) || !isPromiseMs(lengthMs) || lengthMs === 0) continue;
      // The reply echoes this process's own send time, so a time in the future is invalid and is clamped.
      const untilMs = Math.min(message.sent.nowMs, this.#deps.loop.nowMs()) + trustedShare * lengthMs;
      if (untilMs > (followerLeases.get(from)?.untilMs ?? 0))
        followerLeases.set(from, { untilMs, lengthMs, store });
    }
    // A follower lease that ends no later than the quorum's cannot extend the leader lease.
    const granted = followerLeases.get(from);
    if (granted !== before && (granted?.untilMs ?? 0) > quorumUntilMs) this.#evaluate();
  }

  /**
   * Handles the events that show whether the node is the leader. The node posts them in batches, so they are
   * unordered relative to the node's messages and configuration updates.
   */
  observe(event: Extract<CoreEvent, { type: 'ready' | 'transferPlanned' | 'steppedDown' }>): void {
    if (event.type === 'ready') {
      this.#lead(event.term);
      if (this.#led?.term === event.term) this.#led.isReady = true;
    } else if (event.type === 'transferPlanned') {
      this.#lead(event.term);
      if (this.#led?.term !== event.term) return;
      this.#led.isTransferPlanned = true;
      this.#deps.windUp(event.term);
    } else if (event.from === 'leader')
      this.#end(event.term, event.reason === 'handedOver' ? 'handedOver' : 'deposed');
    this.#evaluate();
  }

  /**
   * Handles the exit of the node. Calls `notify` once the service has stopped acting, because peers
   * must not learn of the exit earlier.
   */
  ended(notify: () => void = () => {}): void {
    this.#configuration = null;
    this.#reported = null;
    if (this.#led !== null) this.#end(this.#led.term, 'ended');
    if (this.#ending === null) notify();
    else this.#held.push(notify);
  }

  /** Whether the service may act as leader. */
  get isActing(): boolean {
    return this.#acting !== null && this.#deps.lease.untilMs > this.#deps.loop.nowMs();
  }

  /** Sets whether the service wants to lead. It gets no new leader lease while it is shutting down. */
  setWill(will: Service['will']): void {
    this.#will = will;
    this.#evaluate();
  }

  /** Records that the service has stopped acting as leader of this term, whichever side initiated that. */
  confirm(term: Term): void {
    this.#endedTerm = Math.max(this.#endedTerm, term);
    if (this.#acting === term) this.#acting = null;
    if (this.#ending !== null && this.#ending.term <= term) this.#release();
    this.#evaluate();
  }

  close(): void {
    this.#configuration = null;
    this.#nextCheck?.cancel();
    this.#release();
  }

  #maySend(message: M, sentMs: number): boolean {
    const { type, term } = message;
    if (type === 'appendEntries') this.#lead(term);
    const isHandingOver = type === 'timeoutNow';
    if (!isHandingOver && !(type === 'voteReply' && message.granted)) return true;
    // End the term even if the service has not started acting yet, so that a late reply cannot start it.
    if (this.#led !== null) this.#end(this.#led.term, isHandingOver ? 'handedOver' : 'deposed');
    if (this.#ending === null) return true;
    this.#held.push(() => this.#deps.send([message], sentMs));
    return false;
  }

  #lead(term: Term): void {
    if (term <= (this.#led?.term ?? 0)) return;
    // The service must stop leading the previous term before it leads the next.
    if (this.#led !== null) this.#end(this.#led.term, 'deposed');
    const { clocks, loop } = this.#deps;
    this.#led = {
      term,
      sinceMs: loop.nowMs(),
      offsets: readOffsets(clocks, () => loop.nowMs()),
      followerLeases: new Map(),
      isReady: false,
      isTransferPlanned: false,
      quorumUntilMs: 0,
      lapsedMs: Number.NEGATIVE_INFINITY,
    };
  }

  /**
   * Re-evaluates the leader lease: grants, extends or ends it, and reports the service state to the node. Called
   * after every change and on a timer.
   */
  #evaluate(): void {
    const { hostPatienceMs, loop, lease, timeoutMs } = this.#deps;
    const nowMs = loop.nowMs();
    const isHostSilent = lease.hostBlockedMs(nowMs) > hostPatienceMs;
    this.#trackQuorum(nowMs);
    // Never extend the leader lease of a service whose event loop is blocked, whatever the peers reply.
    if (!isHostSilent) this.#grant(nowMs);
    else if (this.#acting !== null) this.#end(this.#acting, 'hostSilent');
    // A blocked service cannot end a term that it never began, and the transfer would wait for ever.
    else if (this.#led?.isTransferPlanned === true) this.#end(this.#led.term, 'hostSilent');
    if (this.#ending !== null && this.#ending.untilMs <= nowMs) this.#release();
    if (this.#ending !== null) this.#scheduleCheck(this.#ending.untilMs);
    if (this.#configuration === null) return;
    const will = isHostSilent ? 'unwilling' : this.#will;
    const endedTerm = isHostSilent ? this.#endedTerm : this.#endedTermToReport(nowMs);
    if (this.#reported?.will !== will || this.#reported.endedTerm !== endedTerm) {
      this.#reported = { will, endedTerm };
      this.#deps.notify(this.#reported);
    }
    this.#scheduleCheck(nowMs + timeoutMs);
  }

  #trackQuorum(nowMs: number): void {
    const { id, storeName } = this.#deps;
    const configuration = this.#configuration;
    const led = this.#led;
    if (configuration === null || led === null) return;
    if (led.quorumUntilMs > 0 && led.quorumUntilMs <= nowMs) led.lapsedMs = nowMs;
    const ownMs = matchesStore(configuration, id, storeName) ? Number.POSITIVE_INFINITY : 0;
    led.quorumUntilMs = quorumValue(configuration, (voter) =>
      voter === id ? ownMs : (led.followerLeases.get(voter)?.untilMs ?? 0),
    );
  }

  /**
   * The node steps down and campaigns when it learns that the leader lease of its term has ended. On a starved
   * machine that election stops all writes for seconds, and the next leader lease lapses again. If the service
   * does not want to lead, the election therefore waits until the follower leases are steady. The leader lease stays
   * ended meanwhile.
   */
  #endedTermToReport(nowMs: number): number {
    const led = this.#led;
    if (led === null || this.#will !== 'unwilling') return this.#endedTerm;
    if (nowMs - led.lapsedMs >= steadyTimeouts * this.#deps.timeoutMs) return this.#endedTerm;
    return this.#reported?.endedTerm ?? this.#endedTerm;
  }

  /**
   * Sets the leader lease to what a quorum of the current voters has granted, which may be longer or
   * shorter than before.
   */
  #grant(nowMs: number): void {
    const { begin, id, storeName, lease, timeoutMs } = this.#deps;
    const configuration = this.#configuration;
    if (configuration === null || this.#led === null || this.#led.term <= this.#endedTerm) return;
    const { isReady, offsets, followerLeases, quorumUntilMs: untilMs, term } = this.#led;
    // A sole voter needs no follower leases, but must wait until the configuration that makes it the sole voter is
    // committed.
    if (isSoleVoter(configuration, id, storeName) && !isReady && this.#acting === null) return;
    if (untilMs <= nowMs) {
      if (this.#acting !== null) this.#end(term, 'unconfirmed');
      return;
    }
    if (this.#acting === null && this.#will === 'shuttingDown') return;
    const isNewLeader = nowMs - this.#led.sinceMs < haltedTimeouts * timeoutMs;
    if (this.#acting === null && isNewLeader && this.#deps.isHalted()) return;
    const counted = [...followerLeases].filter(
      ([voter, granted]) => isVoter(configuration, voter) && granted.untilMs >= untilMs,
    );
    const lengthsMs = counted.map(([, { lengthMs }]) => lengthMs);
    lease.grant(term, untilMs, counted.length === 0 ? timeoutMs : Math.min(...lengthsMs));
    if (this.#acting === null) begin(term, offsets);
    this.#acting = term;
    this.#scheduleCheck(Math.min(untilMs, nowMs + timeoutMs));
  }

  #scheduleCheck(atMs: number): void {
    if (this.#nextCheck !== null && this.#nextCheck.atMs <= atMs) return;
    this.#nextCheck?.cancel();
    const { loop } = this.#deps;
    const cancel = loop.after(Math.max(1, atMs - loop.nowMs()), () => {
      this.#nextCheck = null;
      this.#evaluate();
    });
    this.#nextCheck = { atMs, cancel };
  }

  #end(term: Term, reason: EndReason): void {
    this.#endedTerm = Math.max(this.#endedTerm, term);
    if (this.#acting !== term) return;
    const { end, loop, lease } = this.#deps;
    this.#acting = null;
    // A sole voter's leader lease never expires and its service may hang forever, so limit the wait.
    const untilMs = Number.isFinite(lease.untilMs) ? lease.untilMs : loop.nowMs() + lease.lengthMs;
    this.#ending = { term, untilMs };
    lease.end(reason);
    end(term, reason);
  }

  #release(): void {
    this.#ending = null;
    for (const release of this.#held.splice(0)) release();
  }
}
