/**
 * Closes a connection that receives no data. TCP does not report a broken network, and its retransmission
 * backoff delays traffic for seconds after a repair. Every received byte proves liveness, because a large
 * frame may take any time. Sent bytes prove nothing, because the kernel accepts them even if the peer is
 * dead.
 *
 * A paused peer is silent too, and keeps its connection for the whole timeout, which may be long. A repaired network
 * need not wait for that timeout: if the peer answers a new connection while the old one stays silent, the old one is
 * broken.
 */
import type { Socket } from 'node:net';
import { peerPings, tickMs, type PingTimes } from '../../base/limits.js';
import type { Cancel } from '../../base/time/event-loop.js';
import { threadTicker, type Ticker } from '../../base/time/ticker.js';

/** How one end of a connection keeps traffic flowing. */
export type Keepalive =
  /**
   * The client sends a ping, to which the server replies. `probe` tries new connections until the server answers one,
   * or until it is cancelled.
   */
  | { ping(): void; probe?(onAnswer: () => void): Cancel }
  /**
   * The server sends a keepalive when it receives bytes but no ping. That happens when the client's ping is
   * queued behind a large frame.
   */
  | { sendKeepalive(): void };

/** More bytes in one tick than heartbeats cause. They may be the start of a large frame. */
const busyBytes = 4 * 1024;
/** A client starts to probe after this much silence, unless that is its whole timeout. */
const probeAfterMs = peerPings.timeoutMs;

/**
 * Watches the connection until it closes.
 *
 * @param wire The TCP or TLS socket under the WebSocket.
 * @param pings Returns the times that currently apply.
 */
export function watchLiveness(
  socket: { terminate(): void; once(event: 'close', listener: () => void): unknown },
  wire: Pick<Socket, 'bytesRead' | 'bytesWritten'>,
  keepalive: Keepalive,
  pings: () => PingTimes,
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
  let cancelProbe: Cancel | undefined;
  const closeIfSilent = (): void => {
    if (wire.bytesRead === bytesRead) socket.terminate();
  };
  const cancel = ticker.onTick((countedMs, nowMs) => {
    const { everyMs, timeoutMs, idleEveryMs = everyMs } = pings();
    // The server cannot tell whether its client has anything to send.
    const limitMs = 'ping' in keepalive ? timeoutMs : timeoutMs + idleEveryMs - everyMs;
    const receivedBytes = wire.bytesRead - bytesRead;
    const writtenBytes = wire.bytesWritten - bytesWritten;
    if (receivedBytes > 0) {
      silentMs = 0;
      cancelProbe?.();
      cancelProbe = undefined;
    }
    if (silentMs >= limitMs) return socket.terminate();
    if (silentMs >= probeAfterMs && 'ping' in keepalive) cancelProbe ??= keepalive.probe?.(closeIfSilent);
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
  socket.once('close', () => {
    cancel();
    cancelProbe?.();
  });
}
