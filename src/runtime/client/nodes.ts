/** The client's view of all nodes, wherever they run: their incarnations, their events and their leader. */
import { ElectorateError } from '../../base/errors.js';
import { callerPlatform, type Platform } from '../../base/platform.js';
import type { ResolvedClusterOptions } from '../../base/options/cluster-options.js';
import { refuseOption } from '../../base/options/option-table.js';
import type { NodeId } from '../../raft/brands.js';
import type { Configuration } from '../../raft/configuration.js';
import type { NodeEvent } from '../actor/node-events.js';
import type { NodeStatus } from '../actor/node-status.js';
import type { ClusterEvent, SupervisorEvent } from '../supervision/events.js';
import { nodeDown } from './call-errors.js';
import type { KeepAlive } from './keep-alive.js';
import type { Backoff } from './backoff.js';
import { Failures } from './failures.js';
import { LeaderView, type Leader } from '../supervision/leader-view.js';
import { PendingCalls, onAbort, timeLimit, type RaceOptions } from '../../base/pending-calls.js';
import { RemoteNode } from './remote-node.js';
import { Subscribers } from './subscribers.js';
import { Warnings } from './warnings.js';
import { LeaderCalls } from './leader-calls.js';
import { UnfitNodes } from './unfit-nodes.js';

type CallOptions = Pick<RaceOptions, 'signal'>;

/** How long `peek` waits for the nodes to reply, in ms. */
export const peekMs = 100;

