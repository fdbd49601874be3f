/**
 * The public `Replica` class: one of several processes of a service, which elect one leader among themselves.
 */
import { callerEventLoop } from '../base/time/clock.js';
import { onAbort, timeLimit } from '../base/pending-calls.js';
import type { NodeStatus } from '../actor/node-ports.js';
import { warn } from '../base/warn.js';
import { checkMethods } from '../options/arguments.js';
import { limits, type CallOptions } from '../client/call-options.js';
import { openDataDir } from '../data-dir/data-dir.js';
import type { ClusterEvent } from '../supervision/events.js';
import type { Leader } from '../supervision/leader-view.js';
import { limitedCall, type LimitedWork } from '../client/limited-call.js';
import { describeStatus } from '../client/conditions.js';
import { transferFrom } from '../client/follow-leader.js';
import { checkListener, Nodes, peekMs } from '../client/nodes.js';
import type { SupervisedNode } from '../supervision/supervised.js';
import { nodeDown, notLeader, transferFailed, type Applied } from '../client/remote-node.js';
import { checkRuntime } from '../client/check-runtime.js';
import { SupervisorThread, type SupervisorCall } from '../client/supervisor-thread.js';
import { ElectorateError, recognizeCopies } from '../base/errors.js';
import { packageFiles } from '../base/package-files.js';
import type { AnswerOf, CommandOf, QueryOf, ResultOf } from '../machine/state-machine.js';
import type { Applicant } from '../network/admission.js';
import { ExitSocketHolder } from '../network/exit-socket/holder.js';
import type { LinkStatus } from '../network/peer.js';
import { asNodeId, type NodeId, type Term } from '../raft/brands.js';
import { unreachable } from '../raft/invariant.js';
import { longestTimeout } from '../raft/options.js';
import { ServiceLease, type Mandate } from '../lease/service-lease.js';
import { changeMembers } from './change-members.js';
import { atExit } from './exit.js';
import { machineClocks } from '../lease/suspension.js';
import { LeaderWork, type Work } from './leader-work.js';
import { warnOfLoopback } from './loopback.js';
import {
  checkMembers,
  resolveReplicaOptions,
  type ReplicaOptions,
  type ResolvedReplicaOptions,
} from './options.js';
import type { FromReplica, ReplicaInit } from './supervisor-messages.js';
import { stopOnSignal } from './signals.js';
import {
  checkCertificate,
  CertificateRenewal,
  withFirstCertificate,
  type CertificateStatus,
} from './renewal.js';
import type { ReplicaSupervisor } from './supervisor.js';
import { SharedLease } from '../lease/shared-lease.js';

/** The maximum time that an exiting process waits for its supervisor thread to notify the peers, in ms. */
const longestExitMs = 1_000;

/** The state of a replica, as returned by {@link Replica.status}. */
export interface ReplicaStatus {
  /** The id of this replica. */
  readonly id: NodeId;
  /** The leader as far as this replica knows, or null if it knows of none. */
  readonly leader: Leader | null;
  /** Whether this replica holds the leader lease, so that its service may act as leader. */
  readonly isLeading: boolean;
  /**
   * Why this replica is not participating in the group or not applying commands, with the remedy. The text
   * completes the sentence "It waits for …". Null if nothing is wrong.
   */
  readonly waitsFor: string | null;
  /** The status of the replica's Raft node, or null if the node is not running. */
  readonly node: NodeStatus | null;
  /** The supervisor's view of the node's thread, including its lifecycle state and any failure. */
  readonly supervised: SupervisedNode;
  /** The state of the connection to each peer. */
  readonly links: readonly LinkStatus[];
  /**
   * The peers whose death this replica would notice at once, by id, with the kind of their exit socket. For
   * the other peers it waits for the election timeout.
   */
  readonly exitSockets: Readonly<Record<string, 'local' | 'tcp'>>;
  /** The number of connections and frames that this replica has refused. */
  readonly refused: number;
  /** The version of electorate that this replica runs. */
  readonly version: string;
  /** When the TLS certificate expires, or null without the `tls` option. */
  readonly certificate: CertificateStatus | null;
}

