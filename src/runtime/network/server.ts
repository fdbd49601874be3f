/**
 * Creates HTTP servers that are safe to expose: idle connections time out, and no socket error can crash the
 * process.
 */
import { createServer, type IncomingMessage, type Server, type ServerOptions } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { AddressInfo, Server as NetServer, Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { formatAddress, type Address } from '../../base/options/address.js';
import { ElectorateError, messageOf } from '../../base/errors.js';
import { introductionMs, maxPendingHandshakes } from '../../base/limits.js';
import type { Credentials } from './tls/credentials.js';
import { currentOf } from './tls/keyring.js';
import type { Refusal } from './refusal.js';
import { serverOptions, isUntrusted, remedyFor } from './tls/tls.js';

/** The first byte of a TLS handshake. */
const tlsHandshake = 0x16;

/** The errors of binding an IPv6 address if the kernel lacks IPv6, or has it disabled. */
const withoutIpv6: ReadonlySet<unknown> = new Set(['EAFNOSUPPORT', 'EPROTONOSUPPORT', 'EADDRNOTAVAIL']);

/** The IPv4 equivalents of the hosts that mean all interfaces or this machine. */
const ipv4Hosts: ReadonlyMap<string, string> = new Map([
  ['::', '0.0.0.0'],
  ['::1', '127.0.0.1'],
  ['localhost', '127.0.0.1'],
]);

/** The response to a client without TLS. */
const tlsRequired: Refusal = {
  reason: 'untrusted',
  detail:
    'The server uses TLS, but the client connected without a certificate: give all processes certificates, or none. Commands need --certificate',
};

/**
 * Creates a server that is not listening yet. It closes connections that send no request within
 * `timeoutMs`. If more than {@link maxPendingHandshakes} are waiting, it closes the oldest, so that a
 * flood of idle connections cannot lock out peers.
 *
 * @param credentials Null disables TLS.
 * @param onRefused Called for each connection that is closed without a valid request.
 * @param onUpgrade Takes over upgrade requests, and must close their sockets. Without it, they are handled as
 * ordinary requests.
 * @param timeoutMs How long a connection may take to send its request.
 */
export function makeServer(
  credentials: Credentials | null,
  onRefused: (refusal: Refusal) => void,
  onUpgrade: ((request: IncomingMessage, socket: Duplex, head: Buffer) => void) | null = null,
  timeoutMs: number = introductionMs,
): Server {
  // Wall time is safe for the timeouts of a server: they close one connection, and a live peer connects again.
  const timeouts = {
    requestTimeout: timeoutMs,
    connectionsCheckingInterval: timeoutMs / 5,
  };
  const server =
    credentials === null ? createServer(timeouts) : makeTlsServer(credentials, timeouts, onRefused);
  const idleSockets = new Map<string, Socket>();
  const markActive = ({ socket }: IncomingMessage): void => void idleSockets.delete(portOf(socket));
  server.on('connection', (socket: Socket) => {
    const port = portOf(socket);
    idleSockets.set(port, socket);
    socket.once('close', () => {
      if (idleSockets.get(port) === socket) idleSockets.delete(port);
    });
    const [oldest] = idleSockets.values();
    if (idleSockets.size <= maxPendingHandshakes || oldest === undefined) return;
    oldest.destroy();
    onRefused({
      reason: 'malformed',
      detail: `More than ${maxPendingHandshakes} connections have sent no request: closed the oldest`,
    });
  });
  server.on('request', markActive);
  if (onUpgrade !== null) {
    server.on('upgrade', (request: IncomingMessage, socket: Duplex, head: Buffer) => {
      markActive(request);
      // An unhandled socket error would crash the process.
      socket.on('error', () => {});
      onUpgrade(request, socket, head);
    });
  }
  server.on('tlsClientError', (error: Error & { readonly code?: string }) => {
    const refusal = refuseHandshake(error);
    if (refusal !== null) onRefused(refusal);
  });
  server.on(
    'clientError',
    (error: Error & { readonly code?: string; readonly rawPacket?: Buffer }, socket) => {
      const isTls = error.rawPacket?.[0] === tlsHandshake;
      // Any plain-text response shows a TLS client that this server has no TLS.
      if (isTls) endWith(socket, 'HTTP/1.1 400 Bad Request\r\nconnection: close\r\n\r\n');
      else socket.destroy();
      // Report only HTTP errors. The rest are failed handshakes and broken connections.
      if (!/^(?:HPE|ERR_HTTP)_/u.test(error.code ?? '')) return;
      const detail = isTls
        ? 'A client connected with TLS, but this server has no certificate: give all processes certificates, or none'
        : `Invalid HTTP request: ${messageOf(error)}`;
      onRefused({ reason: 'malformed', detail });
    },
  );
  return server;
}

/**
 * Explains a failed TLS handshake. Returns null if the connection just broke, which says nothing about the
 * client.
 */
function refuseHandshake(error: Error & { readonly code?: string }): Refusal | null {
  const { code = '' } = error;
  if (code === 'ERR_TLS_HANDSHAKE_TIMEOUT')
    return {
      reason: 'malformed',
      detail: 'A TLS handshake timed out: check the network, and the load on the client',
    };
  if (!code.startsWith('ERR_SSL_')) return null;
  return isUntrusted(error)
    ? { reason: 'untrusted', detail: `A TLS handshake failed (${code}): ${remedyFor(code)}` }
    : { reason: 'malformed', detail: `A TLS handshake failed (${code}): clients must use TLS 1.3` };
}

/** Creates a TLS server that uses the current certificate for each new connection. */
function makeTlsServer(
  credentials: Credentials,
  options: ServerOptions & { readonly requestTimeout: number },
  onRefused: (refusal: Refusal) => void,
): Server {
  let current = currentOf(credentials);
  const server = createTlsServer({
    ...options,
    ...serverOptions(current),
    handshakeTimeout: options.requestTimeout,
  });
  // The server's own listener starts the TLS handshake. Pass it only the connections that begin with one.
  const startTls = server.listeners('connection');
  return server.removeAllListeners('connection').on('connection', (socket: Socket) =>
    awaitTls(socket, options.requestTimeout, onRefused, () => {
      if (current !== currentOf(credentials)) {
        current = currentOf(credentials);
        server.setSecureContext(serverOptions(current));
      }
      for (const start of startTls) start.call(server, socket);
    }),
  );
}

/**
 * Peeks at the first byte of a connection, and sends a readable refusal to a client without TLS. OpenSSL
 * would just close the connection, which the client could not distinguish from a network reset.
 */
function awaitTls(
  socket: Socket,
  timeoutMs: number,
  onRefused: (refusal: Refusal) => void,
  onTls: () => void,
): void {
  const timer = setTimeout(() => {
    socket.destroy();
    onRefused({ reason: 'malformed', detail: 'A connection sent nothing and timed out: check the network' });
  }, timeoutMs);
  // An unhandled socket error would crash the process.
  socket.on('error', () => {});
  socket.once('close', () => clearTimeout(timer));
  socket.once('data', (first: Buffer) => {
    clearTimeout(timer);
    if (first[0] === tlsHandshake) {
      socket.pause().unshift(first);
      return onTls();
    }
    onRefused({
      reason: 'untrusted',
      detail: 'A client connected without TLS: give all processes certificates, or none',
    });
    const body = JSON.stringify(tlsRequired);
    const fields = `content-length: ${Buffer.byteLength(body)}\r\nconnection: close`;
    endWith(socket, `HTTP/1.1 403 Forbidden\r\n${fields}\r\n\r\n${body}`);
  });
}

/** Destroys the socket after the response, so that the client cannot hold it open. */
function endWith(socket: Duplex, response: string): void {
  socket.end(response, () => socket.destroy());
}

/**
 * Starts listening and returns the port. Port 0 picks a free one. On a machine without IPv6, `::` and `::1`
 * fall back to their IPv4 equivalents.
 *
 * @param option The option that the address came from, for the error message.
 * @throws {ElectorateError} `startFailed` if the address cannot be bound.
 */
export async function listen(server: NetServer, address: Address, option: string): Promise<number> {
  let error = await bind(server, address);
  const ipv4Host = ipv4Hosts.get(address.host);
  if (ipv4Host !== undefined && withoutIpv6.has(error?.code))
    error = await bind(server, { host: ipv4Host, port: address.port });
  if (error === null) return (server.address() as AddressInfo).port;
  const remedy = withoutIpv6.has(error.code)
    ? `this machine has no such address, so set \`${option}\` to one that it has`
    : `check whether another process uses the port, or set \`${option}\``;
  const why = `Cannot listen on ${formatAddress(address)} (${messageOf(error)}): ${remedy}`;
  throw new ElectorateError('startFailed', why, { details: { ...address }, cause: error });
}

/** Resolves with null once the server is listening, or with the system's error. */
function bind(server: NetServer, address: Address): Promise<NodeJS.ErrnoException | null> {
  return new Promise((resolve) => {
    // Keep this listener after the start, because the server also emits `error` when it cannot accept a
    // connection.
    server.on('error', resolve);
    server.listen(address, () => resolve(null));
  });
}

/**
 * Refuses requests from web pages, and returns null for all others. A page runs in a user's browser, so it
 * can reach servers on localhost or a private network. Browsers send an `Origin` header with every request
 * that could change state.
 */
export function refuseBrowser({ headers: { origin } }: IncomingMessage): Refusal | null {
  if (origin === undefined) return null;
  return {
    reason: 'untrusted',
    detail: `Requests from web pages are not allowed (origin ${origin.slice(0, 100)})`,
  };
}

/** Identifies a connection by its remote address and port, which its TCP socket and its TLS socket share. */
function portOf({ remoteAddress, remotePort }: Socket): string {
  return `${remoteAddress} ${remotePort}`;
}
