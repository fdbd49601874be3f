/**
 * A MessagePort to one incarnation of a peer, so that messages bypass the supervisor. The supervisor opens a
 * channel where the link has no faults, and revokes it by closing its gates. From that instant, neither end
 * sends a message. Those in flight still arrive, unless their receiver has been disconnected. Both ends run this code
 * in one process, so messages need no validation.
 */
import type { MessagePort } from 'node:worker_threads';
import { workerPlatform, type Platform } from '../../../base/platform.js';
import type { Envelope } from '../../../raft/messages.js';
import { pack, unpack, type Sent } from './packed.js';
import type { ChannelEnd, NodeInit } from '../node-ports.js';
import { SendWindow } from './send-window.js';

export class DirectChannel {
  /** The address fields of incoming messages, which packed messages omit. */
  readonly #addresses: Envelope;
  readonly #outgoing: Gate;
  readonly #incoming: Gate;
  readonly #port: MessagePort;
  readonly #window: SendWindow;
  readonly #platform: Platform;

  constructor(
    { peer, incarnation, outgoing, incoming, port }: ChannelEnd,
    init: NodeInit,
    platform: Platform = workerPlatform,
  ) {
    this.#platform = platform;
    this.#addresses = { group: init.group, from: peer, to: init.id, incarnation };
    this.#window = new SendWindow(init, 'to');
    this.#outgoing = new Gate(outgoing);
    this.#incoming = new Gate(incoming);
    this.#port = port;
  }

  listen(onMessages: (messages: readonly Sent[]) => void): void {
    this.#port.on('message', (posted: Posted) => {
      const messages = this.#accept(posted);
      if (messages !== undefined) onMessages(messages);
    });
  }

  /**
   * Sends the messages that fit in the send window, and drops the rest.
   *
   * @returns The number of messages sent, or null if the channel has been revoked.
   */
  send(messages: readonly Sent[]): number | null {
    const admitted = this.#window.admit(messages, this.#outgoing.inFlight) as readonly Sent[];
    if (!this.#outgoing.enter(admitted.length)) return null;
    const first = admitted[0];
    if (first !== undefined)
      this.#port.postMessage(
        (admitted.length === 1 ? pack(first) : { batch: admitted.map(pack) }) satisfies Posted,
      );
    return admitted.length;
  }

  /** Synchronously receives the next pending messages, if there are any. */
  take(): readonly Sent[] | undefined {
    if (this.#incoming.inFlight === 0) return undefined;
    const received = this.#platform.receive(this.#port);
    return received && this.#accept(received.message as Posted);
  }

  /** Whether the peer has posted messages that this end can still take. */
  get hasUnread(): boolean {
    return this.#incoming.inFlight > 0;
  }

  close(): void {
    this.#port.close();
  }

  #accept(posted: Posted): readonly Sent[] | undefined {
    const messages =
      'batch' in posted
        ? posted.batch.map((each) => unpack(each, this.#addresses))
        : [unpack(posted, this.#addresses)];
    return this.#incoming.leave(messages.length) ? messages : undefined;
  }
}

/** One message, or the messages of one turn. A batch wakes the receiver only once. */
type Posted = ReturnType<typeof pack> | { readonly batch: readonly unknown[] };

/**
 * The state of one direction of a channel, in memory that both ends and the supervisor share. One atomic
 * integer holds both the open flag and the number of messages in flight, so the thread that closes the gate
 * knows exactly how many are lost.
 */
export class Gate {
  readonly #inFlight: Int32Array;

  constructor(memory: SharedArrayBuffer, byteOffset: number = 0) {
    this.#inFlight = new Int32Array(memory, byteOffset, 1);
  }

  /** Allocates the memory of an open gate with no messages in flight. */
  static allocate(): SharedArrayBuffer {
    return new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT);
  }

  /**
   * The sender calls this before it posts messages. Returns false if the gate is closed or sealed, and they must go
   * through the router.
   */
  enter(messages: number = 1): boolean {
    const before = Atomics.add(this.#inFlight, 0, messages);
    if (before < sealed) return before > closed / 2;
    Atomics.sub(this.#inFlight, 0, messages);
    return false;
  }

  /**
   * The receiver calls this before accepting messages. Returns false if the gate has been closed, and they
   * must be dropped.
   */
  leave(messages: number = 1): boolean {
    return Atomics.sub(this.#inFlight, 0, messages) > closed / 2;
  }

  /** The number of messages that the receiver has not taken yet, or 0 if the gate is closed. */
  get inFlight(): number {
    return Math.max(0, Atomics.load(this.#inFlight, 0)) & ~sealed;
  }

  /** Lets no further message enter. Those in flight can still leave. */
  seal(): void {
    Atomics.or(this.#inFlight, 0, sealed);
  }

  /** Closes the gate. Returns the number of messages in flight, which are now lost. */
  close(): number {
    return Math.max(0, Atomics.exchange(this.#inFlight, 0, closed));
  }
}

/**
 * The value of a closed gate. It is so far below 0 that further `enter` calls cannot make the gate look open.
 */
const closed = -(2 ** 30);
/** The bit that marks a sealed gate. The bits below it go on counting the messages in flight. */
const sealed = 2 ** 30;
