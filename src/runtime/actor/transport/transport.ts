/**
 * Sends and receives a node's messages: over a direct channel if there is one, and otherwise through the
 * supervisor. Either way, a send window drops what the receiver has no room for.
 */
import type { MessagePort } from 'node:worker_threads';
import type { Failure } from '../../../base/failure.js';
import { flattenMessage } from '../../../base/flat-entries.js';
import { maxDrainedBatches } from '../../../base/limits.js';
import { workerPlatform, type Platform } from '../../../base/platform.js';
import type { NodeId, Term } from '../../../raft/brands.js';
import type { ConfigurationInForce } from '../../../raft/log.js';
import type { Message } from '../../../raft/messages.js';
import { SharedCounters } from '../shared-counters.js';
import { DirectChannel } from './direct-channel.js';
import type { Sent } from './packed.js';
import type { FromNode, ChannelEnd, NodeInit, NodeInput, ToNode } from '../node-ports.js';
import { SendWindow } from './send-window.js';

interface Listener {
  onInput(input: NodeInput): void;
  /** Called for messages from a direct channel. */
  onDirect(messages: readonly Sent[]): void;
  /** Called after all messages that have arrived so far were passed to the listener. */
  onArrived(): void;
  /** Called when the supervisor closes the port to stop the node, even if that happened before `listen`. */
  onClose(): void;
}

export class Transport {
  readonly #port: MessagePort;
  readonly #init: NodeInit;
  readonly #platform: Platform;
  readonly #counters: SharedCounters;
  readonly #channels = new Map<NodeId, DirectChannel>();
  /** The window of the port to the supervisor. */
  readonly #window: SendWindow;
  #listener: Listener | null = null;

  constructor(init: NodeInit, platform: Platform = workerPlatform) {
    this.#platform = platform;
    this.#init = init;
    this.#port = init.raftPort;
    this.#counters = new SharedCounters(init.counters);
    this.#window = new SendWindow(init, 'to');
    this.#port.once('close', () => this.#listener?.onClose());
  }

  listen(listener: Listener): void {
    this.#listener = listener;
    this.#port.on('message', (input: ToNode) => {
      this.#receive(input);
      this.#arrived();
    });
    // A port that was closed while being transferred to this thread never emits `close`. Detect that by the
    // port staying unreferenced although it has a listener.
    if (!this.#port.hasRef()) listener.onClose();
  }

  /** Adds a direct channel to a peer, and closes the previous one. */
  join(end: ChannelEnd): void {
    this.#channels.get(end.peer)?.close();
    const channel = new DirectChannel(end, this.#init, this.#platform);
    this.#channels.set(end.peer, channel);
    channel.listen((messages) => {
      this.#listener?.onDirect(messages);
      this.#arrived();
    });
  }

  /**
   * Synchronously receives pending messages. This is needed because, after a stall, Node.js runs timers before it
   * delivers messages, and the node would time out on a leader whose heartbeat has arrived.
   */
  drain(): void {
    for (let batch = 0; batch < maxDrainedBatches; batch += 1) {
      const received = this.#platform.receive(this.#port);
      if (received === undefined) break;
      this.#receive(received.message as ToNode);
    }
    for (const channel of this.#channels.values()) this.#drainChannel(channel);
  }

  send(messages: readonly Message[], sentMs: number): void {
    const routed: Sent[] = [];
    let toOnePeer: Sent[] = [];
    for (let at = 0; at < messages.length; at += 1) {
      const message = messages[at] as Message;
      this.#counters.recordTerm(message);
      toOnePeer.push({ message, sentMs });
      if (messages[at + 1]?.to === message.to) continue;
      if (!this.#sendDirect(message.to, toOnePeer)) for (const each of toOnePeer) routed.push(each);
      toOnePeer = [];
    }
    if (routed.length > 0) this.#sendRouted(routed, sentMs);
  }

  opened(threadId: number | null, term: Term): void {
    this.#post({ type: 'opened', threadId, term });
  }

  openFailed(failure: Failure): void {
    this.#post({ type: 'openFailed', failure });
  }

  /**
   * Reports that the node has stopped participating: until a restart if a write failed, or permanently if its
   * store lost entries.
   */
  storeFailed(failure: Failure): void {
    this.#post({ type: 'storeFailed', failure });
  }

  /** Reports the current members and their addresses. Only nodes of a networked group do this. */
  reportMembers(members: ConfigurationInForce): void {
    this.#post({ type: 'members', members });
  }

  close(): void {
    for (const channel of this.#channels.values()) channel.close();
    this.#channels.clear();
    this.#port.close();
  }

  /**
   * Receives all pending messages before any is handled, so that the mailbox decides their order and not the
   * ports.
   */
  #arrived(): void {
    this.drain();
    this.#listener?.onArrived();
  }

  #receive(input: ToNode): void {
    if (input.type === 'deliver') this.#counters.toNode.leave(input.messages.length);
    // The messages of a peer precede its exit notice and its next channel, as they do through the router.
    if (input.type === 'peerExited') this.#drainRevoked(input.node);
    if (input.type !== 'join') return this.#listener?.onInput(input);
    this.#drainRevoked(input.peer);
    this.join(input);
  }

  #drainRevoked(peer: NodeId): void {
    const channel = this.#channels.get(peer);
    if (channel !== undefined) this.#drainChannel(channel);
  }

  #drainChannel(channel: DirectChannel): void {
    for (let taken = 0; taken < maxDrainedBatches; taken += 1) {
      const messages = channel.take();
      if (messages === undefined) break;
      this.#listener?.onDirect(messages);
    }
  }

  /** Returns false if there is no open channel to the peer. */
  #sendDirect(to: NodeId, messages: readonly Sent[]): boolean {
    const channel = this.#channels.get(to);
    if (channel === undefined) return false;
    const sent = channel.send(messages);
    if (sent !== null) {
      this.#counters.countDirect(sent);
      return true;
    }
    if (channel.hasUnread) return false;
    channel.close();
    this.#channels.delete(to);
    return false;
  }

  #sendRouted(routed: readonly Sent[], sentMs: number): void {
    const gate = this.#counters.fromNode;
    const messages = this.#window
      .admit(routed, gate.inFlight)
      .map(({ message }) => flattenMessage(message as Message));
    if (messages.length === 0) return;
    gate.enter(messages.length);
    this.#post({ type: 'outgoing', messages, sentMs });
  }

  #post(message: FromNode): void {
    this.#port.postMessage(message);
  }
}
