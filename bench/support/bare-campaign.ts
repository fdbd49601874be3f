/**
 * The floor of the campaign latency on this machine. Bare threads exchange the same messages over direct channels
 * and make the same disk writes, without Raft, mailboxes, timers or events.
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { once } from 'node:events';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { MessageChannel, Worker, type MessagePort } from 'node:worker_threads';
import type { NodeData } from './bare-campaign-thread.js';

/** The nodes that run. The fifth node is down, like the old leader in a real election. */
const ids = ['n1', 'n2', 'n3', 'n4'];

/** Four node threads. Disposing of it stops the threads and deletes their stores. */
export class BareCampaign implements AsyncDisposable {
  readonly #workers: readonly Worker[];
  readonly #folder: string | null;

  private constructor(workers: readonly Worker[], folder: string | null) {
    this.#workers = workers;
    this.#folder = folder;
  }

  /** @param workMs How long a node keeps its CPU busy for each message. */
  static async start(store: 'disk' | 'memory', workMs: number): Promise<BareCampaign> {
    const folder = store === 'disk' ? await mkdtemp(join(tmpdir(), 'electorate-bare-')) : null;
    const nodes = ids.map((id) => ({ id, ports: new Map<string, MessagePort>() }));
    for (const [at, node] of nodes.entries())
      for (const peer of nodes.slice(at + 1)) {
        const { port1, port2 } = new MessageChannel();
        node.ports.set(peer.id, port1);
        peer.ports.set(node.id, port2);
      }
    const workers = nodes.map(
      ({ id, ports }) =>
        new Worker(new URL('./bare-campaign-thread.js', import.meta.url), {
          workerData: { id, ports, folder: folder && join(folder, id), workMs } satisfies NodeData,
          transferList: [...ports.values()],
        }),
    );
    await Promise.all(workers.map((worker) => once(worker, 'message')));
    return new BareCampaign(workers, folder);
  }

  /**
   * Runs one campaign and returns the time from its start to the deciding vote, in ms.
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
