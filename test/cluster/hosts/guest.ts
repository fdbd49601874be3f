/** A fake cluster that can send arbitrary messages to a host. */
import { once } from 'node:events';
import { WebSocket, type RawData } from 'ws';
import { hostProtocol } from '../../../src/cluster/hosts/host-frames.js';
import { tickMs } from '../../../src/base/limits.js';
import { resolveClusterOptions } from '../../../src/base/options/cluster-options.js';
import { nodeOptions } from '../../../src/base/options/node-options.js';
import { withSecret } from '../../runtime/network/support.js';

/** A host as `openHost` returns it. */
interface Host {
  readonly address: string;
}

export const anywhere = { host: '127.0.0.1', port: 0 };

const settings = {
  id: 'n1',
  group: 'g',
  incarnation: 1,
  roster: ['n1'],
  configuration: { voters: ['n1'], oldVoters: null, learners: [] },
  seed: 1,
  store: { kind: 'disk', path: '', founded: false },
  ...nodeOptions(resolveClusterOptions({ nodes: 1 })),
};

/** Builds the message with which a cluster starts a node. */
export function startWith(more: object = {}): object {
  const reach = { host: '127.0.0.1', name: '127.0.0.1', credentials: null };
  return { type: 'start', process: 1, settings: { ...settings, ...more }, reach };
}

export class Guest implements Disposable {
  readonly #socket: WebSocket;
  #lastPing = 0;

  private constructor(socket: WebSocket) {
    this.#socket = socket;
    // A host disconnects an idle client.
    const pulse = setInterval(() => this.#ping(), tickMs);
    socket.once('close', () => clearInterval(pulse));
  }

  static async visit(host: Host): Promise<Guest> {
    const socket = new WebSocket(`ws://${host.address}`, hostProtocol, withSecret);
    await once(socket, 'open');
    return new Guest(socket);
  }

  say(...messages: readonly (string | object)[]): void {
    for (const message of messages)
      this.#socket.send(typeof message === 'string' ? message : JSON.stringify(message));
  }

  /** Resolves when the host sends a message with this prefix, or to false when the host disconnects. */
  async hears(beginning: string): Promise<boolean> {
    const socket = this.#socket;
    if (socket.readyState !== WebSocket.OPEN) return false;
    return await new Promise((resolve) => {
      const settle = (isHeard: boolean): void => {
        socket.off('message', listen).off('close', hangUp);
        resolve(isHeard);
      };
      const listen = (data: RawData): void => {
        if (String(data).startsWith(beginning)) settle(true);
      };
      const hangUp = (): void => settle(false);
      socket.on('message', listen).on('close', hangUp);
    });
  }

  /** Resolves to whether the host accepted every message sent so far. */
  async isHeard(): Promise<boolean> {
    this.#ping();
    return await this.hears(`{"type":"pong","atMs":${this.#lastPing},`);
  }

  #ping(): void {
    this.#lastPing += 1;
    if (this.#socket.readyState === WebSocket.OPEN) this.say({ type: 'ping', atMs: this.#lastPing });
  }

  [Symbol.dispose](): void {
    this.#socket.terminate();
  }
}
