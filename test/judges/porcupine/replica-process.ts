/**
 * One replica of the map, run as `replica-process.js OPTIONS` with JSON options. It makes the calls that its
 * parent requests, and reports when it holds the leader lease.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { sharedNowMs } from '../../../src/base/clock.js';
import { Replica, type ReplicaOptions } from '../../../src/index.js';
import type ReplicatedMap from '../../../src/machine/map.js';
import { callMap, retryUntilDone, problemsIn, type Answer, type Request } from './group.js';
import type { Look } from './history.js';

export type Order =
  | { readonly request: Request; readonly patienceMs: number }
  | { readonly members: Readonly<Record<string, string>> };

export type Report =
  | { readonly type: 'ready' }
  | { readonly type: 'answer'; readonly number: number; readonly answer: Answer }
  | { readonly type: 'look'; readonly look: Look }
  | { readonly type: 'problem'; readonly problem: string };

const lookEveryMs = 10;

function tell(report: Report): void {
  process.send?.(report, () => {});
}

async function carryOut(order: Order): Promise<Answer> {
  if ('request' in order) return await callMap(replica, order.request, order.patienceMs);
  await retryUntilDone(() => replica.changeMembers(order.members));
  return { type: 'applied', done: true };
}

process.on('disconnect', () => process.exit());
const replica = await Replica.start<ReplicatedMap<string>>(
  JSON.parse(process.argv[2] ?? '') as ReplicaOptions,
);
process.on('message', async ({ number, order }: { number: number; order: Order }) =>
  tell({ type: 'answer', number, answer: await carryOut(order) }),
);
tell({ type: 'ready' });
replica.subscribe((event) => {
  if (event.node === replica.id || event.node === null)
    for (const problem of problemsIn(event)) tell({ type: 'problem', problem });
});
await replica.lead(async ({ term, isCurrent }) => {
  for (let calledAt = sharedNowMs(); isCurrent(); calledAt = sharedNowMs()) {
    tell({ type: 'look', look: { id: replica.id, term, calledAt, returnedAt: sharedNowMs() } });
    await sleep(lookEveryMs);
  }
});
