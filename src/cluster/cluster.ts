/** The public `Cluster` class. Its fault methods are in `fault-methods.ts`. */
import { recognizeCopies } from '../base/errors.js';
import type { Applied } from '../runtime/client/call-results.js';
import type { AnswerOf, CommandOf, QueryOf, ResultOf } from '../runtime/machine/state-machine.js';
import { checkMethods, isSignal, isTimeoutMs } from '../base/options/arguments.js';
import type { ClusterOptions, ResolvedClusterOptions } from '../base/options/cluster-options.js';
import { checkNames, checkValue, refuseOption } from '../base/options/option-table.js';
import type { NodeId } from '../raft/brands.js';
import { refuseRead } from '../runtime/client/call-errors.js';
import type { CallOptions } from '../runtime/client/call-options.js';
import type { ClusterEvent } from '../runtime/supervision/events.js';
import type { Leader } from '../runtime/supervision/leader-view.js';
import { campaign, type CampaignResult } from './campaign.js';
import type { ClusterClient, Internals } from './cluster-client.js';
import { FaultMethods } from './fault-methods.js';
import { createNodeHandle, type NodeHandle } from './node-handle.js';
import type { ClusterStatus } from './supervisor-api.js';
import { clusterSignatures } from './signatures.js';
import { startClient, type StartOptions } from './start.js';
import { transfer } from './transfer.js';
import { waitFor, type EventOf, type WaitForOptions } from './wait-for.js';
import { settle, sleep, withDefaultTimeout, waitForLeader } from './waits.js';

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

const changeUnfinished = 'The membership change had not finished.';

/** A registered symbol, because the CommonJS entry points each have a copy of this module. */
const clientKey = Symbol.for('electorate.clusterClient');

let clusterOf: (client: ClusterClient) => Cluster;
let hasStarted = false;

/** Whether this thread has ever started a cluster. Not part of the public API. */
export function hasStartedCluster(): boolean {
  return hasStarted;
}

/**
 * Like `Cluster.start`, with internal settings. The caller reports the failures of the nodes itself, so they do not make
 * `stop()` reject. Not part of the public API.
 */
export async function startWith(
  options: ClusterOptions,
  internals: Internals,
  start?: StartOptions,
): Promise<Cluster> {
  return clusterOf(await startClient(options, internals, start));
}

