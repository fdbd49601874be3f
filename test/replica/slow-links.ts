/** TCP proxies in front of replicas that delay or throttle traffic in both directions, and keep its order. */
import { once } from 'node:events';
import { createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { connectOnward } from '../../bench/support/connect-onward.js';
import { freePorts } from '../runtime/network/support.js';
import type { Place } from './processes.js';

/** Applies to each direction of each connection. */
interface Slowness {
  /** The minimum and maximum delay, in ms. */
  readonly delayMs?: readonly [number, number];
  readonly bytesPerMs?: number;
  /** After this many bytes, the proxy silently drops all data and the close of the connection. */
  readonly stopsAfterBytes?: number;
}

export class SlowLinks implements AsyncDisposable {
  readonly places: Readonly<Record<string, Place>>;
  readonly #doors: readonly Server[];
  readonly #sockets: ReadonlySet<Socket>;

  private constructor(places: SlowLinks['places'], doors: readonly Server[], sockets: ReadonlySet<Socket>) {
    this.places = places;
    this.#doors = doors;
    this.#sockets = sockets;
  }

  /** How many bytes have been sent, over all connections. */
  get bytes(): number {
    return [...this.#sockets].reduce((sum, { bytesRead }) => sum + bytesRead, 0);
  }

  /** How many connections have been opened, and how many are open now. Each has a socket at both of its ends. */
  get sockets(): { readonly opened: number; readonly open: number } {
    return {
      opened: this.#sockets.size,
      open: [...this.#sockets].filter(({ destroyed }) => !destroyed).length,
    };
  }

  static async open(ids: readonly string[], slowness: Slowness): Promise<SlowLinks> {
    const ports = await freePorts(3);
    const places: Record<string, Place> = {};
    const doors: Server[] = [];
    const sockets = new Set<Socket>();
    for (const [at, id] of ids.entries()) {
      const port = ports[at] ?? 0;
      const door = createServer((caller) => {
        sockets.add(caller);
        connectOnward(caller, port, (replica) => {
          sockets.add(replica);
          forward(caller, replica, slowness);
          forward(replica, caller, slowness);
        });
      });
      doors.push(door);
      await once(door.listen(0, '127.0.0.1'), 'listening');
      places[id] = {
        address: `127.0.0.1:${(door.address() as AddressInfo).port}`,
        listen: `127.0.0.1:${port}`,
      };
    }
    return new SlowLinks(places, doors, sockets);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const socket of this.#sockets) socket.destroy();
    await Promise.all(this.#doors.map((door) => new Promise((resolve) => door.close(resolve))));
  }
}

const pieceBytes = 4096;

function forward(from: Socket, to: Socket, slowness: Slowness): void {
  const { delayMs: [least, most] = [0, 0], bytesPerMs = Infinity, stopsAfterBytes = Infinity } = slowness;
  let freeMs = 0;
  let passedBytes = 0;
  // Timers of the same millisecond expire in any order.
  const waiting: (() => void)[] = [];
  const later = (bytes: number, then: () => void): void => {
    passedBytes += bytes;
    if (passedBytes > stopsAfterBytes) return;
    const nowMs = performance.now();
    freeMs = Math.max(freeMs, nowMs) + bytes / bytesPerMs;
    waiting.push(then);
    setTimeout(() => waiting.shift()?.(), freeMs - nowMs + least + Math.random() * (most - least)).unref();
  };
  from.on('data', (data: Buffer) => {
    for (let at = 0; at < data.length; at += pieceBytes) {
      const piece = data.subarray(at, at + pieceBytes);
      later(piece.length, () => to.write(piece));
    }
  });
  from.on('close', () => later(0, () => to.destroy()));
  from.on('error', () => {});
}
