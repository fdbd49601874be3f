/** The part of a replica on the service's thread: it starts the supervisor thread, serves its messages and stops it. */
import { absolutePaths, type AbsolutePaths } from '../base/options/paths.js';
import { callerEventLoop } from '../base/time/clock.js';
import { onAbort, timeLimit } from '../base/pending-calls.js';
import { oldGenerationMb } from '../base/limits.js';
import { callerPlatform } from '../base/platform.js';
import { warn } from '../base/warn.js';
import { nodeDown } from '../runtime/client/call-errors.js';
import type { CallOptions } from '../runtime/client/call-options.js';
import { openDataDir } from '../runtime/data-dir/data-dir.js';
import { transferFrom } from '../runtime/client/follow-leader.js';
import { Nodes } from '../runtime/client/nodes.js';
import { checkRuntime } from '../runtime/client/check-runtime.js';
import { SupervisorThread, type SupervisorCall } from '../runtime/client/supervisor-thread.js';
import { ElectorateError } from '../base/errors.js';
import { packageFiles } from '../base/package-files.js';
import { ExitSocketHolder } from '../runtime/network/exit-socket/holder.js';
import type { NodeId, Term } from '../raft/brands.js';
import { unreachable } from '../raft/invariant.js';
import { longestTimeout } from '../raft/options.js';
import { ServiceLease, type Lease } from '../runtime/lease/service-lease.js';
import { claimResources } from './claims.js';
import { atExit } from './exit.js';
import { machineClocks } from '../runtime/lease/suspension.js';
import { LeaderWork } from './leader-work.js';
import { resolveReplicaOptions, type ReplicaOptions, type ResolvedReplicaOptions } from './options.js';
import type { FromReplica, ReplicaInit } from './supervisor-messages.js';
import { noteNewStart, watchAfterSignal, type SignalledReplica } from './signal-reports.js';
import { lockService } from './service-lock.js';
import { stopOnSignal } from './signals.js';
import { checkCertificate, CertificateRenewal, withFirstCertificate } from './renewal.js';
import type { ReplicaSupervisor } from './supervisor.js';
import { mandateOf, type Mandate } from './mandate.js';
import { SharedLease } from '../runtime/lease/shared-lease.js';

/** The maximum time that an exiting process waits for its supervisor thread to notify the peers, in ms. */
const longestExitMs = 1_000;

/** The maximum time that the graceful shutdown of a starved replica waits for pending requests, in ms. */
const longestDrainMs = 1_000;

/** The state behind one `Replica`. */
export class ReplicaClient {
  readonly id: NodeId;
  readonly options: ResolvedReplicaOptions;
  readonly thread: SupervisorThread<ReplicaSupervisor, FromReplica, ReplicaInit>;
  /** The random id of the replica's store. */
  readonly store: string;
  readonly lease: ServiceLease;
  readonly work: LeaderWork;
  readonly nodes: Nodes;
  /** Runs on SIGTERM and SIGINT. `Replica` routes it through its own `stop`, which a service may have wrapped. */
  onSignal: () => Promise<void> = () => this.stop();
  readonly #mandates = new WeakMap<Lease, Mandate>();
  readonly #exitSockets = new ExitSocketHolder();
  readonly #forgetExit: () => void;
  /** Keeps other replicas of this process away from the ports and the folder. */
  readonly #claim: DisposableStack;
  readonly #cancelWait: Int32Array = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  #serviceLock: Disposable | null = null;
  #forgetSignals: (() => void) | null = null;
  #renewal: CertificateRenewal | null = null;
  #stopped: Promise<void> | null = null;

