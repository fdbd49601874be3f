/**
 * The watched end of the exit sockets. It runs in the service's thread, because the supervisor thread can
 * end, and its sockets with it, while the service still acts as leader.
 */
import type { Socket } from 'node:net';
import type { NodeId } from '../../raft/brands.js';
import { localAddress, type ExitSocketRequest } from './protocol.js';
import type { TcpTarget } from './tcp-holder.js';

/** A request that the supervisor has accepted, with what the service's thread needs in order to connect. */
export type ExitSocketOrder = Pick<ExitSocketRequest, 'secret'> & { readonly watcher: NodeId } & (
    { readonly kind: 'local'; readonly name: string } | ({ readonly kind: 'tcp' } & TcpTarget)
  );

export class ExitSocketHolder {
  readonly #sockets = new Set<Socket>();
  /** Resets the newest TCP socket of each watcher. */
  readonly #resets = new Map<NodeId, () => void>();
  #isClosed = false;

  /** Opens an exit socket. A failure is not reported, because the watcher asks again. */
  async open(order: ExitSocketOrder): Promise<void> {
    if (order.kind === 'local') return this.#openLocal(order.name, order.secret);
    // Imported lazily, so that replicas without TLS do not load it.
    const { openTcpExitSocket } = await import('./tcp-holder.js');
    if (this.#isClosed) return;
    // A watcher whose machine failed has left its previous socket open.
    this.#resets.get(order.watcher)?.();
    const { socket, reset } = openTcpExitSocket(order, order.watcher, order.secret);
    this.#resets.set(order.watcher, reset);
    this.#hold(socket);
  }

  /** Ends all sockets in order, which announces the exit. Call this only once the service can no longer act. */
  close(): void {
    this.#isClosed = true;
    for (const socket of this.#sockets) socket.destroy();
  }

  /** Only the watcher can end a local socket, so it may close in response, as Node.js does by default. */
  #openLocal(name: string, secret: string): void {
    if (this.#isClosed) return;
    const socket = process.getBuiltinModule('node:net').connect(localAddress(name).path);
    socket.resume().write(secret);
    this.#hold(socket);
  }

  #hold(socket: Socket): void {
    this.#sockets.add(socket.unref());
    socket.on('error', () => {});
    socket.once('close', () => this.#sockets.delete(socket));
  }
}
