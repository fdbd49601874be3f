/**
 * Limits the frames read from one connection per event loop turn, so that a flood cannot starve the other
 * connections.
 */
import type { WebSocket } from 'ws';
import { framesPerSlice } from '../../base/limits.js';

export class ReadLimiter {
  readonly #socket: WebSocket;
  #taken = 0;

  constructor(socket: WebSocket) {
    this.#socket = socket;
  }

  /**
   * Counts one received frame, and pauses the socket until the next turn after each slice. A slice may span many
   * turns, because a callback at the end of each turn would cost an idle replica more than the rare pause.
   */
  count(): void {
    this.#taken += 1;
    if (this.#taken !== framesPerSlice) return;
    this.#socket.pause();
    setImmediate(() => {
      this.#taken = 0;
      this.#socket.resume();
    });
  }
}
