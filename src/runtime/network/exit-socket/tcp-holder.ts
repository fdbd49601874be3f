/**
 * Opens a TCP exit socket to a watcher's peer port. Whatever goes wrong, this end never closes in order: the
 * network may have told only this end, and the watcher would take the FIN for an exit.
 */
import { connect, isIP, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { introductionMs } from '../../../base/limits.js';
import { realTimeout } from '../../../base/time/real-timers.js';
import { formatAddress, type Address } from '../../../base/options/address.js';
import type { Credentials } from '../tls/credentials.js';
import { Keyring } from '../tls/keyring.js';
import { clientOptions } from '../tls/tls.js';
import { exitSocketPath, greetingHeader, keepAliveMs, tcpGreeting } from './handshake.js';

/** Where a watcher listens, and how to authenticate it. */
export interface TcpTarget {
  readonly address: Address;
  readonly group: string;
  readonly credentials: Credentials;
  /** The addresses that an operator has configured for the watcher. Its certificate may name one of them. */
  readonly listedAt: readonly (string | undefined)[];
}

/** Returns the TCP socket, whose `destroy` announces the exit, and a function that ends it without doing so. */
export function openTcpExitSocket(
  { address, group, credentials, listedAt }: TcpTarget,
  watcher: string,
  secret: string,
): { readonly socket: Socket; readonly reset: () => void } {
  const options = clientOptions(new Keyring(credentials, () => listedAt), group, watcher);
  const socket = connect({ ...address, allowHalfOpen: true });
  const reset = (): void => {
    if (socket.connecting) socket.destroy();
    else if (!socket.destroyed) socket.resetAndDestroy();
  };
  // Wall time is safe: a reset never counts as an exit, and the watcher asks again.
  const cancelTimeout = realTimeout(introductionMs, reset);
  socket.once('close', cancelTimeout);
  socket.once('connect', () => {
    // A host with several addresses gets a new handle for each attempt, which has lost an earlier `unref`.
    socket.unref().setKeepAlive(true, keepAliveMs);
    const greeting = tcpGreeting(secret, socket, 'holder');
    const servername = isIP(address.host) === 0 ? address.host : '';
    const secure = connectTls({ ...options, socket, servername }, () => {
      cancelTimeout();
      // The request is written by hand, because an HTTP client closes in order when the server does.
      const headers = [`host: ${formatAddress(address)}`, 'connection: upgrade', 'upgrade: electorate-exit'];
      secure.write(
        [`GET ${exitSocketPath} HTTP/1.1`, ...headers, `${greetingHeader}: ${greeting}`, '', ''].join('\r\n'),
      );
    });
    // Keep reading, because the kernel resets a dead process's connection if it holds unread data.
    secure.on('error', reset).on('end', reset).resume();
  });
  return { socket, reset };
}
