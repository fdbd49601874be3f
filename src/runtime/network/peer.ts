/**
 * The outbound side of a link to a peer. It uses two connections, so that log entries never queue in front of
 * a heartbeat.
 */
import { WebSocket } from 'ws';
import { sharedNowMs } from '../../base/time/clock.js';
import type { Delivery } from '../actor/node-ports.js';
import type { FlatMessage } from '../../base/flat-entries.js';
import { maxFrameBytes } from '../../base/limits.js';
import type { NodeId } from '../../raft/brands.js';
import { ClockOffset } from './clock-offset.js';
import { isControlMessage } from '../../raft/messages.js';
import type { Frame } from './frames.js';
import { helloHeader, protocol, writeHello, type Hello } from './hello.js';
import { PeerConnection, type ConnectionListener } from './peer-connection.js';
import type { InboundConnection } from './peer-server.js';
import type { LinkStatus } from './link-status.js';
import { lookup } from './addresses/lookup.js';
import { AddressSearch } from './addresses/address-search.js';
import type { Refusal } from './refusal.js';
import { secretOptions } from './secret/challenge.js';
import type { Credentials } from './tls/credentials.js';
import { clientOptions } from './tls/tls.js';

/**
 * `control` carries votes and heartbeats, which must not be delayed. `bulk` carries entries, snapshots and
 * client requests.
 */
type ConnectionName = 'control' | 'bulk';

/** The bits of a frame's `acks`. */
const ackBits = { control: 1, bulk: 2 } as const;

interface PeerListener extends Pick<ConnectionListener, 'isStarved'> {
  /** Returns why the server's hello is refused, or null if it is the expected peer. */
  validate(hello: Hello): Refusal | null;
  /** Called with the peer's hello whenever one of the two connections opens. */
  onMet(hello: Hello): void;
  /** Receives a reply or an event from the peer's node. */
  onFrame(frame: Frame): void;
  /** Called when a malformed frame has closed a connection. The connection will be reopened. */
  onMalformed(why: string): void;
  onLost(why: string): void;
  /** @param isByPeer True if the peer refused this process, false if this process refused the peer. */
  onRefused(refusal: Refusal, isByPeer: boolean): void;
}

export class Peer {
  readonly id: NodeId;
  readonly #search: AddressSearch;
  readonly #connections: Readonly<Record<ConnectionName, PeerConnection>>;
  readonly #clock = new ClockOffset();
  /** The `acks` of the next frame to the peer. */
  #acks = 0;
  #lost = 0;
  /** The address that `bulk` tried last. */
  #bulkAddress = '';

  constructor(
    /** `addresses` returns the peer's currently known addresses, the most likely first. */
    { id, addresses }: { readonly id: NodeId; readonly addresses: () => readonly string[] },
    /** Returns the current hello of this process. */
    self: () => Hello,
    credentials: Credentials | null,
    listener: PeerListener,
  ) {
    this.id = id;
    this.#search = new AddressSearch(addresses);
    const scheme = credentials === null ? 'ws' : 'wss';
    const open = (name: ConnectionName): PeerConnection =>
      new PeerConnection(
        (options, closed) =>
          new WebSocket(`${scheme}://${this.#addressFor(name)}/${name}`, protocol, {
            ...options,
            headers: { [helloHeader]: writeHello(self()) },
            perMessageDeflate: false,
            maxPayload: maxFrameBytes,
            lookup,
            // Use a zero mask. Masking only protects caching proxies, and takes half the time of sending
            // and receiving.
            generateMask: (mask) => mask.fill(0),
            ...(credentials === null ? secretOptions(closed) : clientOptions(credentials, self().group, id)),
          }),
        {
          validate: listener.validate,
          onOpen: (hello) => {
            if (name === 'control') {
              this.#search.noteFound();
              this.#connections.bulk.reconnectNow();
            }
            listener.onMet(hello);
          },
          onFrame: (frame) => {
            if (frame.type === 'pong') this.#clock.learn(frame.atMs, frame.peerMs, sharedNowMs());
            else listener.onFrame(frame);
          },
          onMalformed: (why) => {
            listener.onMalformed(why);
            this.#lose(name, why, listener);
          },
          onLost: (why) => this.#lose(name, why, listener),
          onFailed: () => this.#tryNextAddress(name),
          isStarved: listener.isStarved,
          onRefused: (refusal, isByPeer = false) => {
            if (name === 'bulk') return;
            this.#search.noteProblem(refusal.detail);
            listener.onRefused(refusal, isByPeer);
          },
        },
        self().timeoutMs,
      );
    this.#connections = { control: open('control'), bulk: open('bulk') };
  }

  get address(): string {
    return this.#search.address;
  }

