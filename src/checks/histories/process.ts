/**
 * One incarnation of a replica's process in virtual time. Its supervisor and service threads run the
 * production lease code.
 */
import type { Cancel, EventLoop } from '../../base/time/event-loop.js';
import { LeaseManager } from '../../runtime/lease/lease-manager.js';
import { ServiceLease, type Lease } from '../../runtime/lease/service-lease.js';
import { SharedLease } from '../../runtime/lease/shared-lease.js';
import type { Term } from '../../raft/brands.js';
import type { Service } from '../../raft/inputs.js';
import { configurationInForce, type ConfigurationInForce } from '../../raft/log.js';
import type { Message } from '../../raft/messages.js';
import { longestTimeout } from '../../raft/options.js';
import { clockGrainMs } from '../../raft/time.js';
import type { Scheduler } from './scheduler.js';
import { timeAt, type SimulatedNode } from '../../lab/core-simulator/node.js';
import type { World } from '../../lab/core-simulator/world.js';

/** The `hostPatienceMs` of a simulated replica, in election timeouts. */
const hostPatience = 20;

/** The values of `leaseMs`, in election timeouts, which the processes of a node take in turns. */
const leaseTimeouts = [8, 1, 4, 8, null, 2, 1] as const;

export class SimulatedProcess {
  readonly node: SimulatedNode;
  readonly epoch: number;
  readonly supervisor: ThreadLoop;
  readonly service: ThreadLoop;
  readonly leaseManager: LeaseManager<Message>;
  readonly serviceLease: ServiceLease;
  /** How long the job runs after its signal has aborted for a transfer that the node has planned. */
  jobEndMs: number;
  #will: Service['will'] = 'willing';
  /** The number of jobs that such a transfer is waiting for. */
  #endingJobs = 0;
  /** How far the machine's wall clock has been set forward. */
  aheadMs = 0;
  /** The machine's total suspend time when the current leader lease started. */
  sleptNs = 0;
  /** The length that the node claims, or null for a process with `allowRollback`. */
  readonly leaseMs: number | null;
  readonly #lease: SharedLease;
  readonly #world: World;
  #members: ConfigurationInForce | null = null;

  constructor(world: World, scheduler: Scheduler, node: SimulatedNode, onBegun: (lease: Lease) => void) {
    this.#world = world;
    this.node = node;
    this.epoch = node.epoch;
    const supervisor = (this.supervisor = new ThreadLoop(scheduler, world, node));
    const service = (this.service = new ThreadLoop(scheduler, world, node));
    const timeoutMs = node.state.options.electionTimeoutMs;
    // Half of the processes end their job at once, and the rest outlast a follower lease.
    this.jobEndMs = (node.index + node.epoch) % 2 === 1 ? 0 : 2 * timeoutMs;
    const timeouts =
      leaseTimeouts[(node.index + 3 * node.epoch + world.options.seed) % leaseTimeouts.length] ?? null;
    this.leaseMs = timeouts === null ? null : timeouts * longestTimeout(node.state.options);
    const uptimeMs = (): number => world.nowMs * node.clockRate;
    const shared = {
      lease: new SharedLease(SharedLease.allocate()),
      hostPatienceMs: hostPatience * timeoutMs,
      clocks: { uptimeMs, calendarMs: () => uptimeMs() + this.aheadMs },
    };
    this.#lease = shared.lease;
    this.serviceLease = new ServiceLease({
      ...shared,
      loop: service,
      confirm: (term) => supervisor.soon(() => this.leaseManager.confirm(term)),
    });
    this.leaseManager = new LeaseManager<Message>({
      ...shared,
      id: node.state.id,
      ...(node.id === node.state.id ? {} : { storeName: node.id }),
      timeoutMs,
      loop: supervisor,
      begin: (term, offsets) =>
        service.soon(() => {
          this.serviceLease.begin(term, offsets);
          this.sleptNs = node.sleptNs;
          if (this.serviceLease.current?.term === term) onBegun(this.serviceLease.current);
        }),
      end: (term, reason) => service.soon(() => this.serviceLease.end(term, reason)),
      leaseMs: () => this.leaseMs,
      isHalted: () => node.state.haltedMs !== null,
      windUp: (term) => service.soon(() => this.#endForTransfer(term)),
      notify: (update) => supervisor.soon(() => world.updateService(node.id, update)),
      send: (messages) => {
        for (const message of messages) world.release(node, message);
      },
    });
    this.leaseManager.setWill(this.will);
    this.leaseManager.started(node.disk.hardState.currentTerm);
  }

  get will(): Service['will'] {
    return this.#endingJobs > 0 ? 'shuttingDown' : this.#will;
  }

  get isAlive(): boolean {
    return this.node.up && this.node.epoch === this.epoch;
  }

  /** Whether the service is acting as leader: it holds the leader lease and its thread is running. */
  get acts(): boolean {
    return this.isAlive && !this.service.isStalled && this.serviceLease.current !== null;
  }

  /** Whether `isCurrent()` would return true if the service ran at this instant, even if its process is frozen. */
  get mayAct(): boolean {
    const { current } = this.serviceLease;
    // `isCurrent()` notices a suspend.
    if (!this.isAlive || current === null || this.node.sleeps || this.node.sleptNs !== this.sleptNs)
      return false;
    return this.#lease.untilMsOf(current.term) > this.service.nowMs();
  }

  /**
   * Reports a changed configuration to the lease manager once it is written, as a real node's thread does.
   */
  reportConfiguration(): void {
    const members = configurationInForce(this.node.state.log);
    if (members === this.#members) return;
    this.#members = members;
    this.supervisor.soon(() => this.leaseManager.setConfiguration(members.configuration));
  }

  maySend(message: Message): boolean {
    return this.leaseManager.filterOutgoing([message], this.supervisor.nowMs()).length > 0;
  }

  observeIncoming(message: Message): void {
    if (this.supervisor.isStalled) this.supervisor.soon(() => this.observeIncoming(message));
    else this.leaseManager.observeIncoming(message.from, [{ message }]);
  }

  /** Simulates a failed `lead` callback, which is called again after `forMs`. */
  fail(forMs: number): void {
    this.#interrupt('unwilling', () => this.service.after(forMs, () => this.#setWill('willing')));
  }

  /** Simulates `transferLeadership()` with a graceful shutdown that takes `forMs`. */
  windUp(forMs: number): void {
    this.#interrupt('shuttingDown', () => {
      const { current } = this.serviceLease;
      if (current !== null) this.serviceLease.end(current.term, 'handedOver');
      this.service.after(forMs, () => {
        this.#setWill('willing');
        this.#world.transfer(this.node.id);
      });
    });
  }

