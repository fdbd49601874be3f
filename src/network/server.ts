/** HTTP servers that others can reach. What holds for each of them stands here: nobody may say nothing for long, and no error ends a process. */
import { createServer, type IncomingMessage, type Server, type ServerOptions } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { AddressInfo, Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { writeAddress, type Address } from '../address.js';
import { ElectorateError, messageOf } from '../errors.js';
import { introductionMs, maxStrangers } from '../limits.js';
import type { Credentials } from './credentials.js';
import { currentOf } from './keyring.js';
import type { Refusal } from './refusal.js';
import { answeringOptions } from './tls.js';

/** The first byte of whoever speaks TLS. */
const tlsHandshake = 0x16;

/**
 * A server that does not listen yet. It ends connections that ask for nothing within {@link introductionMs}, and the one that has
 * waited for longest when there are more than {@link maxStrangers} of them: so a flood of them locks nobody out.
 * @param credentials null: there is no TLS
 * @param onRefused hears of each connection that was ended because no request came out of it
 * @param onUpgrade takes over connections that ask for another protocol, and has to end them; without it they are answered like
 * any other
 */
export function makeServer(
  credentials: Credentials | null,
  onRefused: (refusal: Refusal) => void,
  onUpgrade: ((request: IncomingMessage, socket: Duplex, head: Buffer) => void) | null = null,
): Server {
  const patience = {
    requestTimeout: introductionMs,
    connectionsCheckingInterval: introductionMs / 5,
  };
  const server = credentials === null ? createServer(patience) : makeTlsServer(credentials, patience);
  const strangers = new Map<string, Socket>();
  const greet = ({ socket }: IncomingMessage): void => void strangers.delete(portOf(socket));
  server.on('connection', (socket: Socket) => {
    const port = portOf(socket);
    strangers.set(port, socket);
    socket.once('close', () => {
      if (strangers.get(port) === socket) strangers.delete(port);
    });
    const [oldest] = strangers.values();
    if (strangers.size <= maxStrangers || oldest === undefined) return;
    oldest.destroy();
    onRefused({ reason: 'malformed', detail: `More than ${maxStrangers} connections asked for nothing` });
  });
  server.on('request', greet);
  if (onUpgrade !== null) {
    server.on('upgrade', (request: IncomingMessage, socket: Duplex, head: Buffer) => {
      greet(request);
      // One that is not handled would end the process.
      socket.on('error', () => {});
      onUpgrade(request, socket, head);
    });
  }
  server.on('tlsClientError', (error: Error & { readonly code?: string }) => {
    const detail =
      error.code === 'ERR_SSL_HTTP_REQUEST'
        ? 'Somebody called without TLS: give all of them certificates, or none'
        : `A TLS handshake failed (${messageOf(error)}): all need certificates of one authority`;
    onRefused({ reason: 'untrusted', detail });
  });
  server.on(
    'clientError',
    (error: Error & { readonly code?: string; readonly rawPacket?: Buffer }, socket) => {
      socket.destroy();
      // The others were handshakes, and connections that broke.
      if (!/^(?:HPE|ERR_HTTP)_/u.test(error.code ?? '')) return;
      const detail =
        error.rawPacket?.[0] === tlsHandshake
          ? 'Somebody called with TLS, which is not set up here: give all of them certificates, or none'
          : `Somebody sent no request: ${messageOf(error)}`;
      onRefused({ reason: 'malformed', detail });
    },
  );
  return server;
}

/** Each connection gets the certificate of its moment. */
function makeTlsServer(credentials: Credentials, options: ServerOptions): Server {
  let shown = currentOf(credentials);
  const server = createTlsServer({
    ...options,
    ...answeringOptions(shown),
    handshakeTimeout: introductionMs,
  });
  return server.prependListener('connection', () => {
    if (shown === currentOf(credentials)) return;
    shown = currentOf(credentials);
    server.setSecureContext(answeringOptions(shown));
  });
}

/**
 * Returns the port: a free one for 0.
 * @param option where the address comes from
 * @throws ElectorateError `startFailed` when the address can't be had
 */
export async function listen(server: Server, address: Address, option: string): Promise<number> {
  await new Promise<void>((resolve, reject) => {
    // It stays: a connection that can't be accepted is an error of the server, too.
    server.on('error', (error) => {
      const why = `Nothing can listen at ${writeAddress(address)} (${messageOf(error)}): see who does, or set \`${option}\``;
      reject(new ElectorateError('startFailed', why, { details: { ...address } }));
    });
    server.listen(address, resolve);
  });
  return (server.address() as AddressInfo).port;
}

/**
 * Null: no page of a browser has sent it. A page runs wherever somebody reads it, and so reaches servers that only their own machine
 * or network can reach. Browsers name its origin in each request that could do something.
 */
export function refusePage({ headers: { origin } }: IncomingMessage): Refusal | null {
  if (origin === undefined) return null;
  return { reason: 'untrusted', detail: `A page of ${origin.slice(0, 100)} has called: no page may` };
}

/** Of the other end. Under TLS a connection has two sockets, and both know it. */
function portOf({ remoteAddress, remotePort }: Socket): string {
  return `${remoteAddress} ${remotePort}`;
}