/** Publishes the events of the nodes, and wakes the calls that wait for them. */
export class Nodes {
  readonly options: ResolvedClusterOptions;
  readonly platform: Platform;
  readonly view: LeaderView = new LeaderView();
  readonly unfit: UnfitNodes = new UnfitNodes((id) => this.#remotes.get(id)?.incarnation);
  readonly failures: Failures;
  readonly toLeader: LeaderCalls;
  /** The latest leader that was ready, and since when. It may have been lost by now. */
  newest: (Leader & { readonly atMs: number }) | null = null;
  readonly #keepAlive: KeepAlive;
  readonly #localId: NodeId | null;
  /** The calls that must fail when the supervisor thread exits. */
  readonly #pending = new PendingCalls();
  /** The current or most recent incarnation of each node. */
  readonly #remotes = new Map<NodeId, RemoteNode>();
  readonly #exiting = new Set<NodeId | null>();
  readonly #subscribers: Subscribers;
  readonly #warnings: Warnings;
  /** Callbacks of the callers that wait for a leader. They run after each batch of events. */
  readonly #waiting = new Map<symbol, () => void>();

  /**
   * @param localId The node of a replica. Its candidacy makes pending proposals fail with `outcomeUnknown`, so
   * all of them must be proposed with `retry`.
   */
  constructor(
    options: ResolvedClusterOptions,
    keepAlive: KeepAlive,
    localId: NodeId | null = null,
    platform: Platform = callerPlatform,
    warnings: Warnings = new Warnings(),
  ) {
    this.#warnings = warnings;
    this.platform = platform;
    this.#localId = localId;
    this.failures = new Failures({
      localId,
      learners: options.learners,
      // A cluster's folder may have other nodes than its options, and a replica may not have met its peers.
      started: () => (localId === null ? [...this.#remotes.keys()] : options.voters),
      peek: () => this.peek([...this.#remotes.keys()]),
      onWeighed: (outage) => {
        // Without the rule `quorumCheck`, a leader that has lost its quorum would keep its requests for ever.
        if (outage?.isFinal === true) for (const remote of this.#remotes.values()) remote.depose();
        for (const recheck of this.#waiting.values()) recheck();
      },
    });
    this.options = options;
    this.#keepAlive = keepAlive;
    this.#subscribers = new Subscribers(keepAlive, platform, (error) => warnings.reportListenerError(error));
    this.toLeader = new LeaderCalls(this);
  }

  /** The ready leader, or null if none is known. */
  get current(): Leader | null {
    return this.view.current();
  }

  /** The current or most recent incarnation of each node, also after the end. */
  get remotes(): ReadonlyMap<NodeId, RemoteNode> {
    return this.#remotes;
  }

  /** Whether the event `exited` of a node is still to come, because its state machine is finishing a call. */
  get awaitsExit(): boolean {
    return this.#exiting.size > 0 && this.#pending.ended === null;
  }

  /** Rejects the calls to a node that has closed, ahead of its event `exited`. */
  endBeforeExit(node: NodeId, incarnation: number): void {
    this.#exiting.add(node);
    this.view.endIncarnation(node, incarnation);
    this.#endIncarnation({ node, incarnation });
  }

  /**
   * Registers a new incarnation of a node.
   *
   * @param onClosed Called when the incarnation's ports close. `isNewest` is true if no later incarnation has
   * been registered.
   */
  add(
    ports: ConstructorParameters<typeof RemoteNode>[0],
    onClosed: (remote: RemoteNode, isNewest: boolean) => void,
  ): void {
    const { node } = ports;
    this.#remotes.get(node)?.end(nodeDown(node));
    ports.eventPort.postMessage(this.#subscribers.count);
    const remote = new RemoteNode(
      ports,
      this.#keepAlive,
      {
        expectsResults: this.options.stateMachine !== null,
        onEvents: (events) => this.publish(events),
        onResult: (length) => this.toLeader.proposals.recordResult(length),
        onClosed: () => onClosed(remote, this.#remotes.get(node) === remote),
      },
      this.platform,
    );
    if (this.#pending.ended !== null) remote.end(this.#pending.ended);
    this.#remotes.set(node, remote);
  }

  /**
   * Returns the node's current or most recent incarnation. Calls to one that has ended reject with the
   * reason.
   */
  remote(id: NodeId): RemoteNode {
    this.checkRunning();
    const remote = this.#remotes.get(id);
    if (remote === undefined) throw nodeDown(id);
    return remote;
  }

  /** Returns the status of those of the nodes that reply promptly. It resets no counters and never fails. */
  async peek(ids: readonly NodeId[]): Promise<Map<NodeId, NodeStatus>> {
    const statuses = new Map<NodeId, NodeStatus>();
    if (ids.length === 0) return statuses;
    const ask = async (id: NodeId): Promise<void> => void statuses.set(id, await this.remote(id).peek());
    await this.race(() => Promise.allSettled(ids.map(ask)), {
      signal: timeLimit(peekMs, this.platform),
    }).catch(() => {});
    return statuses;
  }

  publish(events: readonly (NodeEvent | SupervisorEvent)[]): void {
    for (const event of events) {
      this.view.observe(event);
      if (event.type === 'becameUnfit' || event.type === 'becameFit') this.unfit.observe(event);
      this.#warnings.observe(event);
      this.#observeFailure(event);
      if (event.type === 'exited') this.#exiting.delete(event.node);
      if (event.type === 'crashed' || event.type === 'exited') this.#endIncarnation(event);
      else if (event.type === 'configurationInForce') this.failures.setMembers(event.configuration);
      // Further proposals must reach the leader, which refuses them if every state machine is stuck.
      else if (event.type === 'machineStuck') {
        this.toLeader.proposals.liftWindow();
        for (const remote of this.#remotes.values()) remote.queue?.liftWindow();
      } else if (event.type === 'roundOpened' && event.phase === 'vote' && event.node === this.#localId)
        this.#proposeToCandidate({ id: event.node, term: event.term });
    }
    this.#subscribers.emit(events);
    const leader = this.view.current();
    if (leader !== null && leader.term > (this.newest?.term ?? 0)) {
      this.newest = { ...leader, atMs: this.platform.nowMs() };
      for (const [id, remote] of this.#remotes) if (id !== leader.id) remote.depose();
    }
    for (const check of this.#waiting.values()) check();
  }

  /** Records a committed membership that no event has reported, as after a start from a data folder. */
  setMembers(members: Configuration): void {
    this.failures.setMembers(members);
    for (const recheck of this.#waiting.values()) recheck();
  }

  /**
   * Runs a replica's wait for its own leadership. Rejects and aborts the wait once its node, or a majority, has
   * failed for good. A failure that may pass does not end the wait, because the service would never lead again.
   */
  async untilHopeless<T>(wait: (signal: AbortSignal) => Promise<T>, { signal }: CallOptions): Promise<T> {
    const over = new AbortController();
    const recheck = (): void => {
      const error = this.failures.whyHopeless();
      if (error !== null) over.abort(error);
    };
    const key = Symbol('waiting');
    const forget = onAbort(signal, () => over.abort(signal?.reason));
    this.#waiting.set(key, recheck);
    try {
      signal?.throwIfAborted();
      if (this.#pending.ended === null) recheck();
      return await wait(over.signal);
    } finally {
      forget();
      this.#waiting.delete(key);
    }
  }

  subscribe(listener: (event: ClusterEvent) => void): () => void {
    this.checkRunning();
    checkListener('listener', listener);
    return this.#subscribers.add(listener, true);
  }

  /** Like `subscribe`, but does not keep the process alive. */
  observe(listener: (event: ClusterEvent) => void): () => void {
    this.checkRunning();
    return this.#subscribers.add(listener, false);
  }

  /** Throws the reason if the cluster has stopped or failed. */
  checkRunning(): void {
    if (this.#pending.ended !== null) throw this.#pending.ended;
  }

  /**
   * Runs an operation, but rejects early if the supervisor thread exits or the signal aborts. Keeps the
   * process alive meanwhile.
   */
  async race<T>(begin: () => Promise<T>, options?: RaceOptions): Promise<T> {
    this.checkRunning();
    options?.signal?.throwIfAborted();
    return await this.#keepAlive.during(this.#pending.race(begin(), options));
  }

  /**
   * Rejects pending and future calls with this error. Unless it is a normal stop, subscribers get a
   * `clusterFailed` event.
   */
  end(error: ElectorateError): void {
    if (this.#pending.ended !== null) return;
    this.#pending.end(error);
    for (const remote of this.#remotes.values()) remote.end(error);
    if (error.code === 'clusterStopped') return;
    const about = { id: 0, cause: null, node: null, incarnation: 0, atMs: this.platform.nowMs() };
    this.publish([{ type: 'clusterFailed', reason: error.message, ...about }]);
    this.#subscribers.release();
  }

  /** Closes the ports of all nodes. No more events arrive. */
  close(): void {
    for (const remote of this.#remotes.values()) remote.close();
    this.#subscribers.release();
  }

  /** Waits for a leader that has committed an entry of its own term. */
  async wait({ signal, afterTerm = 0 }: CallOptions & { readonly afterTerm?: number } = {}): Promise<Leader> {
    return await this.findLeader(() => this.view.current(afterTerm), { signal });
  }

  /**
   * Calls `find` now and after each batch of events, until it returns a value or throws. It does not keep the
   * process alive.
   */
  async until<T>(find: () => T | null, { signal }: CallOptions): Promise<T> {
    const key = Symbol('waiting');
    const found = new Promise<T>((resolve, reject) => {
      const recheck = (): void => {
        try {
          const value = find();
          if (value !== null) resolve(value);
        } catch (error) {
          reject(error);
        }
      };
      this.#waiting.set(key, recheck);
      recheck();
    });
    try {
      return await this.#pending.race(found, { signal });
    } finally {
      this.#waiting.delete(key);
    }
  }

  /**
   * Moves the pending proposals to a candidate. If it wins, it commits them with the first entry of its term,
   * which saves a round of replication. If it loses, it refuses them and they move on.
   */
  #proposeToCandidate(candidate: Leader): void {
    this.view.expect(candidate);
    if (this.view.proposedTo?.id !== candidate.id) return;
    for (const [id, remote] of this.#remotes) if (id !== candidate.id) remote.abandonProposals();
  }

  #observeFailure(event: NodeEvent | SupervisorEvent): void {
    const failure = this.failures.changeBy(event);
    if (failure === undefined || event.node === null) return;
    // The event of a failed write can arrive after the next incarnation has started.
    if (event.type === 'storeFailed' && this.#remotes.get(event.node)?.incarnation !== event.incarnation)
      return;
    this.failures.set(event.node, failure);
  }

  #endIncarnation({ node, incarnation }: Pick<SupervisorEvent, 'node' | 'incarnation'>): void {
    const remote = node === null ? undefined : this.#remotes.get(node);
    if (node !== null && remote?.incarnation === incarnation) remote.end(nodeDown(node));
  }

  /** Waits until `check` returns a leader. Rejects during an outage. */
  async findLeader(check: () => Leader | null, { signal }: CallOptions): Promise<Leader> {
    signal?.throwIfAborted();
    this.failures.checkQuorum();
    const known = check();
    if (known !== null) return known;
    const find = (): Leader | null => {
      const leader = check();
      // Fail instead of waiting, because no quorum can vote until the cause is gone.
      if (leader === null && this.failures.outage !== null) throw this.failures.outage.error;
      return leader;
    };
    return await this.#keepAlive.during(this.until(find, { signal }));
  }

  /** Waits before a call is repeated, so that an unconfirmed leader can hear from a quorum or step down. */
  async backOff(backoff: Backoff, { signal }: CallOptions): Promise<void> {
    const { platform } = this;
    const delayMs = backoff.nextDelayMs(platform.nowMs());
    await this.race(() => new Promise<void>((resolve) => platform.after(delayMs, resolve)), { signal });
  }
}

/** Validates a listener up front. Otherwise every event would produce a warning. */
export function checkListener(option: string, listener: unknown): void {
  if (typeof listener !== 'function') refuseOption(option, listener, 'to be a function');
}
