/**
 * Implements the `flood` load: well-formed messages that fill the peers' mailboxes without changing their
 * state.
 */
import { asLogIndex, asTerm, type NodeId } from '../../../raft/brands.js';
import type { AppendEntriesReply, Envelope, Message } from '../../../raft/messages.js';
import { maxCount } from '../../../base/guards.js';

/**
 * Builds an AppendEntries reply that every receiver ignores.
 *
 * @param entryCount 0 sends it to the control lane, and 1 to the data lane.
 */
export function staleReply(envelope: Envelope, entryCount: 0 | 1): AppendEntriesReply {
  return {
    ...envelope,
    type: 'appendEntriesReply',
    // No node adopts term 0, and no leader has sent a request in `requestTerm`.
    term: asTerm(0),
    requestTerm: asTerm(maxCount),
    prevLogIndex: asLogIndex(0),
    entryCount,
    sent: { nowMs: 0, runningMs: 0 },
    success: false,
    hint: null,
    report: null,
  };
}

export interface Flood {
  /** The number of peers to flood. */
  readonly peers: number;
  /** Sends one burst to the next peer, in round-robin order. */
  sendNext(fill: number): void;
}

/**
 * Creates the sender of flood bursts.
 *
 * @param roster The peers. It is read anew for each burst, because nodes are added and removed.
 * @param perLane The number of messages per lane in a burst with a `fill` of 1.
 */
export function createFlood(
  self: Omit<Envelope, 'to'>,
  roster: Iterable<NodeId>,
  perLane: number,
  send: (messages: readonly Message[]) => void,
): Flood {
  let next = 0;
  // The generator shares the node's thread. Reusing the bursts leaves only the cost of sending them there.
  const bursts = new Map<NodeId, readonly Message[]>();
  return {
    get peers() {
      return [...roster].length;
    },
    sendNext(fill) {
      const peers = [...roster];
      const to = peers[next % peers.length];
      if (to === undefined) return;
      next += 1;
      const count = Math.max(1, Math.round(fill * perLane));
      let burst = bursts.get(to);
      if (burst?.length !== 2 * count) bursts.set(to, (burst = createBurst({ ...self, to }, count)));
      send(burst);
    },
  };
}

function createBurst(envelope: Omit<Envelope, 'term'>, perLane: number): readonly Message[] {
  const control = staleReply(envelope, 0);
  const data = staleReply(envelope, 1);
  return Array.from({ length: 2 * perLane }, (_, at) => (at < perLane ? control : data));
}
