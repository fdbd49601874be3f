/**
 * Decides how long a replica's service may act as leader, and ensures that no other job starts before it has stopped.
 * The lease manager runs in the supervisor thread and sees every message to and from the node, so neither the node nor a
 * busy service can break that rule.
 *
 * The leader lease begins when the node's claim is committed (`raft/extensions/claim.ts`). It lasts for the claimed
 * length from the sending of the newest message that a quorum has answered. Whatever ends a successor's wait for the claim
 * is held back until the service confirms that it was told to stop, or until the lease has expired.
 */
import type { Cancel, EventLoop } from '../../base/time/event-loop.js';
import type { FlatMessage } from '../../base/flat-entries.js';
import { quorumValue } from '../../raft/ballot.js';
import type { NodeId, Term } from '../../raft/brands.js';
import { isSoleVoter, isVoter, matchesStore, type Configuration } from '../../raft/configuration.js';
import type { CoreEvent } from '../../raft/events.js';
import type { Service } from '../../raft/inputs.js';
import type { Message } from '../../raft/messages.js';
import { FollowerLeases } from './previous-release/follower-leases.js';
import { readOffsets, type ClockOffsets, type MachineClocks } from './suspension.js';
import { trustedShare, type EndReason, type SharedLease } from './shared-lease.js';

/**
 * After a lapse, a quorum must answer without a further one for this many election timeouts before the node campaigns for
 * a leader lease that its service does not want.
 */
const steadyTimeouts = 5;

/**
 * A replica that is elected while halted gets no leader lease for this many election timeouts. Its node plans a transfer
 * within that time, unless no peer can take over.
 */
const haltedTimeouts = 2;

/** The types of the node's events that the lease manager must observe. */
const leaseEventTypes = ['ready', 'claimCommitted', 'transferPlanned', 'steppedDown'] as const;
type LeaseEvent = Extract<CoreEvent, { type: (typeof leaseEventTypes)[number] }>;

/** Whether the lease manager must observe this event of the node. */
export function isLeaseEvent<E extends { readonly type: string }>(event: E): event is E & LeaseEvent {
  return (leaseEventTypes as readonly string[]).includes(event.type);
}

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
  /** Returns the length of the lease that the node claims when it leads, or null if it must claim none now. */
  leaseMs(): number | null;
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

