/**
 * The watching end of the exit sockets, in the supervisor thread. It keeps one socket from each peer that can
 * open one, and reports the peer's exit when that socket ends in order.
 */
import type { Socket } from 'node:net';
import { introductionMs } from '../../../base/limits.js';
import type { NodeId } from '../../../raft/brands.js';
import type { Hello } from '../hello.js';
import { listenLocally } from './local-listener.js';
import {
  keepAliveMs,
  tcpGreeting,
  type ExitSocketKind,
  type ExitSocketRequest,
  type ExitSocketSupport,
} from './handshake.js';

/** The delay before a failed socket is requested again, in ms. It doubles with each failure in a row. */
const firstRetryMs = 250;
const longestRetryMs = 60_000;

interface WatcherHooks {
  /** Sends a request to a peer. Returns false if the peer is not connected. */
  request(id: NodeId, request: ExitSocketRequest): boolean;
  /** Called when the incarnation with this hello has provably exited. */
  onExit(peer: Hello): void;
  /** Called the first time that a peer's TCP socket arrives through a proxy or an address translation. */
  onIndirect(peer: Hello): void;
}

/** What stays the same from one attempt to watch an incarnation to the next. */
interface Target {
  readonly peer: Hello;
  readonly life: string;
  /** The kind of socket to request, and the kind to request if that fails. */
  readonly kinds: readonly [ExitSocketKind, ExitSocketKind];
}

/** One attempt to watch an incarnation of a peer. */
interface Watch extends Target {
  readonly secret: string;
  /** Aborts when a socket has greeted, or the attempt has ended. */
  readonly waiting: AbortController;
  socket: Socket | null;
  retryMs: number;
  timer: NodeJS.Timeout | undefined;
}

export class ExitWatcher {
  readonly #own: ExitSocketSupport;
  readonly #hooks: WatcherHooks;
  readonly #watches = new Map<NodeId, Watch>();
  readonly #indirect = new Set<NodeId>();
  #isClosed = false;

  constructor(own: ExitSocketSupport, hooks: WatcherHooks) {
    this.#own = own;
    this.#hooks = hooks;
  }

  /** The kind of each open socket, by the id of the watched peer. */
  get sockets(): Record<string, ExitSocketKind> {
    const open = [...this.#watches].filter(([, { socket }]) => socket !== null);
    return Object.fromEntries(open.map(([id, { kinds }]) => [id, kinds[0]]));
  }

  /** Starts watching a connected peer, unless this incarnation is already watched. */
  watch(peer: Hello): void {
    const { id, life, exitSocket } = peer;
    const known = this.#watches.get(id);
    if (this.#isClosed || (known !== undefined && known.life === life?.name)) return;
    if (known !== undefined) this.#forget(known);
    if (life === undefined || exitSocket === undefined) return;
    const isLocal = exitSocket.machine === this.#own.machine;
    const allowsTcp = exitSocket.tcp && this.#own.tcp;
    if (!isLocal && !allowsTcp) return;
    const kinds = [isLocal ? 'local' : 'tcp', allowsTcp ? 'tcp' : 'local'] as const;
    this.#request({ peer, life: life.name, kinds }, firstRetryMs);
  }

  /** Takes over a TLS connection that asks to be an exit socket. Closes it unless it is requested and direct. */
  acceptTcp(socket: Socket, greeting: string): void {
    const watch = this.#watches
      .values()
      .find(
        ({ kinds, secret, waiting }) =>
          kinds[0] === 'tcp' && !waiting.signal.aborted && greeting.startsWith(secret),
      );
    if (watch === undefined) return void socket.destroy();
    if (greeting !== tcpGreeting(watch.secret, socket, 'watcher')) {
      if (!this.#indirect.has(watch.peer.id)) this.#hooks.onIndirect(watch.peer);
      this.#indirect.add(watch.peer.id);
      return void socket.destroy();
    }
    socket.allowHalfOpen = true;
    socket.setKeepAlive(true, keepAliveMs);
    this.#adopt(watch, socket);
  }

  close(): void {
    this.#isClosed = true;
    for (const watch of this.#watches.values()) this.#forget(watch);
  }

  #request(target: Target, retryMs: number): void {
    const { peer, life, kinds } = target;
    const secret = crypto.randomUUID();
    const waiting = new AbortController();
    // Wall time is safe: a timeout only repeats the request, and never counts as an exit.
    const timer = setTimeout(() => this.#retry(watch), introductionMs);
    const watch: Watch = { ...target, secret, waiting, socket: null, retryMs, timer };
    this.#watches.set(peer.id, watch);
    const send = (name: string | null): void => {
      // `watch` is called again when the peer reconnects.
      if (!this.#hooks.request(peer.id, { life, secret, name })) this.#forget(watch);
    };
    if (kinds[0] === 'tcp') return send(null);
    const name = crypto.randomUUID();
    listenLocally({
      name,
      secret,
      signal: waiting.signal,
      onListening: () => send(name),
      onGreeted: (socket) => this.#adopt(watch, socket),
    });
  }

  #adopt(watch: Watch, socket: Socket): void {
    clearTimeout(watch.timer);
    watch.waiting.abort();
    watch.socket = socket;
    watch.retryMs = firstRetryMs;
    const conclude = (hasExited: boolean): void => {
      if (watch.socket !== socket) return;
      if (!hasExited) return this.#retry(watch);
      this.#forget(watch);
      this.#hooks.onExit(watch.peer);
    };
    // A reset, an error or further data proves nothing, and leaves the failover to the election timeout.
    for (const event of ['error', 'data', 'close']) socket.on(event, () => conclude(false));
    socket.once('end', () => {
      if (watch.kinds[0] === 'local') return conclude(true);
      // libuv also reports a reset as `end` if it arrives together with data. Only after a FIN is the
      // connection still open for a write.
      socket.write('?', (error) => conclude(!error));
    });
  }

  #retry(watch: Watch): void {
    const { peer, life, kinds, retryMs } = watch;
    release(watch);
    const next = { peer, life, kinds: [kinds[1], kinds[0]] } as const;
    watch.timer = setTimeout(() => this.#request(next, Math.min(2 * retryMs, longestRetryMs)), retryMs);
  }

  #forget(watch: Watch): void {
    release(watch);
    if (this.#watches.get(watch.peer.id) === watch) this.#watches.delete(watch.peer.id);
  }
}

/** Closes the timer, listener and socket of an attempt. */
function release(watch: Watch): void {
  clearTimeout(watch.timer);
  watch.waiting.abort();
  watch.socket?.destroy();
  watch.socket = null;
}
