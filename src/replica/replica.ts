/**
 * The public `Replica` class: one of several processes of a service, which elect one leader among themselves.
 */
import { onAbort } from '../base/pending-calls.js';
import { Teardown, teardowns } from '../base/teardown.js';
import { retryPause } from '../base/time/retry-pause.js';
import { checkMethods } from '../base/options/arguments.js';
import { checkValue } from '../base/options/option-table.js';
import { notLeader, refuseRead, transferFailed } from '../runtime/client/call-errors.js';
import { limits, type CallOptions } from '../runtime/client/call-options.js';
import type { Applied } from '../runtime/client/call-results.js';
import type { ClusterEvent } from '../runtime/supervision/events.js';
import type { Leader } from '../runtime/supervision/leader-view.js';
import { limitedCall, type LimitedWork } from '../runtime/client/limited-call.js';
import { checkListener } from '../runtime/client/nodes.js';
import { recognizeCopies } from '../base/errors.js';
import type { AnswerOf, CommandOf, QueryOf, ResultOf } from '../runtime/machine/state-machine.js';
import { asNodeId, type NodeId } from '../raft/brands.js';
import { changeMembers } from './change-members.js';
import type { Identified } from './joining/applicant.js';
import type { Work } from './leader-work.js';
import { checkMemberAddresses, warnOfLoopback } from './addresses.js';
import type { ReplicaOptions, ResolvedReplicaOptions } from './options.js';
import { ReplicaClient } from './replica-client.js';
import { describe, diagnose, statusOf, type ReplicaStatus } from './status.js';
import type { Mandate } from './mandate.js';

