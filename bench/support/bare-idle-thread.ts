/**
 * A node of the idle-cost baseline. The leader sends heartbeats, and each follower runs a timer and replies.
 */
import { workerData, type MessagePort } from 'node:worker_threads';

export interface NodeData {
  /** A follower has one port to the leader. The leader has one port per follower. */
  readonly ports: readonly MessagePort[];
  readonly leads: boolean;
  /** The heartbeat interval on the leader, or the tick interval on a follower. */
  readonly periodMs: number;
}

const { ports, leads, periodMs } = workerData as NodeData;
for (const port of ports) port.on('message', () => leads || send(port));
setInterval(() => leads && ports.forEach(send), periodMs);

/** Sends an array about the size of a real heartbeat or heartbeat reply. */
function send(port: MessagePort): void {
  const nowMs = performance.now();
  port.postMessage([leads, nowMs, 1, nowMs, nowMs, 1, 1, [], 1, 0, null]);
}