/** Returns what is behind a cluster. Not part of the public API. */
export function clientOf<M>(cluster: Cluster<M>): ClusterClient {
  const client: unknown = Reflect.get(Object(cluster), clientKey);
  if (client === undefined) refuseOption('cluster', cluster, 'to be the awaited result of `Cluster.start`');
  return client as ClusterClient;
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
 * With `engine: 'simulation'`, time advances only while a call is pending, and a subscription does not keep the
 * process alive. A call that has no time limit on threads rejects with `timedOut` after 60 virtual seconds or 200
 * election timeouts, whichever is longer.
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
 *   const fault = await cluster.isolate(leader.id);
 *   const next = await cluster.waitForLeader({ afterTerm: leader.term });
 *   console.log(`${next.id} replaced ${leader.id}`);
 *   await cluster.heal(fault);
 * } finally {
 *   await cluster.stop();
 * }
 * ```
 */
export class Cluster<M = undefined> extends FaultMethods implements AsyncDisposable {
  /**
   * The options in effect, including defaults. `dataDir` is the folder in use, even if it is a temporary one.
   */
  readonly options: ResolvedClusterOptions;

  readonly #client: ClusterClient;
  /** Scripts call `node(id)` in loops, and checked methods take microseconds to create. */
  readonly #handles = new Map<NodeId, unknown>();
  readonly #reportsFailures: boolean;

  private constructor(client: ClusterClient, reportsFailures = true) {
    super(client);
    this.#reportsFailures = reportsFailures;
    this.#client = client;
    this.options = client.options;
    Object.defineProperty(this, clientKey, { value: client });
    client.adopt(this);
    hasStarted = true;
  }

  static {
    // esbuild renames a class that refers to itself.
    Object.defineProperty(this, 'name', { value: 'Cluster' });
    recognizeCopies(this, 'Cluster');
    clusterOf = (client) => new Cluster(client, false);
    checkMethods('Cluster', this, { start: { parameters: ['options', 'start'] } });
    checkMethods('cluster', this.prototype, clusterSignatures);
  }

  /**
   * Starts a cluster. Resolves when every node has opened its store and is running. There is usually no
   * leader yet: call {@link Cluster.waitForLeader}.
   *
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
    const { engine } = { ...start } as ClusterOptions;
    if (engine !== undefined)
      refuseOption('engine', engine, 'to be passed in argument 1, with `nodes` and `seed`');
    checkNames('', start, ['onEvent', 'timeoutMs', 'signal']);
    const { onEvent, timeoutMs = Infinity, signal = null } = start;
    if (!isTimeoutMs(timeoutMs))
      refuseOption('timeoutMs', timeoutMs, 'to be a number of milliseconds, at least 0');
    if (signal !== null && !isSignal(signal)) refuseOption('signal', signal, 'to be an AbortSignal');
    return new Cluster<M>(
      await startClient(options, {}, { onEvent, timeoutMs, signal: signal ?? undefined }),
    );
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
    return this.#client.members.nodeIds;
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
    const known = this.#client.members.known(id);
    const handle = this.#handles.get(known) ?? createNodeHandle<M>(this.#client, known);
    this.#handles.set(known, handle);
    return { ...(handle as NodeHandle<M>) };
  }

  /**
   * Resolves with the leader of the highest known term, once that leader is running, has committed an
   * entry of its own term, and can still reach a quorum. Without `timeoutMs`, only a simulation has a time limit.
   *
   * A leader does not count while cut links, total loss, or nodes that are down or hung leave it without a quorum. The
   * call makes no node send a message, so it does not disturb a staged election.
   *
   * @throws {ElectorateError} `storeFailed` if so many stores have failed that no leader can be elected.
   * @example
   * ```js
   * const leader = await cluster.waitForLeader();
   * await cluster.isolate(leader.id);
   * const next = await cluster.waitForLeader({ afterTerm: leader.term, timeoutMs: 5000 });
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
    this.#client.nodes.checkRunning();
    const { afterTerm = 0 } = options;
    const missed = `No leader${afterTerm === 0 ? '' : ` of a term after ${afterTerm}`} was found in time.`;
    const what = (): string =>
      this.#client.nodes.view.current(afterTerm) === null
        ? missed
        : `${missed} The leader reaches no quorum.`;
    return await this.#client.diagnosed(what, options, (limit) =>
      waitForLeader(this.#client, afterTerm, limit),
    );
  }

  /**
   * Resolves with the next event of the given type, or the next one for which a function returns true. Earlier events
   * do not count, so start the wait before the call that causes the event. The wait keeps the process alive only once
   * it is awaited.
   *
   * If the event is a failure, the script has expected it: {@link Cluster.stop} does not reject with any failure of that
   * type, or with the halts and exits that follow.
   *
   * @throws {ElectorateError} `timedOut`; `invalidOption` for an unknown event type. If a function of the caller
   * throws, the wait rejects with that error.
   * @example
   * ```js
   * const lost = cluster.waitFor('roundLost', { node: 'n2', where: ({ phase }) => phase === 'preVote' });
   * await cluster.isolate('n2');
   * console.log((await lost).reason);
   * ```
   */
  waitFor<
    Type extends ClusterEvent['type'] = ClusterEvent['type'],
    Event extends ClusterEvent = EventOf<Type>,
  >(
    match: Type | ((event: ClusterEvent) => event is Event) | ((event: ClusterEvent) => boolean),
    options: WaitForOptions<Event> = {},
  ): Promise<Event> {
    return waitFor(this.#client, match, options as WaitForOptions) as Promise<Event>;
  }

  /**
   * Resolves with the leader once a quorum has acknowledged it, and every reachable member follows it and has applied
   * all that is committed. A member is reachable unless it is down, hung, or cut off from the leader's heartbeats or
   * entries. A leader that has
   * just been isolated never counts. Writes that are proposed during the call need not be applied yet.
   *
   * @throws {ElectorateError} `timedOut`, which names the nodes that are behind; `unknownCommand` if the leader's
   * state machine has halted.
   * @example
   * ```js
   * const old = await cluster.settle();
   * const fault = await cluster.isolate(old.id);
   * const next = await cluster.settle();
   * await cluster.heal(fault);
   * await cluster.settle(); // The old leader has caught up.
   * ```
   */
  async settle(options: CallOptions = {}): Promise<Leader> {
    return await settle(this.#client, options);
  }

  /**
   * Reads the cluster's clock, in fractional ms. It is the monotonic clock of {@link Cluster.sleep} and of the events'
   * `atMs`, and not a date. In a simulation it shows virtual time. It also works after {@link Cluster.stop}.
   *
   * @example
   * ```js
   * const startMs = cluster.now();
   * await cluster.propose('hello');
   * console.log(`The write took ${cluster.now() - startMs} ms`);
   * ```
   */
  now(): number {
    return this.#client.engine.platform.nowMs();
  }

  /**
   * Lets the cluster run for `ms` on its own clock, which is that of the events' `atMs`. Fake timers do not affect it.
   *
   * @throws {ElectorateError} `invalidOption` if `ms` is negative or not a finite number.
   * @example
   * ```js
   * await cluster.hang('n1');
   * await cluster.sleep(100);
   * await cluster.resume('n1');
   * ```
   */
  async sleep(ms: number, options: CallOptions = {}): Promise<void> {
    checkValue('ms', { type: 'number', min: 0 }, ms);
    // A sleep always ends, so it needs no default time limit.
    const limits = { signal: options?.signal, timeoutMs: options?.timeoutMs ?? Infinity };
    await this.#client.explained(`The sleep of ${ms} ms had not ended.`, limits, (limit) =>
      sleep(this.#client, ms, limit),
    );
  }

  /**
   * Makes a voter campaign as if its election timer had fired, and resolves when that round is won or lost. A round
   * that the node has already opened times out first. After a loss, the node retries by itself as usual.
   *
   * The other voters keep their rules, so they refuse while they hear a leader. To replace a healthy leader, call
   * {@link Cluster.transferLeadership}.
   *
   * @throws {ElectorateError} `unknownNode`; `invalidOption` for a learner; `nodeDown` if the node is not running or
   * exits during the round; `storeFailed`; `timedOut`, for example if the node hangs.
   * @example
   * ```js
   * // With these options, no node campaigns by itself for a minute.
   * const cluster = await Cluster.start({ electionTimeoutMs: 60_000, rules: { promptStart: false } });
   * const { outcome, granted } = await cluster.campaign('n2'); // 'won'
   * ```
   */
  async campaign(id: string, options: CallOptions = {}): Promise<CampaignResult> {
    const client = this.#client;
    const known = client.members.known(id);
    return await client.diagnosed(
      `The round of ${known} had not ended.`,
      withDefaultTimeout(options),
      (limit) => campaign(client, known, limit),
    );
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
    return this.#client.explained('No leader had acknowledged the value.', options, (limit) =>
      this.#client.nodes.toLeader.propose(value, limit, retry),
    ) as Promise<Applied<ResultOf<M>>>;
  }

  /**
   * Runs a linearizable query on the leader's state machine: the result reflects every command that was
   * committed before the call. Waits for a leader, and retries at the next one if the leader steps down.
   *
   * @param query A JSON value for the state machine's `query` method.
   * @throws {ElectorateError} `invalidOption` if the cluster has no `stateMachine`.
   * @throws {ElectorateError} `queryFailed` if the state machine threw or has no `query` method.
   * @throws {ElectorateError} `mailboxFull` if too many reads are pending. Retry later.
   */
  async read(query: QueryOf<M>, options: CallOptions = {}): Promise<AnswerOf<M>> {
    if (this.options.stateMachine === null) refuseRead();
    return this.#client.explained('The read had no result yet.', options, (limit) =>
      this.#client.nodes.toLeader.query(query, limit),
    ) as Promise<AnswerOf<M>>;
  }

  /**
   * Transfers leadership to another voter, and resolves with the new leader. Calls of `propose` wait during
   * the transfer, usually for a few milliseconds. If the leader is replaced meanwhile, the call asks the next one.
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
    const wanted = to === undefined ? null : this.#client.members.known(to);
    return await this.#client.diagnosed('The leadership transfer had not finished.', options, (limit) =>
      transfer(this.#client.nodes, wanted, limit),
    );
  }

  /**
   * Changes the membership to exactly the given nodes. New nodes are started. Nodes that are not listed are
   * shut down, and their folders are kept. Resolves when the new configuration is committed.
   *
   * The call follows the leader through failovers. If it is cancelled, or the cluster stops, the change may still
   * complete, or leave a new voter as a learner. Repeat the call to finish the change.
   *
   * @throws {ElectorateError} `invalidOption`, `changeInProgress`, `catchUpFailed`, `newQuorumMissing` or
   * `configurationChanged`. In these cases the call has not changed the membership.
   * @example
   * ```js
   * await cluster.changeMembers({ voters: ['n1', 'n2', 'n4'], learners: ['n5'] });
   * ```
   */
  async changeMembers(
    members: {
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
    await this.#client.diagnosed(changeUnfinished, options, (limit) =>
      this.#client.members.change(Object(members), limit),
    );
  }

  /**
   * Starts a new node and adds it as a voter, or promotes a learner to voter.
   *
   * @throws {ElectorateError} The same errors as {@link Cluster.changeMembers}.
   * @example
   * ```js
   * await cluster.addNode('n4');
   * ```
   */
  async addNode(
    id: string,
    options: CallOptions & {
      /**
       * Adds the node as a non-voting member, or demotes a voter.
       *
       * @default false
       */
      readonly learner?: boolean | undefined;
    } = {},
  ): Promise<void> {
    await this.#client.diagnosed(changeUnfinished, options, (limit) =>
      this.#client.members.add(id, { ...limit, learner: options.learner }),
    );
  }

  /**
   * Removes a node from the cluster and shuts it down. The node may be the leader. Its folder is kept.
   *
   * @throws {ElectorateError} `unknownNode`, or the same errors as {@link Cluster.changeMembers}.
   */
  async removeNode(id: string, options: CallOptions = {}): Promise<void> {
    await this.#client.diagnosed(changeUnfinished, options, (limit) =>
      this.#client.members.remove(id, limit),
    );
  }

  /**
   * Replaces a node with a new one, in a single membership change. The old node may be down or may have lost
   * its store.
   *
   * @param by The id of the new node, which must not be a member yet.
   * @throws {ElectorateError} `unknownNode`, or the same errors as {@link Cluster.changeMembers}.
   * @example
   * ```js
   * await cluster.replaceNode('n3', 'n4');
   * ```
   */
  async replaceNode(id: string, by: string, options: CallOptions = {}): Promise<void> {
    await this.#client.diagnosed(changeUnfinished, options, (limit) =>
      this.#client.members.replace(id, by, limit),
    );
  }

  /**
   * Calls `listener` with every future event of the nodes and the supervisor. On threads, a subscription keeps
   * the process alive until it is removed or the cluster stops. In a simulation, it does not advance time.
   *
   * @param listener Receives each event. An exception that it throws is emitted as a process warning, and
   * {@link Cluster.stop} rejects with it.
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
    return this.#client.nodes.subscribe(listener);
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
  async status(options: CallOptions = {}): Promise<ClusterStatus> {
    return await this.#client.explained('The status had not arrived.', options, (limit) =>
      this.#client.nodes.race(() => this.#client.status(), limit),
    );
  }

  /**
   * Stops all nodes and the supervisor, and removes the temporary data folder. Afterwards no thread, timer or
   * port is left. It can be called in any state, and every call has the same outcome.
   *
   * Pending proposals that were already sent to a node reject with `outcomeUnknown`. All other pending calls
   * reject with `clusterStopped`. None of them counts as an unhandled rejection. A running call of a state machine
   * is awaited until it returns or is stuck.
   *
   * @throws {ElectorateError} After the cleanup: `unexpectedFailure` if a node has failed by itself, a state machine has
   * diverged, halted or is stuck, or a snapshot has failed, unless {@link Cluster.waitFor} has found such an event; `auditFailed`.
   * If an event listener has thrown first, the call rejects with that error.
   */
  stop(): Promise<void> {
    return this.#reportsFailures ? this.#client.stopAndCheck() : this.#client.stop();
  }

  /** Calls {@link Cluster.stop}, for `await using`. A failure also becomes a process warning. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.stop().catch((error: unknown) => this.#client.failDisposal(error));
  }
}
