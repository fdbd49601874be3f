/**
 * Supervises one node across its incarnations: starts it, injects faults, and restarts it after an unplanned
 * exit.
 */
import { sharedNowMs } from '../base/clock.js';
import type { Burden, WriteDelay } from '../actor/burden.js';
import { ElectorateError, messageOf, toWire, type ErrorCode } from '../base/errors.js';
import { fullDiskRetryMs, maxDurationMs } from '../base/limits.js';
import { splitStack } from '../base/stack-text.js';
import type { RestartLimits } from '../options/cluster-options.js';
import { asTerm, type NodeId, type Term } from '../raft/brands.js';
import type { ConfigurationInForce } from '../raft/log.js';
import { noOlderCopy } from '../storage/store.js';
import type { NodeFailure } from './client/failures.js';
import type { SupervisorObservation } from './events.js';
import type { NodeIncarnation, NodeSettings, NodeThreadListener } from './node-thread.js';
import type { SupervisedNode } from './supervised.js';
import { CrashLoop } from './crash-loop.js';
import { isDiskFull, isPassing, isVerdictOnStore } from './passing-failure.js';
import { restartDelayMs } from './restart-policy.js';
import type { Router } from './router.js';

/** The services that a cluster's or a replica's supervisor provides to this class. */
interface NodeSupervisorDeps {
  /** The number of earlier incarnations, for example of a node that was removed and is added again. */
  readonly previousIncarnations: number;
  readonly router: Pick<Router<NodeIncarnation>, 'disconnect' | 'route'> & {
    /** Connects an incarnation. `term` is the term that it read from its store. */
    connect(node: NodeIncarnation, term: Term): void;
  };
  readonly restart: RestartLimits | null;
  readonly exitNotice: boolean;
  createIncarnation(settings: NodeSettings, listener: NodeThreadListener): NodeIncarnation;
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
  publishPorts(thread: NodeIncarnation): void;
  /** Notifies all other nodes that this node's thread has exited. */
  notifyExit(incarnation: number, term: Term): void;
}

/** The state of the incarnation that has not exited yet. */
interface CurrentIncarnation {
  readonly thread: NodeIncarnation;
  /** Whether the node has been told to participate. */
  begun: boolean;
  readonly launchedMs: number;
  /** Whether the supervisor has stopped this incarnation because its write failed. */
  isReplaced: boolean;
  /**
   * Set if a call such as `crash` or `stop` ended this incarnation. `cause` is the id of that call's event.
   */
  planned: { readonly cause: number | null } | null;
  /** The term that the incarnation read from its store. */
  firstTerm: Term;
  /**
   * The highest term that the incarnation had stored at startup or sent when it was disconnected. It is null
   * until then.
   */
  lastTerm: Term | null;
  /** When the incarnation's port closed, and whether the other nodes were notified. */
  closed: { readonly atMs: number; readonly noticed: boolean } | null;
}

/** The supervisor of one node. Its fault methods throw `nodeDown` if the node is not running. */
export class NodeSupervisor {
  readonly id: NodeId;
  readonly #deps: NodeSupervisorDeps;
  #lifecycle: SupervisedNode['lifecycle'] = 'down';
  #incarnation: number;
  #current: CurrentIncarnation | null = null;
  /** The term of the last incarnation that has exited. */
  #endedTerm = 0;
  #threadId: number | null = null;
  #failure: ElectorateError | null = null;
  /**
   * When the injected disk stall ends, on the shared clock, or null if there is none. The stall survives
   * restarts.
   */
  #stalledUntilMs: number | null = null;
  /** The injected write latency, or null if there is none. It survives restarts. */
  #writeDelay: WriteDelay | null = null;
  /** The injected load, by type. It is reapplied to each new incarnation until it is removed. */
  readonly #burdens = new Map<Burden['type'], Burden>();
  /** The times of unplanned exits since the last `restart` call. */
  readonly #exitsMs: number[] = [];
  #backOff: NodeJS.Timeout | undefined;
  readonly #loop = new CrashLoop();
  /** True between the events `crashLooping` and `stabilized`. */
  #isLooping = false;
  #needsProbation = false;
  #probation: NodeJS.Timeout | undefined;
  /** The stack of the latest unplanned exit, as a part of an event. */
  #stack: { readonly stack?: string } = {};
  /** Whether the latest failure since the node last began was one that may pass. */
  #wasPassing = false;
  #stateMachineTimeoutMs = 0;
  /**
   * Whether any incarnation has participated. Until then, `launch` reports a failure to its caller, even one
   * that may pass, instead of retrying.
   */
  #hasBegun = false;
  #isLaunchRetried = false;
  #stopping = false;

