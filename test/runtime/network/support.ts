/** Helpers for tests with several networked processes. */
import { randomInt } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { once, setMaxListeners } from 'node:events';
import { createServer } from 'node:net';
import type { ExecutionContext } from 'ava';
import { WebSocket, WebSocketServer, type ServerOptions } from 'ws';
import type { Delivery } from '../../../src/runtime/actor/node-ports.js';
import { helloHeader, protocol, writeHello, type Hello } from '../../../src/runtime/network/hello.js';
import { readRefusal } from '../../../src/runtime/network/peer-connection.js';
import { Network, type NetworkInit, type RemoteIncarnation } from '../../../src/runtime/network/network.js';
import { secretOptions } from '../../../src/runtime/network/secret/challenge.js';
import { listen } from '../../../src/runtime/network/listen.js';
import { makeServer } from '../../../src/runtime/network/server.js';
import type { Refusal } from '../../../src/runtime/network/refusal.js';
import { asLogIndex, asNodeId, asTerm, type NodeId } from '../../../src/raft/brands.js';
import type { ConfigurationInForce } from '../../../src/raft/log.js';
import { heartbeat } from '../actor/messages.js';

/** One network endpoint, and everything that it has received. */
export class End {
  readonly network: Network;
  readonly remotes: Map<NodeId, RemoteIncarnation> = new Map<NodeId, RemoteIncarnation>();
  readonly received: { from: NodeId; incarnation: number; message: unknown }[] = [];
  /** The number of messages in each received frame. */
  readonly together: number[] = [];
  readonly refusals: { refusal: Refusal; by: NodeId | null }[] = [];
  /** The peers whose links were reported as lost. */
  readonly lost: string[] = [];
  readonly goodbyes: number[] = [];
  readonly foundOldBy: Set<string> = new Set<string>();
  readonly #port: number;
  readonly #waiting = new Set<() => void>();

  constructor(id: string, port: number, members: ConfigurationInForce, more: Partial<NetworkInit> = {}) {
    this.#port = port;
    const tell = (): void => this.#waiting.forEach((check) => check());
    const init = { id: asNodeId(id), group: 'g', address: `127.0.0.1:${port}`, store: id, credentials: null };
    this.network = new Network({ ...init, timeoutMs: 500, ...more }, members, {
      onMet: (remote) => {
        this.remotes.set(remote.id, remote);
        tell();
      },
      onMessages: ({ id: from, incarnation }, messages) => {
        this.together.push(messages.length);
        for (const { message } of messages) this.received.push({ from, incarnation, message });
        tell();
      },
      onGoodbye: ({ incarnation }) => {
        this.goodbyes.push(incarnation);
        tell();
      },
      onConnected: tell,
      onLost: (peer) => {
        this.lost.push(peer);
        tell();
      },
      onOldCopy: (by) => void this.foundOldBy.add(by),
      onRefused: (refusal, by) => {
        // A stall of the machine can make a handshake time out. The peer then connects again.
        if (/timed out: check the network|Request timeout/u.test(refusal.detail)) return;
        this.refusals.push({ refusal, by });
        tell();
      },
      onCall: () => {},
      onReply: () => {},
      introduce: () => null,
    });
  }

  async open(incarnation = 1): Promise<this> {
    await this.network.listen({ host: '127.0.0.1', port: this.#port });
    this.network.join(incarnation);
    return this;
  }

  /** Resolves when the condition holds. Checks it after every event. */
  async until(holds: () => boolean): Promise<void> {
    await new Promise<void>((resolve) => {
      const check = (): void => {
        if (!holds()) return;
        this.#waiting.delete(check);
        resolve();
      };
      this.#waiting.add(check);
      check();
    });
  }

  isConnectedTo(id: string): boolean {
    return this.network.links.some((link) => link.id === id && link.connected);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.network.close();
  }
}

export function membersOf(ports: Readonly<Record<string, number>>): ConfigurationInForce {
  const entries = Object.entries(ports);
  return {
    position: { term: asTerm(1), index: asLogIndex(1) },
    configuration: {
      voters: entries.map(([id]) => asNodeId(id)),
      oldVoters: null,
      learners: [],
      places: Object.fromEntries(
        entries.map(([id, port]) => [id, { address: `127.0.0.1:${port}`, store: id }]),
      ),
    },
  };
}

/** A message without entries. */
export function deliveryOf(from: string, to: string, more: object = {}): Delivery {
  const message = { ...heartbeat(), group: 'g', from, to, ...more };
  return { message: message as Delivery['message'], sentMs: 1 };
}

const forever = new AbortController().signal;
setMaxListeners(Infinity, forever);

/** The options of a raw client that answers the challenge. */
export const withSecret: ReturnType<typeof secretOptions> = secretOptions(forever);

/** Starts a raw server that answers the challenge and validates nothing. It listens until the test ends. */
export async function rawServer(
  t: ExecutionContext,
  port: number,
  options: ServerOptions = {},
): Promise<WebSocketServer> {
  const server = makeServer('secret', () => {});
  t.teardown(() => void server.close());
  const webSockets = new WebSocketServer({ ...options, server });
  await listen(server, { host: '127.0.0.1', port }, 'listen');
  return webSockets;
}

/** A raw client that connects to a replica and validates nothing. */
export class Caller implements Disposable {
  readonly socket: WebSocket;
  /** Resolves with null if the connection is accepted, or with the refusal. */
  readonly answer: Promise<Refusal | null>;
  readonly ended: Promise<unknown>;

  constructor(
    port: number,
    path: string,
    headers: Readonly<Record<string, string>>,
    protocols: readonly string[] = [protocol],
  ) {
    this.socket = new WebSocket(`ws://127.0.0.1:${port}${path}`, [...protocols], { headers, ...withSecret });
    this.socket.on('error', () => {});
    this.ended = new Promise((resolve) => this.socket.once('close', resolve));
    this.answer = new Promise((resolve) => {
      this.socket.once('open', () => resolve(null));
      this.socket.once('unexpected-response', (_, response) => resolve(readRefusal(response)));
    });
  }

  [Symbol.dispose](): void {
    this.socket.terminate();
  }
}

/** Builds the hello of a member that listens on a local port. */
export function helloOf(id: string, port: number, more: object = {}): Readonly<Record<string, string>> {
  const hello: Hello = {
    group: 'g',
    id: asNodeId(id),
    address: `127.0.0.1:${port}`,
    incarnation: 1,
    store: id,
    configured: { term: asTerm(0), index: asLogIndex(0) },
  };
  return { [helloHeader]: writeHello({ ...hello, ...more }) };
}

/**
 * Reserves ports for this process, even while its server is down. The ports are below the ephemeral range used for
 * outgoing connections and `listen(0)`, and other tests avoid them.
 */
export async function freePorts<const N extends number>(
  count: N,
): Promise<N extends 2 ? [number, number] : [number, number, number]> {
  const ports: number[] = [];
  while (ports.length < count) {
    const port = randomInt(11_000, 20_000);
    if (await reserve(port)) ports.push(port);
  }
  return ports as never;
}

/** Locks a TCP port by binding the UDP port of the same number, until this process exits. */
async function reserve(port: number): Promise<boolean> {
  const lock = createSocket('udp4').unref();
  const server = createServer();
  try {
    const locked = once(lock, 'listening');
    lock.bind(port, '127.0.0.1');
    await locked;
    await once(server.listen(port, '127.0.0.1'), 'listening');
    await once(server.close(), 'close');
    return true;
  } catch (error) {
    lock.close();
    if ((error as NodeJS.ErrnoException).code === 'EADDRINUSE') return false;
    throw error;
  }
}
