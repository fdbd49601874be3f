/** Passes Raft messages between a replica's node and the connections to its peers. */
import type { FlatMessage } from '../base/flat-entries.js';
import type { NodeId } from '../raft/brands.js';
import type { Delivery } from '../runtime/actor/node-ports.js';
import type { RemoteIncarnation } from '../runtime/network/network.js';
import type { RejectionReason } from '../runtime/supervision/events.js';
import { checkAddresses } from '../runtime/supervision/routing/addresses.js';
import type { LocalNode } from './local-node.js';

type Node = Pick<LocalNode, 'incarnation' | 'deliver'>;

/** Drops every message from and to an incarnation that is not connected. */
export class ReplicaRouter {
  readonly #id: NodeId;
  readonly #ids: Set<NodeId>;
  readonly #remotes = new Map<NodeId, RemoteIncarnation>();
  readonly #onRejected: (from: NodeId, reason: RejectionReason, detail: string) => void;
  #node: Node | null = null;

  /** @param onRejected Called for each message of a peer that is wrongly addressed. */
  constructor(id: NodeId, onRejected: (from: NodeId, reason: RejectionReason, detail: string) => void) {
    this.#id = id;
    this.#ids = new Set([id]);
    this.#onRejected = onRejected;
  }

  /** The ids of this replica and of all nodes that were ever added, including removed ones. */
  get ids(): readonly NodeId[] {
    return [...this.#ids];
  }

  add(id: NodeId): void {
    this.#ids.add(id);
  }

  connectNode(node: Node): void {
    this.#node = node;
  }

  connectPeer(remote: RemoteIncarnation): void {
    this.add(remote.id);
    this.#remotes.set(remote.id, remote);
  }

  /** Disconnects an incarnation of the node or of a peer. Returns false if it was not connected. */
  disconnect(id: NodeId, incarnation: number): boolean {
    const connected = id === this.#id ? this.#node : this.#remotes.get(id);
    if (connected?.incarnation !== incarnation) return false;
    if (id === this.#id) this.#node = null;
    else this.#remotes.delete(id);
    return true;
  }

  /** Sends messages of the node, in one batch for each peer. */
  send(messages: readonly FlatMessage[], sentMs: number): void {
    const batches = new Map<NodeId, Delivery[]>();
    for (const message of messages)
      if (message.incarnation === this.#node?.incarnation)
        batches.getOrInsert(message.to, []).push({ message, sentMs });
    for (const [to, batch] of batches) this.#remotes.get(to)?.deliver(batch);
  }

  /** Passes the unvalidated messages of a peer's incarnation to the node. */
  receive(from: NodeId, incarnation: number, deliveries: readonly Delivery[]): void {
    if (this.#remotes.get(from)?.incarnation !== incarnation) return;
    const addressed = deliveries.filter(({ message }) => {
      const rejection = checkAddresses(message, from, incarnation, this.#isOwnId);
      if (rejection !== null) this.#onRejected(from, rejection.reason, rejection.detail);
      return rejection === null;
    });
    this.#node?.deliver(addressed);
  }

  /** Disconnects the node and all peers. */
  close(): void {
    this.#node = null;
    this.#remotes.clear();
  }

  readonly #isOwnId = (id: string): boolean => id === this.#id;
}
