/** A node of the bare idle cluster: the leader sends heartbeats, and a follower ticks and answers. */
import { workerData, type MessagePort } from 'node:worker_threads';

export interface NodeData {
  /** To the leader; at the leader, one to each follower. */
  readonly ports: readonly MessagePort[];
  readonly leads: boolean;
  /** Between two heartbeats, or two ticks. */
  readonly periodMs: number;
}

const { ports, leads, periodMs } = workerData as NodeData;
for (const port of ports) port.on('message', () => leads || send(port));
setInterval(() => leads && ports.forEach(send), periodMs);

/** A list of the size of a heartbeat, and of its answer. */
function send(port: MessagePort): void {
  const nowMs = performance.now();
  port.postMessage([leads, nowMs, 1, nowMs, nowMs, 1, 1, [], 1, 0, null]);
}
