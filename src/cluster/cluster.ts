/**
 * The public `Cluster` class. It validates arguments and forwards calls to the supervisor thread or to a
 * node.
 */
import { inspect } from 'node:util';
import { closeSync, openSync, statSync } from 'node:fs';
import { resolveBurden, type Burden } from '../actor/burden.js';
import { sharedNowMs } from '../base/clock.js';
import type { NodeStatus } from '../actor/protocol.js';
import { resolveDelay, type Delay } from '../options/delay.js';
import { ElectorateError } from '../base/errors.js';
import { toJson } from '../options/json.js';
import { maxLogPage } from '../base/limits.js';
import type { AnswerOf, CommandOf, QueryOf, ResultOf } from '../machine/state-machine.js';
import { checkNames, checkValue, refuseOption } from '../options/option-table.js';
import {
  resolveClusterOptions,
  type ClusterOptions,
  type ResolvedClusterOptions,
} from '../options/cluster-options.js';
import { resolveMembers } from '../options/members.js';
import { asLogIndex, asNodeId, type NodeId } from '../raft/brands.js';
import type { Members } from '../raft/configuration.js';
import { unreachable } from '../raft/invariant.js';
import { longestTimeout } from '../raft/options.js';
import { explainingAbort, warnOfTimeout } from '../supervision/client/aborted-call.js';
import { Conditions } from '../supervision/client/conditions.js';
import { overloadWarning } from './overload-warning.js';
import {
  makeTemporaryDataDir,
  openDataDir,
  removeTemporary,
  type DataDir,
} from '../supervision/data-dir/data-dir.js';
import { newGroup } from '../supervision/data-dir/identity.js';
import type { ClusterEvent, Direction } from '../supervision/events.js';
import type { Leader } from '../supervision/leader-view.js';
import { onAbort, timeLimit } from '../base/pending-calls.js';
import { resolveLinkPolicy, type LinkPolicy } from '../supervision/link.js';
import { checkListener, mayRetryElsewhere, Nodes } from '../supervision/client/nodes.js';
import { checkNiceness } from '../supervision/priority.js';
import {
  transferFailed,
  type Answered,
  type Applied,
  type LogEntry,
} from '../supervision/client/remote-node.js';
import type { ClusterNode, ClusterStatus, SupervisorInit } from './protocol.js';
import type { FromSupervisor } from '../supervision/supervised.js';
import type { Supervisor } from './supervisor/supervisor.js';
import type { CallOptions } from '../supervision/client/call-options.js';
import { checkRuntime } from '../supervision/client/check-runtime.js';
import { createCodeCache, type CodeCache } from '../supervision/code-cache.js';
import { measuresWarmNodes } from '../supervision/measured.js';
import { SupervisorThread, type SupervisorCall } from '../supervision/client/supervisor-thread.js';

/** Options of {@link NodeHandle.log}. */
export interface LogOptions extends CallOptions {
  /**
   * The index of the first entry to return. Log indexes start at 1.
   *
   * @default 1
   */
  readonly from?: number | undefined;
  /**
   * The maximum number of entries to return, from 1 to 1000. A page with large values may have fewer.
   *
   * @default 1000
   */
  readonly limit?: number | undefined;
}

/** The second argument of {@link Cluster.start}. */
export interface StartOptions {
  /**
   * An event listener, as for {@link Cluster.subscribe}, that also receives the events of the startup. It
   * keeps the process alive until the cluster is stopped.
   */
  readonly onEvent?: ((event: ClusterEvent) => void) | undefined;
  /** Cancels the startup. `start()` then rejects with the signal's reason and leaves nothing running. */
  readonly signal?: AbortSignal | undefined;
}

/** Options of {@link NodeHandle.read}. */
export interface ReadOptions extends CallOptions {
  /**
   * The consistency of the read.
   *
   * - `'linearizable'`: the result reflects every command that was committed before the call. This needs a
   *   leader.
   * - `'local'`: the node replies from its current state, which may be stale.
   *
   * @default 'linearizable'
   */
  readonly consistency?: 'linearizable' | 'local' | undefined;
}

/** Options of {@link Cluster.propose}. */
export interface ProposeOptions extends CallOptions {
  /**
   * Whether to resend the value to the next leader if the current one loses leadership before it replies. A
   * client session ensures that the value is applied only once. With `false`, the call rejects with
   * `outcomeUnknown` in that case.
   *
   * @default true
   */
  readonly retry?: boolean | undefined;
}

/**
 * A handle to one node, returned by {@link Cluster.node}. It stays valid across restarts of the node. While
 * the node is not running, every method rejects with `nodeDown`.
 *
 * @typeParam M The class of the cluster's state machine, if it has one.
 */
