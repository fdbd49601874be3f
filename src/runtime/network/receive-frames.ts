/** Reads frames from a connection. A malformed frame closes the connection and cannot crash the process. */
import type { Socket } from 'node:net';
import type { RawData, WebSocket } from 'ws';
import { messageOf } from '../../base/errors.js';
import type { PingTimes } from '../../base/limits.js';
import { watchLiveness, type Keepalive, type Liveness } from './liveness.js';
import { ReadLimiter } from './read-limiter.js';

interface Listener<F> {
  /** Returns the times that currently apply. */
  readonly pings: () => PingTimes;
  /** Handles a frame. Throws if it is malformed, which closes only this connection. */
  onFrame(frame: F): void;
  /** Called after a malformed frame has closed the connection. */
  onMalformed(why: string): void;
}

/**
 * Passes each frame to the listener, and watches the connection's liveness.
 *
 * @param wire The TCP or TLS socket under the WebSocket.
 * @param read Parses a frame. Throws if it is malformed.
 */
export function receiveFrames<F>(
  socket: WebSocket,
  wire: Socket,
  read: (text: string) => F,
  listener: Listener<F> & Keepalive,
): Liveness {
  const liveness = watchLiveness(socket, wire, listener, listener.pings);
  const limiter = new ReadLimiter(socket);
  let isOver = false;
  const end = (error: unknown): void => {
    if (isOver) return;
    isOver = true;
    socket.terminate();
    listener.onMalformed(messageOf(error));
  };
  // `ws` emits `error` for an invalid or oversized message.
  socket.on('error', end);
  socket.on('message', (data: RawData) => {
    // More frames may have arrived in the same read as the malformed one.
    if (isOver) return;
    limiter.count();
    try {
      listener.onFrame(read(String(data)));
    } catch (error) {
      end(error);
    }
  });
  return liveness;
}
