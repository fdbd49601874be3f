/**
 * What a `Cluster` keeps in the caller's thread: its supervisor thread, and its view of the nodes, the members and
 * the injected faults.
 */
import type { AbsolutePaths } from '../base/options/paths.js';
import { ElectorateError, messageOf } from '../base/errors.js';
import { Teardown, teardowns } from '../base/teardown.js';
import { setRetryPause } from '../base/time/retry-pause.js';
import { warn } from '../base/warn.js';
import type { Cancel } from '../base/time/event-loop.js';
import { PendingCalls } from '../base/pending-calls.js';
import type { ResolvedClusterOptions } from '../base/options/cluster-options.js';
import { asNodeId, type NodeId } from '../raft/brands.js';
import { unreachable } from '../raft/invariant.js';
import type { NodeStatus } from '../runtime/actor/node-status.js';
import { nodeDown } from '../runtime/client/call-errors.js';
import { limitedCall, type LimitedWork } from '../runtime/client/limited-call.js';
import type { CallOptions } from '../runtime/client/call-options.js';
import { Conditions } from '../runtime/client/conditions.js';
import { Nodes } from '../runtime/client/nodes.js';
import { SupervisorThread, type SupervisorCall } from '../runtime/client/supervisor-thread.js';
import { Warnings } from '../runtime/client/warnings.js';
import { createCodeCache, type CodeCache } from '../runtime/supervision/warm-up/code-cache.js';
import { removeTemporary, type DataDir } from '../runtime/data-dir/data-dir.js';
import { newGroup } from '../runtime/data-dir/identity.js';
import { measuresWarmNodes } from '../runtime/supervision/warm-up/measured.js';
import type { Engine } from './engine.js';
import { Membership } from './membership.js';
import { findStuckCall } from './stuck-machines.js';
import type { FromClusterSupervisor, ClusterNode, ClusterStatus, SupervisorInit } from './supervisor-api.js';
import type { Supervisor } from './supervisor/supervisor.js';
import { Verdict } from './verdict.js';

/** The settings that are not part of the public API. */
export interface Internals {
  /** The URLs of replacement entry points for the threads. Tests use them to make threads fail. */
  readonly node?: string;
  readonly supervisor?: string;
  /** Whether a benchmark measures the cluster, so that each node warms up before it starts. */
  readonly isMeasured?: boolean;
  /** Whether a benchmark's fault may keep a node's threads for its restart. Only for nodes in this process. */
  readonly reusesThreads?: boolean;
  /** Makes virtual time run at this multiple of real time between the start and `stop`. Threads ignore it. */
  readonly speed?: number;
  /** The relative path options, as they were resolved when the cluster or its experiment began. */
  readonly paths?: AbsolutePaths | undefined;
  /** Takes the warnings about the nodes, which are otherwise warnings of this process. */
  readonly onWarning?: ((message: string) => void) | undefined;
}

/** How long `stop` waits at most for the leader to compare the latest results with its followers, in ms. */
const finalComparisonMs = 250;
/** That comparison takes three round trips. `stop` allows for twice as many over the slowest link. */
const finalComparisonHops = 12;

let codeCache: CodeCache | undefined;

export class ClusterClient {
  readonly options: ResolvedClusterOptions;
  readonly engine: Engine;
  readonly nodes: Nodes;
  readonly members: Membership;
  readonly conditions: Conditions;
  readonly verdict: Verdict;
  /** The recordings' listeners for a call that ends partitions or isolations. No public event names those. */
  readonly onFaultsEnded: Set<(call: string, ended: readonly string[], atMs: number) => void> = new Set();
  readonly #dataDir: DataDir | null;
  readonly #thread: SupervisorThread<Supervisor, FromClusterSupervisor, SupervisorInit>;
  readonly #waits = new PendingCalls();
  readonly #speed: number | undefined;
  #endPacing: Cancel | undefined;
  readonly #teardown = new Teardown();
  #stopped: Promise<void> | null = null;
  #checked: Promise<void> | null = null;