export interface NodeHandle<M = undefined> {
  /** The id of the node, such as `'n1'`. */
  readonly id: NodeId;
  /**
   * Returns the node's Raft state: role, term, log indexes and more. State that is still being written to
   * disk is not included. A hung node replies only after {@link Cluster.resume}.
   *
   * @throws {ElectorateError} `nodeDown` if the node is not running.
   * @example
   * ```js
   * const { role, term, commitIndex } = await cluster.node('n1').status();
   * ```
   */
  status(options?: CallOptions): Promise<NodeStatus>;
  /**
   * Returns one page of the node's log, oldest entry first. The page is empty if the log ends before `from`.
   * If a snapshot has replaced the entry at `from`, the page starts at the oldest remaining entry.
   *
   * @throws {ElectorateError} `nodeDown` if the node is not running; `invalidOption` for an invalid `from` or
   * `limit`.
   * @example
   * ```js
   * for (const entry of await cluster.node('n1').log({ from: 1, limit: 10 })) {
   *   console.log(entry.index, entry.type, entry.committed);
   * }
   * ```
   */
  log(options?: LogOptions): Promise<readonly LogEntry[]>;
  /**
   * Proposes a value to this node only, without retries, and resolves when the value is committed and
   * applied. Use {@link Cluster.propose} to find the leader automatically.
   *
   * @param value A JSON value. With a state machine, a command for its `apply` method.
   * @throws {ElectorateError} `notLeader` (`details.leaderId` names the leader, if known), `nodeDown`,
   * `invalidOption`, `valueTooLarge`, `leaderUnconfirmed`, `mailboxFull`, `unknownCommand` or `storeFailed`.
   * In these cases nothing was replicated.
   * @throws {ElectorateError} `outcomeUnknown` if the node lost leadership or exited before it replied.
   * @throws {ElectorateError} `commandFailed` if the value was committed and the state machine threw.
   */
  propose<T>(value: CommandOf<M, T>, options?: CallOptions): Promise<Applied<ResultOf<M>>>;
  /**
   * Queries the state machine of this node, which need not be the leader. Resolves with the `answer` and the
   * `index` of the last log entry that it reflects.
   *
   * @param query A JSON value for the state machine's `query` method.
   * @throws {ElectorateError} `nodeDown` if the node is not running; `queryFailed` if the state machine threw
   * or has no `query` method.
   * @example
   * ```js
   * const { answer, index } = await cluster.node('n2').read(query, { consistency: 'local' });
   * ```
   */
  read(query: QueryOf<M>, options?: ReadOptions): Promise<Answered<AnswerOf<M>>>;
}

/** The settings that are not part of the public API. */
interface Internals {
  /** The URLs of replacement entry points for the threads. Tests use them to make threads fail. */
  readonly node?: string;
  readonly supervisor?: string;
  /** Whether a benchmark measures the cluster, so that each node warms up before it starts. */
  readonly isMeasured?: boolean;
}

let startWithInternals: (
  options: ClusterOptions,
  internals: Internals,
  start?: StartOptions,
) => Promise<Cluster>;
let codeCache: CodeCache | undefined;

/** Like `Cluster.start`, with internal settings. Not part of the public API. */
export function startWith(
  options: ClusterOptions,
  internals: Internals,
  start?: StartOptions,
): Promise<Cluster> {
  return startWithInternals(options, internals, start);
}

/**
 * A running Raft cluster, with methods to replicate values, inject faults and observe events. Create one with
 * {@link Cluster.start}.
 *
 * Every promise that a cluster returns settles, even if a thread fails. Methods reject with `clusterStopped`
 * after {@link Cluster.stop}, and with `clusterFailed` if the supervisor thread has died.
 *
 * Pending calls and subscriptions keep the process alive, but an idle cluster does not. A script that forgets
 * `stop()` therefore still exits, and its temporary data folder is removed.
 *
 * Fault methods that return `atMs` report when the fault was injected, on the same monotonic clock as the
 * `atMs` of events.
 *
 * @typeParam M The class that the `stateMachine` option names. It types the commands of `propose` and the
 * queries of `read`.
 * @example
 * ```js
 * import { Cluster } from 'electorate';
 *
 * const cluster = await Cluster.start({ nodes: 3 });
 * try {
 *   const leader = await cluster.waitForLeader();
 *   await cluster.isolate(leader.id);
 *   const next = await cluster.waitForLeader({ afterTerm: leader.term });
 *   console.log(`${next.id} replaced ${leader.id}`);
 *   await cluster.heal();
 * } finally {
 *   await cluster.stop();
 * }
 * ```
 */
export class Cluster<M = undefined> implements AsyncDisposable {
  /**
   * The options in effect, including defaults. `dataDir` is the folder in use, even if it is a temporary one.
   */
  readonly options: ResolvedClusterOptions;

  #nodeIds: readonly NodeId[];
  #isChanging = false;
  readonly #dataDir: DataDir | null;
  readonly #thread: SupervisorThread<Supervisor, FromSupervisor, SupervisorInit>;
  readonly #nodes: Nodes;
  readonly #conditions = new Conditions(sharedNowMs);
  #stopped: Promise<void> | null = null;

  private constructor(options: ResolvedClusterOptions, dataDir: DataDir | null, internals: Internals) {
    this.options = options;
    this.#dataDir = dataDir;
    const { group, founded, nodes, removed } = dataDir?.identity ?? {
      group: newGroup(),
      founded: false,
      nodes: [...options.voters, ...options.learners],
      removed: [],
    };
    this.#nodeIds = Object.freeze(nodes.map(asNodeId));
    this.#thread = new SupervisorThread<Supervisor, FromSupervisor, SupervisorInit>(
      {
        options,
        group,
        founded,
        nodes: this.#nodeIds,
        removed: removed.map(asNodeId),
        dataDir: dataDir?.path ?? null,
        isTemporary: dataDir?.temporary ?? false,
        starts: dataDir?.identity.starts ?? {},
        nodeEntry: internals.node ?? null,
        isMeasured: internals.isMeasured ?? measuresWarmNodes(),
        codeCache: (codeCache ??= createCodeCache()),
      },
      internals.supervisor ?? null,
      { onMessage: (message) => this.#receive(message), onExited: (error) => this.#nodes.end(error) },
    );
    this.#nodes = new Nodes(options, this.#thread.keepAlive);
  }

