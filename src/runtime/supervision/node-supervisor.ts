/**
 * Moves one node through the states of `node-state.ts`: starts it, injects faults, and restarts it after an unplanned
 * exit. All time comes from its event loop, and all threads from `createIncarnation`.
 */
import type { Burden, WriteDelay } from '../actor/burden.js';
import type { NodeSettings } from '../actor/node-ports.js';
import { nodeEventLoop } from '../../base/time/clock.js';
import { ElectorateError } from '../../base/errors.js';
import type { Cancel, EventLoop } from '../../base/time/event-loop.js';
import { FailureError, failureOf, inContext, type Failure } from '../../base/failure.js';
import { fullDiskRetryMs } from '../../base/limits.js';
import type { RestartLimits } from '../../base/options/cluster-options.js';
import { asTerm, type NodeId, type Term } from '../../raft/brands.js';
import { invariant } from '../../raft/invariant.js';
import type { ConfigurationInForce } from '../../raft/log.js';
import { noOlderCopy } from '../storage/store.js';
import type { SupervisorObservation } from './events.js';
import type { SupervisedIncarnation } from './incarnation.js';
import { NodeFaults, type NodeFaultType } from './node-faults.js';
import { eventFields, NodeHealth, type NodeFailure } from './node-health.js';
import type { CurrentIncarnation, Exit, NodeState } from './node-state.js';
import type { NodeIncarnation, NodeThreadListener } from './node-thread.js';
import { RestartPlanner, type Plan } from './restart-planner.js';
import type { SupervisedNode } from './supervised.js';

/** The services that a cluster's or a replica's supervisor provides to this class. */
interface NodeSupervisorDeps<I> {
  /** The number of earlier incarnations, for example of a node that was removed and is added again. */
  readonly previousIncarnations: number;
  readonly router: {
    /** Connects an incarnation. `term` is the term that it read from its store. */
    connect(node: I, term: Term): void;
    /** Returns false if this incarnation was not connected. */
    disconnect(id: NodeId, incarnation: number): boolean;
    route(sender: NodeId, incarnation: number, messages: readonly unknown[], sentMs: number): void;
  };
  readonly restart: RestartLimits | null;
  readonly exitNotice: boolean;
  createIncarnation(settings: NodeSettings, listener: NodeThreadListener): I;
  settingsOf(incarnation: number): NodeSettings;
  /** Receives the current members and their addresses. Only networked groups provide it. */
  learnMembers?(members: ConfigurationInForce): void;
  /** Whether a disk store that earlier incarnations wrote has disappeared. */
  isStoreLost(): boolean;
  /**
   * Called when a restarted node has opened its store. The node participates only after this resolves. Only a
   * `Cluster` provides it.
   */
  recordRestart?(): Promise<void>;
  /** Emits an event and returns its id. */
  emit(
    observation: SupervisorObservation,
    about: { readonly incarnation: number; readonly cause?: number | null; readonly atMs?: number },
  ): number;
  /** Transfers the client ports of a new incarnation to the main thread. */
  publishPorts(thread: I): void;
  /** Notifies all other nodes that this node's thread has exited. */
  notifyExit(incarnation: number, term: Term): void;
  /** Tells the callers not to wait for the exit of a node that has closed. Only a `Cluster` with a state machine provides it. */
  readonly reportSlowExit?: ((incarnation: number) => void) | undefined;
}

/** An exit that takes longer than this, in ms, probably waits for a call of the state machine. */
const slowExitMs = 20;

/**
 * The supervisor of one node. Its fault methods throw `nodeDown` if the node is not running.
 *
 * @typeParam I The type of its incarnations. Only those with a thread or process of their own can crash and hang.
 */
export class NodeSupervisor<I extends SupervisedIncarnation = NodeIncarnation> {
  readonly id: NodeId;
  readonly #deps: NodeSupervisorDeps<I>;
  readonly #loop: EventLoop;
  readonly #planner: RestartPlanner;
  readonly #health: NodeHealth;
  #faults = new NodeFaults();
  #state: NodeState<I> = { name: 'down' };
  #incarnation: number;
  /** The term of the last incarnation that has exited. */
  #endedTerm = 0;
  /** Cancels the pending restart or replacement. */
  #cancelTimer: Cancel | null = null;
  #cancelSlowExit: Cancel | undefined;

  constructor(id: NodeId, deps: NodeSupervisorDeps<I>, loop: EventLoop = nodeEventLoop) {
    this.id = id;
    this.#deps = deps;
    this.#loop = loop;
    this.#incarnation = deps.previousIncarnations;
    this.#planner = new RestartPlanner(id, deps.restart);
    this.#health = new NodeHealth(loop, (observation, cause) => this.#emit(observation, { cause }));
  }

