/**
 * A loopback proxy in front of each replica. Like an unplugged cable, a cut holds bytes back without closing
 * connections.
 */
import { once } from 'node:events';
import { createServer, type Server, type Socket } from 'node:net';
import { helloHeader, readHello } from '../../../src/runtime/network/hello.js';
import { connectOnward } from '../../../bench/support/connect-onward.js';

const hello = new RegExp(`^${helloHeader}: (.*)$`, 'imu');

export class Proxies {
  readonly #servers = new Map<number, Server>();
  readonly #sockets = new Set<Socket>();
  /** The pending deliveries for each cut direction. */
  readonly #cuts = new Map<string, (() => void)[]>();

  /** Forwards connections from `port` to the replica at `target`. Cuts apply to every replica named `id`. */
  async open(id: string, port: number, target: number): Promise<void> {
    const server = createServer((caller) =>
      connectOnward(this.#keep(caller), target, (callee) => this.#forward(id, caller, this.#keep(callee))),
    );
    this.#servers.set(port, server);
    await once(server.listen(port, '127.0.0.1'), 'listening');
  }

  /** Accepts no more connections at this port. */
  closePort(port: number): void {
    this.#servers.get(port)?.close();
    this.#servers.delete(port);
  }

  cut(from: string, to: string): void {
    if (!this.#cuts.has(`${from} ${to}`)) this.#cuts.set(`${from} ${to}`, []);
  }

  /** Heals all cuts and delivers everything that was held back. */
  heal(): void {
    for (const deliver of [...this.#cuts.values()].flat()) deliver();
    this.#cuts.clear();
  }

  close(): void {
    for (const server of this.#servers.values()) server.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  #forward(id: string, caller: Socket, callee: Socket): void {
    let head = Buffer.alloc(0);
    const abandon = (): void => {
      caller.destroy();
      callee.destroy();
    };
    const readHead = (bytes: Buffer): void => {
      head = Buffer.concat([head, bytes]);
      if (!head.includes('\r\n\r\n')) return;
      caller.off('data', readHead);
      for (const socket of [caller, callee]) socket.off('close', abandon);
      // A caller that only probes the replica's identity sends no name, so no cut applies to it.
      const from = readHello(hello.exec(head.toString())?.[1])?.id ?? 'nobody';
      this.#deliver(`${from} ${id}`, () => callee.write(head));
      this.#join(`${from} ${id}`, caller, callee);
      this.#join(`${id} ${from}`, callee, caller);
    };
    caller.on('data', readHead);
    for (const socket of [caller, callee]) socket.on('close', abandon);
  }

  #keep(socket: Socket): Socket {
    this.#sockets.add(socket);
    // The process at the other end may be killed at any time.
    socket.on('error', () => {});
    return socket.setNoDelay().on('close', () => this.#sockets.delete(socket));
  }

  #join(direction: string, from: Socket, to: Socket): void {
    from.on('data', (bytes) => this.#deliver(direction, () => to.write(bytes)));
    from.on('close', () => this.#deliver(direction, () => to.end()));
  }

  #deliver(direction: string, deliver: () => void): void {
    const waiting = this.#cuts.get(direction);
    if (waiting === undefined) deliver();
    else waiting.push(deliver);
  }
}