  get isConnected(): boolean {
    return this.#connections.control.isOpen && this.#connections.bulk.isOpen;
  }

  /** Whether the last attempt of a connection ended with a refusal by either process. */
  get wasRefused(): boolean {
    return this.#connections.control.wasRefused || this.#connections.bulk.wasRefused;
  }

  get status(): LinkStatus {
    const { id, address, isConnected: connected } = this;
    return {
      id,
      address,
      connected,
      lost: this.#lost,
      clock: this.#clock.best,
      problem: this.#search.problem,
    };
  }

  /** Records the arrival of a frame from the peer, which may acknowledge frames of this process. */
  noteFrame({ hello, isBulk }: InboundConnection, frame: Frame): void {
    if (hello.acks !== true) return;
    this.#acks |= isBulk === true ? ackBits.bulk : ackBits.control;
    const acks = frame.type === 'deliver' ? (frame.acks ?? 0) : 0;
    if ((acks & ackBits.control) !== 0) this.#connections.control.noteAck();
    if ((acks & ackBits.bulk) !== 0) this.#connections.bulk.noteAck();
  }

  /** Converts a delivery from the peer to the local clock, and adds this link's delay to it. */
  localize({ message, sentMs }: Delivery): Delivery {
    return { message: this.#addBacklog(message), sentMs: sentMs - (this.#clock.best?.offsetMs ?? 0) };
  }

  /**
   * Adds this link's delivery delay to a heartbeat reply. Both ends do so, because entries queue at the
   * leader and their acknowledgements queue at the follower. The message may be unvalidated.
   */
  #addBacklog(message: FlatMessage): FlatMessage {
    if (message.type !== 'appendEntriesReply' || message.entryCount !== 0) return message;
    const { backlogMs: reportedMs = 0 } = message;
    const { backlogMs } = this.#connections.bulk;
    return backlogMs === 0 || typeof reportedMs !== 'number'
      ? message
      : { ...message, backlogMs: reportedMs + backlogMs };
  }

  /** Sends Raft messages. Those that cannot be sent now are dropped, which Raft tolerates. */
  deliver(messages: readonly Delivery[]): void {
    const control: Delivery[] = [];
    const replies: Delivery[] = [];
    const large: Delivery[] = [];
    for (const { message, sentMs } of messages) {
      if (isControlMessage(message)) control.push({ message: this.#addBacklog(message), sentMs });
      else (message.type === 'appendEntriesReply' ? replies : large).push({ message, sentMs });
    }
    if (control.length > 0) this.#deliver('control', control);
    // Replies are small, so they share a frame. Other messages get one each, because the receiver cannot
    // handle a heartbeat while it parses a large frame.
    if (replies.length > 0) this.#deliver('bulk', replies);
    for (const each of large) this.#deliver('bulk', [each]);
  }

  /** Sends a frame even if the send buffer is full. Returns false if the connection is down. */
  sendUnbounded(connection: ConnectionName, frame: Frame): boolean {
    return this.#connections[connection].send(frame, false);
  }

  /** Skips the reconnect backoff. Called when the peer is known to be up. */
  reconnectNow(): void {
    for (const connection of Object.values(this.#connections)) connection.reconnectNow();
  }

  /** Drops the heartbeats and votes that were queued while connecting. */
  dropWaiting(): void {
    this.#connections.control.dropWaiting();
  }

  close(): void {
    for (const connection of Object.values(this.#connections)) connection.close();
  }

  #addressFor(connection: ConnectionName): string {
    if (connection === 'bulk') this.#bulkAddress = this.address;
    return this.address;
  }

  /**
   * Retries at the next address without a delay. `control` cycles through the addresses and backs off only
   * between rounds. `bulk` follows `control`.
   */
  #tryNextAddress(connection: ConnectionName): void {
    const hasOther = connection === 'control' ? this.#search.next() : this.#bulkAddress !== this.address;
    if (hasOther) this.#connections[connection].skipWait();
  }

  /**
   * Handles a lost connection. Losing `control` also resets `bulk`, because request ids restart after a loss
   * and a late reply must not match a new request.
   */
  #lose(connection: ConnectionName, why: string, listener: PeerListener): void {
    // Only `control` reports a loss, to avoid duplicates.
    if (connection === 'bulk') return;
    this.#connections.bulk.reconnect();
    if (this.#search.problem === null) listener.onLost(why);
    this.#search.noteProblem(why);
  }

  #deliver(connection: ConnectionName, messages: readonly Delivery[]): void {
    if (this.#connections[connection].send({ type: 'deliver', messages, acks: this.#acks })) this.#acks = 0;
    else this.#lost += messages.length;
  }
}
