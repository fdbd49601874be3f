/**
 * The client's view of all nodes, wherever they run: it forwards calls, publishes events and tracks the
 * leader. A call to the leader waits until there is one, and is retried at the next leader as long as it had
 * no effect.
 */
import type { NodeEvent, NodeStatus } from '../actor/node-ports.js';
import { ElectorateError } from '../base/errors.js';
import { maxDurationMs, maxProposalsAtOnce, maxWaitingCalls } from '../base/limits.js';
import { callerPlatform, type Platform } from '../base/platform.js';
import type { ResolvedClusterOptions } from '../options/cluster-options.js';
import { toJson } from '../options/json.js';
import { refuseOption } from '../options/option-table.js';
import type { NodeId, Term } from '../raft/brands.js';
import type { Configuration } from '../raft/configuration.js';
import type { Proposal } from '../raft/log.js';
import { longestTimeout } from '../raft/options.js';
import { Admission } from './admission.js';
import { ResultWindow } from './result-window.js';
import { SessionClient } from './session-client.js';
import type { ClusterEvent, SupervisorEvent } from '../supervision/events.js';
import type { KeepAlive } from './keep-alive.js';
import { failureError, Failures, type Outage } from './failures.js';
import type { NodeFailure } from '../supervision/node-health.js';
import { LeaderView, type Leader } from '../supervision/leader-view.js';
import { PendingCalls, onAbort, timeLimit, type RaceOptions } from '../base/pending-calls.js';
import { nodeDown, outcomeUnknown, RemoteNode, type Applied } from './remote-node.js';
import { Subscribers } from './subscribers.js';
import { Warnings } from './warnings.js';

type CallOptions = Pick<RaceOptions, 'signal'>;

/** How long `peek` waits for the nodes to reply, in ms. */
export const peekMs = 100;