  private constructor(options: Required<ResolvedReplicaOptions>, store: string, nodePaths: AbsolutePaths) {
    using claim = new DisposableStack();
    claim.defer(claimResources(options, () => this.#isStopping()));
    this.id = options.id;
    this.options = options;
    this.store = store;
    const lease = SharedLease.allocate();
    this.lease = new ServiceLease({
      loop: callerEventLoop,
      clocks: machineClocks,
      lease: new SharedLease(lease),
      hostPatienceMs: options.hostPatienceMs,
      confirm: (term) => this.#notify((supervisor) => supervisor.confirmEnd(term)),
    });
    this.work = new LeaderWork(
      this.lease,
      (will) => this.#notify((supervisor) => supervisor.setWill(will)),
      (status) => this.thread.call((supervisor) => supervisor.setWork(status)).catch(() => {}),
      (term, reason) => this.#emitIgnored(term, reason),
    );
    this.thread = new SupervisorThread<ReplicaSupervisor, FromReplica, ReplicaInit>(
      {
        options: { ...options, node: { ...options.node, ...nodePaths } },
        store,
        lease,
        cancelWait: this.#cancelWait,
      },
      packageFiles.replica().href,
      {
        onMessage: (message) => this.#receive(message),
        onExited: (error) => {
          this.#forgetExit();
          this.#claim.dispose();
          this.#end(error);
          // The signal has aborted and no leader lease can follow, so the peers may elect a leader at once.
          this.#exitSockets.close();
        },
      },
      callerPlatform,
      // The node runs on that thread, whose heap therefore holds its log.
      { maxOldGenerationSizeMb: oldGenerationMb },
    );
    this.nodes = new Nodes(options.node, this.thread.keepAlive, options.id);
    this.#forgetExit = atExit((isLast) => this.#endByExit(isLast));
    this.#claim = claim.move();
  }

  /** Resolves once the replica is listening. After a failure, nothing is left running. */
  static async start(given: ReplicaOptions, signal: AbortSignal | undefined): Promise<ReplicaClient> {
    signal?.throwIfAborted();
    checkRuntime();
    noteNewStart();
    // There is nothing to stop yet, but Linux drops a signal for PID 1 that has no listener, so remember it.
    const signalled = new AbortController();
    using _ =
      given?.stopOnSigterm === false
        ? null
        : { [Symbol.dispose]: stopOnSignal((name) => signalled.abort(name)) };
    const { dataDir, ...nodePaths } = absolutePaths(given);
    const options = resolveReplicaOptions(await withFirstCertificate(given));
    const certificate = options.credentials && (await checkCertificate(options.credentials));
    const { path, identity } = await openDataDir(dataDir ?? options.dataDir, {
      voters: [options.id],
      learners: [],
    });
    const client = new ReplicaClient({ ...options, dataDir: path }, identity.group, nodePaths);
    const endWait = (): void => client.#endWait();
    signalled.signal.addEventListener('abort', endWait);
    const forgetSignal = onAbort(signal, endWait);
    if (signalled.signal.aborted || signal?.aborted) endWait();
    try {
      await client.#startSupervisor(certificate?.endMs ?? null);
      signal?.throwIfAborted();
      client.#renewal =
        certificate &&
        new CertificateRenewal(certificate, given.tls, options, {
          onRenewed: (renewed) => client.#notify((supervisor) => supervisor.renew(renewed)),
          onEvent: (observation) => client.#notify((supervisor) => supervisor.announce(observation)),
        });
      const replica: SignalledReplica = { id: client.id, windUpMs: options.windUpMs, work: client.work };
      if (options.stopOnSigterm) client.#forgetSignals = stopOnSignal(() => client.onSignal(), replica);
      // A signal arrived during the start. The process is still alive only because the service handles that
      // signal itself.
      if (signalled.signal.aborted) {
        await client.stop();
        watchAfterSignal(signalled.signal.reason, [replica]);
      }
      return client;
    } catch (error) {
      await client.stop();
      throw error;
    } finally {
      forgetSignal();
    }
  }

  async #startSupervisor(certificateEndMs: number | null): Promise<void> {
    if (!(await this.thread.call((supervisor) => supervisor.hasReservations()))) return;
    this.#serviceLock = lockService(this.options.dataDir);
    await this.thread.call((supervisor) => supervisor.start(certificateEndMs));
  }

  /** Returns the one mandate that all jobs get for a lease. */
  mandateOf(lease: Lease): Mandate {
    return this.#mandates.getOrInsertComputed(lease, () => mandateOf(lease, this));
  }

  /** Throws the error of a supervisor thread that has exited without `stop()`. */
  checkNotFailed(): void {
    if (this.#stopped === null) this.nodes.checkRunning();
  }

  /** Calls the supervisor. Rejects early if the replica stops or the signal aborts. */
  call<T>(invoke: SupervisorCall<T, ReplicaSupervisor>, limit?: CallOptions): Promise<T> {
    return this.nodes.race(() => this.thread.call(invoke), limit);
  }

  async stop(): Promise<void> {
    this.#stopped ??= this.thread.keepAlive.during(this.#stop());
    await this.#stopped;
  }

  async #stop(): Promise<void> {
    try {
      await this.endTerm(null, longestTimeout(this.options.node));
    } catch {
      // Stop even if the transfer fails. The peers will detect that this replica is gone.
    }
    // No job may start during the wait below.
    this.work.close();
    await this.nodes
      .race(() => this.#drainIfStarved(), { signal: timeLimit(longestDrainMs) })
      .catch(() => {});
    this.#end(new ElectorateError('clusterStopped', 'The replica was stopped'));
    // The supervisor now notifies the peers itself and soon stops taking calls, so the exit hook is no longer
    // needed.
    this.#forgetExit();
    await this.thread.stop();
    this.#claim.dispose();
    this.nodes.close();
    this.#forgetSignals?.();
  }

  /** Waits for the pending calls of a starved replica, which must not fail only because they wait for a batch. */
  async #drainIfStarved(): Promise<void> {
    if (await this.thread.call((supervisor) => supervisor.isStarved())) await this.nodes.toLeader.idle();
  }

  /**
   * Ends leadership gracefully, and transfers it if this replica still has it afterwards.
   *
   * @param limitMs How long to wait for the next leader. There is no limit by default.
   */
  async endTerm(to: NodeId | null, limitMs?: number): Promise<void> {
    await this.#windUp(
      () => this.#resign(),
      async () => {
        // Resign again, because this replica may have been re-elected while the work was ending.
        const term = this.#resign();
        if (term === null) return;
        const signal = limitMs === undefined ? undefined : timeLimit(limitMs);
        // The group may need this replica's vote and log until the next leader is elected.
        await transferFrom(this.nodes, { id: this.id, term }, to, { signal });
      },
    );
  }

