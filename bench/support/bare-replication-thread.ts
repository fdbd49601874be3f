/**
 * A node of the replication baseline. Every node writes the values it receives, and the leader also forwards
 * them to the followers.
 */
import { parentPort, workerData, type MessagePort } from 'node:worker_threads';
import { openBareLog } from './bare-log.js';

export interface NodeData {
  /** A follower has one port to the leader. The leader has one port per follower. */
  readonly ports: readonly MessagePort[];
  readonly leads: boolean;
  /** The folder of the log, or null to keep values in memory only. */
  readonly folder: string | null;
}

/** A flat list of proposals: sequence number, value, sequence number, value, and so on. */
export type Rows = readonly (number | string)[];

const { ports, leads, folder } = workerData as NodeData;
const append = folder === null ? null : await openBareLog(folder);
const log: Rows[] = [];
let waiting: Rows[] = [];
let isWriting = false;

/** Writes rows with group commit: rows that arrive during a write go into the next batch. */
async function write(rows: Rows, written: (rows: Rows) => void): Promise<void> {
  waiting.push(rows);
  if (isWriting) return;
  isWriting = true;
  while (waiting.length > 0) {
    const all = waiting.flat();
    waiting = [];
    log.push(all);
    await append?.(JSON.stringify(all));
    written(all);
  }
  isWriting = false;
}

if (leads) {
  /** The number of nodes that have written each proposal. An entry is deleted once all three have. */
  const copies = new Map<number, number>();
  const count = (numbers: Iterable<number>): void => {
    const replies: number[] = [];
    for (const number of numbers) {
      const known = copies.get(number) ?? 0;
      if (known === 1) replies.push(number);
      if (known === 2) copies.delete(number);
      else copies.set(number, known + 1);
    }
    if (replies.length > 0) parentPort?.postMessage(replies);
  };
  for (const port of ports) port.on('message', count);
  parentPort?.on('message', (rows: Rows) => {
    for (const port of ports) port.postMessage(rows);
    void write(rows, (all) => count(numbersOf(all)));
  });
} else {
  const [port] = ports;
  port?.on('message', (rows: Rows) => void write(rows, (all) => port.postMessage(numbersOf(all))));
}
parentPort?.postMessage('up');

function numbersOf(rows: Rows): number[] {
  return rows.filter((each) => typeof each === 'number');
}