/** The latest term in which this node is or was the leader. */
interface LedTerm {
  readonly term: Term;
  /** When the term's leadership began. */
  readonly sinceMs: number;
  readonly offsets: ClockOffsets;
  /** For each peer, the send time of the newest message that it has answered, and the store that answered. */
  readonly answered: Map<NodeId, { readonly sentMs: number; readonly store: string | undefined }>;
  readonly followerLeases: FollowerLeases;
  /** The length in this term's claim, or null until that is committed. */
  claimedMs: number | null;
  /** Whether the first entry of the term is committed. */
  isReady: boolean;
  /** Whether the node waits for the service to end the term, and will then transfer leadership. */
  isTransferPlanned: boolean;
  /** Until when the quorum's replies allowed the lease at the last evaluation, even after the lease has ended. */
  quorumUntilMs: number;
  /** The last time at which that was found to be in the past. */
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
  /** The leader lease has ended for this term and all earlier ones. */
  #endedTerm = 0;
  #will: Service['will'] = 'unwilling';
  /** The service state last reported to the node, or null if there was none since the node started. */
  #reported: Service | null = null;
  /**
   * Set while the service has been told to stop but has not confirmed it. The wait ends at `untilMs`, when
   * the leader lease has expired anyway.
   */
  #ending: { readonly term: Term; readonly untilMs: number; readonly isClaimed: boolean } | null = null;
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
    // A reply counts only for the store that sent it, and not for a later store with the same member name.
    for (const [id, { store }] of this.#led?.answered ?? []) {
      const isMember = isVoter(configuration, id) || configuration.learners.includes(id);
      if (isMember && matchesStore(configuration, id, store)) continue;
      this.#led?.answered.delete(id);
      this.#led?.followerLeases.delete(id);
    }
    this.#evaluate();
  }

  /**
   * Handles the start of the node, which never leads its stored term again. The caller must know that no service of an
   * earlier process can still act for this store.
   */
  started(storedTerm: Term): void {
    this.#endedTerm = Math.max(this.#endedTerm, storedTerm);
    this.#evaluate();
  }

  /** Inspects the node's outgoing messages. Returns those that may be sent now, and holds back the rest. */
  filterOutgoing(messages: readonly M[], sentMs: number): readonly M[] {
    return messages.filter((message) => this.#maySend(message, sentMs));
  }

  /** Inspects a peer's messages for replies that extend the lease, before the node receives them. */
  observeIncoming(from: NodeId, messages: readonly { readonly message: M }[]): void {
    if (this.#led === null) return;
    const { answered, claimedMs, followerLeases, quorumUntilMs, term } = this.#led;
    const { loop, timeoutMs } = this.#deps;
    let mayExtend = false;
    for (const { message } of messages) {
      if (message.type !== 'appendEntriesReply' || message.requestTerm !== term || message.term !== term)
        continue;
      const { promiseMs = timeoutMs, fromStore: store } = message;
      if (this.#configuration !== null && !matchesStore(this.#configuration, from, store)) continue;
      if (!Number.isFinite(message.sent?.nowMs)) continue;
      // The reply echoes this process's own send time, so a time in the future is invalid and is clamped.
      const sentMs = Math.min(message.sent.nowMs, loop.nowMs());
      if (sentMs > (answered.get(from)?.sentMs ?? -Infinity)) answered.set(from, { sentMs, store });
      if (claimedMs === null) followerLeases.add(from, sentMs, promiseMs);
      mayExtend ||= claimedMs === null || sentMs + trustedShare * claimedMs > quorumUntilMs;
    }
    if (mayExtend) this.#evaluate();
  }

  /**
   * Handles the events that show whether the node is the leader. The node posts them in batches, so they are
   * unordered relative to the node's messages and configuration updates.
   */
  observe(event: LeaseEvent): void {
    if (event.type === 'ready') {
      this.#lead(event.term);
      if (this.#led?.term === event.term) this.#led.isReady = true;
    } else if (event.type === 'claimCommitted') {
      this.#lead(event.term);
      if (this.#led?.term === event.term) this.#led.claimedMs = event.leaseMs;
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
    // A later leader waits for the claim, so its election need not wait for the service.
    if (this.#ending.isClaimed && !isHandingOver) return true;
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
      answered: new Map(),
      followerLeases: new FollowerLeases(),
      claimedMs: null,
      isReady: false,
      isTransferPlanned: false,
      quorumUntilMs: Number.NEGATIVE_INFINITY,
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
    if (isHostSilent) this.#report('unwilling', this.#endedTerm);
    else this.#report(this.#will, this.#endedTermToReport(nowMs));
    this.#scheduleCheck(nowMs + timeoutMs);
  }

  /** Finds the latest time until which a quorum of the voters allows the lease. This node allows it for ever. */
  #trackQuorum(nowMs: number): void {
    const { id, storeName } = this.#deps;
    const configuration = this.#configuration;
    const led = this.#led;
    if (configuration === null || led === null) return;
    const { answered, claimedMs, followerLeases, quorumUntilMs } = led;
    if (quorumUntilMs > -Infinity && quorumUntilMs <= nowMs) led.lapsedMs = nowMs;
    led.quorumUntilMs = quorumValue(configuration, (voter) => {
      if (voter === id) return matchesStore(configuration, id, storeName) ? Infinity : -Infinity;
      if (claimedMs === null) return followerLeases.untilMsOf(voter);
      return (answered.get(voter)?.sentMs ?? -Infinity) + trustedShare * claimedMs;
    });
  }

  /**
   * The node steps down and campaigns when it learns that the leader lease of its term has ended. On a starved machine
   * that election stops all writes for seconds, and the next lease lapses again. If the service does not want to lead,
   * the election therefore waits until the replies are steady. The leader lease stays ended meanwhile.
   */
  #endedTermToReport(nowMs: number): number {
    const led = this.#led;
    if (led === null || this.#will !== 'unwilling') return this.#endedTerm;
    if (nowMs - led.lapsedMs >= steadyTimeouts * this.#deps.timeoutMs) return this.#endedTerm;
    return this.#reported?.endedTerm ?? this.#endedTerm;
  }

  /** Tells the node the state of the service, if it has changed. */
  #report(will: Service['will'], endedTerm: number): void {
    const stoppedTerm = this.#ending === null ? this.#endedTerm : this.#ending.term - 1;
    const leaseMs = this.#deps.leaseMs();
    const last = this.#reported;
    const hasSameTerms = last?.endedTerm === endedTerm && last.stoppedTerm === stoppedTerm;
    if (hasSameTerms && last.will === will && last.leaseMs === leaseMs) return;
    this.#reported = { will, endedTerm, stoppedTerm, leaseMs };
    this.#deps.notify(this.#reported);
  }

  /** Sets the leader lease to what a quorum of the current voters allows, which may be longer or shorter than before. */
  #grant(nowMs: number): void {
    const { begin, lease, timeoutMs } = this.#deps;
    const configuration = this.#configuration;
    const led = this.#led;
    if (configuration === null || led === null || led.term <= this.#endedTerm) return;
    if (this.#acting === null && !this.#mayBegin(configuration, led, nowMs)) return;
    const { claimedMs, followerLeases, offsets, quorumUntilMs: untilMs, term } = led;
    if (untilMs <= nowMs) {
      if (this.#acting !== null) this.#end(term, 'unconfirmed');
      return;
    }
    lease.grant(term, untilMs, claimedMs ?? followerLeases.shortestMs(configuration, untilMs) ?? timeoutMs);
    if (this.#acting === null) begin(term, offsets);
    this.#acting = term;
    this.#scheduleCheck(Math.min(untilMs, nowMs + timeoutMs));
  }

  #mayBegin(configuration: Configuration, led: LedTerm, nowMs: number): boolean {
    const { id, storeName, timeoutMs } = this.#deps;
    if (this.#will === 'shuttingDown') return false;
    const isNewLeader = nowMs - led.sinceMs < haltedTimeouts * timeoutMs;
    if (isNewLeader && this.#deps.isHalted()) return false;
    if (led.claimedMs !== null) return true;
    if (configuration.claim !== undefined || this.#deps.leaseMs() !== null) return false;
    // A sole voter needs no follower leases, but the configuration that makes it the sole voter must be committed.
    return led.isReady || !isSoleVoter(configuration, id, storeName);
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
    // The service's own timer is due at the expiry, so leave it the margin too. A sole voter's lease never expires.
    const marginMs = (1 - trustedShare) * lease.lengthMs;
    const untilMs = Math.min(lease.untilMs + marginMs, loop.nowMs() + lease.lengthMs);
    this.#ending = { term, untilMs, isClaimed: (this.#led?.claimedMs ?? null) !== null };
    lease.end(reason);
    end(term, reason);
  }

  #release(): void {
    this.#ending = null;
    for (const release of this.#held.splice(0)) release();
  }
}
