/** Accepts one local exit socket. The listener exists only until then, so there is little to interfere with. */
import { mkdirSync, rmSync } from 'node:fs';
import { createServer, type Socket } from 'node:net';
import { localAddress } from './handshake.js';

/** On Linux any user can connect. Closing the oldest silent connection keeps them from using up descriptors. */
const maxSilent = 16;

interface LocalListenerOptions {
  readonly name: string;
  readonly secret: string;
  /** Closes the listener and all connections that have not sent the secret. */
  readonly signal: AbortSignal;
  onListening(): void;
  /** Takes over a connection that has sent the secret. */
  onGreeted(socket: Socket): void;
}

/** Starts listening. If that fails, as without free file descriptors, neither callback is called. */
export function listenLocally({ name, secret, signal, onListening, onGreeted }: LocalListenerOptions): void {
  const { path, folder } = localAddress(name);
  try {
    if (folder !== null) mkdirSync(folder, { mode: 0o700 });
  } catch {
    return;
  }
  const silent = new Set<Socket>();
  const server = createServer((socket) => {
    const [oldest] = silent;
    if (oldest !== undefined && silent.size >= maxSilent) {
      silent.delete(oldest);
      oldest.destroy();
    }
    silent.add(socket);
    socket.on('error', () => {});
    socket.once('close', () => silent.delete(socket));
    socket.once('data', (greeting: Buffer) => {
      silent.delete(socket);
      if (greeting.toString() === secret) onGreeted(socket);
      else socket.destroy();
    });
  });
  server.on('error', () => {});
  signal.addEventListener('abort', () => {
    server.close();
    for (const socket of silent) socket.destroy();
    if (folder !== null) rmSync(folder, { recursive: true, force: true });
  });
  server.listen({ path, exclusive: true }, onListening);
}
