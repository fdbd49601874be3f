/**
 * Without TLS, both ends of a connection prove that they know their user's secret before the first HTTP request.
 * "The user's secret" in docs/internals/protocol.md has the messages and their reasons. Each message is one
 * short write on a direct loopback connection, so it arrives in one piece.
 */
import { createHmac, randomBytes, timingSafeEqual } from 'node:crypto';
import type { ClientRequestArgs } from 'node:http';
import { connect, type Socket, type TcpNetConnectOpts } from 'node:net';
import { callbackify } from 'node:util';
import { messageOf } from '../../../base/errors.js';
import { endpointsOf } from '../addresses/endpoints.js';
import { parseRefusal, RefusedError, writeRefusal, type Refusal } from '../refusal.js';
import { gatewayError } from '../failure.js';
import { readUserSecret, type UserSecret } from './secret-file.js';

/** The types of `ws` lack the form with a callback, although it passes the function on to Node.js. */
type CreateConnection = typeof connect & NonNullable<ClientRequestArgs['createConnection']>;

/** The challenge is an HTTP request, so that a server with TLS or of release 1.4.0 sends a readable response. */
const challengePattern = /^GET \/challenge\/([\da-f]{32}) HTTP\/1\.1\r\n/u;
const replyPattern = /^([\da-f]{32}) ([\da-f]{64})\n$/u;
const proofLength = 64;

/** The accepted connections whose client has proved that it knows the secret. */
const proven = new WeakSet<Socket>();

/**
 * Options for an HTTP or WebSocket client without TLS. The client sends its request only after the handshake.
 *
 * @param signal Destroys the socket. The client cannot do that during the handshake, because it has no socket yet.
 */
export function secretOptions(signal: AbortSignal): { readonly createConnection: CreateConnection } {
  const createConnection = callbackify(({ host, port, lookup }: TcpNetConnectOpts) =>
    connectWithSecret({ host, port, lookup, signal }),
  );
  return { createConnection: createConnection as unknown as CreateConnection };
}

/**
 * Connects to a server, and resolves once the server has proved that it knows the secret.
 *
 * @param options Its `signal` destroys the socket, also after the handshake.
 * @throws {RefusedError} If the server gives no valid proof. Other errors are those of the socket.
 */
export function connectWithSecret(options: TcpNetConnectOpts): Promise<Socket> {
  const socket = connect({ ...options, noDelay: true });
  const nonce = makeNonce();
  socket.write(`GET /challenge/${nonce} HTTP/1.1\r\nhost: localhost\r\nconnection: close\r\n\r\n`);
  return new Promise((resolve, reject) => {
    const onEnd = (): void => reject(Object.assign(new Error('socket hang up'), { code: 'ECONNRESET' }));
    socket.on('error', reject).once('end', onEnd);
    socket.once('data', (reply: Buffer) => {
      const text = reply.toString();
      const refusal = answerServer(socket, nonce, text);
      if (refusal === null) return resolve(socket);
      socket.destroy();
      reject(gatewayError(Number(/^HTTP\/\S+ (\d+)/u.exec(text)?.[1])) ?? new RefusedError(refusal));
    });
  });
}

/** Sends the client's proof, and returns null if the server's proof is valid. */
function answerServer(socket: Socket, clientNonce: string, reply: string): Refusal | null {
  const [, serverNonce, proof] = replyPattern.exec(reply) ?? [];
  if (serverNonce === undefined || proof === undefined) {
    // Anyone may have sent this refusal, so ignore its reason: `oldCopy` would stop a replica for good.
    return untrusted(parseRefusal(reply.slice(reply.indexOf('\r\n\r\n')))?.detail ?? noChallenge);
  }
  const secret = findSecret();
  if ('reason' in secret) return secret;
  const proofs = proofsFor(secret, [clientNonce, serverNonce, ...endpointsOf(socket, 'client')]);
  // The proof is useless on any other connection. A wrong one lets the server report the refusal too.
  socket.write(proofs.client);
  return matches(proof, proofs.server) ? null : wrongProof('The server', secret);
}

/**
 * Runs the server's side of the handshake. A connection that begins with anything but a challenge is passed on
 * unchanged, and {@link refuseUnproven} refuses its requests.
 *
 * @param first The first bytes of the connection.
 * @param onRefused Called if the handshake fails, which closes the connection.
 * @param onDone Takes over the connection, with the bytes that have been read beyond the handshake.
 */
export function acceptWithSecret(
  socket: Socket,
  first: Buffer,
  onRefused: (refusal: Refusal) => void,
  onDone: (rest: Buffer) => void,
): void {
  const clientNonce = challengePattern.exec(first.toString('latin1'))?.[1];
  if (clientNonce === undefined) return onDone(first);
  const secret = findSecret();
  if ('reason' in secret) {
    writeRefusal(socket, secret);
    return onRefused(secret);
  }
  const serverNonce = makeNonce();
  const proofs = proofsFor(secret, [clientNonce, serverNonce, ...endpointsOf(socket, 'server')]);
  socket.write(`${serverNonce} ${proofs.server}\n`);
  socket.once('data', (next: Buffer) => {
    if (!matches(next.toString('latin1', 0, proofLength), proofs.client)) {
      socket.destroy();
      return onRefused(wrongProof('A client', secret));
    }
    proven.add(socket);
    onDone(next.subarray(proofLength));
  });
}

/** Refuses an accepted connection without TLS, unless its client has proved that it knows the secret. */
export function refuseUnproven(socket: Socket): Refusal | null {
  if (proven.has(socket)) return null;
  const secret = findSecret();
  if ('reason' in secret) return secret;
  return untrusted(
    `The client did not prove that it knows the secret in ${secret.path}. ${olderRelease}. Use \`tls\` between users or containers`,
  );
}

/** The role keeps a proof from being reflected, the nonces from being replayed, and the endpoints from being relayed. */
function proofsFor({ key }: UserSecret, connection: readonly string[]): Record<'client' | 'server', string> {
  const sign = (role: string): string =>
    createHmac('sha256', key)
      .update(`${role}\n${connection.join('\n')}`)
      .digest('hex');
  return { client: sign('client'), server: sign('server') };
}

function matches(given: string, expected: string): boolean {
  const bytes = Buffer.from(given, 'latin1');
  return bytes.length === proofLength && timingSafeEqual(bytes, Buffer.from(expected));
}

function makeNonce(): string {
  return randomBytes(16).toString('hex');
}

function findSecret(): UserSecret | Refusal {
  try {
    return readUserSecret();
  } catch (error) {
    return untrusted(messageOf(error));
  }
}

function wrongProof(who: string, { path }: UserSecret): Refusal {
  return untrusted(
    `${who} does not know the secret in ${path}, or the connection is not direct: run both processes as the same ` +
      'user with the same home folder. Use `tls` between users or containers, and through a proxy (for a command or a host, a `certificate`)',
  );
}

function untrusted(detail: string): Refusal {
  return { reason: 'untrusted', detail };
}

const olderRelease = 'If it runs electorate 1.4.0 or earlier, stop the whole group and upgrade every process';
const noChallenge = `The server at that address is not an electorate process of this release: correct the address. ${olderRelease}`;
