/**
 * Opens a direct MessagePort channel between two node threads, and can revoke it instantly through shared
 * memory.
 */
import { Gate } from '../../actor/transport/direct-channel.js';
import { workerPlatform, type Platform } from '../../../base/platform.js';
import type { NodeId } from '../../../raft/brands.js';
import type { NodeThread } from '../node-thread.js';

type End = Pick<NodeThread, 'id' | 'incarnation' | 'join'>;

export class PortChannels {
  /** The gate for each direction of each open channel, keyed by sender and receiver. */
  readonly #gates = new Map<string, Gate>();
  readonly #platform: Platform;

  constructor(platform: Platform = workerPlatform) {
    this.#platform = platform;
  }

  /** Opens a channel between two nodes, unless they already have one. */
  open(a: End, b: End): void {
    if (this.#gates.has(keyOf(a.id, b.id))) return;
    const there = this.#createGate(a.id, b.id);
    const back = this.#createGate(b.id, a.id);
    const { port1, port2 } = this.#platform.createChannel();
    a.join({ peer: b.id, incarnation: b.incarnation, outgoing: there, incoming: back, port: port1 });
    b.join({ peer: a.id, incarnation: a.incarnation, outgoing: back, incoming: there, port: port2 });
  }

  /**
   * Closes one direction immediately. The sender closes its port on its next attempt to send. The caller must
   * close both directions.
   *
   * @param hasReceiver Whether the receiver is still connected. If so, it gets the messages in flight.
   * @returns The number of messages that were in flight and are now lost.
   */
  close(from: NodeId, to: NodeId, hasReceiver: boolean): number {
    const key = keyOf(from, to);
    const gate = this.#gates.get(key);
    this.#gates.delete(key);
    if (!hasReceiver) return gate?.close() ?? 0;
    gate?.seal();
    return 0;
  }

  #createGate(from: NodeId, to: NodeId): SharedArrayBuffer {
    const memory = Gate.allocate();
    this.#gates.set(keyOf(from, to), new Gate(memory));
    return memory;
  }
}

/** The key is unambiguous because node ids contain no spaces. */
function keyOf(from: NodeId, to: NodeId): string {
  return `${from} ${to}`;
}