  /** The highest term that the latest incarnation has started with or sent. */
  get term(): Term {
    const { current } = this.#state;
    const sent = current?.thread.counters.highestSentTerm ?? 0;
    return asTerm(Math.max(this.#endedTerm, current?.begun?.term ?? 0, sent));
  }

  /** The id of the node's own process on this machine, or null if it has none or has not started. */
  get pid(): number | null {
    const { current } = this.#state;
    return current?.begun ? (current.thread.pid ?? null) : null;
  }

  get status(): SupervisedNode {
    const { name, current } = this.#state;
    const { failure } = this.#health;
    return {
      id: this.id,
      lifecycle: name === 'exiting' ? 'down' : name,
      incarnation: this.#incarnation,
      restarts: Math.max(0, this.#incarnation - 1),
      threadId: current?.begun?.threadId ?? null,
      failure: failure && { code: failure.code, message: failure.reason, details: { node: this.id } },
    };
  }

  /** Why the peers should not count on this node, or null if it runs or is about to run again. */
  get outage(): NodeFailure | null {
    return this.#health.outage(this.status.lifecycle);
  }

  /**
   * Starts the first incarnation. Resolves when its store is open, with a function that connects the node to
   * its peers. {@link begin} must follow that function in the same turn.
   *
   * @param isRetried Whether the caller tries again after a failure that may pass. The node is then not marked as
   * failed.
   */
  async launch(isRetried = false): Promise<() => void> {
    this.#planner.enter(isRetried ? 'retriedStart' : 'firstStart');
    return await this.#launch(null);
  }

  /** Makes the connected node participate. */
  begin(): void {
    this.#running().thread.begin();
  }

  /**
   * Disconnects the node before taking the timestamp and terminating it, so that no message sent after `atMs`
   * is delivered.
   */
  crash(this: NodeSupervisor): { readonly atMs: number } {
    const current = this.#running();
    this.#disconnect(current);
    const atMs = this.#loop.nowMs();
    // A kept thread only ends its actor, which has all the volatile state of the node.
    void current.thread[current.thread.isKept ? 'stop' : 'terminate']('crash() was called');
    this.#planExit(current, this.#emit({ type: 'crashed' }, { atMs }));
    return { atMs };
  }

  /** Keeps the running thread for the next incarnation, if it is reusable. */
  keepThread(this: NodeSupervisor): void {
    this.#running().thread.keep?.();
  }

  /**
   * Shuts the node down gracefully, and resolves when its thread has exited. No message sent after `atMs` is
   * delivered, but the node finishes its current write and closes its store. Peers are notified as for any
   * other exit.
   */
  async shutDown(): Promise<{ readonly atMs: number }> {
    const current = this.#running();
    this.#disconnect(current);
    const atMs = this.#loop.nowMs();
    this.#planExit(current, this.#emit({ type: 'shutDown' }, { atMs }));
    await this.#end(current, 'it was shut down');
    return { atMs };
  }

  /** Freezes the node, and returns the time of the request. Does nothing else if the node is already hung. */
  hang(this: NodeSupervisor): { readonly atMs: number } {
    const current = this.#running();
    const atMs = this.#loop.nowMs();
    if (this.#state.name === 'hung') return { atMs };
    current.thread.hang();
    this.#state = { name: 'hung', current };
    this.#emit({ type: 'hung' }, { atMs });
    return { atMs };
  }

  resume(this: NodeSupervisor): void {
    const current = this.#running();
    if (this.#state.name !== 'hung') return;
    this.#state = { name: 'up', current };
    this.#emit({ type: 'resumed' });
    current.thread.resume();
  }

  /** Blocks the node's writes until `untilMs` on the shared clock, or until `heal` if that is null. */
  stallDisk(untilMs: number | null): { readonly atMs: number } {
    const { thread } = this.#running();
    const atMs = this.#loop.nowMs();
    this.#faults.stalledUntilMs = untilMs ?? Number.POSITIVE_INFINITY;
    thread.stallDisk(this.#faults.stalledUntilMs);
    this.#emit({ type: 'diskStalled', untilMs }, { atMs });
    return { atMs };
  }

  /** When the latest disk stall ends or ended, or null if none is in place. */
  get stalledUntilMs(): number | null {
    return this.#faults.stalledUntilMs;
  }

  /** Whether the node runs, and does not hang. */
  get isUp(): boolean {
    return this.#state.name === 'up';
  }

  /** Blocks the node's event loop once. Both times are on the shared clock. */
  block(fromMs: number, untilMs: number): void {
    this.#running().thread.block(fromMs, untilMs);
  }

  slowDisk(delay: WriteDelay): void {
    const { thread } = this.#running();
    this.#faults.writeDelay = delay;
    thread.slowDisk(delay);
    this.#emit({ type: 'diskSlowed', delay });
  }

  /** Replaces the injected load of the same type. Null removes all load, even if the node is down. */
  burden(burden: Burden | null): void {
    if (burden === null) {
      this.#faults.burdens.clear();
      this.#state.current?.thread.burden(null);
    } else {
      const { thread } = this.#running();
      this.#faults.burdens.set(burden.type, burden);
      thread.burden(burden);
    }
    this.#emit({ type: 'burdened', burden });
  }

  /** Takes over the disk faults and the load that a node with this id had when it was removed. */
  inheritFaults(removed: NodeSupervisor): void {
    this.#faults = removed.#faults;
  }

  /** Removes the disk faults and all injected load. */
  heal(): void {
    this.#faults = new NodeFaults();
    this.#state.current?.thread.burden(null);
    this.#state.current?.thread.stallDisk(null);
    this.#state.current?.thread.slowDisk(null);
  }

  /** Removes one disk fault or one type of load, if the node has it. */
  healFault(fault: NodeFaultType): void {
    if (!this.#faults.has(fault, this.#loop.nowMs())) return;
    this.#emit({ type: 'faultHealed', fault });
    const { current } = this.#state;
    this.#faults.end(fault, current?.begun ? current.thread : undefined);
  }

  tellRoster(roster: readonly NodeId[]): void {
    this.#state.current?.thread.tellRoster(roster);
  }

  /** Notifies this node that a peer has exited, provided that this node is participating. */
  peerExited(node: NodeId, incarnation: number, term: Term, fromStore?: string): void {
    const { current } = this.#state;
    if (current?.begun) current.thread.peerExited(node, incarnation, term, fromStore);
  }

  /**
   * Starts a new incarnation. A running node is stopped first, a pending backoff is skipped, and a failed
   * node is tried again.
   */
  async restart(): Promise<void> {
    const { name, current } = this.#state;
    if (name === 'starting') throw this.#down('it is being started already');
    this.#planner.forgetExits();
    this.#health.forgetExits();
    if (current !== undefined) {
      this.#disconnect(current);
      if (name !== 'exiting')
        this.#beginExit(current, { type: 'planned', cause: null, restartAtMs: this.#loop.nowMs() });
      // A node that has just died is still reported as such.
      else if (current.closed === null) this.#planExit(current, null);
      await this.#end(current, 'it was restarted');
    }
    await this.#relaunch(null);
  }

  /**
   * Shuts the node down permanently. Its peers are notified, so they elect a new leader at once if it was the
   * leader.
   */
  async retire(): Promise<void> {
    if (this.#state.name === 'up' || this.#state.name === 'hung') await this.shutDown();
    // A node that is added under the same id must not count as looping.
    this.#health.forgetExits();
    await this.stop('it was removed');
  }

  /** Stops the node permanently, without notifying its peers. Resolves when the thread has exited. */
  async stop(reason = 'the cluster was stopped'): Promise<void> {
    this.#planner.enter('stopped');
    this.#cancelTimer?.();
    this.#health.cancelProbation();
    const { current } = this.#state;
    if (current === undefined) return;
    this.#planExit(current, null);
    await current.thread.stop(reason);
  }

  /** Marks the coming exit as planned. The first call that has planned it remains its cause. */
  #planExit(current: CurrentIncarnation<I>, cause: number | null): void {
    if (this.#state.name === 'exiting' && this.#state.exit.type === 'planned') return;
    this.#beginExit(current, { type: 'planned', cause });
  }

  #beginExit(current: CurrentIncarnation<I>, exit: Exit): void {
    this.#cancelTimer?.();
    this.#health.cancelProbation();
    this.#state = { name: 'exiting', current, exit };
  }

  /** Stops an incarnation gracefully, unless its disk is stalled: it would then finish the blocked write. */
  #end({ thread }: CurrentIncarnation<I>, reason: string): Promise<void> {
    return this.#faults.isStalledAt(this.#loop.nowMs()) ? thread.terminate(reason) : thread.stop(reason);
  }

  /**
   * Starts a later incarnation. Rejects if the store cannot be opened; the node is then marked as failed, or
   * waits for the failure to pass.
   */
  async #relaunch(cause: number | null): Promise<void> {
    if (this.#planner.phase === 'stopped')
      throw this.#down('it was removed, or the cluster is being stopped');
    if (this.#state.current !== undefined) throw this.#down('it is being started already');
    this.#cancelTimer?.();
    if (this.#deps.isStoreLost()) {
      const why = `The store of ${this.id} is missing. ${noOlderCopy}`;
      const lost = new ElectorateError('storeLost', why, { details: { node: this.id } });
      this.#follow({ next: 'failed', failure: failureOf('store', lost) }, cause);
      throw lost;
    }
    const connect = await this.#launch(cause);
    await this.#recordRestart();
    connect();
    this.begin();
  }

  /** Records the restart. If that fails, the node is stopped and retried as after an unplanned exit. */
  async #recordRestart(): Promise<void> {
    const { current } = this.#state;
    try {
      await this.#deps.recordRestart?.();
    } catch (error) {
      if (this.#state.name === 'starting' && this.#state.current === current) {
        const failure = failureOf('store', error);
        await this.#replace(current, failure, this.#planAfter(failure, null));
      }
      throw error;
    }
  }

  async #launch(cause: number | null): Promise<() => void> {
    this.#incarnation += 1;
    const incarnation = this.#incarnation;
    const current: CurrentIncarnation<I> = this.#createIncarnation(cause, {
      onOutgoing: (messages, sentMs) => this.#deps.router.route(this.id, incarnation, messages, sentMs),
      onMembers: (members) => this.#deps.learnMembers?.(members),
      onStoreFailed: (failure) => this.#storeFailed(current, failure),
      onClosed: () => this.#closed(current),
      onExited: (failure, refused) => this.#exited(current, failure, refused),
    });
    this.#state = { name: 'starting', current };
    this.#deps.publishPorts(current.thread);
    const opened = await current.thread.opened.catch(async (error: unknown) => {
      // Wait for the exit, so that the caller can call `restart` again immediately.
      await current.thread.exited;
      throw error;
    });
    return () => this.#connect(current, opened, cause);
  }

  /**
   * Creates the thread or process of a new incarnation.
   *
   * @throws {ElectorateError} `startFailed` if the system cannot create it, or the disk is too full to record
   * the incarnation.
   */
  #createIncarnation(cause: number | null, listener: NodeThreadListener): CurrentIncarnation<I> {
    const launchedMs = this.#loop.nowMs();
    try {
      const settings = this.#deps.settingsOf(this.#incarnation);
      const thread = this.#deps.createIncarnation(settings, listener);
      const { stateMachineTimeoutMs } = settings;
      return { thread, launchedMs, stateMachineTimeoutMs, begun: null, lastTerm: asTerm(0), closed: null };
    } catch (error) {
      const failure = failureOf('node', error);
      const refused = inContext(`Cannot create the thread of node ${this.id}`, failure, 'startFailed');
      const plan = this.#planAfter(failure, refused);
      if (plan.next !== 'failed') {
        // The incarnation never started, so its number can be reused.
        this.#incarnation -= 1;
        this.#health.recordExit('start', launchedMs, 0);
      }
      this.#follow(plan, cause);
      throw new FailureError(refused, { details: { node: this.id }, cause: error });
    }
  }

  #connect(
    current: CurrentIncarnation<I>,
    opened: Awaited<SupervisedIncarnation['opened']>,
    cause: number | null,
  ): void {
    if (this.#state.name !== 'starting' || this.#state.current !== current) {
      const { failure } = this.#health;
      throw this.#down(`it exited during startup${failure === null ? '' : `. ${failure.reason}`}`);
    }
    const { thread } = current;
    this.#state = { name: 'up', current };
    current.begun = opened;
    this.#planner.enter('supervised');
    this.#deps.router.connect(thread, opened.term);
    const restarts = thread.incarnation - 1;
    this.#emit(
      restarts === 0 ? { type: 'nodeStarted', ...opened } : { type: 'restarted', ...opened, restarts },
      { cause },
    );
    this.#health.recordStart();
    this.#faults.applyTo(thread);
  }

