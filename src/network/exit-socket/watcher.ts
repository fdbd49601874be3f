/**
 * The watching end of the exit sockets, in the supervisor thread. It keeps one socket from each peer that can
 * open one, and reports the peer's exit when that socket ends in order.
 */
import type { Socket } from 'node:net';
import { introductionMs } from '../../base/limits.js';
import type { NodeId } from '../../raft/brands.js';
import type { Hello } from '../hello.js';
import { listenLocally } from './local-listener.js';
import {
  keepAliveMs,
  tcpGreeting,
  type ExitSocketKind,
  type ExitSocketRequest,
  type ExitSocketSupport,
} from './protocol.js';

/** The delay before a failed socket is requested again, in ms. It doubles with each failure in a row. */
const firstRetryMs = 250;
const longestRetryMs = 60_000;

interface WatcherHooks {
  /** Sends a request to a peer. Returns false if the peer is not connected. */
  request(id: NodeId, request: ExitSocketRequest): boolean;
  /** Called when the incarnation with this hello has provably exited. */
  onExit(peer: Hello): void;
}

/** One attempt to watch an incarnation of a peer. */
interface Watch {
  readonly peer: Hello;
  readonly life: string;
  readonly kind: ExitSocketKind;
  readonly secret: string;
  /** Aborts when a socket has greeted, or the attempt has ended. */
  readonly waiting: AbortController;
  socket: Socket | null;
  /** Whether the end of the socket would prove the exit. */
  isOpen: boolean;
  retryMs: number;
  timer: NodeJS.Timeout | undefined;
}

export class ExitWatcher {
  readonly #own: ExitSocketSupport;
  readonly #hooks: WatcherHooks;
  readonly #watches = new Map<NodeId, Watch>();
  #isClosed = false;

  constructor(own: ExitSocketSupport, hooks: WatcherHooks) {
    this.#own = own;
    this.#hooks = hooks;
  }

  /** The kind of each open socket, by the id of the watched peer. */
  get sockets(): Record<string, ExitSocketKind> {
    const open = [...this.#watches].filter(([, { isOpen }]) => isOpen);
    return Object.fromEntries(open.map(([id, { kind }]) => [id, kind]));
  }

  /** Starts watching a connected peer, unless this incarnation is already watched. */
  watch(peer: Hello): void {
    const { id, life, exitSocket } = peer;
    const known = this.#watches.get(id);
    if (this.#isClosed || (known !== undefined && known.life === life?.name)) return;
    if (known !== undefined) this.#forget(known);
    if (life === undefined || exitSocket === undefined) return;
    if (exitSocket.machine === this.#own.machine) this.#request(peer, life.name, 'local', firstRetryMs);
    else if (exitSocket.tcp && this.#own.tcp) this.#request(peer, life.name, 'tcp', firstRetryMs);
  }

  /** Takes over a TLS connection that asks to be an exit socket. Closes it unless it is requested and direct. */
  acceptTcp(socket: Socket, greeting: string): void {
    const watch = [...this.#watches.values()].find(
      ({ kind, secret, waiting }) => kind === 'tcp' && !waiting.signal.aborted && greeting.startsWith(secret),
    );
    if (watch === undefined || greeting !== tcpGreeting(watch.secret, socket, 'watcher'))
      return void socket.destroy();
    socket.setKeepAlive(true, keepAliveMs);
    this.#adopt(watch, socket);
  }

  close(): void {
    this.#isClosed = true;
    for (const watch of this.#watches.values()) this.#forget(watch);
  }

  #request(peer: Hello, life: string, kind: ExitSocketKind, retryMs: number): void {
    const secret = crypto.randomUUID();
    const waiting = new AbortController();
    const timer = setTimeout(() => this.#retry(watch), introductionMs);
    const watch: Watch = { peer, life, kind, secret, waiting, socket: null, isOpen: false, retryMs, timer };
    this.#watches.set(peer.id, watch);
    const send = (name: string | null): void => {
      // `watch` is called again when the peer reconnects.
      if (!this.#hooks.request(peer.id, { life, secret, name })) this.#forget(watch);
    };
    if (kind === 'tcp') return send(null);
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
    const isCurrent = (): boolean => watch.socket === socket && !socket.destroyed;
    // A reset, an error or further data proves nothing, and leaves the failover to the election timeout.
    socket.on('error', () => {});
    socket.on('data', () => socket.destroy());
    socket.once('close', () => watch.socket === socket && this.#retry(watch));
    socket.once('end', () => {
      if (!isCurrent() || !watch.isOpen) return void socket.destroy();
      this.#forget(watch);
      this.#hooks.onExit(watch.peer);
    });
    // libuv reports a reset that arrives together with data as an orderly end. The socket therefore counts
    // only after it has survived another poll of the event loop, which runs between two immediates.
    setImmediate(() =>
      setImmediate(() => {
        if (!isCurrent()) return;
        watch.isOpen = true;
        watch.retryMs = firstRetryMs;
      }),
    );
  }

  #retry(watch: Watch): void {
    const { peer, life, kind, retryMs } = watch;
    release(watch);
    const nextMs = Math.min(2 * retryMs, longestRetryMs);
    watch.timer = setTimeout(() => this.#request(peer, life, kind, nextMs), retryMs);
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
  watch.isOpen = false;
}
