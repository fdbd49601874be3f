/**
 * Closes a connection that receives no data. TCP does not report a broken network, and its retransmission
 * backoff delays traffic for seconds after a repair. Every received byte proves liveness, because a large
 * frame may take any time. Sent bytes prove nothing, because the kernel accepts them even if the peer is
 * dead.
 *
 * A connection that carries Raft's messages needs no pings. The peer's own messages travel on the connection that it
 * has opened, and they acknowledge those that it has received.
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

/** The watch over one end of a connection. */
export interface Liveness {
  /**
   * Records a frame whose arrival is acknowledged on another connection. A client calls this when it gets the
   * acknowledgement, and a server when it gets the frame.
   */
  noteAck(): void;
}

/** More bytes in one tick than heartbeats cause. They may be the start of a large frame. */
const busyBytes = 4 * 1024;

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
): Liveness {
  let { bytesRead, bytesWritten } = wire;
  let silentMs = 0;
  /** When the client last sent a ping, or the server last sent anything other than a keepalive. */
  let sentMs = Number.NEGATIVE_INFINITY;
  /** The earliest time at which the client can have sent its last frame or ping. */
  let writtenMs = Number.NEGATIVE_INFINITY;
  /** Whether the client has heard nothing since its last frame or ping. */
  let isWaiting = true;
  let hasNewAck = false;
  let cancelProbe: Cancel | undefined;
  const closeIfSilent = (): void => {
    if (wire.bytesRead === bytesRead && !hasNewAck) socket.terminate();
  };
  const cancel = ticker.onTick((countedMs, nowMs) => {
    const {
      everyMs,
      timeoutMs,
      idleEveryMs = everyMs,
      busyEveryMs = idleEveryMs,
      probeAfterMs = peerPings.timeoutMs,
    } = pings();
    // The server cannot tell whether its client has anything to send.
    const limitMs = 'ping' in keepalive ? timeoutMs : timeoutMs + idleEveryMs - everyMs;
    const receivedBytes = wire.bytesRead - bytesRead;
    const writtenBytes = wire.bytesWritten - bytesWritten;
    bytesRead += receivedBytes;
    bytesWritten += writtenBytes;
    const isAcknowledged = hasNewAck;
    hasNewAck = false;
    const isHeard = receivedBytes > 0 || isAcknowledged;
    if (isHeard) {
      silentMs = 0;
      cancelProbe?.();
      cancelProbe = undefined;
    }
    if (silentMs >= limitMs) return socket.terminate();
    if (silentMs >= probeAfterMs && 'ping' in keepalive) cancelProbe ??= keepalive.probe?.(closeIfSilent);
    silentMs += countedMs;
    // Round to whole ticks, because a timer may fire slightly early.
    const roundedMs = nowMs + tickMs / 2;
    if ('ping' in keepalive) {
      if (writtenBytes > 0) writtenMs = nowMs - tickMs;
      isWaiting = writtenBytes > 0 || (isWaiting && !isHeard);
      // An idle client expects nothing, so its next frame or ping gets the whole timeout.
      if (!isWaiting) silentMs = 0;
      const isOverdue = silentMs >= everyMs && roundedMs > sentMs + everyMs;
      if (!isOverdue && roundedMs <= Math.min(writtenMs + idleEveryMs, sentMs + busyEveryMs)) return;
      [sentMs, writtenMs, isWaiting] = [nowMs, nowMs, true];
      keepalive.ping();
      ({ bytesWritten } = wire);
    } else if (writtenBytes > 0) sentMs = nowMs;
    else if (receivedBytes > (roundedMs > sentMs + everyMs && !isAcknowledged ? 0 : busyBytes)) {
      keepalive.sendKeepalive();
      ({ bytesWritten } = wire);
    }
  });
  socket.once('close', () => {
    cancel();
    cancelProbe?.();
  });
  return { noteAck: () => void (hasNewAck = true) };
}