  constructor(
    options: ResolvedClusterOptions,
    engine: Engine,
    dataDir: DataDir | null,
    internals: Internals,
  ) {
    const { platform } = engine;
    this.options = options;
    this.engine = engine;
    this.conditions = new Conditions(() => platform.nowMs());
    this.#dataDir = dataDir;
    this.#speed = internals.speed;
    const { group, founded, nodes, removed } = dataDir?.identity ?? {
      group: newGroup(),
      founded: false,
      nodes: [...options.voters, ...options.learners],
      removed: [],
    };
    const nodeIds = Object.freeze(nodes.map(asNodeId));
    this.#thread = new SupervisorThread<Supervisor, FromClusterSupervisor, SupervisorInit>(
      {
        options: { ...options, ...internals.paths },
        group,
        founded,
        nodes: nodeIds,
        removed: removed.map(asNodeId),
        dataDir: dataDir?.path ?? null,
        isTemporary: dataDir?.temporary ?? false,
        starts: dataDir?.identity.starts ?? {},
        nodeEntry: internals.node ?? null,
        isMeasured: internals.isMeasured ?? measuresWarmNodes(),
        reusesThreads: internals.reusesThreads ?? false,
        codeCache: (codeCache ??= createCodeCache()),
      },
      internals.supervisor ?? null,
      { onMessage: (message) => this.#receive(message), onExited: (error) => this.#end(error) },
      platform,
    );
    this.verdict = new Verdict(engine.origin);
    const warnings = new Warnings(engine.origin, {
      listener: this.verdict,
      isAudited: engine.audit !== undefined,
      onWarning: internals.onWarning,
    });
    this.nodes = new Nodes(options, this.#thread.keepAlive, null, platform, warnings);
    this.nodes.toLeader.describe = (what) => this.#describe(what, null);
    this.members = new Membership(nodeIds, this.nodes, (invoke, started = []) =>
      this.verdict.duringStart(started, () => this.#call(invoke)),
    );
    if (engine.audit) engine.audit.onFailed = (error) => this.#end(error);
    if (founded) this.members.recover(removed.map(asNodeId));
  }

  /** Paces and ends the calls of the public object like the client's own: those of node handles and of `waitFor`. */
  adopt(cluster: object): void {
    for (const owner of [cluster, this]) {
      setRetryPause(owner, this.engine.retryPause);
      teardowns.set(owner, this.#teardown);
    }
  }

  /** Starts the nodes. */
  async start(): Promise<void> {
    await this.engine.during(this.#thread.call((supervisor) => supervisor.start()));
    if (this.#speed !== undefined && this.#stopped === null)
      this.#endPacing = this.engine.pace?.(this.#speed);
  }

  /** Calls a method of the supervisor. Rejects early if the cluster stops or the signal aborts. */
  async call<T>(invoke: SupervisorCall<T, Supervisor>, limit?: CallOptions): Promise<T> {
    return await this.engine.during(this.#call(invoke, limit));
  }

  async #call<T>(invoke: SupervisorCall<T, Supervisor>, limit?: CallOptions): Promise<T> {
    return await this.nodes.race(() => this.#thread.call(invoke), limit);
  }

  /** Settles as `work` does, unless the cluster ends or the signal aborts. It does not keep the process alive. */
  whileRunning<T>(work: Promise<T>, limit: CallOptions): Promise<T> {
    return this.#waits.race(work, limit);
  }

  /**
   * Runs a call within the caller's limits. After an abort, it adds `what`, the leader and the injected faults to the
   * reason. It asks no node, so it adds no delay.
   */
  explained<T>(what: string, options: CallOptions, run: LimitedWork<T>): Promise<T> {
    const { engine } = this;
    return engine.during(
      limitedCall(options, run, () => this.#describe(what, null), engine.platform, engine.timeoutMs),
      what,
    );
  }

  /** Like `explained`, but after a timeout it first asks the running nodes for their state. */
  diagnosed<T>(what: string | (() => string), options: CallOptions, run: LimitedWork<T>): Promise<T> {
    return this.engine.during(this.diagnosedInBackground(what, options, run));
  }

  /** Like `diagnosed`, but does not make virtual time advance. */
  diagnosedInBackground<T>(
    what: string | (() => string),
    options: CallOptions,
    run: LimitedWork<T>,
  ): Promise<T> {
    const describe = async (isTimeout: boolean): Promise<string> => {
      const running = this.members.nodeIds.filter((id) => this.conditions.isRunning(id));
      return this.#describe(
        typeof what === 'string' ? what : what(),
        isTimeout ? await this.nodes.peek(running) : null,
      );
    };
    return limitedCall(options, run, describe, this.engine.platform, this.engine.timeoutMs);
  }

  /** Reads a node's status for an observer. It resets no counters, keeps nothing alive, and leaves a seeded run as it is. */
  async inspect(id: NodeId): Promise<NodeStatus> {
    const remote = this.nodes.remote(id);
    const status = this.engine.statusOf?.(id);
    if (status === null) throw nodeDown(id);
    return status === undefined ? await remote.peek() : remote.keepCounters(status);
  }

  async status(): Promise<ClusterStatus> {
    const { nodes, ...rest } = await this.#call((supervisor) => supervisor.status());
    // Events reveal a leader, but a node reports a candidacy only if there is a listener.
    const unsettled = nodes.filter(
      ({ id, lifecycle, term }) =>
        lifecycle === 'up' &&
        (term !== this.nodes.current?.term || this.conditions.cutOff(id, this.members.nodeIds).length > 0),
    );
    const statuses = await this.nodes.peek(unsettled.map(({ id }) => id));
    const withRole = (node: (typeof nodes)[number]): ClusterNode => {
      const { id, lifecycle, incarnation } = node;
      const status = statuses.get(id);
      if (status?.incarnation === incarnation) return { ...node, role: status.role, term: status.term };
      if (lifecycle !== 'up' && lifecycle !== 'hung') return { ...node, role: null };
      const led = this.nodes.view.termLedBy(id, incarnation);
      return led !== null && led >= node.term
        ? { ...node, role: 'leader', term: led }
        : { ...node, role: 'follower' };
    };
    const unfitNodes = this.nodes.unfit.at(this.engine.platform.nowMs());
    const withFitness = (node: ClusterNode): ClusterNode => {
      const unfit = unfitNodes.get(node.id);
      return unfit === undefined || node.role === null ? node : { ...node, unfit };
    };
    return { leader: this.nodes.current, nodes: nodes.map(withRole).map(withFitness), ...rest };
  }

  /** Stops a script's cluster, and then rejects with the first failure that the script has not expected. */
  stopAndCheck(): Promise<void> {
    this.#checked ??= this.#teardown.run(this.stop(true)).then(() => this.verdict.check());
    return this.#checked;
  }

  /**
   * Warns of the error of a disposal, and throws it. If the block has thrown too, the language wraps both errors in a
   * `SuppressedError`, of which AVA and Vitest show neither.
   */
  failDisposal(error: unknown): never {
    const messages = [`The cluster has failed: ${messageOf(error)}`];
    const { lastError = error } = this.#teardown;
    if (messageOf(lastError) !== messageOf(error))
      messages.push(`The last call that failed before the cluster stopped: ${messageOf(lastError)}`);
    for (const message of messages) warn(message);
    throw error;
  }

  stop(checksMachines = false): Promise<void> {
    if (this.#stopped === null) this.#endPacing?.();
    this.#stopped ??= this.engine.during(this.#thread.keepAlive.during(this.#stop(checksMachines)));
    return this.#stopped;
  }

  async #stop(checksMachines: boolean): Promise<void> {
    const hasMachines = this.options.stateMachine !== null && this.#waits.ended === null;
    const leader = hasMachines ? this.nodes.current : null;
    const remote = leader && this.nodes.remote(leader.id);
    this.#end(new ElectorateError('clusterStopped', 'The cluster was stopped'));
    const delaysMs = finalComparisonHops * this.conditions.slowestLinkMs(this.members.nodeIds);
    if (remote !== null) await remote.compareOutcomes(finalComparisonMs + delaysMs);
    if (hasMachines && checksMachines && !this.verdict.expectsStuck) await this.#checkMachines();
    await this.#thread.stop();
    this.nodes.close();
    if (this.#dataDir !== null) await removeTemporary(this.#dataDir);
    await this.engine.audit?.finish();
  }

  async #checkMachines(): Promise<void> {
    const checks = [...this.nodes.remotes].map(async ([id, remote]) => {
      if (!this.members.nodeIds.includes(id) || !this.conditions.isRunning(id)) return;
      const waitsFor = await findStuckCall(remote, this.engine);
      if (waitsFor !== null) this.verdict.onStuck(id, waitsFor);
    });
    await Promise.all(checks);
  }

  #end(error: ElectorateError): void {
    this.nodes.end(error);
    this.#waits.end(error);
  }

  #describe(what: string, statuses: ReadonlyMap<NodeId, NodeStatus> | null): string {
    const nodeIds = this.members.nodeIds;
    const voters =
      [...(statuses?.values() ?? [])].find(({ configuration }) => configuration.voters.length > 0)
        ?.configuration.voters ?? nodeIds.filter((id) => !this.options.learners.includes(id));
    const unfit = this.nodes.unfit.at(this.engine.platform.nowMs());
    return `${what} ${this.conditions.describe({ nodeIds, voters, leader: this.nodes.current, statuses, unfit })}${this.engine.origin}`;
  }

  #receive(message: FromClusterSupervisor): void {
    switch (message.type) {
      case 'event':
        this.conditions.faults.see(message.event, this.members.nodeIds);
        return this.nodes.publish([message.event]);
      case 'incarnation':
        return this.nodes.add(message, () =>
          this.nodes.view.endIncarnation(message.node, message.incarnation),
        );
      case 'slowExit':
        return this.nodes.endBeforeExit(message.node, message.incarnation);
      default:
        return unreachable(message);
    }
  }
}
