/**
 * A lower bound for the cost of replication on this machine. Three bare threads forward values, write them
 * and count the copies, without Raft, a readable log, message validation or a state machine. Any extra time
 * that a real cluster takes is electorate's overhead.
 */
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { MessageChannel, Worker } from 'node:worker_threads';
import type { NodeData } from './bare-replication-thread.js';

/** Three baseline threads. Disposing of this object stops them and deletes their stores. */
export class BareReplication implements AsyncDisposable {
  readonly #workers: readonly Worker[];
  readonly #folder: string | null;
  readonly #waiting = new Map<number, () => void>();
  #rows: (number | string)[] = [];
  #last = 0;

  private constructor(workers: readonly Worker[], folder: string | null) {
    this.#workers = workers;
    this.#folder = folder;
    workers[0]?.on('message', (replies: readonly number[]) => {
      for (const number of replies) {
        this.#waiting.get(number)?.();
        this.#waiting.delete(number);
      }
    });
  }

  static async start(store: 'disk' | 'memory'): Promise<BareReplication> {
    const folder = store === 'disk' ? await mkdtemp(join(tmpdir(), 'electorate-bare-')) : null;
    const links = [new MessageChannel(), new MessageChannel()];
    const portsOf = [links.map(({ port1 }) => port1), ...links.map(({ port2 }) => [port2])];
    const workers = portsOf.map((ports, node) => {
      const data: NodeData = { ports, leads: node === 0, folder: folder && join(folder, `${node}`) };
      return new Worker(new URL('./bare-replication-thread.js', import.meta.url), {
        workerData: data,
        transferList: [...ports],
      });
    });
    await Promise.all(workers.map((worker) => once(worker, 'message')));
    return new BareReplication(workers, folder);
  }

  /** Resolves when two of the three threads have written the value. */
  propose(value: string): Promise<void> {
    this.#last += 1;
    const number = this.#last;
    if (this.#rows.length === 0) {
      setImmediate(() => {
        this.#workers[0]?.postMessage(this.#rows);
        this.#rows = [];
      });
    }
    this.#rows.push(number, value);
    return new Promise((resolve) => this.#waiting.set(number, resolve));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#workers.map((worker) => worker.terminate()));
    if (this.#folder !== null) await rm(this.#folder, { recursive: true, force: true });
  }
}
