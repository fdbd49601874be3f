/** Finds free local ports, and posts JSON to them over HTTP. */
import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { onAbort } from '../../base/pending-calls.js';
import { briefText } from '../../base/text/plain-text.js';
import { HttpConnection } from './http-connection.js';

const host = '127.0.0.1';

/**
 * The range lies below the ephemeral ports, because an outgoing connection could take a member's port while
 * the member is down.
 */
const firstPort = 20_000;
const ports = 12_000;

/** The ports of all groups of this process. A member may not listen yet when another group looks for its own. */
const reserved = new Set<number>();

/** The ports and HTTP connections of one group. */
export class Loopback implements Disposable {
  /** The open connections, by port. */
  readonly #connections = new Map<number, Set<HttpConnection>>();
  readonly #given = new Set<number>();

  async freePort(): Promise<number> {
    for (let tries = 0; tries < 100; tries += 1) {
      const port = firstPort + randomInt(ports);
      if (reserved.has(port)) continue;
      reserved.add(port);
      this.#given.add(port);
      const server = createServer().listen(port, host);
      if ((await once(server, 'listening').catch(() => null)) === null) continue;
      await once(server.close(), 'close');
      return port;
    }
    throw new Error(`found no free port on ${host}`);
  }

  async post(port: number, path: string, body: unknown, signal: AbortSignal): Promise<unknown> {
    signal.throwIfAborted();
    const connection = this.#idleConnection(port);
    const forget = onAbort(signal, () => connection.close(signal.reason));
    const response = await connection.post(path, JSON.stringify(body) ?? '').finally(forget);
    if (response.status !== 200 && response.status !== 201)
      throw new Error(`${path} returned HTTP ${response.status} ${response.body.trim()}`);
    try {
      return JSON.parse(response.body);
    } catch {
      throw new SyntaxError(`${path} returned a body that is not JSON: '${briefText(response.body, 100)}'`);
    }
  }

  [Symbol.dispose](): void {
    for (const port of this.#given) reserved.delete(port);
    this.#given.clear();
    for (const open of this.#connections.values()) for (const connection of open) connection.close();
  }

  #idleConnection(port: number): HttpConnection {
    const open = this.#connections.get(port) ?? new Set();
    this.#connections.set(port, open);
    for (const connection of open) if (connection.isIdle) return connection;
    const connection: HttpConnection = new HttpConnection(host, port, () => open.delete(connection));
    open.add(connection);
    return connection;
  }
}

/** Finds a free port for each member, and returns a lookup function by id. */
export async function portsFor(
  ids: readonly string[],
  freePort: () => Promise<number>,
): Promise<(id: string) => number> {
  const found = await Promise.all(ids.map(() => freePort()));
  return (id) => found[ids.indexOf(id)] as number;
}
