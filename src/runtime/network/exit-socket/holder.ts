/**
 * The watched end of the exit sockets. It runs in the service's thread, because the supervisor thread can
 * end, and its sockets with it, while the service still acts as leader.
 */
import type { Socket } from 'node:net';
import type { NodeId } from '../../../raft/brands.js';
import { localAddress, type ExitSocketRequest } from './handshake.js';
import type { TcpTarget } from './tcp-holder.js';

/** A request that the supervisor has accepted, with what the service's thread needs in order to connect. */
export type ExitSocketOrder = Pick<ExitSocketRequest, 'secret'> & { readonly watcher: NodeId } & (
    | { readonly kind: 'local'; readonly name: string }
    | ({ readonly kind: 'tcp' } & TcpTarget)
  );

export class ExitSocketHolder {
  readonly #sockets = new Map<Socket, ExitSocketOrder>();
  /** Resets the newest TCP socket of each watcher. */
  readonly #resets = new Map<NodeId, () => void>();
  #isClosed = false;

  /** Opens an exit socket. A failure is not reported, because the watcher asks again. */
  async open(order: ExitSocketOrder): Promise<void> {
    if (order.kind === 'local') return this.#openLocal(order);
    // Imported lazily, so that replicas without TLS do not load it.
    const { openTcpExitSocket } = await import('./tcp-holder.js');
    if (this.#isClosed) return;
    // A watcher whose machine failed has left its previous socket open.
    this.#resets.get(order.watcher)?.();
    const { socket, reset } = openTcpExitSocket(order, order.watcher, order.secret);
    this.#resets.set(order.watcher, reset);
    this.#hold(socket, order);
  }

  /** The peers whose sockets will end in order when this process does. Windows resets TCP sockets instead. */
  get watchers(): NodeId[] {
    return [...this.#sockets]
      .filter(([socket, { kind }]) => !socket.pending && (kind === 'local' || process.platform !== 'win32'))
      .map(([, { watcher }]) => watcher);
  }

  /** Ends all sockets in order, which announces the exit. Call this only once the service can no longer act. */
  close(): void {
    this.#isClosed = true;
    for (const socket of this.#sockets.keys()) socket.destroy();
  }

  /** Only the watcher can end a local socket, so it may close in response, as Node.js does by default. */
  #openLocal(order: Extract<ExitSocketOrder, { kind: 'local' }>): void {
    if (this.#isClosed) return;
    const socket = process.getBuiltinModule('node:net').connect(localAddress(order.name).path);
    socket.resume().write(order.secret);
    this.#hold(socket, order);
  }

  #hold(socket: Socket, order: ExitSocketOrder): void {
    this.#sockets.set(socket.unref(), order);
    socket.on('error', () => {});
    socket.once('close', () => this.#sockets.delete(socket));
  }
}
