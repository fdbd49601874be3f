/**
 * Creates HTTP servers that are safe to expose: idle connections time out, and no socket error can crash the
 * process.
 */
import { createServer, type IncomingMessage, type Server, type ServerOptions } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { TLSSocket } from 'node:tls';
import { messageOf } from '../../base/errors.js';
import { introductionMs, maxPendingHandshakes } from '../../base/limits.js';
import type { Credentials } from './tls/credentials.js';
import { currentOf } from './tls/keyring.js';
import { writeRefusal, type CertifiedName, type Refusal } from './refusal.js';
import { acceptWithSecret, refuseUnproven } from './secret/challenge.js';
import { certifiedName, serverOptions, isUntrusted, remedyFor } from './tls/tls.js';

/** The first byte of a TLS handshake. */
const tlsHandshake = 0x16;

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
 * @param access How clients identify themselves to {@link authenticate}: with TLS and these credentials, or with the
 * user's secret. Null is for a server that anyone may use.
 * @param onRefused Called for each connection that is closed without a valid request.
 * @param onUpgrade Takes over upgrade requests, and must close their sockets. Without it, they are handled as
 * ordinary requests.
 * @param timeoutMs How long a connection may take to send its request.
 */
export function makeServer(
  access: Credentials | 'secret' | null,
  onRefused: (refusal: Refusal) => void,
  onUpgrade: ((request: IncomingMessage, socket: Duplex, head: Buffer) => void) | null = null,
  timeoutMs: number = introductionMs,
): Server {
  // Wall time is safe for the timeouts of a server: they close one connection, and a live peer connects again.
  const timeouts = {
    requestTimeout: timeoutMs,
    connectionsCheckingInterval: timeoutMs / 5,
  };
  const server = makeBareServer(access, timeouts, onRefused);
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
  // Node.js does not know the connections that are still in their handshake.
  const closeKnown = server.closeAllConnections.bind(server);
  server.closeAllConnections = () => {
    for (const socket of idleSockets.values()) socket.destroy();
    closeKnown();
  };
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
      if (isTls) socket.end('HTTP/1.1 400 Bad Request\r\nconnection: close\r\n\r\n', () => socket.destroy());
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

type Timeouts = ServerOptions & { readonly requestTimeout: number };

function makeBareServer(
  access: Credentials | 'secret' | null,
  timeouts: Timeouts,
  onRefused: (refusal: Refusal) => void,
): Server {
  if (access === null) return createServer(timeouts);
  if (access !== 'secret') return makeTlsServer(access, timeouts, onRefused);
  return screenConnections(createServer(timeouts), timeouts, onRefused, (socket, first, pass) =>
    acceptWithSecret(socket, first, onRefused, (rest) => {
      pass(rest);
      socket.resume();
    }),
  );
}

/**
 * Creates a TLS server that uses the current certificate for each new connection. It sends a readable refusal to a
 * client without TLS. OpenSSL would just close the connection, which the client could not distinguish from a network
 * reset.
 */
function makeTlsServer(
  credentials: Credentials,
  timeouts: Timeouts,
  onRefused: (refusal: Refusal) => void,
): Server {
  let current = currentOf(credentials);
  const server = createTlsServer({
    ...timeouts,
    ...serverOptions(current),
    handshakeTimeout: timeouts.requestTimeout,
  });
  return screenConnections(server, timeouts, onRefused, (socket, first, pass) => {
    if (first[0] !== tlsHandshake) {
      onRefused({
        reason: 'untrusted',
        detail: 'A client connected without TLS: give all processes certificates, or none',
      });
      return writeRefusal(socket, tlsRequired);
    }
    if (current !== currentOf(credentials)) {
      current = currentOf(credentials);
      server.setSecureContext(serverOptions(current));
    }
    pass(first);
  });
}

/**
 * Shows the first bytes of each connection to `screen`. The server's own listener gets the connection, paused, only
 * when `screen` calls `pass` with the bytes to put back.
 */
function screenConnections(
  server: Server,
  { requestTimeout }: Timeouts,
  onRefused: (refusal: Refusal) => void,
  screen: (socket: Socket, first: Buffer, pass: (unread: Buffer) => void) => void,
): Server {
  const ownListeners = server.listeners('connection');
  return server.removeAllListeners('connection').on('connection', (socket: Socket) => {
    const timer = setTimeout(() => {
      socket.destroy();
      onRefused({
        reason: 'malformed',
        detail: 'A connection sent nothing and timed out: check the network',
      });
    }, requestTimeout);
    // An unhandled socket error would crash the process.
    socket.on('error', () => {});
    // An HTTP server allows half-open connections, so this one would stay until the timeout.
    const onEnd = (): void => void socket.end();
    socket.once('end', onEnd).once('close', () => clearTimeout(timer));
    socket.once('data', (first: Buffer) =>
      screen(socket, first, (unread) => {
        clearTimeout(timer);
        socket.off('end', onEnd).pause().unshift(unread);
        for (const listener of ownListeners) listener.call(server, socket);
      }),
    );
  });
}

/**
 * Identifies the client of a request. Returns the names in its certificate, null if it has no TLS and knows the user's
 * secret, or a refusal.
 */
export function authenticate(request: IncomingMessage): CertifiedName | Refusal | null {
  const { socket } = request;
  return (
    refuseBrowser(request) ?? (socket instanceof TLSSocket ? certifiedName(socket) : refuseUnproven(socket))
  );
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