export class Nodes {
  readonly options: ResolvedClusterOptions;
  readonly platform: Platform;
  readonly #keepAlive: KeepAlive;
  readonly #localId: NodeId | null;
  /** The calls that must fail when the supervisor thread exits. */
  readonly #pending = new PendingCalls();
  /** The current or most recent incarnation of each node. */
  readonly #remotes = new Map<NodeId, RemoteNode>();
  readonly #subscribers: Subscribers;
  readonly #client = new SessionClient((proposal, options, isRetry) =>
    this.#propose(proposal, options, isRetry),
  );
  readonly #proposals: Admission;
  readonly #reads: Admission;
  readonly #view = new LeaderView();
  readonly #warnings: Warnings;
  #newestTerm = 0;
  readonly #failures: Failures;
  /** Why calls do not wait for a leader, or null if they do. */
  #outage: Outage | null = null;
  /** The latest membership that a node has reported. */
  #members: Configuration | null = null;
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
    this.#failures = new Failures(localId);
    this.options = options;
    this.#keepAlive = keepAlive;
    this.#subscribers = new Subscribers(keepAlive, platform);
    this.#proposals = this.#admissionOf('proposals', options.mailbox.data);
    this.#reads = this.#admissionOf('reads', options.mailbox.data);
  }

  /** The ready leader, or null if none is known. */
  get current(): Leader | null {
    return this.#view.current();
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
        onEvents: (events) => this.publish(events),
        onResult: (length) => this.#proposals.recordResult(length),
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

  /** Returns the term that this incarnation leads according to its events, even if it is hung or replaced. */
  termLedBy(id: NodeId, incarnation: number): Term | null {
    return this.#view.termLedBy(id, incarnation);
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
      this.#view.observe(event);
      this.#warnings.observe(event);
      this.#observeFailure(event);
      if (event.type === 'crashed' || event.type === 'exited') this.#endIncarnation(event);
      else if (event.type === 'configurationInForce') this.setMembers(event.configuration);
      // Further proposals must reach the leader, which refuses them if every state machine is stuck.
      else if (event.type === 'machineStuck') this.#proposals.liftWindow();
      else if (event.type === 'roundOpened' && event.phase === 'vote' && event.node === this.#localId)
        this.#proposeToCandidate({ id: event.node, term: event.term });
    }
    this.#subscribers.emit(events);
    const leader = this.#view.current();
    if (leader !== null && leader.term > this.#newestTerm) {
      this.#newestTerm = leader.term;
      for (const [id, remote] of this.#remotes) if (id !== leader.id) remote.depose();
    }
    for (const check of this.#waiting.values()) check();
  }

  /** Records a new membership. It can end an outage, because a change that was under way may remove failed voters. */
  setMembers(members: Configuration): void {
    this.#members = members;
    if (this.#outage !== null) this.#weighFailures();
  }

  /** Records the failure of a node, or with null its end. A replica learns those of its peers without an event. */
  setFailure(id: NodeId, failure: NodeFailure | null): void {
    const wasLooping = this.#failures.of(id)?.state === 'looping';
    this.#failures.set(id, failure);
    // A node in a crash loop may be running again before the others have told the membership.
    if (failure === null || wasLooping) this.#weighFailures();
    if (failure !== null) void this.#weighNewFailure();
  }

  /**
   * Runs a replica's wait for its own leadership. Rejects and aborts the wait once its node, or a majority, has
   * failed for good. A failure that may pass does not end the wait, because the service would never lead again.
   */
  async untilHopeless<T>(wait: (signal: AbortSignal) => Promise<T>, { signal }: CallOptions): Promise<T> {
    const over = new AbortController();
    const recheck = (): void => {
      const id = this.#localId;
      const own = id === null ? undefined : this.#failures.of(id);
      // An old copy and its peers keep running: their status shows the remedy, which is to bring the newest copy back.
      if (own?.code === 'storeLost' || this.#outage?.error.code === 'storeLost') return;
      if (this.#outage?.isFinal === true) over.abort(this.#outage.error);
      else if (id !== null && own?.state === 'failed')
        over.abort(failureError('This replica has failed, and cannot lead', [[id, own]]));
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

  /** Records the end of an incarnation that was detected by its port closing, not by an event. */
  endIncarnation(node: NodeId, incarnation: number): void {
    this.#view.endIncarnation(node, incarnation);
  }

  /** Forgets a leader that has replied that it is no longer the leader. */
  retire(leader: Leader): void {
    this.#view.retire(leader);
  }

  /** Waits for a leader that has committed an entry of its own term. */
  async wait({ signal, afterTerm = 0 }: CallOptions & { readonly afterTerm?: number } = {}): Promise<Leader> {
    return await this.#find(() => this.#view.current(afterTerm), { signal });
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
   * Sends a read to the leader of the highest known term, and retries at the next leader as long as the
   * request had no effect.
   */
  async ask<T>(ask: (leader: RemoteNode) => Promise<T>, options: CallOptions): Promise<T> {
    for (;;) {
      options.signal?.throwIfAborted();
      this.checkQuorum();
      const leader = this.#view.elected ?? (await this.#find(() => this.#view.elected, options));
      try {
        return await ask(this.remote(leader.id));
      } catch (error) {
        if (!(error instanceof ElectorateError)) throw error;
        // An outage abandons the requests of a leader that is still in office, and that must not be forgotten.
        if (error.code === 'nodeDown') this.checkQuorum();
        if (error.code === 'leaderUnconfirmed') await this.nextHeartbeat(options);
        else if (mayRetryElsewhere(error, leader)) this.retire(leader);
        else throw error;
      }
    }
  }

  /**
   * Proposes a command to the leader. An invalid value throws synchronously, and refused calls may share a promise.
   *
   * @param retry If false, the command is not resent after an unknown outcome, and the call rejects with
   * `outcomeUnknown`.
   */
  propose(value: unknown, options: CallOptions, retry = true): Promise<Applied<unknown>> {
    if (this.#proposals.isFull) return this.#proposals.refuse(options.signal);
    const json = toJson(value, this.options.maxValueBytes);
    return this.#proposals.run(json.length, options.signal, () =>
      retry ? this.#client.propose(json, options) : this.#propose({ type: 'command', json }, options, false),
    );
  }

  /** Runs a linearizable query on the leader's state machine. */
  query(query: unknown, options: CallOptions): Promise<unknown> {
    if (this.#reads.isFull) return this.#reads.refuse(options.signal);
    const json = toJson(query, this.options.maxValueBytes);
    return this.#reads.run(
      0,
      options.signal,
      async () => (await this.ask((leader) => leader.query(json, null, options), options)).answer,
    );
  }

  #admissionOf(kind: keyof typeof maxWaitingCalls, laneSize: number): Admission {
    // Proposals and reads each get half of the leader's data lane. Even a smaller lane takes one whole batch.
    const maxRunning = Math.max(maxProposalsAtOnce, Math.floor(laneSize / 2));
    const hasResults = kind === 'proposals' && this.options.stateMachine !== null;
    const window = hasResults ? new ResultWindow(() => this.platform.nowMs()) : undefined;
    const overloaded = (): ElectorateError => {
      const why = `The request was rejected because too many ${kind} are pending (see the \`mailbox.data\` option). Retry when earlier requests have completed`;
      const leader = this.#view.elected;
      return new ElectorateError('mailboxFull', why, { details: leader === null ? {} : { node: leader.id } });
    };
    return new Admission(
      { maxRunning, maxPending: laneSize + maxWaitingCalls[kind], window },
      overloaded,
      this.platform,
    );
  }

  /**
   * Moves the pending proposals to a candidate. If it wins, it commits them with the first entry of its term,
   * which saves a round of replication. If it loses, it refuses them and they move on.
   */
  #proposeToCandidate(candidate: Leader): void {
    this.#view.expect(candidate);
    if (this.#view.proposedTo?.id !== candidate.id) return;
    for (const [id, remote] of this.#remotes) if (id !== candidate.id) remote.abandonProposals();
  }

  #observeFailure(event: NodeEvent | SupervisorEvent): void {
    const failure = this.#failures.changeBy(event);
    if (failure === undefined || event.node === null) return;
    // The event of a failed write can arrive after the next incarnation has started.
    if (event.type === 'storeFailed' && this.#remotes.get(event.node)?.incarnation !== event.incarnation)
      return;
    this.setFailure(event.node, failure);
  }

  #endIncarnation({ node, incarnation }: SupervisorEvent): void {
    const remote = node === null ? undefined : this.#remotes.get(node);
    if (node !== null && remote?.incarnation === incarnation) remote.end(nodeDown(node));
  }

  /**
   * Proposes to the leader of the highest known term, and moves on to the next leader as long as nothing was
   * replicated.
   *
   * @param isRetry Whether an earlier attempt may have been replicated. If so, a full mailbox is waited out,
   * and the wait for a leader has a timeout.
   */
  async #propose(proposal: Proposal, options: CallOptions, isRetry: boolean): Promise<Applied<unknown>> {
    let leaderlessSinceMs: number | null = null;
    for (;;) {
      options.signal?.throwIfAborted();
      this.checkQuorum();
      let leader = this.#view.proposedTo;
      if (leader === null) {
        leaderlessSinceMs ??= this.platform.nowMs();
        leader = await (isRetry
          ? this.#findInTime(options, leaderlessSinceMs)
          : this.#findProposalTarget(options));
      }
      // A candidate is not a leader, or one that keeps losing would extend the wait forever.
      if (leader === this.#view.elected) leaderlessSinceMs = null;
      try {
        return await this.remote(leader.id).propose(proposal, options);
      } catch (error) {
        // The node may have accepted the proposal before the signal aborted.
        if (error === options.signal?.reason)
          throw outcomeUnknown(leader.id, 'the call was cancelled', error);
        if (!(error instanceof ElectorateError)) throw error;
        const isBusy = error.code === 'leaderUnconfirmed' || (isRetry && error.code === 'mailboxFull');
        if (isBusy) await this.nextHeartbeat(options);
        else if (mayRetryElsewhere(error, leader)) this.retire(leader);
        else throw error;
      }
    }
  }

  /** Waits for a node to propose to. Rejects if there is none within 100 election timeouts of `sinceMs`. */
  async #findInTime({ signal }: CallOptions, sinceMs: number): Promise<Leader> {
    const withinMs = Math.min(maxDurationMs, 100 * longestTimeout(this.options));
    const late = new AbortController();
    const end = (): void => late.abort(signal?.reason);
    const cancel = this.platform.after(sinceMs + withinMs - this.platform.nowMs(), () =>
      late.abort(new Error(`No node became leader within ${withinMs} ms`)),
    );
    const removeListener = onAbort(signal, end);
    try {
      signal?.throwIfAborted();
      return await this.#findProposalTarget({ signal: late.signal });
    } finally {
      cancel();
      removeListener();
    }
  }

  /**
   * Waits for a node that accepts proposals. A leader does so before it is ready, and commits them along with
   * the first entry of its term.
   */
  async #findProposalTarget(options: CallOptions): Promise<Leader> {
    return await this.#find(() => this.#view.proposedTo, options);
  }

  async #find(check: () => Leader | null, { signal }: CallOptions): Promise<Leader> {
    signal?.throwIfAborted();
    this.checkQuorum();
    const known = check();
    if (known !== null) return known;
    const find = (): Leader | null => {
      const leader = check();
      // Fail instead of waiting, because no quorum can vote until the cause is gone.
      if (leader === null && this.#outage !== null) throw this.#outage.error;
      return leader;
    };
    return await this.#keepAlive.during(this.until(find, { signal }));
  }

  /** Asks the nodes for the membership first, because a failure counts only against the current voters. */
  async #weighNewFailure(): Promise<void> {
    const statuses = [...(await this.peek([...this.#remotes.keys()])).values()];
    // A node that is still joining may not know any members yet.
    const informed = statuses.filter(({ configuration }) => configuration.voters.length > 0);
    const [newest] = informed.toSorted((a, b) => b.commitIndex - a.commitIndex);
    this.#members = newest?.configuration ?? this.#members;
    this.#weighFailures();
  }

  #weighFailures(): void {
    const { voters, learners } = this.options;
    // A cluster's folder may have other nodes than its options, and a replica may not have met its peers.
    const started = this.#localId === null ? [...this.#remotes.keys()] : voters;
    this.#outage = this.#failures.outageOf(
      this.#members ?? { voters: started.filter((id) => !learners.includes(id)), oldVoters: null, learners },
    );
    // Without the rule `quorumCheck`, a leader that has lost its quorum would keep its requests for ever.
    if (this.#outage?.isFinal === true) for (const remote of this.#remotes.values()) remote.depose();
    for (const recheck of this.#waiting.values()) recheck();
  }

  /** Throws if a majority has failed for good, so that even a known leader can commit nothing. */
  checkQuorum(): void {
    if (this.#outage?.isFinal === true) throw this.#outage.error;
  }

  /**
   * Waits one heartbeat interval. By then an unconfirmed leader has usually heard from a quorum or stepped
   * down.
   */
  async nextHeartbeat({ signal }: CallOptions): Promise<void> {
    const { platform, options } = this;
    await this.race(() => new Promise<void>((resolve) => platform.after(options.heartbeatMs, resolve)), {
      signal,
    });
  }
}

/**
 * Whether the error shows that the supposed leader replicated nothing and no longer leads, so that another
 * node can be tried.
 */
export function mayRetryElsewhere({ code, details }: ElectorateError, asked: Leader): boolean {
  return details['node'] === asked.id && ['notLeader', 'nodeDown', 'storeFailed'].includes(code);
}

/** Validates a listener up front. Otherwise every event would produce a warning. */
export function checkListener(option: string, listener: unknown): void {
  if (typeof listener !== 'function') refuseOption(option, listener, 'to be a function');
}