/**
 * One replica of a service that runs in several processes and elects a leader among them. The Raft node runs
 * in its own thread, so the service can block its event loop for seconds without losing leadership.
 *
 * @typeParam M The class of the `stateMachine` option, which types `propose` and `read`.
 * @example
 * ```js
 * await using replica = await Replica.start({
 *   id: 'a',
 *   group: 'scheduler',
 *   members: { a: '127.0.0.1:7401', b: '127.0.0.1:7402', c: '127.0.0.1:7403' },
 *   dataDir: './data/a',
 * });
 * await replica.lead(async ({ term, signal }) => {
 *   await runScheduler({ signal, fencingToken: term }); // Must end when the signal aborts.
 * });
 * ```
 */
export class Replica<M = undefined> implements AsyncDisposable {
  /** The validated options of this replica, with defaults filled in. */
  readonly options: ResolvedReplicaOptions;

  readonly #thread: SupervisorThread<ReplicaSupervisor, FromReplica, ReplicaInit>;
  /** The random id of the replica's store. */
  readonly #store: string;
  readonly #lease: ServiceLease;
  readonly #work: LeaderWork;
  readonly #nodes: Nodes;
  readonly #exitSockets = new ExitSocketHolder();
  readonly #forgetExit: () => void;
  readonly #cancelWait: Int32Array = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  #forgetSignals: (() => void) | null = null;
  #renewal: CertificateRenewal | null = null;
  #stopped: Promise<void> | null = null;

  static {
    // esbuild renames a class that refers to itself.
    Object.defineProperty(this, 'name', { value: 'Replica' });
    recognizeCopies(this, 'Replica');
    checkMethods('Replica', this, { start: { parameters: ['options', limits] } });
    checkMethods('replica', this.prototype, {
      lead: {
        parameters: ['work'],
        rethrows: true,
        hints: { signal: 'call `replica.stop()`, or use `replica.leadership({ signal })`' },
      },
      leadership: { parameters: [limits] },
      transferLeadership: { parameters: ['to', limits] },
      waitForLeader: { parameters: [['afterTerm', ...limits]] },
      propose: { parameters: ['value', limits] },
      read: { parameters: ['query', limits] },
      changeMembers: { parameters: ['members', limits] },
      status: { parameters: [limits] },
      subscribe: { parameters: ['listener'] },
      stop: { parameters: [] },
    });
  }

