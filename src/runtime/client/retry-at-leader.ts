/** The loop that sends a request to the leader, and again to the next leader as long as the request had no effect. */
import { ElectorateError } from '../../base/errors.js';
import type { ResolvedClusterOptions } from '../../base/options/cluster-options.js';
import type { Platform } from '../../base/platform.js';
import type { NodeId } from '../../raft/brands.js';
import type { Leader, LeaderView } from '../supervision/leader-view.js';
import { Backoff } from './backoff.js';
import type { CallOptions } from './call-options.js';
import type { Failures } from './failures.js';
import type { RemoteNode } from './remote-node.js';

/** The part of `Nodes` that calls to the leader use. */
export interface KnownNodes {
  readonly options: ResolvedClusterOptions;
  readonly platform: Platform;
  readonly view: LeaderView;
  readonly failures: Failures;
  remote(id: NodeId): RemoteNode;
  findLeader(check: () => Leader | null, options: CallOptions): Promise<Leader>;
  backOff(backoff: Backoff, options: CallOptions): Promise<void>;
}

/** What differs between reads, proposals and the requests that occupy a leader for a while. */
interface LeaderRequest<T> {
  /** Returns the node to ask, or waits for one. */
  readonly findLeader: () => Leader | Promise<Leader>;
  readonly send: (leader: Leader) => Promise<T>;
  /** Whether the request waits for room in a full mailbox, instead of failing. */
  readonly waitsForRoom?: boolean;
  /** Whether no caller waits for the request, so that it outlasts a failed majority. */
  readonly isBackground?: boolean;
  /** Returns the error of a request that was cancelled after it was sent. The default is the signal's reason. */
  readonly cancelled?: (leader: Leader, reason: unknown) => unknown;
}

/** The errors that show that the asked node replicated nothing and no longer leads. */
const formerLeaderCodes: ReadonlySet<string> = new Set(['notLeader', 'nodeDown', 'storeFailed']);

/** Resolves with the first result of a leader. Rejects with the first error that allows no retry. */
export async function retryAtLeader<T>(
  nodes: KnownNodes,
  { findLeader, send, waitsForRoom = false, isBackground = false, cancelled }: LeaderRequest<T>,
  { signal }: Pick<CallOptions, 'signal'>,
): Promise<T> {
  let backoff: Backoff | undefined;
  for (;;) {
    signal?.throwIfAborted();
    if (!isBackground) nodes.failures.checkQuorum();
    // Awaiting a known leader would let a later call overtake this one.
    const found = findLeader();
    const leader = 'then' in found ? await found : found;
    try {
      return await send(leader);
    } catch (error) {
      if (error === signal?.reason) throw cancelled?.(leader, error) ?? error;
      if (!(error instanceof ElectorateError)) throw error;
      const { code, details } = error;
      // An outage abandons the requests of a leader that is still in office, and that must not be forgotten.
      if (code === 'nodeDown' && !isBackground) nodes.failures.checkQuorum();
      backoff ??= new Backoff(nodes.options.heartbeatMs);
      const isBusy = code === 'leaderUnconfirmed' || (waitsForRoom && code === 'mailboxFull');
      if (isBusy) await nodes.backOff(backoff, { signal });
      else if (details['node'] === leader.id && formerLeaderCodes.has(code)) nodes.view.retire(leader);
      else throw error;
    }
  }
}