  constructor(id: NodeId, deps: NodeSupervisorDeps) {
    this.id = id;
    this.#deps = deps;
    this.#incarnation = deps.previousIncarnations;
  }

  /** The highest term that the latest incarnation has started with or sent. */
  get term(): Term {
    const current = this.#current;
    const sent = current?.thread.counters.highestSentTerm ?? 0;
    return asTerm(Math.max(this.#endedTerm, current?.firstTerm ?? 0, sent));
  }

  get status(): SupervisedNode {
    return {
      id: this.id,
      lifecycle: this.#lifecycle,
      incarnation: this.#incarnation,
      restarts: Math.max(0, this.#incarnation - 1),
      threadId: this.#threadId,
      failure: this.#failure === null ? null : toWire(this.#failure),
    };
  }

  /** Why the peers should not count on this node, or null if it runs or is about to run again. */
  get outage(): NodeFailure | null {
    if (this.#failure === null) return null;
    const { code, message: reason } = this.#failure;
    if (this.#lifecycle === 'failed' || code === 'storeLost') return { code, reason, state: 'failed' };
    const isRunning = this.#lifecycle === 'up' || this.#lifecycle === 'hung';
    if (this.#isLooping)
      return { code, reason, state: 'looping', isRunning: isRunning && code !== 'storeFailed' };
    return code === 'storeFailed' ? { code, reason, state: 'stopped' } : null;
  }

  /**
   * Starts the first incarnation. Resolves when its store is open, with a function that makes the node
   * participate.
   *
   * @param isRetried Whether the caller tries again after a failure that may pass. The node is then not marked as
   * failed.
   */
  async launch(isRetried = false): Promise<() => void> {
    this.#isLaunchRetried = isRetried;
    return await this.#launch(null);
  }

  /**
   * Disconnects the node before taking the timestamp and terminating it, so that no message sent after `atMs`
   * is delivered.
   */
  crash(): { readonly atMs: number } {
    const current = this.#running();
    this.#disconnect(current);
    const atMs = sharedNowMs();
    void current.thread.terminate('crash() was called');
    this.#lifecycle = 'down';
    current.planned = { cause: this.#emit({ type: 'crashed' }, { atMs }) };
    return { atMs };
  }

  /**
   * Shuts the node down gracefully, and resolves when its thread has exited. No message sent after `atMs` is
   * delivered, but the node finishes its current write and closes its store. Peers are notified as for any
   * other exit.
   */
  async shutDown(): Promise<{ readonly atMs: number }> {
    const current = this.#running();
    this.#disconnect(current);
    const atMs = sharedNowMs();
    this.#lifecycle = 'down';
    current.planned = { cause: this.#emit({ type: 'shutDown' }, { atMs }) };
    await this.#end(current, 'it was shut down');
    return { atMs };
  }

  /** Freezes the node, and returns the time of the request. Does nothing else if the node is already hung. */
  hang(): { readonly atMs: number } {
    const { thread } = this.#running();
    const atMs = sharedNowMs();
    if (this.#lifecycle === 'hung') return { atMs };
    thread.hang();
    this.#lifecycle = 'hung';
    this.#emit({ type: 'hung' }, { atMs });
    return { atMs };
  }

  resume(): void {
    const { thread } = this.#running();
    if (this.#lifecycle !== 'hung') return;
    this.#lifecycle = 'up';
    this.#emit({ type: 'resumed' });
    thread.resume();
  }

  /** Blocks the node's writes until `untilMs` on the shared clock, or until `heal` if that is null. */
  stallDisk(untilMs: number | null): { readonly atMs: number } {
    const { thread } = this.#running();
    const atMs = sharedNowMs();
    this.#stalledUntilMs = untilMs ?? Number.POSITIVE_INFINITY;
    thread.stallDisk(this.#stalledUntilMs);
    this.#emit({ type: 'diskStalled', untilMs }, { atMs });
    return { atMs };
  }

  slowDisk(delay: WriteDelay): void {
    const { thread } = this.#running();
    this.#writeDelay = delay;
    thread.slowDisk(delay);
    this.#emit({ type: 'diskSlowed', delay });
  }

  /** Replaces the injected load of the same type. Null removes all load, even if the node is down. */
  burden(burden: Burden | null): void {
    if (burden === null) {
      this.#burdens.clear();
      this.#current?.thread.burden(null);
    } else {
      const { thread } = this.#running();
      this.#burdens.set(burden.type, burden);
      thread.burden(burden);
    }
    this.#emit({ type: 'burdened', burden });
  }

  /** Takes over the disk faults and the load that a node with this id had when it was removed. */
  inheritFaults(removed: NodeSupervisor): void {
    this.#stalledUntilMs = removed.#stalledUntilMs;
    this.#writeDelay = removed.#writeDelay;
    for (const [type, burden] of removed.#burdens) this.#burdens.set(type, burden);
  }

  /** Removes the disk faults and all injected load. */
  heal(): void {
    this.#burdens.clear();
    this.#stalledUntilMs = null;
    this.#writeDelay = null;
    this.#current?.thread.burden(null);
    this.#current?.thread.stallDisk(null);
    this.#current?.thread.slowDisk(null);
  }

  tellRoster(roster: readonly NodeId[]): void {
    this.#current?.thread.tellRoster(roster);
  }

  /** Notifies this node that a peer has exited, provided that this node is participating. */
  peerExited(node: NodeId, incarnation: number, term: Term, fromStore?: string): void {
    if (this.#current?.begun === true) this.#current.thread.peerExited(node, incarnation, term, fromStore);
  }

  /**
   * Starts a new incarnation. A running node is stopped first, a pending backoff is skipped, and a failed
   * node is tried again.
   */
  async restart(): Promise<void> {
    if (this.#lifecycle === 'starting') throw this.#down('it is being started already');
    this.#exitsMs.length = 0;
    this.#needsProbation = false;
    this.#forgetExits();
    const current = this.#current;
    if (current !== null) {
      this.#lifecycle = 'down';
      if (current.closed === null) current.planned ??= { cause: null };
      this.#disconnect(current);
      await this.#end(current, 'it was restarted');
    }
    await this.#relaunch(null);
  }

  /**
   * Shuts the node down permanently. Its peers are notified, so they elect a new leader at once if it was the
   * leader.
   */
  async retire(): Promise<void> {
    if (this.#lifecycle === 'up' || this.#lifecycle === 'hung') await this.shutDown();
    // A node that is added under the same id must not count as looping.
    this.#forgetExits();
    await this.stop();
  }

  /** Stops the node permanently, without notifying its peers. Resolves when the thread has exited. */
  async stop(): Promise<void> {
    this.#stopping = true;
    clearTimeout(this.#backOff);
    clearTimeout(this.#probation);
    if (this.#current === null) return;
    this.#current.planned ??= { cause: null };
    await this.#current.thread.stop('the cluster was stopped');
  }

  /** Stops an incarnation gracefully, unless its disk is stalled: it would then finish the blocked write. */
  #end({ thread }: CurrentIncarnation, reason: string): Promise<void> {
    const isStalled = this.#stalledUntilMs !== null && this.#stalledUntilMs > sharedNowMs();
    return isStalled ? thread.terminate(reason) : thread.stop(reason);
  }

  /**
   * Starts a later incarnation. Rejects if the store cannot be opened; the node is then marked as failed, or
   * waits for the failure to pass.
   */
  async #relaunch(cause: number | null): Promise<void> {
    if (this.#stopping) throw this.#down('the cluster is being stopped');
    if (this.#current !== null) throw this.#down('it is being started already');
    clearTimeout(this.#backOff);
    if (this.#deps.isStoreLost()) {
      const why = `The store of ${this.id} is missing. ${noOlderCopy}`;
      const lost = new ElectorateError('storeLost', why, { details: { node: this.id } });
      this.#stack = {};
      this.#fail(lost, cause);
      throw lost;
    }
    const begin = await this.#launch(cause);
    await this.#recordRestart();
    begin();
  }

  /**
   * Records the restart. If that fails, the node is stopped and retried as after an unplanned exit.
   */
  async #recordRestart(): Promise<void> {
    const current = this.#current;
    try {
      await this.#deps.recordRestart?.();
    } catch (error) {
      await current?.thread.stop(messageOf(error));
      throw error;
    }
  }

  async #launch(cause: number | null): Promise<() => void> {
    this.#lifecycle = 'starting';
    this.#incarnation += 1;
    // The failure remains until an incarnation runs, so that health checks do not pass during each attempt.
    const incarnation = this.#incarnation;
    const thread = this.#createThread(cause, {
      onOutgoing: (messages, sentMs) => this.#deps.router.route(this.id, incarnation, messages, sentMs),
      onMembers: (members) => this.#deps.learnMembers?.(members),
      onStoreFailed: (code, error) => {
        const what = `Node ${this.id} has stopped participating: ${error}`;
        this.#failure = new ElectorateError(code, what, { details: { node: this.id } });
        clearTimeout(this.#probation);
        if (this.#mayPass(error, code)) this.#replaceLater(current, error);
      },
      onClosed: () => this.#closed(current),
      onExited: (reason, refused) => this.#exited(current, reason, refused),
    });
    const current: CurrentIncarnation = {
      thread,
      begun: false,
      launchedMs: sharedNowMs(),
      isReplaced: false,
      firstTerm: asTerm(0),
      planned: null,
      lastTerm: null,
      closed: null,
    };
    this.#current = current;
    this.#deps.publishPorts(thread);
    const opened = await thread.opened.catch(async (error: unknown) => {
      // Wait for the exit, so that the caller can call `restart` again immediately.
      await thread.exited;
      throw error;
    });
    return () => this.#begin(current, opened, cause);
  }

  /**
   * Creates the thread or process of a new incarnation.
   *
   * @throws {ElectorateError} `startFailed` if the system cannot create it, or the disk is too full to record
   * the incarnation.
   */
  #createThread(cause: number | null, listener: NodeThreadListener): NodeIncarnation {
    try {
      const settings = this.#deps.settingsOf(this.#incarnation);
      this.#stateMachineTimeoutMs = settings.stateMachineTimeoutMs;
      return this.#deps.createIncarnation(settings, listener);
    } catch (error) {
      const why = `Cannot create the thread of node ${this.id}: ${messageOf(error)}`;
      const refused = new ElectorateError('startFailed', why, { details: { node: this.id }, cause: error });
      this.#stack = {};
      if (this.#mayPass(why, refused.code)) {
        // The incarnation never started, so its number can be reused.
        this.#incarnation -= 1;
        this.#needsProbation = false;
        this.#loop.recordExit(sharedNowMs(), sharedNowMs(), 0);
        this.#retryLater(messageOf(error), cause);
      } else this.#fail(refused, cause);
      throw refused;
    }
  }

  #begin(
    current: CurrentIncarnation,
    opened: Awaited<NodeIncarnation['opened']>,
    cause: number | null,
  ): void {
    if (current.planned !== null || current.closed !== null)
      throw this.#down(
        `it exited during startup${this.#failure === null ? '' : `. ${this.#failure.message}`}`,
      );
    const { thread } = current;
    this.#lifecycle = 'up';
    this.#threadId = opened.threadId;
    current.begun = true;
    this.#hasBegun = true;
    this.#wasPassing = false;
    current.firstTerm = opened.term;
    this.#deps.router.connect(thread, opened.term);
    const restarts = thread.incarnation - 1;
    this.#emit(
      restarts === 0 ? { type: 'nodeStarted', ...opened } : { type: 'restarted', ...opened, restarts },
      { cause },
    );
    this.#beginProbation();
    if (this.#stalledUntilMs !== null) thread.stallDisk(this.#stalledUntilMs);
    if (this.#writeDelay !== null) thread.slowDisk(this.#writeDelay);
    for (const burden of this.#burdens.values()) thread.burden(burden);
    thread.begin();
  }

  #closed(current: CurrentIncarnation): void {
    if (current.closed !== null) return;
    const atMs = sharedNowMs();
    clearTimeout(this.#probation);
    this.#disconnect(current);
    if (this.#current === current) this.#lifecycle = 'down';
    const noticed = current.begun && this.#deps.exitNotice && !this.#stopping;
    current.closed = { atMs, noticed };
    // Notify the peers before any restart, so that they know that this incarnation can no longer reply.
    if (noticed) this.#deps.notifyExit(current.thread.incarnation, current.lastTerm ?? asTerm(0));
  }

  #exited(current: CurrentIncarnation, text: string, refused: ElectorateError | null): void {
    this.#closed(current);
    const { closed, planned, lastTerm } = current;
    this.#endedTerm = this.term;
    this.#current = null;
    this.#threadId = null;
    const { reason, ...stack } = splitStack(text);
    const exit = this.#emit(
      {
        type: 'exited',
        planned: planned !== null,
        reason,
        ...stack,
        closedAtMs: closed?.atMs ?? sharedNowMs(),
        noticed: closed?.noticed ?? false,
        term: lastTerm ?? asTerm(0),
      },
      { cause: planned?.cause ?? null },
    );
    if (planned !== null || this.#stopping) return;
    this.#stack = stack;
    // A start that succeeds proves that a failed start or write is over, but not that a crash will not recur.
    this.#needsProbation = current.begun && !current.isReplaced;
    this.#loop.recordExit(current.launchedMs, sharedNowMs(), this.#stateMachineTimeoutMs);
    if (current.isReplaced || this.#mayPass(reason, refused?.code ?? null)) this.#retryLater(reason, exit);
    else if (refused !== null) this.#fail(refused, exit);
    else this.#restartOrFail(reason, exit);
  }

  #restartOrFail(reason: string, exit: number): void {
    const { restart } = this.#deps;
    this.#exitsMs.push(sharedNowMs());
    const delayMs = restart === null || !this.#hasBegun ? null : restartDelayMs(this.#exitsMs, restart);
    if (delayMs === null) {
      this.#fail(this.#down(`unplanned exit number ${this.#exitsMs.length}: ${reason}`), exit);
      return;
    }
    const what = `Node ${this.id} exited unexpectedly: ${reason}`;
    this.#relaunchAfter(delayMs, new ElectorateError('nodeDown', what, { details: { node: this.id } }), exit);
  }

  /** Whether the failure that has just happened is retried without a limit. */
  #mayPass(reason: string, code: ErrorCode | null): boolean {
    if (this.#stopping || this.#deps.restart === null || !(this.#hasBegun || this.#isLaunchRetried))
      return false;
    // A shortage that ends during a start can leave an error that does not name it, so one more attempt follows.
    const followsPassing = this.#wasPassing && !isVerdictOnStore(code);
    this.#wasPassing = isPassing(reason, code);
    return this.#wasPassing || followsPassing;
  }

  /**
   * Stops an incarnation whose write failed, after a delay in which it can reply to its clients. Only a new
   * incarnation can find out what the store contains.
   */
  #replaceLater(current: CurrentIncarnation, reason: string): void {
    clearTimeout(this.#backOff);
    this.#backOff = setTimeout(() => {
      if (current.planned !== null || current.closed !== null) return;
      // The next incarnation would run, although nobody has called `resume`.
      if (this.#lifecycle === 'hung') return this.#replaceLater(current, reason);
      this.#lifecycle = 'down';
      current.isReplaced = true;
      void current.thread.stop(reason);
    }, fullDiskRetryMs);
  }

  /**
   * Schedules a restart, which is the only way to find out whether the failure has passed. Until then, the
   * status shows the reason. The caller of `launch` decides whether a first start is tried again.
   */
  #retryLater(reason: string, exit: number | null): void {
    const what = isDiskFull(reason)
      ? 'is waiting for free disk space'
      : 'is retrying after a failure that may pass';
    const failure = new ElectorateError('storeFailed', `Node ${this.id} ${what}: ${reason}`, {
      details: { node: this.id },
    });
    if (this.#hasBegun) return this.#relaunchAfter(fullDiskRetryMs, failure, exit);
    this.#lifecycle = 'down';
    this.#failure = failure;
  }

  /** Clears the failure once the new incarnation has run long enough to prove that the exits are over. */
  #beginProbation(): void {
    const probationMs = this.#needsProbation ? this.#loop.probationMs : 0;
    if (probationMs > 0) {
      this.#probation = setTimeout(() => this.#stabilize(), Math.min(maxDurationMs, probationMs));
    } else if (this.#needsProbation && !this.#isLooping) this.#failure = null;
    else this.#stabilize();
  }

  #stabilize(): void {
    this.#failure = null;
    this.#forgetExits();
  }

  #forgetExits(): void {
    clearTimeout(this.#probation);
    this.#loop.reset();
    if (this.#isLooping) this.#emit({ type: 'stabilized' });
    this.#isLooping = false;
  }

  #relaunchAfter(delayMs: number, failure: ElectorateError, exit: number | null): void {
    clearTimeout(this.#backOff);
    this.#lifecycle = 'restarting';
    this.#failure = failure;
    if (!this.#isLooping && this.#loop.isLasting) {
      this.#isLooping = true;
      const { code, message: reason } = failure;
      this.#emit({ type: 'crashLooping', code, reason, ...this.#stack }, { cause: exit });
    }
    const cause = this.#emit({ type: 'restarting', delayMs, restarts: this.#incarnation }, { cause: exit });
    this.#backOff = setTimeout(() => {
      // Ignore a failed start. It has already been reported, and has led to another restart or to the
      // `failed` state.
      this.#relaunch(cause).catch((error: unknown) => {
        if (!(error instanceof ElectorateError)) throw error;
      });
    }, delayMs);
  }

  #fail(error: ElectorateError, cause: number | null): void {
    clearTimeout(this.#backOff);
    this.#lifecycle = 'failed';
    const { code, details } = error;
    const { reason } = splitStack(error.message);
    this.#failure = new ElectorateError(code, reason, { details });
    this.#emit({ type: 'failed', code, reason, ...this.#stack }, { cause });
  }

  #disconnect(current: CurrentIncarnation): void {
    const { counters, incarnation } = current.thread;
    if (!this.#deps.router.disconnect(this.id, incarnation)) return;
    current.lastTerm = asTerm(Math.max(current.firstTerm, counters.highestSentTerm));
  }

  #running(): CurrentIncarnation {
    const current = this.#current;
    if (current === null || (this.#lifecycle !== 'up' && this.#lifecycle !== 'hung')) {
      throw this.#down(`it is ${this.#lifecycle}`);
    }
    return current;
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
