/** The public handle to one node of a cluster. */
import { maxLogPage } from '../base/limits.js';
import type { NodeStatus } from '../runtime/actor/node-status.js';
import { notLeader, outcomeUnknown, refuseRead } from '../runtime/client/call-errors.js';
import type { Answered, Applied, LogEntry } from '../runtime/client/call-results.js';
import type { AnswerOf, CommandOf, QueryOf, ResultOf } from '../runtime/machine/state-machine.js';
import { checkMethods } from '../base/options/arguments.js';
import { toJson } from '../base/options/json.js';
import { checkValue } from '../base/options/option-table.js';
import { asLogIndex, type LogIndex, type NodeId } from '../raft/brands.js';
import { limits, type CallOptions } from '../runtime/client/call-options.js';
import type { ClusterClient } from './cluster-client.js';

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

/** Options of {@link NodeHandle.propose}. */
export interface NodeProposeOptions extends CallOptions {
  /**
   * Whether the value waits in a queue with the overload limits of `cluster.propose`, which sends fewer values at a
   * time while the state machine's results are large. Other calls, such as a fault, can overtake a waiting value.
   *
   * @default false
   */
  readonly paced?: boolean | undefined;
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
   * @throws {ElectorateError} `outcomeUnknown` if the value had been sent, and the node lost leadership or exited
   * before it replied, or the call timed out. `timedOut` only if a `paced` value was never sent.
   * @throws The reason of `signal` if it aborts. The value may still be committed.
   * @throws {ElectorateError} `commandFailed` if the value was committed and the state machine threw.
   */
  propose<T>(value: CommandOf<M, T>, options?: NodeProposeOptions): Promise<Applied<ResultOf<M>>>;
  /**
   * Queries the state machine of this node, which need not be the leader. Resolves with the `answer` and the
   * `index` of the last log entry that it reflects.
   *
   * @param query A JSON value for the state machine's `query` method.
   * @throws {ElectorateError} `nodeDown` if the node is not running; `queryFailed` if the state machine threw
   * or has no `query` method; `unknownCommand` if it has halted; `mailboxFull` if it is stuck; `invalidOption` if the
   * cluster has no `stateMachine`.
   * @example
   * ```js
   * const { answer, index } = await cluster.node('n2').read(query, { consistency: 'local' });
   * ```
   */
  read(query: QueryOf<M>, options?: ReadOptions): Promise<Answered<AnswerOf<M>>>;
}

const signatures = {
  status: { parameters: [limits] },
  log: { parameters: [['from', 'limit', ...limits]] },
  propose: {
    parameters: ['value', ['paced', ...limits]],
    hints: { retry: 'only `cluster.propose` retries' },
  },
  read: { parameters: ['query', ['consistency', ...limits]] },
};

/** Creates the handle to a member. */
export function createNodeHandle<M>(client: ClusterClient, id: NodeId): NodeHandle<M> {
  const { nodes } = client;
  const what = `${id} had not replied.`;
  const readIndex = (limit: CallOptions): Promise<LogIndex> => {
    // The failure of a majority says more than `nodeDown`.
    nodes.failures.checkQuorum();
    return nodes
      .remote(id)
      .whileRunning((wait) => nodes.toLeader.ask((leader) => leader.readIndex(wait), wait), limit);
  };
  const handle: NodeHandle<M> = {
    id,
    status: async (options = {}) =>
      await client.explained(what, options, (limit) => nodes.remote(id).status(limit)),
    log: async (options = {}) => {
      const { from = 1, limit: count = maxLogPage } = options;
      checkValue('from', { type: 'count', min: 1 }, from);
      checkValue('limit', { type: 'count', min: 1, max: maxLogPage }, count);
      return await client.explained(what, options, (limit) => nodes.remote(id).log(from, count, limit));
    },
    propose: async (value, options = {}) => {
      const json = toJson(value, client.options.maxValueBytes);
      const applied = await client.explained(what, options, (limit) => {
        const remote = nodes.remote(id);
        const send = (): Promise<Applied<unknown>> =>
          remote.propose({ type: 'command', json }, limit).catch((error: unknown) => {
            // The node may still commit the value. The reason of the caller's own signal stays as it is.
            const isTimeout = error === limit.signal?.reason && error !== options.signal?.reason;
            throw isTimeout ? outcomeUnknown(id, 'the call timed out', error) : error;
          });
        if (options.paced !== true) return send();
        // Each node has its own queue, so that a hung one holds up no other proposals.
        const queue = (remote.queue ??= nodes.toLeader.admissionOf('proposals'));
        // A deposed leader may be hung, and would never reply to the values that still wait.
        const start = () => (remote.queue === queue ? send() : Promise.reject(notLeader(id, null)));
        return queue.run(json.length, limit.signal, start);
      });
      return applied as Applied<ResultOf<M>>;
    },
    read: async (query, options = {}) => {
      if (client.options.stateMachine === null) refuseRead();
      const { consistency = 'linearizable' } = options;
      const json = toJson(query, client.options.maxValueBytes, 'query');
      checkValue('consistency', { type: 'choice', of: ['linearizable', 'local'] }, consistency);
      return await client.explained(what, options, async (limit) => {
        const index = consistency === 'local' ? asLogIndex(0) : await readIndex(limit);
        return (await nodes.remote(id).query(json, index, limit)) as Answered<AnswerOf<M>>;
      });
    },
  };
  return checkMethods('cluster.node(id)', handle, signatures, client);
}
