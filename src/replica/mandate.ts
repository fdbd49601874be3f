/** The leader lease as a job gets it, with the write that only the leader of its term can make. */
import { ElectorateError, type ErrorCode } from '../base/errors.js';
import { checked } from '../base/options/arguments.js';
import { onAbort, timeLimit } from '../base/pending-calls.js';
import type { NodeId } from '../raft/brands.js';
import { limits, type CallOptions } from '../runtime/client/call-options.js';
import type { Applied } from '../runtime/client/call-results.js';
import { limitedCall } from '../runtime/client/limited-call.js';
import type { Nodes } from '../runtime/client/nodes.js';
import type { Lease, ServiceLease } from '../runtime/lease/service-lease.js';
import type { CommandOf, ResultOf } from '../runtime/machine/state-machine.js';

/**
 * A leader lease: the right of this replica's service to act as the only leader during one term.
 *
 * @typeParam M The class of the `stateMachine` option, which types `propose`.
 * @example
 * ```js
 * await replica.lead(async (mandate) => {
 *   while (mandate.isCurrent()) await runNextJob({ fencingToken: mandate.term, signal: mandate.signal });
 * });
 * ```
 */
// oxlint-disable-next-line typescript/no-explicit-any -- Only `any` lets a plain `Mandate` take that of every state machine.
export interface Mandate<M = any> extends Lease {
  /**
   * Replicates a JSON value in this term or not at all, and resolves when it is committed and applied. Unlike
   * `replica.propose`, it is never forwarded or retried, so it cannot follow a write of a later leader. During a voluntary
   * transfer it still works after `signal` has aborted, until the job ends or `windUpMs` is over.
   *
   * If leadership is gone, `signal` aborts before the call rejects, and its reason is the error's `cause`. `lead` does not
   * take that error for a failure of the job.
   *
   * @throws {ElectorateError} `leadershipLost` if leadership is gone and the value was not committed. `outcomeUnknown` if
   * it may or may not be committed. `valueTooLarge`, `commandFailed`, `mailboxFull` and `unknownCommand` as for `replica.propose`.
   */
  propose<T>(value: CommandOf<M, T>, options?: CallOptions): Promise<Applied<ResultOf<M>>>;
}

/** The parts of a replica that its mandates use. */
interface MandateOwner {
  readonly id: NodeId;
  readonly options: { readonly windUpMs: number };
  readonly nodes: Nodes;
  readonly lease: ServiceLease;
  /** Aborts the signal, waits for the jobs, and transfers leadership. */
  endTerm(to: null): Promise<void>;
}

/** The errors with which a node that no longer leads, or no longer runs, refuses a proposal. */
const refusals: ReadonlySet<ErrorCode> = new Set([
  'notLeader',
  // A replica's node replies so during a transfer, or if its state machine cannot apply and another voter can take over.
  'leaderUnconfirmed',
  'nodeDown',
  'storeFailed',
  'clusterStopped',
  'clusterFailed',
]);

/** Adds `propose` to a lease of this replica. */
export function mandateOf(lease: Lease, owner: MandateOwner): Mandate {
  const { id, nodes } = owner;
  const { term, signal } = lease;
  const expired = expiryOf(lease, owner.options.windUpMs);

  const send = async (value: unknown, limit: AbortSignal | undefined): Promise<Applied<unknown>> => {
    const either = limit === undefined ? expired : AbortSignal.any([limit, expired]);
    try {
      // This reads the clock, because the signal comes late after a pause of the process.
      lease.isCurrent();
      return await nodes.toLeader.proposeInTerm({ id, term }, value, { signal: either });
    } catch (error) {
      if (error === expired.reason) throw lost('leadershipLost');
      if (!(error instanceof ElectorateError) || error === limit?.reason) throw error;
      const isCancelled = limit?.aborted === true && !expired.aborted;
      const isUnknown = error.code === 'outcomeUnknown' && !isCancelled;
      if (!isUnknown && !refusals.has(error.code)) throw error;
      // The reply may overtake the notice that the term is ending.
      if (!signal.aborted && error.code === 'leaderUnconfirmed') owner.endTerm(null).catch(() => {});
      else if (!signal.aborted) owner.lease.end(term, 'deposed');
      throw lost(isUnknown ? 'outcomeUnknown' : 'leadershipLost');
    }
  };
  const lost = (code: 'leadershipLost' | 'outcomeUnknown'): ElectorateError => {
    const cause = signal.reason as ElectorateError;
    const outcome = code === 'outcomeUnknown' ? 'may or may not be committed' : 'was not committed';
    return new ElectorateError(code, `The value ${outcome}. ${cause.message}`, {
      cause,
      details: cause.details,
    });
  };
  const propose = async (value: unknown, options: CallOptions = {}): Promise<Applied<unknown>> =>
    await limitedCall(
      options,
      (limit) => send(value, limit.signal),
      () => nodes.toLeader.describe('No quorum had acknowledged the value.'),
    );

  return { ...lease, propose: checked('mandate.propose', { parameters: ['value', limits] }, propose, lease) };
}

/** Returns a signal that aborts with the lease. In a voluntary transfer, the node still leads for up to `windUpMs`. */
function expiryOf({ signal }: Lease, windUpMs: number): AbortSignal {
  const expiry = new AbortController();
  const follow = (): void => {
    const reason = signal.reason as ElectorateError;
    if (reason.details['reason'] !== 'handedOver') expiry.abort(reason);
    else onAbort(timeLimit(windUpMs), () => expiry.abort(reason));
  };
  if (signal.aborted) follow();
  else signal.addEventListener('abort', follow, { once: true });
  return expiry.signal;
}
