/** A replica process for `replica/cpu-limit.system.test.ts`: `limited-replica.js OPTIONS`. */
import { once } from 'node:events';
import { setImmediate } from 'node:timers/promises';
import { sendReport, serveCalls } from '../../bench/support/replica-child.js';
import type { JobReport } from '../../bench/support/replica-group.js';
import { sharedNowMs } from '../../src/base/time/clock.js';
import { Replica, type ElectorateError, type ReplicaOptions } from '../../src/index.js';

export interface Calls {
  pid(): number;
  /** Uses this much CPU time, which a small quota throttles. */
  burn(cpuMs: number): void;
  /** Proposes in each of `count` event loop iterations, and resolves with the error codes. */
  write(count: number, thenStop: boolean): Promise<string[]>;
}

const replica = await Replica.start(JSON.parse(process.argv[2] ?? '') as ReplicaOptions);

function burn(cpuMs: number): void {
  for (const before = process.cpuUsage(); ;) {
    const { user, system } = process.cpuUsage(before);
    if (user + system >= 1000 * cpuMs) return;
  }
}

serveCalls({
  pid: () => process.pid,
  burn,
  async write(count, thenStop) {
    const writes: Promise<string[]>[] = [];
    for (let value = 0; value < count; value += 1) {
      writes.push(
        replica.propose(value).then(
          () => [],
          ({ code }: ElectorateError) => [code],
        ),
      );
      await setImmediate();
    }
    if (thenStop) await replica.stop();
    return (await Promise.all(writes)).flat();
  },
} satisfies Calls);
await replica.lead(async ({ signal }) => {
  sendReport<JobReport>({ type: 'leads', atMs: sharedNowMs() });
  if (!signal.aborted) await once(signal, 'abort');
});
