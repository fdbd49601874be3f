/** Follows the leadership of a group with few polls, because each one spends a member's CPU quota. */
import type { Cancel, EventLoop } from '../../../base/time/event-loop.js';
import type { Span } from '../../watch/spans.js';
import type { NodeId } from '../../../raft/brands.js';

/** The interval at which the leader is polled. The others are polled as often while it does not confirm. */
export const pollMs = 250;
/** Every member is polled once in this many intervals, in case a leader never learns that it was replaced. */
const ticksPerRound = 8;

interface Polled {
  readonly ids: readonly NodeId[];
  /** Resolves with whether the member says that it leads, or with null without a reply. It never rejects. */
  readonly leads: (id: NodeId) => Promise<boolean | null>;
  /** Called after each change, with null while no member leads. */
  readonly onLeader: (id: NodeId | null) => void;
}

/**
 * Polls from construction until disposal. Leadership is interrupted when the leader denies it, or another member
 * newly claims it. A missing reply proves neither, so the count is a lower bound.
 */
export class LeaderWatch implements Disposable {
  /** When each interruption was seen, and the member that lost its leadership or exited. */
  readonly interruptions: { readonly id: NodeId; readonly atMs: number }[] = [];
  readonly #group: Polled;
  readonly #loop: EventLoop;
  readonly #past: (Span & { readonly leader: NodeId | null })[] = [];
  #current: { readonly leader: NodeId | null; readonly fromMs: number };
  /** The members whose last reply was yes. */
  readonly #claimants = new Set<NodeId>();
  readonly #pending = new Set<NodeId>();
  /** The members whose lost leadership has been counted or was injected, so that their exit adds nothing. */
  readonly #deposed = new Set<NodeId>();
  /** The member that has an injected fault. */
  #faulted: NodeId | null = null;
  #isConfirmed = true;
  #cancelTick: Cancel | null;

  constructor(group: Polled, leader: NodeId, loop: EventLoop) {
    this.#group = group;
    this.#loop = loop;
    this.#current = { leader, fromMs: loop.nowMs() };
    this.#claimants.add(leader);
    this.#cancelTick = loop.after(pollMs, () => this.#tick(1));
  }

  /** Returns who led when, as far as the polls show. */
  leaderships(untilMs: number): (Span & { readonly leader: NodeId | null })[] {
    return [...this.#past, { ...this.#current, untilMs }];
  }

  /** Ends the leadership of a member without counting that, and ignores the member until `endFault`. */
  beginFault(leader: NodeId): void {
    this.#follow(leader);
    this.#faulted = leader;
    this.#follow(null);
  }

  endFault(successor: NodeId | null): void {
    if (successor !== null && this.#current.leader === null) this.#follow(successor);
    this.#faulted = null;
  }

  /** Counts the exit of a member, unless it follows a loss of leadership that is accounted for. */
  exited(id: NodeId): void {
    if (id === this.#current.leader) this.#follow(null);
    else if (!this.#deposed.has(id)) this.interruptions.push({ id, atMs: this.#loop.nowMs() });
    this.#deposed.delete(id);
    this.#claimants.delete(id);
  }

  [Symbol.dispose](): void {
    this.#cancelTick?.();
    this.#cancelTick = null;
  }

  #tick(number: number): void {
    const pollsAll = !this.#isConfirmed || number % ticksPerRound === 0;
    this.#isConfirmed = false;
    for (const id of pollsAll ? this.#group.ids : this.#claimants)
      if (!this.#pending.has(id)) void this.#poll(id);
    this.#cancelTick = this.#loop.after(pollMs, () => this.#tick(number + 1));
  }

  async #poll(id: NodeId): Promise<void> {
    const asked = this.#current;
    this.#pending.add(id);
    const leads = await this.#group.leads(id);
    this.#pending.delete(id);
    if (leads === null || this.#cancelTick === null || id === this.#faulted) return;
    // The reply may be older than the last change of leader.
    if (asked !== this.#current && this.#current.leader !== null) return;
    const { leader } = this.#current;
    if (!leads) {
      this.#claimants.delete(id);
      if (id === leader) this.#follow(null);
      return;
    }
    // A former leader that wakes from a pause repeats its claim until it learns of its successor.
    if (!this.#claimants.has(id) || (leader === null && asked === this.#current)) this.#follow(id);
    if (id === this.#current.leader) this.#isConfirmed = true;
  }

  #follow(leader: NodeId | null): void {
    const former = this.#current.leader;
    if (leader === former) return;
    if (former !== null && former !== this.#faulted)
      this.interruptions.push({ id: former, atMs: this.#loop.nowMs() });
    if (former !== null) this.#deposed.add(former);
    const nowMs = this.#loop.nowMs();
    this.#past.push({ ...this.#current, untilMs: nowMs });
    this.#current = { leader, fromMs: nowMs };
    if (leader !== null) this.#claimants.add(leader);
    this.#group.onLeader(leader);
  }
}
