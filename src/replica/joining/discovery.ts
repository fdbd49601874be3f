/**
 * Queries the other configured members at start, without joining them, and forms or finds the group.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { runningTimeout } from '../../base/time/ticker.js';
import { onAbort } from '../../base/pending-calls.js';
import { handshakeMs, maxRedialMs, refusedRedialMs, tickMs } from '../../base/limits.js';
import { fetchPeerInfo } from '../../runtime/network/peer-info.js';
import { explainFailure, refusalIn } from '../../runtime/network/failure.js';
import type { Hello } from '../../runtime/network/hello.js';
import { Peer } from '../../runtime/network/peer.js';
import type { Refusal } from '../../runtime/network/refusal.js';
import { asNodeId, type NodeId } from '../../raft/brands.js';
import type { Configuration } from '../../raft/configuration.js';
import { decideFounding, outsider, readIntroduction, type Introduction } from './founding.js';
import type { ResolvedReplicaOptions } from '../options.js';

/** The interval between two queries to a peer, in ms. */
export const retryMs = 100;

/**
 * The longest time between two connection attempts of a peer, in ms. The previous process at this address may have
 * refused the last attempt, or its machine may have left that attempt to time out.
 */
const redialGapMs = Math.max(refusedRedialMs, handshakeMs + tickMs + maxRedialMs);

/**
 * How long a replica that lists only itself listens for an existing group, in ms. It leaves a peer's next attempt the
 * time for its handshake.
 */
const listenMs = redialGapMs + handshakeMs;

/**
 * Polls the other members until it is clear which group this node belongs to. Resolves with the node's
 * bootstrap configuration.
 *
 * @param onWaiting Called with the reason after each inconclusive round, and with the refusals of that round.
 * @param wasCalled Returns whether a member of a running group with this name has connected to this process.
 */
export async function awaitFounding(
  self: Introduction,
  options: ResolvedReplicaOptions,
  signal: AbortSignal,
  onWaiting: (why: string, refusals: ReadonlyMap<NodeId, Refusal>) => void,
  wasCalled: () => boolean,
): Promise<Configuration> {
  // The founder of a group that has grown may still list only itself. With an emptied disk it has no peer to
  // query and would form a second group, so it waits for the existing members to connect.
  if (othersIn(options).length === 0) {
    await listenForGroup(signal);
    if (wasCalled()) return outsider;
  }
  for (;;) {
    const refusals = new Map<NodeId, Refusal>();
    const replies = await Promise.all(
      othersIn(options).map(async ([id, address]) => {
        try {
          return [id, await introductionOf(id, address, options)] as const;
        } catch (error) {
          const refusal = refusalIn(error);
          if (refusal !== null) refusals.set(id, refusal);
          return [id, explainFailure(error)] as const;
        }
      }),
    );
    signal.throwIfAborted();
    const founding = decideFounding(self, options.members, new Map<NodeId, Introduction | string>(replies));
    if ('configuration' in founding) return founding.configuration;
    onWaiting(founding.waitsFor, refusals);
    await sleep(retryMs, undefined, { signal });
  }
}

/** Resolves once the thread has run for {@link listenMs}. A stalled thread accepts no connections. */
async function listenForGroup(signal: AbortSignal): Promise<void> {
  signal.throwIfAborted();
  await new Promise<void>((resolve) => {
    const end = (): void => {
      cancelTimeout();
      forget();
      resolve();
    };
    const cancelTimeout = runningTimeout(listenMs, end);
    const forget = onAbort(signal, end);
  });
  signal.throwIfAborted();
}

/** Fetches a peer's introduction. Rejects if the peer is unreachable, or has another id or group. */
export async function introductionOf(
  id: NodeId,
  address: string,
  { group, credentials }: ResolvedReplicaOptions,
): Promise<Introduction> {
  return readIntroduction(await fetchPeerInfo({ id, group, address }, credentials), id, group);
}

/**
 * Performs only the handshake with a peer. Resolves with its hello or refusal, or null if there was no
 * response.
 */
export async function exchangeHello(
  other: { readonly id: NodeId; readonly address: string },
  self: Hello,
  { credentials }: ResolvedReplicaOptions,
  signal: AbortSignal,
): Promise<Hello | Refusal | null> {
  // List only this peer as excluded, because the hello must fit into an HTTP header.
  const generation = self.generation && {
    ...self.generation,
    leftOut: self.generation.leftOut.filter(({ id }) => id === other.id),
  };
  return await new Promise((resolve) => {
    const end = (reply: Hello | Refusal | null): void => {
      forget();
      peer.close();
      resolve(reply);
    };
    const peer = new Peer(
      { id: other.id, addresses: () => [other.address] },
      () => ({ ...self, generation, onlyAsks: true }),
      credentials,
      {
        validate: () => null,
        onMet: end,
        onRefused: end,
        onLost: () => end(null),
        onMalformed: () => end(null),
        onFrame: () => {},
      },
    );
    const forget = onAbort(signal, () => end(null));
  });
}

/** Returns the entries of the `members` option, without this replica. */
export function othersIn({ id: self, members }: ResolvedReplicaOptions): [id: NodeId, address: string][] {
  return Object.entries(members).flatMap(([id, address]) => (id === self ? [] : [[asNodeId(id), address]]));
}