  private constructor(options: ResolvedReplicaOptions, store: string) {
    this.options = options;
    this.#store = store;
    const lease = SharedLease.allocate();
    this.#lease = new ServiceLease({
      loop: callerEventLoop,
      clocks: machineClocks,
      lease: new SharedLease(lease),
      hostPatienceMs: options.hostPatienceMs,
      confirm: (term) => this.#notify((supervisor) => supervisor.confirmEnd(term)),
    });
    this.#work = new LeaderWork(this.#lease, (will) =>
      this.#notify((supervisor) => supervisor.setWill(will)),
    );
    this.#thread = new SupervisorThread<ReplicaSupervisor, FromReplica, ReplicaInit>(
      { options, store, lease, cancelWait: this.#cancelWait },
      packageFiles.replica().href,
      {
        onMessage: (message) => this.#receive(message),
        onExited: (error) => {
          this.#forgetExit();
          this.#end(error);
          // The signal has aborted and no leader lease can follow, so the peers may elect a leader at once.
          this.#exitSockets.close();
        },
      },
    );
    this.#nodes = new Nodes(options.node, this.#thread.keepAlive, options.id);
    this.#forgetExit = atExit((isLast) => this.#endByExit(isLast));
  }

  /**
   * Starts a replica. Resolves once it is listening, without waiting for its peers or for a leader.
   * `status().waitsFor` says what it still needs.
   *
   * If a port or the `dataDir` is still in use, the call waits up to `predecessorTimeoutMs` for it. Aborting
   * `signal` ends that wait, and the call rejects with the signal's reason. If the service handles SIGTERM or
   * SIGINT itself and one arrives during the start, the call resolves with a stopped replica.
   *
   * @throws {ElectorateError} `invalidOption` before anything is written. `dataDirUnusable`, `storeForeign`,
   * `storeLocked`, `storeLost` or `startFailed` if the start fails; nothing is left running.
   */
  static async start<M = undefined>(given: ReplicaOptions, start: CallOptions = {}): Promise<Replica<M>> {
    return await limitedCall(
      start,
      ({ signal }) => Replica.#start<M>(given, signal),
      () => 'The replica had not finished starting.',
    );
  }

  static async #start<M>(given: ReplicaOptions, signal: AbortSignal | undefined): Promise<Replica<M>> {
    signal?.throwIfAborted();
    // There is nothing to stop yet, but Linux drops a signal for PID 1 that has no listener, so remember it.
    const signalled = new AbortController();
    using _ =
      given?.stopOnSigterm === false ? null : { [Symbol.dispose]: stopOnSignal(() => signalled.abort()) };
    const options = resolveReplicaOptions(await withFirstCertificate(given));
    await checkRuntime();
    const certificate = options.credentials && (await checkCertificate(options.credentials));
    const { path, identity } = await openDataDir(options.dataDir, { voters: [options.id], learners: [] });
    const replica = new Replica<M>({ ...options, dataDir: path }, identity.group);
    const endWait = (): void => replica.#endWait();
    signalled.signal.addEventListener('abort', endWait);
    const forgetSignal = onAbort(signal, endWait);
    if (signalled.signal.aborted || signal?.aborted) endWait();
    try {
      await replica.#thread.call((supervisor) => supervisor.start(certificate?.endMs ?? null));
      signal?.throwIfAborted();
      replica.#renewal =
        certificate &&
        new CertificateRenewal(certificate, given.tls, options, {
          onRenewed: (renewed) => replica.#notify((supervisor) => supervisor.renew(renewed)),
          onEvent: (observation) => replica.#notify((supervisor) => supervisor.announce(observation)),
        });
      if (options.stopOnSigterm) replica.#forgetSignals = stopOnSignal(() => replica.stop());
      // A signal arrived during the start. The process is still alive only because the service handles that
      // signal itself.
      if (signalled.signal.aborted) await replica.stop();
      return replica;
    } catch (error) {
      await replica.stop();
      throw error;
    } finally {
      forgetSignal();
    }
  }

  /** The id of this replica. */
  get id(): NodeId {
    return this.options.id;
  }

  /**
   * Calls `work` once for each term in which this replica is the leader. The callback receives the term and a
   * signal that aborts when leadership ends. Use the term as a fencing token for anything that must not
   * happen twice, because a stalled process learns late that it has lost leadership.
   *
   * If `work` returns, the replica remains leader and does not call it again in that term. `stop()` and
   * `transferLeadership()` wait up to `windUpMs` for `work` to end.
   *
   * Resolves when the replica is stopped. Rejects with the error that `work` throws, unless the aborted
   * signal caused that error. After a rejection, the replica leaves leadership to its peers until `lead` is
   * called again, even if another callback still runs.
   *
   * @throws {ElectorateError} `stateMachineFailed`, `nodeDown` or the code of another cause, if this replica's node
   * or a majority of the voters has failed and will not be restarted.
   */
  async lead(work: Work): Promise<void> {
    checkListener('work', work);
    for await (const mandate of this.leadership()) await this.#work.work(mandate, work);
    // The loop ended without `stop()`, so the supervisor has failed. Throw its error.
    if (this.#stopped === null) this.#nodes.checkRunning();
  }

  /**
   * Yields one {@link Mandate} for each term in which this replica is the leader, and ends when the replica
   * is stopped. Unlike with {@link Replica.lead}, a graceful shutdown does not wait for the body of the loop.
   * `timeoutMs` limits the wait for each term. Once its last loop has ended, by `break`, an error, a timeout or
   * `signal`, the replica leaves leadership to its peers.
   *
   * @example
   * ```js
   * for await (const { term, signal } of replica.leadership()) startJobs(term, signal);
   * ```
   */
  leadership(options: CallOptions = {}): AsyncGenerator<Mandate, void, undefined> {
    // Only a `for await` loop keeps the process alive during a term. A script that waits for one term with
    // `next()` can exit.
    let isLoop = false;
    const terms = this.#terms(options, () => isLoop);
    terms[Symbol.asyncIterator] = () => {
      isLoop = true;
      return terms;
    };
    return terms;
  }

  async *#terms(options: CallOptions, isLoop: () => boolean): AsyncGenerator<Mandate, void, undefined> {
    using loop = this.#work.openLoop();
    for (let term = 0; ;) {
      const next = this.#diagnosed(
        (limit) => this.#nodes.untilHopeless((over) => this.#work.after(term, over), limit),
        options,
        `${this.id} had not become the leader.`,
      );
      const mandate = await this.#thread.keepAlive.during(next);
      if (mandate === null) return;
      ({ term } = mandate);
      // A loop body that only waits for the signal would not keep the process alive.
      const release = isLoop() ? this.#thread.keepAlive.acquire() : () => {};
      const forget = onAbort(mandate.signal, () => {
        release();
        this.#work.notify();
      });
      loop.mandate = mandate;
      try {
        yield mandate;
      } finally {
        forget();
        release();
        loop.mandate = null;
        this.#work.notify();
      }
    }
  }

  /**
   * Transfers leadership to the member `to`, or to the best successor, and resolves with the new leader. The
   * local service stops first: its signal aborts, and the `lead` callback has `windUpMs` to end.
   *
   * @throws {ElectorateError} `notLeader` if this replica is not the leader. `transferFailed` if no suitable
   * voter is connected, or if a different replica is elected.
   */
  async transferLeadership(to?: string, options: CallOptions = {}): Promise<Leader> {
    return await this.#diagnosed(
      (limit) => this.#transfer(to, limit),
      options,
      'The leadership transfer had not finished.',
    );
  }

  async #transfer(to: string | undefined, options: CallOptions): Promise<Leader> {
    const { node, links } = await this.#nodes.race(() => this.#status(), options);
    if (node?.role !== 'leader') throw notLeader(this.id, node?.leaderId ?? null);
    const successors = node.peers.filter(
      ({ id, mayTakeOver }) => mayTakeOver && links.some((link) => link.id === id && link.connected),
    );
    const wanted = to === undefined ? null : asNodeId(to);
    if (!successors.some(({ id }) => wanted === null || id === wanted))
      throw transferFailed(
        this.id,
        `no other voter${to === undefined ? '' : ` named '${to}'`} is connected and able to take over`,
      );
    options.signal?.throwIfAborted();
    await this.#work.exemptCaller(() => this.#nodes.race(() => this.#endTerm(wanted), options));
    const next = await this.waitForLeader(options);
    if (next.id === (wanted ?? next.id) && next.id !== this.id) return next;
    throw transferFailed(next.id, 'it won the election instead of the intended successor');
  }

  /**
   * Resolves with the leader of the latest known term, which may be this replica. Waits until there is one,
   * or until `timeoutMs` or `signal` ends the call.
   *
   * @throws {ElectorateError} `clusterStopped` if the replica was stopped.
   */
  async waitForLeader(
    options: CallOptions & {
      /**
       * Waits for a leader whose term is higher than this one.
       *
       * @default 0
       */
      readonly afterTerm?: number;
    } = {},
  ): Promise<Leader> {
    this.#nodes.checkRunning();
    return await this.#diagnosed(
      (limit) => this.#nodes.wait({ ...options, ...limit }),
      options,
      'No leader was found in time.',
    );
  }

  /**
   * Replicates a JSON value through the current leader, and resolves when it is committed and applied. The
   * value is applied once, even if the leader changes meanwhile. It can be called on any replica.
   *
   * @throws {ElectorateError} `valueTooLarge` if the value exceeds `maxValueBytes`. `commandFailed` if the
   * state machine's `apply` throws. `outcomeUnknown` if the value may or may not be committed.
   */
  async propose<T>(value: CommandOf<M, T>, options: CallOptions = {}): Promise<Applied<ResultOf<M>>> {
    return limitedCall(
      options,
      (limit) => this.#nodes.toLeader.propose(value, limit) as Promise<Applied<ResultOf<M>>>,
      () => this.#describe('The proposal had no result yet.'),
    );
  }

  /**
   * Runs a linearizable query on the state machine: the result reflects every value that was committed before
   * the call. It can be called on any replica.
   *
   * @throws {ElectorateError} `queryFailed` if the state machine's `query` throws.
   * @throws {ElectorateError} `mailboxFull` if too many reads are pending. Retry later.
   */
  async read(query: QueryOf<M>, options: CallOptions = {}): Promise<AnswerOf<M>> {
    return limitedCall(
      options,
      (limit) => this.#nodes.toLeader.query(query, limit) as Promise<AnswerOf<M>>,
      () => this.#describe('The read had no result yet.'),
    );
  }

  /**
   * Changes the membership to exactly `members`, which maps each id to its `host:port`. This adds, removes
   * and moves members. Start a new replica first: the call tries to reach it until `timeoutMs` or
   * `signal` ends it, or for 10 s without either. An aborted call may still complete, and can be repeated.
   *
   * @throws {ElectorateError} `nodeDown`, `changeInProgress`, `catchUpFailed`, `newQuorumMissing` or
   * `configurationChanged` if the change did not happen. `storeForeign` or `storeLost` if the data folder of
   * a new replica must be emptied first. `invalidOption` if `members` is invalid, or would assign this
   * replica's own id to another data folder.
   */
  async changeMembers(members: Readonly<Record<string, string>>, options: CallOptions = {}): Promise<void> {
    warnOfLoopback(checkMembers(members, this.options.credentials !== null));
    const change: LimitedWork<void> = (limit) => {
      const identify = (id: NodeId, address: string): Promise<Applicant> =>
        this.#nodes.race(() => this.#thread.call((supervisor) => supervisor.identify(id, address)), limit);
      const caller = { id: this.id, store: this.#store, members: this.options.members, identify };
      return changeMembers(members, this.#nodes, caller, limit);
    };
    await this.#diagnosed(change, options, 'The membership change had not finished.');
  }

  /**
   * Returns the current state of this replica: the leader, its Raft node, its connections and any problem. It
   * does not contact the peers.
   */
  async status(options: CallOptions = {}): Promise<ReplicaStatus> {
    return await limitedCall(
      options,
      (limit) => this.#nodes.race(() => this.#status(), limit),
      () => this.#describe('The status had not arrived.'),
    );
  }

  async #status(): Promise<ReplicaStatus> {
    const { node: supervised, ...process } = await this.#call((supervisor) => supervisor.status());
    const node = await this.#nodeStatus();
    const { current: leader } = this.#nodes;
    const isLeading = this.#lease.current?.isCurrent() ?? false;
    return { id: this.id, leader, isLeading, node, supervised, ...process };
  }

  /**
   * Calls `listener` with every event of this replica, and with the events of its peers that announce a
   * change of leader. Returns a function that unsubscribes.
   */
  subscribe(listener: (event: ClusterEvent) => void): () => void {
    return this.#nodes.subscribe(listener);
  }

  /**
   * Stops the replica gracefully. It aborts the leadership signal, waits up to `windUpMs` for the `lead`
   * callback, transfers leadership, and closes the connections and the store. It is safe to call twice, and
   * from within the callback.
   */
  stop(): Promise<void> {
    return this.#work.exemptCaller(() => {
      this.#stopped ??= this.#thread.keepAlive.during(this.#stop());
      return this.#stopped;
    });
  }

  /** Calls {@link Replica.stop}, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  async #stop(): Promise<void> {
    try {
      await this.#endTerm(null, longestTimeout(this.options.node));
    } catch {
      // Stop even if the transfer fails. The peers will detect that this replica is gone.
    }
    this.#end(new ElectorateError('clusterStopped', 'The replica was stopped'));
    // The supervisor now notifies the peers itself and soon stops taking calls, so the exit hook is no longer
    // needed.
    this.#forgetExit();
    await this.#thread.stop();
    this.#nodes.close();
    this.#forgetSignals?.();
  }

  /**
   * Ends leadership gracefully, always in this order: abort the signal, wait for the work, and transfer
   * leadership if this replica still has it.
   *
   * @param limitMs How long to wait for the next leader. There is no limit by default.
   */
  async #endTerm(to: NodeId | null, limitMs?: number): Promise<void> {
    const ended = this.#work.end(this.options.windUpMs, async () => {
      // Resign again, because this replica may have been re-elected while the work was ending.
      const term = this.#resign();
      if (term === null) return;
      const signal = limitMs === undefined ? undefined : timeLimit(limitMs);
      // The group may need this replica's vote and log until the next leader is elected.
      await transferFrom(this.#nodes, { id: this.id, term }, to, { signal });
    });
    // Resign only after `end` has told the node about the graceful shutdown. Otherwise the node would step
    // down at once.
    this.#resign();
    await ended;
  }

  /**
   * Ends the leader lease while the node remains Raft leader. Returns the term, or null if this replica
   * is not the leader.
   */
  #resign(): Term | null {
    const { current } = this.#nodes;
    const term = this.#lease.current?.term ?? (current?.id === this.id ? current.term : null);
    if (term !== null) this.#lease.end(term, 'handedOver');
    return term;
  }

  /** Adds the known leader to the reason of an abort and, after a timeout, the state of the node and its links. */
  #diagnosed<T>(run: LimitedWork<T>, options: CallOptions, what: string): Promise<T> {
    return limitedCall(options, run, async (isTimeout) => {
      if (!isTimeout) return this.#describe(what);
      const [statuses, supervised] = await Promise.all([
        this.#nodes.peek([this.id]),
        this.#nodes
          .race(() => this.#thread.call((supervisor) => supervisor.status()), { signal: timeLimit(peekMs) })
          .catch(() => null),
      ]);
      const { node, links = [], waitsFor = null } = supervised ?? {};
      const lifecycle = node?.lifecycle ?? 'up';
      return [
        `${this.#describe(what)}${waitsFor === null ? '' : ` It waits for ${waitsFor}`}`,
        `  ${this.id}: ${lifecycle === 'up' ? describeStatus(statuses.get(this.id)) : lifecycle}`,
        ...links.map(({ id, connected }) => `  ${id}: ${connected ? 'connected' : 'not connected'}`),
      ].join('\n');
    });
  }

  #describe(what: string): string {
    const leader = this.#nodes.current;
    const known = leader === null ? 'no leader' : `${leader.id} as the leader of term ${leader.term}`;
    return `${what} ${this.id} knows ${known}.`;
  }

  async #nodeStatus(): Promise<NodeStatus | null> {
    try {
      return await this.#nodes.remote(this.id).status();
    } catch {
      // The node is not running.
      return null;
    }
  }

  /**
   * Runs in the process's `exit` event. It aborts the signal before notifying the peers. This thread handles
   * no more messages and cannot get another leader lease, so the peers may elect a leader once the process is gone.
   *
   * @param isLast Whether no exit handler of the service follows. Otherwise the node keeps leading meanwhile.
   */
  #endByExit(isLast: boolean): void {
    this.#endWait();
    // Keep the node from campaigning again just before the process exits.
    this.#notify((supervisor) => supervisor.setWill('shuttingDown'));
    this.#lease.close();
    if (!isLast) return;
    const goodbyeSent = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
    this.#notify((supervisor) => supervisor.leave(goodbyeSent, this.#exitSockets.watchers));
    // Waiting longer than an election timeout is pointless, because the peers time out by then.
    Atomics.wait(goodbyeSent, 0, 0, Math.min(this.options.node.electionTimeoutMs, longestExitMs));
  }

  /** Ends the supervisor's wait for a predecessor, if it is still waiting. */
  #endWait(): void {
    Atomics.store(this.#cancelWait, 0, 1);
  }

  #notify(invoke: SupervisorCall<void, ReplicaSupervisor>): void {
    // The call fails only if the supervisor thread has exited, and then the notification no longer matters.
    this.#thread.call(invoke).catch(() => {});
  }

  async #call<T>(invoke: SupervisorCall<T, ReplicaSupervisor>): Promise<T> {
    return await this.#nodes.race(() => this.#thread.call(invoke));
  }

  #receive(message: FromReplica): void {
    switch (message.type) {
      case 'event':
        return this.#nodes.publish([message.event]);
      case 'incarnation':
        return this.#addIncarnation(message);
      case 'peerFailure':
        return this.#nodes.failures.set(message.node, message.failure);
      case 'warning':
        return warn(message.message);
      case 'openExitSocket':
        return void this.#exitSockets.open(message.order).catch(() => {});
      case 'leaseBegan':
        this.#lease.begin(message.term, message.offsets);
        return this.#work.notify();
      case 'leaseEnded':
        return this.#lease.end(message.term, message.reason);
      default:
        return unreachable(message);
    }
  }

  /**
   * Registers the ports of a node incarnation, local or remote. The incarnation counts as down when its ports
   * close.
   */
  #addIncarnation(ports: Extract<FromReplica, { type: 'incarnation' }>): void {
    const { node } = ports;
    this.#nodes.add(ports, (life, isNewest) => {
      life.end(nodeDown(node));
      const { current } = this.#nodes;
      // The same incarnation may come back when the network recovers.
      if (current?.id === node && isNewest) this.#nodes.view.retire(current);
    });
  }

  #end(error: ElectorateError): void {
    this.#renewal?.close();
    this.#work.close();
    this.#nodes.end(error);
  }
}
