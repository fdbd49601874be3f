/**
 * Runs the requests that occupy a leader for a while: membership changes and leadership transfers. A leader that is
 * hung, isolated or blocked by its disk never reports that it was replaced, so its successor's election ends them.
 */
import { ElectorateError, type ErrorCode } from '../../base/errors.js';
import { onAbort, timeLimit } from '../../base/pending-calls.js';
import type { NodeId } from '../../raft/brands.js';
import { longestTimeout } from '../../raft/options.js';
import type { Leader } from '../supervision/leader-view.js';
import type { CallOptions } from './call-options.js';
import type { Nodes } from './nodes.js';
import type { RemoteNode } from './remote-node.js';
import { retryAtLeader } from './retry-at-leader.js';

interface FollowOptions extends Pick<CallOptions, 'signal'> {
  /** True if no caller waits for the request. It then lets the process exit, and outlasts a failed majority. */
  readonly isBackground?: boolean;
}

/** The refusals that blame other nodes, and that a leader also gives if it is itself cut off. */
const blamesPeers = new Set<ErrorCode>(['catchUpFailed', 'newQuorumMissing', 'transferFailed']);

const replaced = Symbol('replaced');

/**
 * Runs `request` at the ready leader, and again at each successor until one of them decides it.
 *
 * @param request Must be idempotent. The signal that it gets also aborts when its leader is replaced.
 */
export async function followLeader<T>(
  nodes: Nodes,
  request: (node: RemoteNode, attempt: CallOptions, leader: Leader) => Promise<T>,
  options: FollowOptions,
): Promise<T> {
  const { signal, isBackground = false } = options;
  const findLeader = (): Promise<Leader> =>
    isBackground ? nodes.until(() => nodes.current, { signal }) : nodes.wait({ signal });
  const run = async (leader: Leader, attempt: CallOptions): Promise<T> => {
    const node = nodes.remote(leader.id);
    try {
      return await request(node, attempt, leader);
    } catch (error) {
      if (error instanceof ElectorateError && blamesPeers.has(error.code))
        await awaitConfirmation(nodes, node, attempt);
      throw error;
    }
  };
  const send = async (leader: Leader): Promise<T> => {
    const result = await untilReplaced(nodes, leader, (attempt) => run(leader, attempt), options).catch(
      (error: unknown) => {
        signal?.throwIfAborted();
        throw error;
      },
    );
    if (result !== replaced) return result;
    throw new ElectorateError('notLeader', `${leader.id} was replaced`, { details: { node: leader.id } });
  };
  // These requests are rare, so they wait out a flood of proposals or reads instead of sharing its refusal.
  return await retryAtLeader(nodes, { findLeader, send, waitsForRoom: true, isBackground }, options);
}

/** Asks one leader to transfer leadership. Resolves when a later term has a leader, by transfer or by election. */
export async function transferFrom(
  nodes: Nodes,
  leader: Leader,
  to: NodeId | null,
  { signal }: CallOptions,
): Promise<void> {
  await untilReplaced(nodes, leader, (attempt) => nodes.remote(leader.id).transfer(to, attempt), { signal });
  await nodes.wait({ afterTerm: leader.term, signal });
}

async function untilReplaced<T>(
  nodes: Nodes,
  { term }: Leader,
  run: (attempt: CallOptions) => Promise<T>,
  { signal, isBackground = false }: FollowOptions,
): Promise<T | typeof replaced> {
  signal?.throwIfAborted();
  const over = new AbortController();
  const attempt = { signal: over.signal };
  const forget = onAbort(signal, () => over.abort(signal?.reason));
  const findSuccessor = (): typeof replaced | null => {
    if (!isBackground) nodes.failures.checkQuorum();
    return (nodes.current?.term ?? 0) > term ? replaced : null;
  };
  const begin = (): Promise<T | typeof replaced> =>
    Promise.race([run(attempt), nodes.until(findSuccessor, attempt)]);
  try {
    return await (isBackground ? begin() : nodes.race(begin));
  } finally {
    forget();
    over.abort();
  }
}

/** Waits until a quorum has confirmed the leader, but no longer than the other nodes need to replace it. */
async function awaitConfirmation(nodes: Nodes, node: RemoteNode, attempt: CallOptions): Promise<void> {
  const { options } = nodes;
  const signal = timeLimit(2 * (longestTimeout(options) + options.electionJitterMs), nodes.platform);
  // A leader that steps down meanwhile may still get a successor, whose election ends the attempt.
  const confirm = (): Promise<unknown> =>
    node.readIndex(attempt).catch(() => nodes.until(() => null, attempt));
  await nodes.race(confirm, { signal }).catch(() => {});
}
