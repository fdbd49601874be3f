/**
 * Sends proposals and reads to the leader. A call waits until there is one, and is retried at the next leader as long
 * as it had no effect.
 */
import { ElectorateError } from '../../base/errors.js';
import { maxDurationMs, maxProposalsAtOnce, maxWaitingCalls } from '../../base/limits.js';
import { toJson } from '../../base/options/json.js';
import type { Proposal } from '../../raft/log.js';
import { longestTimeout } from '../../raft/options.js';
import { Admission } from './admission.js';
import { outcomeUnknown } from './call-errors.js';
import type { Applied } from './call-results.js';
import { ResultWindow } from './result-window.js';
import { retryAtLeader, type KnownNodes } from './retry-at-leader.js';
import { SessionClient } from './session-client.js';
import type { Leader } from '../supervision/leader-view.js';
import { onAbort, type RaceOptions } from '../../base/pending-calls.js';
import type { RemoteNode } from './remote-node.js';

type CallOptions = Pick<RaceOptions, 'signal'>;

/** The calls of one client to the leader. */
export class LeaderCalls {
  readonly proposals: Admission;
  /** Adds the state of the group to a sentence. The owner of the client sets it, because only it knows that state. */
  describe: (what: string) => string = (what) => what;
  readonly #reads: Admission;
  readonly #nodes: KnownNodes;
  readonly #client = new SessionClient((proposal, options, isRetry) =>
    this.#propose(proposal, options, isRetry),
  );

  constructor(nodes: KnownNodes) {
    this.#nodes = nodes;
    this.proposals = this.admissionOf('proposals');
    this.#reads = this.admissionOf('reads');
  }

  /**
   * Sends a read to the leader of the highest known term, and retries at the next leader as long as the
   * request had no effect.
   */
  ask<T>(ask: (leader: RemoteNode) => Promise<T>, options: CallOptions): Promise<T> {
    const nodes = this.#nodes;
    const findLeader = (): Leader | Promise<Leader> =>
      nodes.view.elected ?? nodes.findLeader(() => nodes.view.elected, options);
    return retryAtLeader(nodes, { findLeader, send: ({ id }) => ask(nodes.remote(id)) }, options);
  }

  /**
   * Proposes a command to the leader. An invalid value throws synchronously, and refused calls may share a promise.
   *
   * @param retry If false, the command is not resent after an unknown outcome, and the call rejects with
   * `outcomeUnknown`.
   */
  propose(value: unknown, options: CallOptions, retry = true): Promise<Applied<unknown>> {
    if (this.proposals.isFull) return this.proposals.refuse(options.signal);
    const json = toJson(value, this.#nodes.options.maxValueBytes);
    return this.proposals.run(json.length, options.signal, () =>
      retry ? this.#client.propose(json, options) : this.#propose({ type: 'command', json }, options, false),
    );
  }

  /** Proposes a command once, to one node and for one term. It rejects with the signal's reason only if nothing was sent. */
  proposeInTerm(leader: Leader, value: unknown, options: CallOptions): Promise<Applied<unknown>> {
    const json = toJson(value, this.#nodes.options.maxValueBytes);
    return this.proposals.run(json.length, options.signal, async () => {
      try {
        return await this.#nodes.remote(leader.id).propose({ type: 'command', json }, options, leader.term);
      } catch (error) {
        throw error === options.signal?.reason ? cancelled(leader, error) : error;
      }
    });
  }

  /** Runs a linearizable query on the leader's state machine. */
  query(query: unknown, options: CallOptions): Promise<unknown> {
    if (this.#reads.isFull) return this.#reads.refuse(options.signal);
    const json = toJson(query, this.#nodes.options.maxValueBytes, 'query');
    return this.#reads.run(
      0,
      options.signal,
      async () => (await this.ask((leader) => leader.query(json, null, options), options)).answer,
    );
  }

  /** Resolves once the proposals and the reads have each had a moment without a pending call. */
  async idle(): Promise<void> {
    await Promise.all([this.proposals.idle(), this.#reads.idle()]);
  }

  /** Creates a queue for one kind of calls to a node. */
  admissionOf(kind: keyof typeof maxWaitingCalls): Admission {
    const laneSize = this.#nodes.options.mailbox.data;
    // Proposals and reads each get half of the leader's data lane. Even a smaller lane takes one whole batch.
    const maxRunning = Math.max(maxProposalsAtOnce, Math.floor(laneSize / 2));
    const hasResults = kind === 'proposals' && this.#nodes.options.stateMachine !== null;
    const window = hasResults ? new ResultWindow(() => this.#nodes.platform.nowMs()) : undefined;
    const overloaded = (): ElectorateError => {
      const why = `The request was rejected because too many ${kind} are pending (see the \`mailbox.data\` option). Retry when earlier requests have completed`;
      const leader = this.#nodes.view.elected;
      return new ElectorateError('mailboxFull', why, { details: leader === null ? {} : { node: leader.id } });
    };
    const maxPending = laneSize + maxWaitingCalls[kind];
    return new Admission({ maxRunning, maxPending, window }, overloaded, this.#nodes.platform);
  }

  /**
   * Proposes to the leader of the highest known term, and moves on to the next leader as long as nothing was
   * replicated.
   *
   * @param isRetry Whether an earlier attempt may have been replicated. If so, a full mailbox is waited out,
   * and the wait for a leader has a timeout.
   */
  #propose(proposal: Proposal, options: CallOptions, isRetry: boolean): Promise<Applied<unknown>> {
    const nodes = this.#nodes;
    let leaderlessSinceMs: number | null = null;
    const findLeader = (): Leader | Promise<Leader> => {
      const known = nodes.view.proposedTo;
      if (known !== null) return known;
      leaderlessSinceMs ??= nodes.platform.nowMs();
      return isRetry ? this.#findInTime(options, leaderlessSinceMs) : this.#findProposalTarget(options);
    };
    const send = (leader: Leader): Promise<Applied<unknown>> => {
      // A candidate is not a leader, or one that keeps losing would extend the wait forever.
      if (leader === nodes.view.elected) leaderlessSinceMs = null;
      return nodes.remote(leader.id).propose(proposal, options);
    };
    return retryAtLeader(nodes, { findLeader, send, waitsForRoom: isRetry, cancelled }, options);
  }

  /** Waits for a node to propose to. Rejects if there is none within 100 election timeouts of `sinceMs`. */
  async #findInTime({ signal }: CallOptions, sinceMs: number): Promise<Leader> {
    const withinMs = Math.min(maxDurationMs, 100 * longestTimeout(this.#nodes.options));
    const late = new AbortController();
    const end = (): void => late.abort(signal?.reason);
    const cancel = this.#nodes.platform.after(sinceMs + withinMs - this.#nodes.platform.nowMs(), () =>
      late.abort(new Error(this.describe(`No node became leader within ${withinMs} ms.`))),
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
    return await this.#nodes.findLeader(() => this.#nodes.view.proposedTo, options);
  }
}

/** The node may have accepted a proposal before its signal aborted. */
function cancelled({ id }: Leader, reason: unknown): ElectorateError {
  return outcomeUnknown(id, 'the call was cancelled', reason);
}