  /**
   * Replaces an incarnation whose failed write may pass, after a delay in which it can reply to its clients. Only a
   * new incarnation can find out what the store contains.
   */
  #storeFailed(current: CurrentIncarnation<I>, failure: Failure): void {
    // The last message of a process can arrive after its exit.
    if (this.#state.current !== current) return;
    this.#health.setFailure(inContext(`Node ${this.id} has stopped participating`, failure));
    const plan = this.#planner.afterPassing(failure);
    if (plan === null || this.#state.name === 'exiting') return;
    const replace = (): void => {
      // The next incarnation would run, although nobody has called `resume`.
      if (this.#state.name === 'hung') this.#schedule(fullDiskRetryMs, replace);
      else void this.#replace(current, failure, plan);
    };
    this.#schedule(fullDiskRetryMs, replace);
  }

  #replace(current: CurrentIncarnation<I>, failure: Failure, plan: Plan): Promise<void> {
    this.#beginExit(current, { type: 'replaced', failure, plan });
    return current.thread.stop(failure.reason);
  }

  #closed(current: CurrentIncarnation<I>): NonNullable<CurrentIncarnation<I>['closed']> {
    if (current.closed !== null) return current.closed;
    const noticed = current.begun !== null && this.#deps.exitNotice && this.#planner.phase !== 'stopped';
    current.closed = { atMs: this.#loop.nowMs(), noticed };
    this.#disconnect(current);
    if (this.#state.name !== 'exiting') this.#beginExit(current, { type: 'died' });
    // Notify the peers before any restart, so that they know that this incarnation can no longer reply.
    if (noticed) this.#deps.notifyExit(current.thread.incarnation, current.lastTerm);
    const { reportSlowExit } = this.#deps;
    if (reportSlowExit !== undefined)
      this.#cancelSlowExit = this.#loop.after(slowExitMs, () => reportSlowExit(current.thread.incarnation));
    return current.closed;
  }

  #exited(current: CurrentIncarnation<I>, failure: Failure, refused: Failure | null): void {
    const { atMs: closedAtMs, noticed } = this.#closed(current);
    this.#cancelSlowExit?.();
    invariant(this.#state.name === 'exiting', 'an incarnation whose port has closed is exiting');
    const { exit } = this.#state;
    this.#endedTerm = this.term;
    this.#state = { name: 'down' };
    const event = { type: 'exited', closedAtMs, noticed, term: current.lastTerm } as const;
    if (exit.type === 'planned') {
      const { source: _source, ...fields } = eventFields(failure);
      const { cause, ...planned } = exit;
      this.#emit({ ...planned, ...event, planned: true, ...fields }, { cause });
      return;
    }
    const isReplaced = exit.type === 'replaced';
    const id = this.#emit({ ...event, planned: false, ...eventFields(isReplaced ? exit.failure : failure) });
    const proof = isReplaced || current.begun === null ? 'start' : 'probation';
    this.#health.recordExit(proof, current.launchedMs, current.stateMachineTimeoutMs);
    this.#follow(isReplaced ? exit.plan : this.#planAfter(failure, refused), id);
  }

  #planAfter(failure: Failure, refused: Failure | null): Plan {
    const retry = this.#planner.afterPassing(failure);
    if (retry !== null) return retry;
    return refused === null
      ? this.#planner.afterCrash(failure, this.#loop.nowMs())
      : { next: 'failed', failure: refused };
  }

  /** Enters the state that follows a failure. `exit` is the id of the event that has led to it. */
  #follow(plan: Plan, exit: number | null): void {
    const { failure } = plan;
    this.#state = { name: plan.next };
    if (plan.next !== 'restarting') {
      this.#health.setFailure(failure);
      if (plan.next === 'failed')
        this.#emit({ type: 'failed', code: failure.code, ...eventFields(failure) }, { cause: exit });
      return;
    }
    this.#health.recordRetry(failure, exit);
    const { delayMs } = plan;
    const cause = this.#emit({ type: 'restarting', delayMs, restarts: this.#incarnation }, { cause: exit });
    this.#schedule(delayMs, () => {
      // A failed start has already been reported, and has led to another restart or to the `failed` state.
      this.#relaunch(cause).catch((error: unknown) => {
        if (!(error instanceof ElectorateError)) throw error;
      });
    });
  }

  #schedule(delayMs: number, run: () => void): void {
    this.#cancelTimer?.();
    this.#cancelTimer = this.#loop.after(delayMs, run);
  }

  #disconnect(current: CurrentIncarnation<I>): void {
    const { counters, incarnation } = current.thread;
    if (!this.#deps.router.disconnect(this.id, incarnation)) return;
    current.lastTerm = asTerm(Math.max(current.begun?.term ?? 0, counters.highestSentTerm));
  }

  #running(): CurrentIncarnation<I> {
    if (this.#state.name === 'up' || this.#state.name === 'hung') return this.#state.current;
    throw this.#down(`it is ${this.status.lifecycle}`);
  }

  #down(why: string): ElectorateError {
    const what = `Node ${this.id} is not running: ${why}`;
    return new ElectorateError('nodeDown', what, { details: { node: this.id } });
  }

  #emit(
    observation: SupervisorObservation,
    about: { readonly cause?: number | null; readonly atMs?: number } = {},
  ): number {
    return this.#deps.emit(observation, { incarnation: this.#incarnation, ...about });
  }
}
