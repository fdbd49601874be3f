/** Lets a proxy of a benchmark or a test stand between replicas without TLS, which accept only direct connections. */
import { connect, type Socket } from 'node:net';
import { acceptWithSecret, connectWithSecret } from '../../src/runtime/network/secret/challenge.js';

/**
 * Connects a proxy's caller to a local port. If the caller sends a challenge, the proxy answers it and sends its own,
 * as a process of the same user can.
 *
 * @param forward Gets the connection to the port, and must listen for the data of both sockets.
 */
export function connectOnward(caller: Socket, port: number, forward: (callee: Socket) => void): void {
  const target = { host: '127.0.0.1', port };
  const onConnected = (callee: Socket): void => {
    if (caller.destroyed) return void callee.destroy();
    forward(callee);
    caller.resume();
  };
  caller.on('error', () => {});
  caller.once('data', (first: Buffer) => {
    const onDone = (rest: Buffer): void => {
      caller.pause().unshift(rest);
      if (rest === first) onConnected(connect(target));
      else connectWithSecret(target).then(onConnected, () => caller.destroy());
    };
    acceptWithSecret(caller, first, () => {}, onDone);
  });
}
