/** A replica process of `limited-group.ts`: `cpu-limit-service.js LIBRARY OPTIONS`, with the options as JSON. */
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { sharedNowMs } from '../../src/base/time/clock.js';
import type ReplicatedMap from '../../src/runtime/machine/map.js';
import type { ReplicaOptions } from '../../src/replica/options.js';
import type * as Library from '../../src/replica/replica.js';
import { sendReport, serveCalls } from './replica-child.js';
import type { JobReport } from './replica-group.js';

export type Operation = 'write' | 'read';

/** What the benchmark can ask of this process. */
export interface Calls {
  pid(): number;
  /** Starts the replica and its job, and resolves after a first write. The limit must be in place by then. */
  start(): Promise<void>;
  writeOnce(): Promise<void>;
  /** Lets each caller await one request after another, and resolves with the successful requests per second. */
  awaitEach(operation: Operation, callers: number, forMs: number): Promise<number>;
  /** Writes on a schedule, and resolves with the number of writes that had no result within 5 s. */
  writeOnSchedule(perSecond: number, forMs: number): Promise<number>;
}

const [library = '', options = ''] = process.argv.slice(2);
const { Replica } = (await import(library)) as typeof Library;
let replica: Library.Replica<ReplicatedMap>;

/** Resolves with whether the request succeeded. */
function request(operation: Operation, key: number, limit: { timeoutMs?: number } = {}): Promise<boolean> {
  const result =
    operation === 'write'
      ? replica.propose({ set: `key ${key}`, to: 1 }, limit)
      : replica.read({ get: `key ${key}` }, limit);
  return result.then(
    () => true,
    () => false,
  );
}

serveCalls({
  pid: () => process.pid,
  async start() {
    replica = await Replica.start<ReplicatedMap>(JSON.parse(options) as ReplicaOptions);
    void replica.lead(async ({ signal }) => {
      sendReport<JobReport>({ type: 'leads', atMs: sharedNowMs() });
      if (!signal.aborted) await once(signal, 'abort');
      sendReport<JobReport>({ type: 'ended', atMs: sharedNowMs() });
    });
    await replica.propose({ set: 'started', to: true }, { timeoutMs: 180_000 });
  },
  async writeOnce() {
    await replica.propose({ set: 'once', to: true }, { timeoutMs: 60_000 });
  },
  async awaitEach(operation, callers, forMs) {
    const beganMs = performance.now();
    let succeeded = 0;
    const call = async (_: unknown, caller: number): Promise<void> => {
      // Callers that began together would share every batch.
      await sleep((5 * caller) % 10);
      while (performance.now() - beganMs < forMs) if (await request(operation, caller)) succeeded += 1;
    };
    await Promise.all(Array.from({ length: callers }, call));
    return (1000 * succeeded) / (performance.now() - beganMs);
  },
  async writeOnSchedule(perSecond, forMs) {
    const beganMs = performance.now();
    const writes: Promise<boolean>[] = [];
    for (let dueMs = 0; dueMs < forMs; dueMs += 1000 / perSecond) {
      await sleep(Math.max(0, beganMs + dueMs - performance.now()));
      writes.push(request('write', 0, { timeoutMs: 5_000 }));
    }
    return (await Promise.all(writes)).filter((succeeded) => !succeeded).length;
  },
} satisfies Calls);