  #endForTransfer(term: Term): void {
    if ((this.serviceLease.current?.term ?? 0) > term) return;
    this.#endingJobs += 1;
    this.#reportWill();
    this.serviceLease.end(term, 'handedOver');
    this.service.after(this.jobEndMs, () => {
      this.#endingJobs -= 1;
      this.#reportWill();
    });
  }

  #interrupt(will: Service['will'], then: () => void): void {
    this.service.soon(() => {
      if (this.will !== 'willing') return;
      this.#setWill(will);
      then();
    });
  }

  #setWill(will: Service['will']): void {
    this.#will = will;
    this.#reportWill();
  }

  #reportWill(): void {
    const { will } = this;
    this.supervisor.soon(() => this.leaseManager.setWill(will));
  }
}

/** The event loop of one thread of a simulated process. */
class ThreadLoop implements EventLoop {
  readonly #scheduler: Scheduler;
  readonly #world: World;
  readonly #node: SimulatedNode;
  readonly #epoch: number;
  #stalledUntilNs = -1;

  constructor(scheduler: Scheduler, world: World, node: SimulatedNode) {
    this.#scheduler = scheduler;
    this.#world = world;
    this.#node = node;
    this.#epoch = node.epoch;
  }

  get isStalled(): boolean {
    return this.#stalledUntilNs >= this.#world.nowNs || this.#node.sleeps;
  }

  nowMs(): number {
    return timeAt(this.#node, this.#world.nowNs).nowMs;
  }

  /** Sets a timer with whole-millisecond resolution, like `setTimeout`. */
  after(delayMs: number, run: () => void): Cancel {
    return this.#in(Math.max(1, Math.trunc(delayMs)), run);
  }

  soon(run: () => void): Cancel {
    return this.#in(0, run);
  }

  /** Stalls this thread for `forMs`. */
  stall(forMs: number): void {
    this.#stalledUntilNs = Math.max(this.#stalledUntilNs, this.#world.nowNs + Math.round(forMs * 1e6));
  }

  #in(delayMs: number, run: () => void): Cancel {
    let isCancelled = false;
    const dueMs = this.nowMs() + delayMs;
    const fire = (): void => {
      if (isCancelled || this.#node.epoch !== this.#epoch) return;
      const leftMs = dueMs - this.nowMs();
      if (this.isStalled)
        this.#scheduler.at(
          (Math.max(
            this.#stalledUntilNs,
            this.#node.sleeps ? this.#node.stalledUntilNs : 0,
            this.#world.nowNs,
          ) +
            1) /
            1e6,
          fire,
        );
      // The timer is not due yet, because the machine's clocks stopped during a suspend.
      else if (leftMs > clockGrainMs)
        this.#scheduler.at(this.#world.nowMs + leftMs / this.#node.clockRate, fire);
      else run();
    };
    this.#scheduler.at(this.#world.nowMs + delayMs / this.#node.clockRate, fire);
    return () => {
      isCancelled = true;
    };
  }
}