  /**
   * Starts a cluster. Resolves when every node has opened its store and is running. There is usually no
   * leader yet: call {@link Cluster.waitForLeader}.
   *
   * @param options The size, timeouts, storage and state machine of the cluster.
   * @param start An event listener and an abort signal for the startup.
   * @throws {ElectorateError} `invalidOption` if an option is invalid.
   * @throws {ElectorateError} `dataDirUnusable`, `storeForeign`, `storeLocked`, `storeLost`,
   * `stateMachineFailed` or `startFailed` if a node cannot start. Nothing is left running, and no data is
   * overwritten.
   * @example
   * ```js
   * const cluster = await Cluster.start({ nodes: 5, store: 'memory' }, { onEvent: console.log });
   * ```
   */
  static async start<M = undefined>(
    options: ClusterOptions = {},
    start: StartOptions = {},
  ): Promise<Cluster<M>> {
    checkNames('', start, ['onEvent', 'signal']);
    const started = Cluster.#start<M>(options, {}, start);
    return await explainingAbort(started, start.signal, () => 'The cluster had not finished starting.');
  }

  static {
    startWithInternals = Cluster.#start;
  }

  static async #start<M = undefined>(
    given: ClusterOptions,
    internals: Internals,
    { onEvent, signal }: StartOptions = {},
  ): Promise<Cluster<M>> {
    signal?.throwIfAborted();
    if (onEvent !== undefined) checkListener('onEvent', onEvent);
    const options = resolveClusterOptions(given);
    checkNiceness(options.niceness);
    checkVoteLog(options.voteLog);
    await checkRuntime();
    const overload = options.hosts === null ? overloadWarning(options) : null;
    if (overload !== null) process.emitWarning(overload, 'ElectorateWarning');
    const dataDir = await prepareDataDir(options);
    const used = Object.freeze({ ...options, dataDir: dataDir?.path ?? null });
    const cluster = new Cluster<M>(used, dataDir, internals);
    const removeListener = onAbort(signal, () => void cluster.stop());
    try {
      if (onEvent !== undefined) cluster.subscribe(onEvent);
      await cluster.#thread.call((supervisor) => supervisor.start());
      signal?.throwIfAborted();
      return cluster;
    } catch (error) {
      await cluster.stop();
      throw signal?.aborted === true ? signal.reason : error;
    } finally {
      removeListener();
    }
  }

  /**
   * The ids of the members: first the voters, then the learners. Nodes that are down are included. During a
   * membership change, the list has both the joining and the leaving nodes.
   *
   * @example
   * ```js
   * const leader = await cluster.waitForLeader();
   * const followers = cluster.nodeIds.filter((id) => id !== leader.id);
   * ```
   */
  get nodeIds(): readonly NodeId[] {
    return this.#nodeIds;
  }

  /**
   * Returns a handle for reading the status, log or state machine of one node.
   *
   * @param id One of {@link Cluster.nodeIds}.
   * @throws {ElectorateError} `unknownNode` if the cluster has no such node.
   * @example
   * ```js
   * const { role } = await cluster.node('n1').status();
   * ```
   */
  node(id: string): NodeHandle<M> {
    const known = this.#known(id);
    const handle: NodeHandle<M> = {
      id: known,
      status: async (options) => await this.#nodes.remote(known).status(options),
      log: async ({ from = 1, limit = maxLogPage, signal } = {}) => {
        checkValue('from', { type: 'count', min: 1 }, from);
        checkValue('limit', { type: 'count', min: 1, max: maxLogPage }, limit);
        return await this.#nodes.remote(known).log(from, limit, { signal });
      },
      propose: async (value, options) => {
        const json = toJson(value, this.options.maxValueBytes);
        const applied = await this.#nodes.remote(known).propose({ type: 'command', json }, options);
        return applied as Applied<ResultOf<M>>;
      },
      read: async (query, { consistency = 'linearizable', ...options } = {}) => {
        const json = toJson(query, this.options.maxValueBytes);
        checkValue('consistency', { type: 'choice', of: ['linearizable', 'local'] }, consistency);
        const index =
          consistency === 'local'
            ? asLogIndex(0)
            : await this.#nodes.ask((leader) => leader.readIndex(options), options);
        return (await this.#nodes.remote(known).query(json, index, options)) as Answered<AnswerOf<M>>;
      },
    };
    const explained = <T>(call: Promise<T>, options: CallOptions | undefined): Promise<T> =>
      this.#explained(call, options?.signal, `${known} had not replied.`);
    return {
      id: known,
      status: (options) => explained(handle.status(options), options),
      log: (options) => explained(handle.log(options), options),
      propose: (value, options) => explained(handle.propose(value, options), options),
      read: (query, options) => explained(handle.read(query, options), options),
    };
  }

  /**
   * Resolves with the leader of the highest known term, once that leader is running and has committed an
   * entry of its own term. There is no timeout: pass a `signal` to set one. The error of a timeout says what
   * each node was doing.
   *
   * An isolated leader still counts until it steps down or another node is elected. After `isolate` or
   * `partition`, pass `afterTerm` to wait for its successor.
   *
   * @throws {ElectorateError} `storeFailed` if so many stores have failed that no leader can be elected.
   * @example
   * ```js
   * const leader = await cluster.waitForLeader();
   * await cluster.isolate(leader.id);
   * const next = await cluster.waitForLeader({ afterTerm: leader.term, signal: AbortSignal.timeout(5000) });
   * ```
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
    warnOfTimeout(options);
    const { signal, afterTerm = 0 } = options;
    checkValue('afterTerm', { type: 'count', min: 0 }, afterTerm);
    const what = `No leader${afterTerm === 0 ? '' : ` of a term after ${afterTerm}`} was found in time.`;
    return await this.#diagnosed(this.#nodes.wait({ signal, afterTerm }), signal, what);
  }

  /**
   * Replicates a value through the leader, and resolves when the value is committed and applied. Waits for a
   * leader if there is none. The value is applied exactly once, even if the leader changes during the call.
   *
   * @param value A JSON value. With a state machine, a command for its `apply` method.
   * @returns The `index` and `term` of the log entry, and the state machine's `result`.
   * @throws {ElectorateError} `invalidOption` if the value is not JSON; `valueTooLarge` if it exceeds
   * `maxValueBytes`.
   * @throws {ElectorateError} `mailboxFull` if the leader is overloaded. Nothing was replicated; retry later.
   * @throws {ElectorateError} `commandFailed` if the value was committed and the state machine threw.
   * @throws {ElectorateError} `outcomeUnknown` if the value had been sent to a node and then the call was
   * aborted, the cluster stopped, or no leader was elected within 100 election timeouts.
   * @example
   * ```js
   * const { index, term } = await cluster.propose({ hello: 'world' });
   * ```
   */
  async propose<T>(
    value: CommandOf<M, T>,
    { retry = true, ...options }: ProposeOptions = {},
  ): Promise<Applied<ResultOf<M>>> {
    checkValue('retry', { type: 'switch' }, retry);
    // `await` would throw each refusal once more, which is most of its cost under overload.
    const applied = this.#nodes.propose(value, options, retry) as Promise<Applied<ResultOf<M>>>;
    return this.#explained(applied, options.signal, 'The proposal had no result yet.');
  }

  /**
   * Runs a linearizable query on the leader's state machine: the result reflects every command that was
   * committed before the call. Waits for a leader, and retries at the next one if the leader steps down.
   *
   * @param query A JSON value for the state machine's `query` method.
   * @returns The return value of the state machine's `query` method, or undefined without a state machine.
   * @throws {ElectorateError} `queryFailed` if the state machine threw or has no `query` method.
   * @throws {ElectorateError} `mailboxFull` if too many reads are pending. Retry later.
   */
  async read(query: QueryOf<M>, options: CallOptions = {}): Promise<AnswerOf<M>> {
    const answer = this.#nodes.query(query, options) as Promise<AnswerOf<M>>;
    return this.#explained(answer, options.signal, 'The read had no result yet.');
  }

  /**
   * Transfers leadership to another voter, and resolves with the new leader. Calls of `propose` wait during
   * the transfer, usually for a few milliseconds.
   *
   * @param to The id of the new leader. If omitted, the current leader picks the best successor.
   * @throws {ElectorateError} `unknownNode` if the cluster has no such node.
   * @throws {ElectorateError} `transferFailed` if the target did not become leader. The old leader stays in
   * office if the target is not a voter, does not reply, or does not catch up within an election timeout.
   * @example
   * ```js
   * const { id, term } = await cluster.transferLeadership('n2');
   * ```
   */
  async transferLeadership(to?: string, options: CallOptions = {}): Promise<Leader> {
    const transfer = this.#transfer(to === undefined ? null : this.#known(to), options);
    return await this.#diagnosed(transfer, options.signal, 'The leadership transfer had not finished.');
  }

  async #transfer(wanted: NodeId | null, options: CallOptions): Promise<Leader> {
    this.#nodes.checkRunning();
    const first = await this.#nodes.wait(options);
    const isWanted = ({ id }: Leader): boolean => (wanted === null ? id !== first.id : id === wanted);
    for (let leader = first; ; leader = await this.#nodes.wait(options)) {
      if (isWanted(leader)) return leader;
      try {
        const successor = await this.#nodes.remote(leader.id).transfer(wanted, options);
        const next = await this.#nodes.wait({ ...options, afterTerm: leader.term });
        if (isWanted(next)) return next;
        throw transferFailed(next.id, `the chosen successor ${successor} did not win the election`);
      } catch (error) {
        if (!(error instanceof ElectorateError) || !mayRetryElsewhere(error, leader)) throw error;
        this.#nodes.retire(leader);
      }
    }
  }

  /**
   * Changes the membership to exactly the given nodes. New nodes are started. Nodes that are not listed are
   * shut down, and their folders are kept. Resolves when the new configuration is committed.
   *
   * If `signal` aborts the call, the change may still complete. Repeat the call to be sure.
   *
   * @throws {ElectorateError} `invalidOption`, `changeInProgress`, `catchUpFailed`, `newQuorumMissing` or
   * `configurationChanged`. In these cases the call has not changed the membership.
   * @example
   * ```js
   * await cluster.changeMembers({ voters: ['n1', 'n2', 'n4'], learners: ['n5'] });
   * ```
   */
  async changeMembers(
    {
      voters,
      learners = [],
    }: {
      /** The ids of all voters after the change. */
      readonly voters: readonly string[];
      /**
       * The ids of all non-voting members after the change.
       *
       * @default []
       */
      readonly learners?: readonly string[];
    },
    options: CallOptions = {},
  ): Promise<void> {
    const target = resolveMembers({ voters, learners });
    await this.#changeMembers(() => target, options);
  }

  /**
   * Starts a new node and adds it as a voter, or promotes a learner to voter.
   *
   * @param id The id of the new node or of the learner.
   * @throws {ElectorateError} The same errors as {@link Cluster.changeMembers}.
   * @example
   * ```js
   * await cluster.addNode('n4');
   * ```
   */
  async addNode(id: string, options: CallOptions = {}): Promise<void> {
    const [added] = resolveMembers({ voters: [id], learners: [] }).voters;
    await this.#changeMembers((known) => {
      const { voters, learners } = without(known, added);
      return { voters: [...voters, asNodeId(id)], learners };
    }, options);
  }

  /**
   * Removes a node from the cluster and shuts it down. The node may be the leader. Its folder is kept.
   *
   * @param id The node to remove.
   * @throws {ElectorateError} `unknownNode`, or the same errors as {@link Cluster.changeMembers}.
   */
  async removeNode(id: string, options: CallOptions = {}): Promise<void> {
    const removed = this.#known(id);
    await this.#changeMembers((known) => without(known, removed), options);
  }

  /**
   * Replaces a node with a new one, in a single membership change. The old node may be down or may have lost
   * its store.
   *
   * @param id The node to remove.
   * @param by The id of the new node, which must not be a member yet.
   * @throws {ElectorateError} `unknownNode`, or the same errors as {@link Cluster.changeMembers}.
   * @example
   * ```js
   * await cluster.replaceNode('n3', 'n4');
   * ```
   */
  async replaceNode(id: string, by: string, options: CallOptions = {}): Promise<void> {
    const replaced = this.#known(id);
    const [successor = replaced] = resolveMembers({ voters: [by], learners: [] }).voters;
    if (this.nodeIds.includes(successor)) refuseOption('by', by, 'to be a node that is not yet a member');
    const replace = (other: NodeId): NodeId => (other === replaced ? successor : other);
    await this.#changeMembers(
      ({ voters, learners }) => ({ voters: voters.map(replace), learners: learners.map(replace) }),
      options,
    );
  }

  /**
   * Crashes a node: disconnects it, then terminates its thread or process without any cleanup. The node stays
   * down until {@link Cluster.restart}.
   *
   * @param id The node to crash.
   * @throws {ElectorateError} `unknownNode`; `nodeDown` if the node is not running.
   * @example
   * ```js
   * const leader = await cluster.waitForLeader();
   * await cluster.crash(leader.id);
   * await cluster.waitForLeader({ afterTerm: leader.term });
   * await cluster.restart(leader.id);
   * ```
   */
  async crash(id: string): Promise<{
    /** When the node was disconnected, in ms on the same clock as the `atMs` of events. */
    readonly atMs: number;
  }> {
    const known = this.#known(id);
    return await this.#call((supervisor) => supervisor.crash(known));
  }

  /**
   * Shuts a node down gracefully. A leader first tries to transfer leadership. The node is then disconnected,
   * finishes its current write and closes its store. Resolves when its thread has exited. The node stays down
   * until {@link Cluster.restart}. A write that {@link Cluster.stallDisk} blocks is lost.
   *
   * @param id The node to shut down.
   * @throws {ElectorateError} `unknownNode`; `nodeDown` if the node is not running.
   */
  async shutDown(id: string): Promise<{
    /** When the node was disconnected, in ms on the same clock as the `atMs` of events. */
    readonly atMs: number;
  }> {
    const known = this.#known(id);
    if (this.#nodes.current?.id === known) await this.#tryTransfer();
    return await this.#call((supervisor) => supervisor.shutDown(known));
  }

  /**
   * Freezes a node's thread or process until {@link Cluster.resume}, like a long garbage collection pause.
   * The other nodes are not notified and must detect the failure by timeout.
   *
   * @param id The node to freeze.
   * @throws {ElectorateError} `unknownNode`; `nodeDown` if the node is not running.
   * @example
   * ```js
   * const leader = await cluster.waitForLeader();
   * await cluster.hang(leader.id);
   * await cluster.waitForLeader({ afterTerm: leader.term });
   * await cluster.resume(leader.id);
   * ```
   */
  async hang(id: string): Promise<{
    /** When the freeze was requested, in ms on the same clock as the `atMs` of events. */
    readonly atMs: number;
  }> {
    const known = this.#known(id);
    return await this.#call((supervisor) => supervisor.hang(known));
  }

  /**
   * Unfreezes a node after {@link Cluster.hang}. Does nothing if the node is running normally. To bring back
   * a crashed node, use {@link Cluster.restart}.
   *
   * @param id The node to unfreeze.
   * @throws {ElectorateError} `unknownNode`; `nodeDown` if the node is not running.
   * @example
   * ```js
   * await cluster.hang('n1');
   * await cluster.resume('n1');
   * ```
   */
  async resume(id: string): Promise<void> {
    const known = this.#known(id);
    await this.#call((supervisor) => supervisor.resume(known));
  }

  /**
   * Cuts the links between one node and all others, including nodes that are added later. The node keeps
   * running. Undo it with {@link Cluster.heal}.
   *
   * @param id The node to isolate.
   * @throws {ElectorateError} `unknownNode`; `invalidOption` for an invalid `direction`.
   * @example
   * ```js
   * const leader = await cluster.waitForLeader();
   * await cluster.isolate(leader.id);
   * await cluster.waitForLeader({ afterTerm: leader.term });
   * await cluster.heal();
   * ```
   */
  async isolate(
    id: string,
    {
      direction = 'both',
    }: {
      /**
       * The links to cut: `'in'` drops messages to the node, `'out'` drops messages from it.
       *
       * @default 'both'
       */
      readonly direction?: Direction;
    } = {},
  ): Promise<{
    /** When the links were cut, in ms on the same clock as the `atMs` of events. */
    readonly atMs: number;
  }> {
    const known = this.#known(id);
    if (!['in', 'out', 'both'].includes(direction)) {
      refuseOption('direction', direction, "to be 'in', 'out' or 'both'");
    }
    return await this.#call((supervisor) => supervisor.isolate(known, direction));
  }

  /**
   * Partitions the network: cuts every link between different groups, and restores every cut link within a
   * group. Undo it with {@link Cluster.heal}.
   *
   * @param groups Lists of node ids. The nodes that are not listed together form one more group, which
   * also gets the nodes that are added later.
   * @throws {ElectorateError} `unknownNode`; `invalidOption` if `groups` is not a list of lists or names a
   * node twice.
   * @example
   * ```js
   * await cluster.partition([['n1', 'n2'], ['n3', 'n4', 'n5']]);
   * await cluster.heal();
   * ```
   */
  async partition(groups: readonly (readonly string[])[]): Promise<void> {
    if (!Array.isArray(groups) || !groups.every(Array.isArray)) {
      refuseOption('groups', groups, 'to be a list of lists of node ids');
    }
    const known = groups.map((group) => group.map((id) => this.#known(id)));
    const all = known.flat();
    const twice = all.find((id, index) => all.indexOf(id) !== index);
    if (twice !== undefined) refuseOption('groups', twice, 'to name each node once');
    await this.#call((supervisor) => supervisor.partition(known));
  }

  /**
   * Cuts the link between two nodes. Messages in flight are lost. Undo it with {@link Cluster.heal}, or for
   * one direction with `setLink(a, b, {})`.
   *
   * @param a One node; with `oneWay`, the sender.
   * @param b The other node; with `oneWay`, the receiver.
   * @throws {ElectorateError} `unknownNode`; `invalidOption` if `a` and `b` are the same node.
   * @example
   * ```js
   * await cluster.cut('n1', 'n2'); // n1 and n2 cannot reach each other
   * await cluster.cut('n1', 'n3', { oneWay: true }); // n3 can still send to n1
   * await cluster.heal();
   * ```
   */
  async cut(
    a: string,
    b: string,
    {
      oneWay = false,
    }: {
      /**
       * Drops only the messages from `a` to `b`.
       *
       * @default false
       */
      readonly oneWay?: boolean;
    } = {},
  ): Promise<void> {
    const [from, to] = this.#pair(a, b);
    checkValue('oneWay', { type: 'switch' }, oneWay);
    await this.#call((supervisor) => supervisor.cut(from, to, oneWay));
  }

  /**
   * Removes all injected network faults, disk faults and load. This undoes `isolate`, `partition`, `cut`,
   * `setLink`, `stallDisk`, `slowDisk` and `burden` for every node.
   *
   * It does not bring back hung or crashed nodes: use {@link Cluster.resume} and {@link Cluster.restart}.
   *
   * @throws {ElectorateError} `clusterStopped` or `clusterFailed` if the cluster is no longer running.
   * @example
   * ```js
   * const old = await cluster.waitForLeader();
   * await cluster.isolate(old.id);
   * const next = await cluster.waitForLeader({ afterTerm: old.term });
   * await cluster.heal();
   * // The old leader becomes a follower when the next heartbeat reaches it.
   * while ((await cluster.node(old.id).status()).leaderId !== next.id) {
   *   await new Promise((resolve) => setTimeout(resolve, 10));
   * }
   * ```
   */
  async heal(): Promise<void> {
    await this.#call((supervisor) => supervisor.heal());
  }

  /**
   * Injects delay, loss, duplication or reordering into one direction of a link. The policy replaces the
   * previous one, including a cut, and lasts until the next `setLink` or {@link Cluster.heal}.
   *
   * @param from The sending node.
   * @param to The receiving node.
   * @param policy The faults to inject. `{}` restores a fault-free link.
   * @throws {ElectorateError} `unknownNode`; `invalidOption` if the policy is invalid or `from` equals `to`.
   * @example
   * ```js
   * // Delay messages from n1 to n2 by 5 to 20 ms, and drop 10% of them.
   * await cluster.setLink('n1', 'n2', { delay: { type: 'uniform', minMs: 5, maxMs: 20 }, loss: 0.1 });
   * await cluster.setLink('n1', 'n2', {});
   * ```
   */
  async setLink(from: string, to: string, policy: LinkPolicy): Promise<void> {
    const [sender, addressee] = this.#pair(from, to);
    const resolved = resolveLinkPolicy(policy);
    await this.#call((supervisor) => supervisor.setLink(sender, addressee, resolved));
  }

  /**
   * Blocks a node's writes to its store, as if the disk hung. The stall survives restarts of the node, and
   * ends after `forMs` or at {@link Cluster.heal}. The call resolves at once, not at the end of the stall.
   *
   * @param id The node whose disk stalls.
   * @throws {ElectorateError} `unknownNode`; `nodeDown` if the node is not running; `invalidOption` if
   * `forMs` is not a positive number.
   * @example
   * ```js
   * await cluster.stallDisk('n1', { forMs: 500 });
   * ```
   */
  async stallDisk(
    id: string,
    options: {
      /** The duration of the stall, in ms. If omitted, the stall lasts until `heal()`. */
      readonly forMs?: number;
    } = {},
  ): Promise<{
    /** When the stall began, in ms on the same clock as the `atMs` of events. */
    readonly atMs: number;
  }> {
    const known = this.#known(id);
    if (typeof options !== 'object')
      refuseOption('options', options, 'to be an object, such as { forMs: 500 }');
    const { forMs } = options;
    if (forMs !== undefined) checkValue('forMs', { type: 'number', above: 0 }, forMs);
    return await this.#call((supervisor) => supervisor.stallDisk(known, forMs ?? null));
  }

  /**
   * Adds latency to a node's writes to its store. The fault survives restarts of the node, and lasts until
   * {@link Cluster.heal}.
   *
   * @param id The node whose disk is slowed.
   * @param delay The distribution from which the extra latency of each write is drawn.
   * @throws {ElectorateError} `unknownNode`; `nodeDown` if the node is not running; `invalidOption` if
   * `delay` is invalid.
   * @example
   * ```js
   * await cluster.slowDisk('n1', { type: 'fixed', ms: 20 });
   * ```
   */
  async slowDisk(
    id: string,
    delay: Delay,
    {
      termsToo = false,
    }: {
      /**
       * Also delays writes that only record a new term, without a vote or log entries.
       *
       * @default false
       */
      readonly termsToo?: boolean;
    } = {},
  ): Promise<void> {
    const known = this.#known(id);
    const resolved = {
      delay: resolveDelay('delay', delay),
      termsToo: checkValue('termsToo', { type: 'switch' }, termsToo),
    };
    await this.#call((supervisor) => supervisor.slowDisk(known, resolved));
  }

  /**
   * Injects load on a node's own thread: blocks its event loop, allocates memory, or floods its peers with
   * messages. The load survives restarts of the node, and lasts until it is replaced, removed with `null`, or
   * removed by {@link Cluster.heal}.
   *
   * @param id The node to load.
   * @param burden The load. It replaces an earlier one of the same `type`; different types add up. `null`
   * removes all load from the node.
   * @throws {ElectorateError} `unknownNode`; `invalidOption` if `burden` is invalid; `nodeDown` if load is
   * added to a node that is not running.
   * @example
   * ```js
   * // Block the event loop of n1 for 30 ms out of every 100 ms.
   * await cluster.burden('n1', { type: 'hog', forMs: 30, everyMs: 100, random: false });
   * await cluster.burden('n1', { type: 'memory', megabytesPerSecond: 200 });
   * await cluster.burden('n1', null);
   * ```
   */
  async burden(id: string, burden: Burden | null): Promise<void> {
    const known = this.#known(id);
    const resolved = burden === null ? null : resolveBurden(burden);
    await this.#call((supervisor) => supervisor.burden(known, resolved));
  }

  /**
   * Starts a new incarnation of a node from its store. A node that is still running is stopped first.
   * Resolves when the node has opened its store and is running. This ends a hang, but no network fault, disk
   * fault or load.
   *
   * @param id The node to restart.
   * @throws {ElectorateError} `unknownNode`; `nodeDown` if the node is already starting; `storeLost`,
   * `startFailed` or another error of {@link Cluster.start} if it cannot start.
   * @example
   * ```js
   * await cluster.crash('n1');
   * await cluster.restart('n1');
   * ```
   */
  async restart(id: string): Promise<void> {
    const known = this.#known(id);
    await this.#call((supervisor) => supervisor.restart(known));
  }

  /**
   * Calls `listener` with every future event of the nodes and the supervisor. A subscription keeps the
   * process alive until it is removed or the cluster stops.
   *
   * @param listener Receives each event. An exception that it throws is emitted as a process warning.
   * @returns A function that removes the listener.
   * @throws {ElectorateError} `invalidOption` if `listener` is not a function.
   * @example
   * ```js
   * const unsubscribe = cluster.subscribe((event) => {
   *   if (event.type === 'elected') console.log(`${event.node} won term ${event.term}`);
   * });
   * ```
   */
  subscribe(listener: (event: ClusterEvent) => void): () => void {
    return this.#nodes.subscribe(listener);
  }

  /**
   * Returns the leader, the lifecycle, role and term of each node, and message counts. It also works while nodes
   * hang or are down, and it resets no counters. For the full Raft state of a node, use {@link
   * NodeHandle.status}.
   *
   * Nodes that are connected and in the leader's term are not contacted. The others get 100 ms to reply.
   *
   * @throws {ElectorateError} `clusterStopped` or `clusterFailed` if the cluster is no longer running.
   * @example
   * ```js
   * const { leader, nodes, router } = await cluster.status();
   * for (const { id, lifecycle, role, term } of nodes) console.log(id, lifecycle, role, term); // n1 up leader 1
   * console.log(leader?.id, router.dropped.cut);
   * ```
   */
  async status(): Promise<ClusterStatus> {
    const { nodes, ...rest } = await this.#call((supervisor) => supervisor.status());
    // Events reveal a leader, but a node reports a candidacy only if there is a listener.
    const unsettled = nodes.filter(
      ({ id, lifecycle, term }) =>
        lifecycle === 'up' &&
        (term !== this.#nodes.current?.term || this.#conditions.cutOff(id, this.#nodeIds).length > 0),
    );
    const statuses = await this.#nodes.peek(unsettled.map(({ id }) => id));
    const withRole = (node: (typeof nodes)[number]): ClusterNode => {
      const { id, lifecycle, incarnation } = node;
      const status = statuses.get(id);
      if (status?.incarnation === incarnation) return { ...node, role: status.role, term: status.term };
      if (lifecycle !== 'up' && lifecycle !== 'hung') return { ...node, role: null };
      const led = this.#nodes.termLedBy(id, incarnation);
      return led !== null && led >= node.term
        ? { ...node, role: 'leader', term: led }
        : { ...node, role: 'follower' };
    };
    return { leader: this.#nodes.current, nodes: nodes.map(withRole), ...rest };
  }

  /**
   * Stops all nodes and the supervisor, and removes the temporary data folder. Afterwards no thread, timer or
   * port is left. It is safe to call more than once, in any state.
   *
   * Pending proposals that were already sent to a node reject with `outcomeUnknown`. All other pending calls
   * reject with `clusterStopped`.
   */
  stop(): Promise<void> {
    this.#stopped ??= this.#thread.keepAlive.during(this.#stop());
    return this.#stopped;
  }

  /** Calls {@link Cluster.stop}, so that a cluster can be declared with `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  async #stop(): Promise<void> {
    this.#nodes.end(new ElectorateError('clusterStopped', 'The cluster was stopped'));
    await this.#thread.stop();
    this.#nodes.close();
    if (this.#dataDir !== null) await removeTemporary(this.#dataDir);
  }

  async #call<T>(invoke: SupervisorCall<T, Supervisor>): Promise<T> {
    return await this.#nodes.race(() => this.#thread.call(invoke));
  }

  /** Adds the leader and the injected faults to the reason of an abort. It asks no node, so it adds no delay. */
  #explained<T>(call: Promise<T>, signal: AbortSignal | undefined, what: string): Promise<T> {
    return explainingAbort(call, signal, () => this.#describe(what, null));
  }

  /** Like `#explained`, but after a timeout it first asks the running nodes for their state. */
  #diagnosed<T>(call: Promise<T>, signal: AbortSignal | undefined, what: string): Promise<T> {
    return explainingAbort(call, signal, async (isTimeout) => {
      const running = this.#nodeIds.filter((id) => this.#conditions.isRunning(id));
      return this.#describe(what, isTimeout ? await this.#nodes.peek(running) : null);
    });
  }

  #describe(what: string, statuses: ReadonlyMap<NodeId, NodeStatus> | null): string {
    const nodeIds = this.#nodeIds;
    const voters =
      [...(statuses?.values() ?? [])].find(({ configuration }) => configuration.voters.length > 0)
        ?.configuration.voters ?? nodeIds.filter((id) => !this.options.learners.includes(id));
    return `${what} ${this.#conditions.describe({ nodeIds, voters, leader: this.#nodes.current, statuses })}`;
  }

  async #changeMembers(targetOf: (known: Members) => Members, options: CallOptions): Promise<void> {
    const change = this.#runChange(targetOf, options);
    await this.#diagnosed(change, options.signal, 'The membership change had not finished.');
  }

  /** Runs one membership change at a time, because a change owns the nodes that it starts and stops. */
  async #runChange(targetOf: (known: Members) => Members, options: CallOptions): Promise<void> {
    this.#nodes.checkRunning();
    if (this.#isChanging)
      throw new ElectorateError('changeInProgress', 'Another membership change is in progress');
    this.#isChanging = true;
    try {
      const { configuration } = await this.#nodes.ask(
        async (leader) => await leader.status(options),
        options,
      );
      const target = resolveMembers(targetOf(configuration));
      const nodes = [...target.voters, ...target.learners];
      const added = nodes.filter((id) => !this.#nodeIds.includes(id));
      await this.#addNodes(added);
      try {
        await this.#nodes.ask(
          async (leader) => await leader.changeMembers(target, configuration, options),
          options,
        );
      } catch (error) {
        if (isRefusedChange(error)) await this.#removeNodes(added);
        throw error;
      }
      await this.#removeNodes(this.#nodeIds.filter((id) => !nodes.includes(id)));
      this.#nodeIds = Object.freeze(nodes);
    } finally {
      this.#isChanging = false;
    }
  }

  async #addNodes(ids: readonly NodeId[]): Promise<void> {
    if (ids.length === 0) return;
    // Node ids are folder names, and some file systems are case-insensitive.
    const taken = new Set(this.#nodeIds.map((id) => id.toLowerCase()));
    const twice = ids.find((id) => taken.has(id.toLowerCase()));
    if (twice !== undefined)
      refuseOption('voters', twice, 'to differ from every other node id in more than letter case');
    await this.#call((supervisor) => supervisor.addNodes(ids));
    this.#nodeIds = Object.freeze([...this.#nodeIds, ...ids]);
  }

  async #removeNodes(ids: readonly NodeId[]): Promise<void> {
    if (ids.length === 0) return;
    await this.#call((supervisor) => supervisor.removeNodes(ids));
    this.#nodeIds = Object.freeze(this.#nodeIds.filter((id) => !ids.includes(id)));
  }

  /**
   * Tries to transfer leadership before a shutdown. Gives up after the time for one transfer and one
   * election, because a failed transfer must not prevent the shutdown.
   */
  async #tryTransfer(): Promise<void> {
    const limit = timeLimit(2 * longestTimeout(this.options));
    try {
      await this.#transfer(null, { signal: limit });
    } catch (error) {
      if (!limit.aborted && !(error instanceof ElectorateError)) throw error;
    }
  }

  #receive(message: FromSupervisor): void {
    switch (message.type) {
      case 'event':
        this.#conditions.observe(message.event, this.#nodeIds);
        return this.#nodes.publish([message.event]);
      case 'incarnation':
        return this.#nodes.add(message, () => this.#nodes.endIncarnation(message.node, message.incarnation));
      default:
        return unreachable(message);
    }
  }

  #pair(a: string, b: string): [NodeId, NodeId] {
    const pair: [NodeId, NodeId] = [this.#known(a), this.#known(b)];
    if (a === b) refuseOption('to', b, 'to differ from the node at the other end of the link');
    return pair;
  }

  #known(id: string): NodeId {
    const known = asNodeId(id);
    if (this.nodeIds.includes(known)) return known;
    const node = String(id);
    const shown = typeof id === 'string' ? `'${id}'` : `${inspect(id)} (expected its id, a string)`;
    const why = `Unknown node ${shown}. The cluster's nodes are ${this.nodeIds.join(', ')}`;
    throw new ElectorateError('unknownNode', why, { details: { node } });
  }
}

function without({ voters, learners }: Members, id: NodeId | undefined): Members {
  return {
    voters: voters.filter((other) => other !== id),
    learners: learners.filter((other) => other !== id),
  };
}

/** Whether the leader rejected the change, so that the membership is certainly unchanged. */
function isRefusedChange(error: unknown): boolean {
  return (
    error instanceof ElectorateError &&
    ['changeInProgress', 'configurationChanged', 'catchUpFailed', 'newQuorumMissing'].includes(error.code)
  );
}

async function prepareDataDir(options: ResolvedClusterOptions): Promise<DataDir | null> {
  if (options.store === 'memory') return null;
  return options.dataDir === null
    ? await makeTemporaryDataDir(options, options.keep)
    : await openDataDir(options.dataDir, options);
}

/** Checks that the vote log is writable before any thread starts, because otherwise every node would fail. */
function checkVoteLog(path: string | null): void {
  if (path === null) return;
  try {
    closeSync(openSync(path, 'a'));
    // Windows opens a folder for appending too.
    if (!statSync(path).isDirectory()) return;
  } catch {
    // Refused below.
  }
  refuseOption('voteLog', path, 'to be the path of a writable file');
}
