/** Identifies a TCP connection in a way that both of its ends can compare. */
import type { Socket } from 'node:net';

/**
 * Returns the address and port of the client, and then those of the server. The two ends get the same result only if
 * no proxy or address translation lies between them.
 *
 * @param end The end of the connection that `socket` is.
 */
export function endpointsOf(socket: Socket, end: 'client' | 'server'): string[] {
  const ends = [`${socket.localAddress} ${socket.localPort}`, `${socket.remoteAddress} ${socket.remotePort}`];
  // A server on `::` sees IPv4 addresses with a prefix, and each machine has its own name for an IPv6 zone.
  const plain = ends.map((text) => text.replace(/^::ffff:(?=\d+\.)/u, '').replace(/%\S+/u, ''));
  return end === 'client' ? plain : plain.toReversed();
}
