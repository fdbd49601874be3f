/**
 * Queries the other configured members at start, to form the group or to detect an old copy, without joining
 * them.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { runningTimeout } from '../../base/time/ticker.js';
import { onAbort } from '../../base/pending-calls.js';
import { maxRedialMs } from '../../base/limits.js';
import type { NodeStatus } from '../../runtime/actor/node-status.js';
import { isOtherGroup } from '../../runtime/network/admission.js';
import { fetchPeerInfo } from '../../runtime/network/peer-info.js';
import { explainFailure } from '../../runtime/network/failure.js';
import type { Hello } from '../../runtime/network/hello.js';
import { Peer } from '../../runtime/network/peer.js';
import type { Refusal } from '../../runtime/network/refusal.js';
import { asNodeId, type NodeId } from '../../raft/brands.js';
import { isSoleVoter, type Configuration } from '../../raft/configuration.js';
import { isOlder } from '../../raft/log.js';
import { decideFounding, outsider, readIntroduction, type Introduction } from './founding.js';
import type { ResolvedReplicaOptions } from '../options.js';

/** The interval between two queries to a peer, in ms. */
const retryMs = 100;

/**
 * How long a replica that lists only itself listens for an existing group, in ms. It exceeds the longest
 * reconnect backoff.
 */
const listenMs = 1.5 * maxRedialMs;

/**
 * Polls the other members until it is clear which group this node belongs to. Resolves with the node's
 * bootstrap configuration.
 *
 * @param onWaiting Called with the reason after each inconclusive round.
 * @param wasCalled Returns whether a member of a running group with this name has connected to this process.
 */
export async function awaitFounding(
  self: Introduction,
  options: ResolvedReplicaOptions,
  signal: AbortSignal,
  onWaiting: (why: string) => void,
  wasCalled: () => boolean,
): Promise<Configuration> {
  // The founder of a group that has grown may still list only itself. With an emptied disk it has no peer to
  // query and would form a second group, so it waits for the existing members to connect.
  if (othersIn(options).length === 0) {
    await listenForGroup(signal);
    if (wasCalled()) return outsider;
  }
  for (;;) {
    const replies = await Promise.all(
      othersIn(options).map(
        async ([id, address]) =>
          [id, await introductionOf(id, address, options).catch(explainFailure)] as const,
      ),
    );
    signal.throwIfAborted();
    const founding = decideFounding(self, options.members, new Map(replies));
    if ('configuration' in founding) return founding.configuration;
    onWaiting(founding.waitsFor);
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
 * Asks the other members, for at most one election timeout of running time, whether the membership changed
 * after the end of this node's log. Resolves with the id of a member that says so, or null.
 */
export async function findLaterMembers(
  { id, incarnation, lastLogTerm, lastLogIndex, configuration }: NodeStatus,
  store: string,
  options: ResolvedReplicaOptions,
  signal: AbortSignal,
): Promise<NodeId | null> {
  const { group, members, node } = options;
  const { generation } = configuration;
  const configured = { term: lastLogTerm, index: lastLogIndex };
  // Include the generation. Otherwise members that a recovery excluded would take a recovered backup for an
  // old copy.
  const self = { group, id, address: members[id] ?? '', store, incarnation, configured, generation };
  const over = new AbortController();
  const cancelTimeout = runningTimeout(node.electionTimeoutMs, () => over.abort());
  const forget = onAbort(signal, () => over.abort());
  const knowing = await Promise.all(
    othersIn(options).map(async ([other, address]) => {
      while (!over.signal.aborted) {
        const isLater =
          knowsLater(await exchangeHello({ id: other, address }, self, options, over.signal), self) &&
          (await introductionOf(other, address, options).then(
            (theirs) => provesOldCopy(theirs, self, configuration),
            () => null,
          ));
        if (isLater === true) over.abort();
        if (isLater !== null) return isLater ? other : null;
        await sleep(retryMs, undefined, { signal: over.signal }).catch(() => {});
      }
      return null;
    }),
  );
  cancelTimeout();
  forget();
  return knowing.find((other) => other !== null) ?? null;
}

/**
 * Whether the peer knows a newer configuration, or null if its response does not tell.
 */
function knowsLater(reply: Hello | Refusal | null, self: Hello): boolean | null {
  if (reply === null) return null;
  // A peer refuses for these reasons only if its configuration is at least as new, or if it has seen a later
  // incarnation of this node.
  if ('reason' in reply)
    return ['notAMember', 'otherStore', 'oldCopy', 'oldGeneration'].includes(reply.reason) ? true : null;
  // A node that has just started has not yet reported its log's configuration to its supervisor.
  return reply.configured.index === 0 ? null : isOlder(self.configured, reply.configured);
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

/** Whether a peer's newer configuration proves that the data folder of this sole voter is an old copy. */
function provesOldCopy({ configuration: theirs }: Introduction, self: Hello, own: Configuration): boolean {
  if (theirs === undefined) return true;
  if (isOtherGroup(theirs, own)) return false;
  // A leader sends an entry while writing it, and may have been killed before the write finished. If that
  // entry still needs this store as the sole voter, no other leader can exist.
  const outgoing = { ...theirs, voters: theirs.oldVoters ?? theirs.voters, oldVoters: null };
  return !isSoleVoter(outgoing, self.id, self.store);
}

function othersIn({ id: self, members }: ResolvedReplicaOptions): [id: NodeId, address: string][] {
  return Object.entries(members).flatMap(([id, address]) => (id === self ? [] : [[asNodeId(id), address]]));
}