/**
 * One replica of a service that runs in several processes and elects a leader among them. The Raft node runs
 * on a worker thread, so the service can block its event loop for seconds without losing leadership.
 *
 * @typeParam M The class of the `stateMachine` option, which types `propose` and `read`.
 * @example
 * ```js
 * const replica = await Replica.start({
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

  readonly #client: ReplicaClient;
  readonly #teardown = new Teardown();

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
      leadership: { parameters: [limits], isSynchronous: true },
      transferLeadership: { parameters: ['to', limits] },
      waitForLeader: { parameters: [['afterTerm', ...limits]] },
      propose: { parameters: ['value', limits] },
      read: { parameters: ['query', limits] },
      changeMembers: { parameters: ['members', limits] },
      status: { parameters: [limits] },
      subscribe: { parameters: ['listener'], isSynchronous: true },
      stop: {
        parameters: [],
        surplusHint: 'this call stops this replica, and no other; as a callback, pass `() => replica.stop()`',
      },
    });
  }

  private constructor(client: ReplicaClient) {
    this.options = client.options;
    this.#client = client;
    client.nodes.toLeader.describe = (what) => describe(client, what);
    teardowns.set(this, this.#teardown);
    client.onSignal = () => this.stop();
  }

  /**
   * Starts a replica. Resolves once it is listening, without waiting for its peers or for a leader.
   * `status().waitsFor` says what it still needs. A state machine may still be loading, and if that fails, later
   * calls reject with the reason.
   *
   * If a port or the `dataDir` is still in use, the call waits up to `predecessorTimeoutMs` for it. Aborting
   * `signal` ends that wait, and the call rejects with the signal's reason. If the service handles SIGTERM or
   * SIGINT itself and one arrives during the start, the call resolves with a stopped replica.
   *
   * If a replica of this process uses the port or the `dataDir`, as after a hot reload, the call rejects at once and
   * names that replica. It waits only for one that is stopping.
   *
   * @throws {ElectorateError} `invalidOption` before anything is written. `dataDirUnusable`, `storeForeign`,
   * `storeLocked`, `storeLost` or `startFailed` if the start fails; nothing is left running.
   */
  static async start<M = undefined>(given: ReplicaOptions, start: CallOptions = {}): Promise<Replica<M>> {
    return await limitedCall(
      start,
      async ({ signal }) => new Replica<M>(await ReplicaClient.start(given, signal)),
      () => 'The replica had not finished starting.',
    );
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
   * If `work` returns, the replica remains leader and does not call it again in that term. Every voluntary
   * transfer, such as for `stop()`, a removal or a higher priority, waits up to `windUpMs` for `work` to end.
   *
   * Resolves when the replica is stopped. Rejects with the error that `work` throws, unless the signal has
   * aborted and the error's name, class, code or cause says abort or cancel. Such an error causes a process warning
   * and the event `workErrorIgnored`, unless it is or wraps the signal's reason or a standard abort error. After a
   * rejection, the replica leaves leadership to its peers until `lead` is called again, even if another callback
   * still runs.
   *
   * @throws {ElectorateError} `stateMachineFailed`, `nodeDown` or the code of another cause, if this replica's node
   * or a majority of the voters has failed and will not be restarted. `clusterFailed` if the replica's thread has died,
   * for example because it ran out of memory. The replica is then gone, so exit or start a new one.
   */
  async lead(work: Work<M>): Promise<void> {
    checkListener('work', work);
    for await (const mandate of this.#terms({}, () => true))
      await this.#client.work.work(mandate, work as Work);
    await retryPause(this);
  }

  /**
   * Yields one {@link Mandate} for each term in which this replica is the leader, and ends when the replica
   * is stopped. A voluntary transfer waits up to `windUpMs` for the body of a `for await` loop, which has ended when
   * the loop asks for the next mandate or exits. Nothing waits for a caller of `next()`.
   * `timeoutMs` limits the wait for each term. Once its last loop has ended, by `break`, an error, a timeout or
   * `signal`, the replica leaves leadership to its peers. The loop throws the same errors of the replica as {@link Replica.lead}.
   *
   * @example
   * ```js
   * for await (const { term, signal } of replica.leadership()) await runJobs(term, signal);
   * ```
   */
  leadership(options: CallOptions = {}): AsyncGenerator<Mandate<M>, void, undefined> {
    let isLoop = false;
    const terms = this.#terms(options, () => isLoop);
    terms[Symbol.asyncIterator] = () => {
      isLoop = true;
      return terms;
    };
    const next = terms.next.bind(terms);
    terms.next = async () => {
      const result = await next();
      return result.done === true ? await this.#paced(result) : result;
    };
    return terms as AsyncGenerator<Mandate<M>, void, undefined>;
  }

  /** @param isLoop Whether a `for await` loop takes the mandates. A caller of `next()` never says when its work has ended. */
  async *#terms(options: CallOptions, isLoop: () => boolean): AsyncGenerator<Mandate, void, undefined> {
    const { nodes, thread, work } = this.#client;
    using loop = work.openLoop(isLoop());
    // A leader gets its mandate at once. The pause comes first, so that the mandate is current when it is yielded.
    await retryPause(this);
    for (let term = 0; ;) {
      const next = this.#diagnosed(
        (limit) => nodes.untilHopeless((over) => work.after(term, over), limit),
        options,
        `${this.id} had not become the leader.`,
      );
      const mandate = await thread.keepAlive.during(next);
      if (mandate === null) return this.#client.checkNotFailed();
      ({ term } = mandate);
      // A loop body that only waits for the signal would not keep the process alive. A script that waits for one term
      // with `next()` can exit.
      const release = loop.hasBody ? thread.keepAlive.acquire() : () => {};
      const forget = onAbort(mandate.signal, () => {
        release();
        work.notify();
      });
      loop.mandate = mandate;
      work.notify();
      try {
        yield this.#client.mandateOf(mandate);
      } finally {
        forget();
        release();
        loop.mandate = null;
        work.notify();
      }
    }
  }

  /**
   * Transfers leadership to the member `to`, or to the best successor, and resolves with the new leader. The
   * local service stops first: its signal aborts, and the `lead` callback or loop body has `windUpMs` to end. A job
   * therefore calls it without `await`, and works on until its signal aborts.
   *
   * @throws {ElectorateError} `notLeader` if this replica is not the leader. `transferFailed` if no suitable
   * voter is connected, or if a different replica is elected.
   */
  async transferLeadership(to?: string, options: CallOptions = {}): Promise<Leader> {
    if (to !== undefined) checkValue('to', { type: 'text' }, to);
    return await this.#diagnosed(
      (limit) => this.#transfer(to, limit),
      options,
      'The leadership transfer had not finished.',
    );
  }

  async #transfer(to: string | undefined, options: CallOptions): Promise<Leader> {
    const { nodes } = this.#client;
    const { node, links } = await nodes.race(() => statusOf(this.#client), options);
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
    await nodes.race(() => this.#client.endTerm(wanted), options);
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
    this.#client.nodes.checkRunning();
    const leader = await this.#diagnosed(
      (limit) => this.#client.nodes.wait({ ...options, ...limit }),
      options,
      'No leader was found in time.',
    );
    return await this.#paced(leader);
  }

  /**
   * Replicates a JSON value through the current leader, and resolves when it is committed and applied. The
   * value is applied once, even if the leader changes meanwhile. It can be called on any replica. A job writes
   * through {@link Mandate.propose} instead, because this call would forward its value to a later leader.
   *
   * @throws {ElectorateError} `valueTooLarge` if the value exceeds `maxValueBytes`. `commandFailed` if the
   * state machine's `apply` throws. `outcomeUnknown` if the value may or may not be committed.
   */
  async propose<T>(value: CommandOf<M, T>, options: CallOptions = {}): Promise<Applied<ResultOf<M>>> {
    return limitedCall(
      options,
      (limit) => this.#client.nodes.toLeader.propose(value, limit) as Promise<Applied<ResultOf<M>>>,
      () => describe(this.#client, 'No leader had acknowledged the value.'),
    );
  }

  /**
   * Runs a linearizable query on the state machine: the result reflects every value that was committed before
   * the call. It can be called on any replica.
   *
   * @throws {ElectorateError} `invalidOption` if the replica has no `stateMachine`.
   * @throws {ElectorateError} `queryFailed` if the state machine's `query` throws, or the leader has no state machine.
   * @throws {ElectorateError} `mailboxFull` if too many reads are pending. Retry later.
   */
  async read(query: QueryOf<M>, options: CallOptions = {}): Promise<AnswerOf<M>> {
    if (this.#client.nodes.options.stateMachine === null) refuseRead();
    return limitedCall(
      options,
      (limit) => this.#client.nodes.toLeader.query(query, limit) as Promise<AnswerOf<M>>,
      () => describe(this.#client, 'The read had no result yet.'),
    );
  }

  /**
   * Changes the membership to exactly `members`, which maps each id to its `host:port`. This adds, removes
   * and moves members. Start a new replica first: the call tries to reach it until `timeoutMs` or
   * `signal` ends it, or for 10 s without either. An aborted call may still complete, and can be repeated.
   * It does not wait for a leader that it removes, which transfers leadership once its job has ended.
   *
   * @throws {ElectorateError} `nodeDown`, `changeInProgress`, `catchUpFailed`, `newQuorumMissing` or
   * `configurationChanged` if the change did not happen. `storeForeign` or `storeLost` if the data folder of
   * a new replica has another history. `invalidOption` if `members` is invalid, would assign this
   * replica's own id to another data folder, or adds a member while a replica's `members` option lists only itself.
   */
  async changeMembers(members: Readonly<Record<string, string>>, options: CallOptions = {}): Promise<void> {
    warnOfLoopback(checkMemberAddresses(members, this.options.credentials !== null));
    const change: LimitedWork<void> = (limit) => {
      const identify = (id: NodeId, address: string): Promise<Identified> =>
        this.#client.call((supervisor) => supervisor.identify(id, address), limit);
      const caller = { id: this.id, store: this.#client.store, members: this.options.members, identify };
      return changeMembers(members, this.#client.nodes, caller, limit);
    };
    await this.#diagnosed(change, options, 'The membership change had not finished.');
  }

  /**
   * Returns the current state of this replica: the leader, its job, its Raft node, its connections and any
   * problem. It does not contact the peers.
   */
  async status(options: CallOptions = {}): Promise<ReplicaStatus> {
    return await limitedCall(
      options,
      (limit) => this.#client.nodes.race(() => statusOf(this.#client), limit),
      () => describe(this.#client, 'The status had not arrived.'),
    );
  }

  /**
   * Calls `listener` with every event of this replica, and with the events of its peers that announce a
   * change of leader. Returns a function that unsubscribes.
   */
  subscribe(listener: (event: ClusterEvent) => void): () => void {
    return this.#client.nodes.subscribe(listener);
  }

  /**
   * Stops the replica gracefully. It aborts the leadership signal, waits up to `windUpMs` for the `lead`
   * callback or loop body, transfers leadership, and closes the connections and the store. It is safe to call twice. A job
   * that awaits it waits for itself until `windUpMs` is over, so call it there without `await`.
   */
  stop(): Promise<void> {
    return this.#teardown.run(this.#client.stop().then(() => retryPause(this)));
  }

  /** Calls {@link Replica.stop}, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  /** Resolves with a result that may have been ready at once, without letting a loop of such calls starve timers. */
  async #paced<T>(result: T): Promise<T> {
    await retryPause(this);
    return result;
  }

  /** Runs a call within its limits. Only a timeout leaves the time to ask the node and the supervisor why. */
  #diagnosed<T>(run: LimitedWork<T>, options: CallOptions, what: string): Promise<T> {
    return limitedCall(options, run, async (isTimeout) =>
      isTimeout ? await diagnose(this.#client, what) : describe(this.#client, what),
    );
  }
}
