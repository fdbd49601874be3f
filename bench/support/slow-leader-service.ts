/** A replica process of `slow-leader.ts`: `slow-leader-service.js OPTIONS`, with the options as JSON. */
import { once } from 'node:events';
import { sharedNowMs } from '../../src/base/time/clock.js';
import { burnInProcesses } from '../../src/lab/contention/burners.js';
import type { ReplicaOptions } from '../../src/replica/options.js';
import { Replica } from '../../src/replica/replica.js';
import { sendReport, serveCalls } from './replica-child.js';
import type { JobReport } from './replica-group.js';

/** What the benchmark can ask of this process. */
export interface Calls {
  pid(): number;
  /** Starts a busy process, which inherits the cgroup of this one and exits with it. */
  startNeighbor(): Promise<void>;
  /** Writes one value after another for `forMs`, and resolves with the writes per second. */
  write(forMs: number): Promise<number>;
}

const replica = await Replica.start(JSON.parse(process.argv[2] ?? '') as ReplicaOptions);
serveCalls({
  pid: () => process.pid,
  startNeighbor: async () => void (await burnInProcesses(1, 0)),
  async write(forMs) {
    const beganMs = performance.now();
    let writes = 0;
    for (; performance.now() - beganMs < forMs; writes += 1) await replica.propose(writes);
    return (1000 * writes) / (performance.now() - beganMs);
  },
} satisfies Calls);
await replica.lead(async ({ signal }) => {
  sendReport<JobReport>({ type: 'leads', atMs: sharedNowMs() });
  if (!signal.aborted) await once(signal, 'abort');
});
