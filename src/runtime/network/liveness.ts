/**
 * Closes a connection that receives no data. TCP does not report a broken network, and its retransmission
 * backoff delays traffic for seconds after a repair. Every received byte proves liveness, because a large
 * frame may take any time. Sent bytes prove nothing, because the kernel accepts them even if the peer is
 * dead.
 */
import type { Socket } from 'node:net';
import { tickMs, type PingTimes } from '../../base/limits.js';
import { threadTicker, type Ticker } from '../../base/time/ticker.js';

/** How one end of a connection keeps traffic flowing. */
export type Keepalive =
  /** The client sends a ping, to which the server replies. */
  | { ping(): void }
  /**
   * The server sends a keepalive when it receives bytes but no ping. That happens when the client's ping is
   * queued behind a large frame.
   */
  | { sendKeepalive(): void };

/** More bytes in one tick than heartbeats cause. They may be the start of a large frame. */
const busyBytes = 4 * 1024;

/**
 * Watches the connection until it closes.
 *
 * @param wire The TCP or TLS socket under the WebSocket.
 */
export function watchLiveness(
  socket: { terminate(): void; once(event: 'close', listener: () => void): unknown },
  wire: Pick<Socket, 'bytesRead' | 'bytesWritten'>,
  keepalive: Keepalive,
  { everyMs, timeoutMs, idleEveryMs = everyMs }: PingTimes,
  ticker: Ticker = threadTicker,
): void {
  let { bytesRead, bytesWritten } = wire;
  let silentMs = 0;
  /** When the client last sent a ping, or the server last sent anything other than a keepalive. */
  let sentMs = Number.NEGATIVE_INFINITY;
  /** Whether the client has sent anything since its last ping. */
  let isUsed = false;
  /** Whether the client has received anything since its last ping. */
  let hasReply = false;
  // The server cannot tell whether its client has anything to send.
  const limitMs = 'ping' in keepalive ? timeoutMs : timeoutMs + idleEveryMs - everyMs;
  const cancel = ticker.onTick((countedMs, nowMs) => {
    const receivedBytes = wire.bytesRead - bytesRead;
    const writtenBytes = wire.bytesWritten - bytesWritten;
    if (receivedBytes > 0) silentMs = 0;
    if (silentMs >= limitMs) return socket.terminate();
    silentMs += countedMs;
    // Round to whole ticks, because a timer may fire slightly early.
    const sinceSentMs = nowMs - sentMs + tickMs / 2;
    if ('ping' in keepalive) {
      isUsed ||= writtenBytes > 0;
      hasReply ||= receivedBytes > 0;
      const isIdle = hasReply && !isUsed;
      // An idle client expects nothing, so its next ping gets the whole timeout.
      if (isIdle) silentMs = 0;
      if (sinceSentMs > (isIdle ? idleEveryMs : everyMs)) {
        [sentMs, isUsed, hasReply] = [nowMs, false, false];
        keepalive.ping();
      }
    } else if (writtenBytes > 0) sentMs = nowMs;
    else if (receivedBytes > (sinceSentMs > everyMs ? 0 : busyBytes)) keepalive.sendKeepalive();
    ({ bytesRead, bytesWritten } = wire);
  });
  socket.once('close', cancel);
}