  /** Ends a term for a transfer that the node has planned. The node begins it when the shutdown is over. */
  async #endTermForNode(term: Term): Promise<void> {
    if ((this.lease.current?.term ?? 0) > term) return;
    // The node's events have their own port, so this replica may not know yet that it leads the term.
    await this.#windUp(
      () => this.lease.end(term, 'handedOver'),
      async () => {},
    );
  }

  /** The steps of every voluntary transfer, in order: `abort` the signal, wait up to `windUpMs` for the jobs, `transfer`. */
  async #windUp(abort: () => void, transfer: () => Promise<void>): Promise<void> {
    const ended = this.work.end(this.options.windUpMs, transfer);
    // Abort only after `end` has told the node about the graceful shutdown. Otherwise the node would not wait.
    abort();
    await ended;
  }

  /**
   * Ends the leader lease while the node remains Raft leader. Returns the term, or null if this replica
   * is not the leader.
   */
  #resign(): Term | null {
    const { current } = this.nodes;
    const term = this.lease.current?.term ?? (current?.id === this.id ? current.term : null);
    if (term !== null) this.lease.end(term, 'handedOver');
    return term;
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
    this.lease.close();
    if (!isLast) return;
    const goodbyeSent = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
    this.#notify((supervisor) => supervisor.leave(goodbyeSent, this.#exitSockets.watchers));
    // Waiting longer than an election timeout is pointless, because the peers time out by then.
    // Their timeouts run during a stall of this process, so wall time is safe.
    Atomics.wait(goodbyeSent, 0, 0, Math.min(this.options.node.electionTimeoutMs, longestExitMs));
  }

  /** Whether `stop` was called, or the start was aborted. */
  #isStopping(): boolean {
    return this.#stopped !== null || Atomics.load(this.#cancelWait, 0) === 1;
  }

  /** Ends the supervisor's wait for a predecessor, if it is still waiting. */
  #endWait(): void {
    Atomics.store(this.#cancelWait, 0, 1);
  }

  /** Emits the event from this thread, because a callback can throw after the supervisor has stopped. */
  #emitIgnored(term: Term, reason: string): void {
    const stamp = { id: 0, cause: null, node: this.id, incarnation: 0, atMs: this.nodes.platform.nowMs() };
    this.nodes.publish([{ type: 'workErrorIgnored', term, reason, ...stamp }]);
  }

  #notify(invoke: SupervisorCall<void, ReplicaSupervisor>): void {
    // The call fails only if the supervisor thread has exited, and then the notification no longer matters.
    this.thread.call(invoke).catch(() => {});
  }

  #receive(message: FromReplica): void {
    switch (message.type) {
      case 'event':
        return this.nodes.publish([message.event]);
      case 'incarnation':
        return this.#addIncarnation(message);
      case 'peerFailure':
        return this.nodes.failures.set(message.node, message.failure);
      case 'warning':
        return warn(message.message);
      case 'openExitSocket':
        return void this.#exitSockets.open(message.order).catch(() => {});
      case 'leaseBegan':
        this.lease.begin(message.term, message.offsets);
        return this.work.notify();
      case 'transferPlanned':
        return void this.#endTermForNode(message.term);
      case 'leaseEnded':
        return this.lease.end(message.term, message.reason);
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
    this.nodes.add(ports, (life, isNewest) => {
      life.end(nodeDown(node));
      const { current } = this.nodes;
      // The same incarnation may come back when the network recovers.
      if (current?.id === node && isNewest) this.nodes.view.retire(current);
    });
  }

  #end(error: ElectorateError): void {
    this.#renewal?.close();
    this.work.close();
    // The signal has aborted, and no job can follow.
    this.#serviceLock?.[Symbol.dispose]();
    this.nodes.end(error);
  }
}
