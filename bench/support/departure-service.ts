/** A replica process of `killed-leader.ts`: `departure-service.js LIBRARY OPTIONS WORKFILE`, with the options as JSON. */
import { openSync, writeSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { sharedNowMs } from '../../src/base/time/clock.js';
import type { ReplicaOptions } from '../../src/replica/options.js';
import type * as Library from '../../src/replica/replica.js';
import { sendReport, serveCalls } from './replica-child.js';
import type { JobReport } from './replica-group.js';

/** What the benchmark can ask of this process. */
export interface Calls {
  /** Resolves with the time of the commit, on the clock that all processes share. */
  write(): Promise<number>;
  stop(): Promise<void>;
  transfer(): Promise<unknown>;
  /** Removes this replica from its group. */
  leave(): Promise<void>;
}

const [library = '', json = '', workFile = ''] = process.argv.slice(2);
const { Replica } = (await import(library)) as typeof Library;
const options = JSON.parse(json) as ReplicaOptions;
const work = openSync(workFile, 'a');
const replica = await Replica.start(options);
const leading = replica.lead(async (mandate) => {
  sendReport<JobReport>({ type: 'leads', atMs: sharedNowMs() });
  // The time is read before the check, so that a pause between the check and the write cannot pass for an overlap.
  for (let atMs = sharedNowMs(); mandate.isCurrent(); atMs = sharedNowMs()) {
    writeSync(work, `[${atMs},${mandate.term}]\n`);
    await sleep(1);
  }
});
await replica.waitForLeader();
serveCalls({
  write: () => replica.propose(1).then(sharedNowMs),
  stop: () => replica.stop(),
  transfer: () => replica.transferLeadership(),
  leave() {
    const others = Object.entries(options.members).filter(([id]) => id !== options.id);
    return replica.changeMembers(Object.fromEntries(others));
  },
} satisfies Calls);
await leading;
