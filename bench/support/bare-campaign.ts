/**
 * A lower bound for campaign latency on this machine. Bare threads exchange the same messages through a relay
 * and make the same disk writes, without Raft, mailboxes, timers or events. Any extra time that a real
 * cluster takes is electorate's overhead.
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { once } from 'node:events';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { MessageChannel, Worker, type MessagePort } from 'node:worker_threads';
import { alive, type NodeData } from './bare-campaign-thread.js';
import type { RelayData } from './bare-relay.js';

/** A relay thread and four node threads. Disposing of it stops the threads and deletes their stores. */
export class BareCampaign implements AsyncDisposable {
  readonly #workers: readonly Worker[];
  readonly #folder: string | null;

  private constructor(workers: readonly Worker[], folder: string | null) {
    this.#workers = workers;
    this.#folder = folder;
  }

  static async start(store: 'disk' | 'memory'): Promise<BareCampaign> {
    const folder = store === 'disk' ? await mkdtemp(join(tmpdir(), 'electorate-bare-')) : null;
    const ports = new Map<string, MessagePort>();
    const nodes = alive.map((id) => {
      const { port1, port2 } = new MessageChannel();
      ports.set(id, port2);
      const data: NodeData = { id, port: port1, folder: folder && join(folder, id) };
      return new Worker(new URL('./bare-campaign-thread.js', import.meta.url), {
        workerData: data,
        transferList: [port1],
      });
    });
    const relay = new Worker(new URL('./bare-campaign-thread.js', import.meta.url), {
      workerData: { ports } satisfies RelayData,
      transferList: [...ports.values()],
    });
    await Promise.all([...nodes, relay].map((worker) => once(worker, 'message')));
    return new BareCampaign([...nodes, relay], folder);
  }

  /**
   * Runs one campaign and returns the time from the candidate's first request to the deciding vote, in ms.
   */
  async run(): Promise<number> {
    const [candidate] = this.#workers;
    if (candidate === undefined) throw new Error('The candidate thread was not started');
    candidate.postMessage('go');
    const [elapsedMs] = (await once(candidate, 'message')) as [number];
    return elapsedMs;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#workers.map((worker) => worker.terminate()));
    if (this.#folder !== null) await rm(this.#folder, { recursive: true, force: true });
  }
}
