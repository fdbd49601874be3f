/**
 * One replica of the map, run as `replica-process.js OPTIONS` with JSON options. It makes the calls that its
 * parent requests, and reports when it holds the leader lease.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { sendReport, serveCalls } from '../../../bench/support/replica-child.js';
import { sharedNowMs } from '../../../src/base/time/clock.js';
import { Replica, type ReplicaOptions } from '../../../src/index.js';
import type ReplicatedMap from '../../../src/runtime/machine/map.js';
import { callMap, retryUntilDone, problemsIn, type Reply, type Request } from './group.js';
import type { Look } from './history.js';

export interface Calls {
  callMap(request: Request, patienceMs: number): Promise<Reply>;
  changeMembers(members: Readonly<Record<string, string>>): Promise<Reply>;
}

export type Report =
  | { readonly type: 'look'; readonly look: Look }
  | { readonly type: 'problem'; readonly problem: string };

const lookEveryMs = 10;
const report = sendReport<Report>;

const replica = await Replica.start<ReplicatedMap<string>>(
  JSON.parse(process.argv[2] ?? '') as ReplicaOptions,
);
serveCalls({
  callMap: (request, patienceMs) => callMap(replica, request, patienceMs),
  changeMembers: async (members) => {
    await retryUntilDone(() => replica.changeMembers(members));
    return { type: 'applied', done: true };
  },
} satisfies Calls);
replica.subscribe((event) => {
  if (event.node === replica.id || event.node === null)
    for (const problem of problemsIn(event)) report({ type: 'problem', problem });
});
await replica.lead(async ({ term, isCurrent }) => {
  for (let calledAt = sharedNowMs(); isCurrent(); calledAt = sharedNowMs()) {
    report({ type: 'look', look: { id: replica.id, term, calledAt, returnedAt: sharedNowMs() } });
    await sleep(lookEveryMs);
  }
});
