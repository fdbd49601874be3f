/** The liveness checks that follow the steps of a scenario: first with its faults in place, then without them. */
import assert from 'node:assert/strict';
import { ElectorateError, type Leader } from '../../../src/index.js';
import type { Caller, Pending } from './caller.js';
import { calls, type Context } from './calls.js';
import { repair, shared } from './machine.js';

/** The time for a failover, and the time for anything that can finish at all, in virtual ms. */
const failoverMs = 700;
const patienceMs = 10_000;
const limit = { timeoutMs: patienceMs };

/**
 * Checks that no call waits while one leader keeps committing writes.
 *
 * @returns Whether there were such calls and such a leader.
 */
export async function checkWorkingLeader(context: Context, caller: Caller): Promise<boolean> {
  const waiting = (): Pending[] =>
    [...caller.pending].filter(({ call }) => calls[call].waitsFor === 'leader');
  if (await waitUntil(context, 10, () => waiting().length === 0)) return false;
  const isDone = await waitUntil(context, failoverMs, () => waiting().length === 0);
  if (isDone) return true;
  const leader = await workingLeader(context);
  if (leader === null) return false;
  if (await waitUntil(context, patienceMs, () => waiting().length === 0)) return true;
  if ((await workingLeader(context))?.term !== leader.term) return false;
  return assert.fail(`${labelsOf(waiting())} waited beside the working leader ${leader.id}`);
}

/** Removes all faults as a user would, and checks that the cluster then serves every kind of call. */
export async function checkRecovery(context: Context, caller: Caller): Promise<void> {
  const { cluster, history } = context;
  repair();
  await cluster.heal();
  // These two wait for something that need not happen.
  const waiting = (): Pending[] =>
    [...caller.pending].filter(
      ({ call }) => calls[call].waitsFor !== 'files' && call !== 'waitFor' && call !== 'waitForNextLeader',
    );
  // A pending call may still stop a node, so each round revives the nodes again.
  const isQuiet = await waitUntil(context, patienceMs, async () => {
    const wasIdle = waiting().length === 0;
    return (await reviveNodes(context)) && wasIdle;
  });
  assert.ok(isQuiet, `the healed cluster has nodes that are down, or pending calls: ${labelsOf(waiting())}`);

  caller.note('all nodes run');
  const write = (): Promise<unknown> =>
    withRoom(context, () => history.write('plain', (command) => cluster.propose(command, limit)));
  const read = (query: () => Promise<number[]>): Promise<number[]> =>
    withRoom(context, () => history.read('linearizable', query));
  await write();
  await checkMembers(context);
  caller.note('the members agree');
  await cluster.addNode('last', limit);
  await checkMembers(context);
  await write();
  const all = await read(() => cluster.read('plain', limit));
  assert.deepEqual(all, shared.applied);
  for (const id of cluster.nodeIds)
    await read(async () => (await cluster.node(id).read('plain', limit)).answer);
}

/** Waits until the client, the supervisor and the leader list the same nodes. An interrupted change may still end. */
async function checkMembers(context: Context): Promise<void> {
  const { cluster } = context;
  let lists: string[] = [];
  const agree = await waitUntil(context, patienceMs, async () => {
    const { id } = await cluster.settle(limit);
    const status = await (async () => await cluster.node(id).status(limit))().catch(ignoreRefusal);
    const { voters = [], learners = [], oldVoters } = status?.configuration ?? {};
    const supervised = (await cluster.status()).nodes.map((node) => node.id);
    lists = [cluster.nodeIds, supervised, [...voters, ...learners]].map((ids) => ids.toSorted().join());
    return oldVoters === null && new Set(lists).size === 1;
  });
  assert.ok(agree, `nodeIds, the status and the configuration differ: ${lists.join(' / ')}`);
}

/** Repeats a refused call a few times, because the replies of its peers alone can fill a leader's tiny mailbox. */
async function withRoom<T>({ cluster }: Context, call: () => Promise<T>): Promise<T> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await call();
    } catch (error) {
      if (attempt === 10 || !(error instanceof ElectorateError && error.code === 'mailboxFull')) throw error;
      await cluster.sleep(7);
    }
  }
}

/** Asks every node to commit a write, because the client's own view of the leader is under test. */
async function workingLeader({ cluster, history }: Context): Promise<Leader | null> {
  const attempts = cluster.nodeIds.map(async (id) => {
    const { term } = await history.write(
      'plain',
      (command) => cluster.node(id).propose(command, { timeoutMs: 150 }),
      'node',
    );
    return { id, term };
  });
  return await Promise.any(attempts).catch(() => null);
}

/** Resumes or restarts each node that needs it, and returns whether none did. A healthy leader stays in office. */
async function reviveNodes({ cluster }: Context): Promise<boolean> {
  const { nodes } = await cluster.status();
  const revived = nodes.map(async ({ id, lifecycle }) => {
    if (lifecycle === 'hung') await cluster.resume(id);
    else if (lifecycle === 'down' || lifecycle === 'failed') await cluster.restart(id, limit);
    else if (lifecycle === 'up') {
      if (!(await cluster.node(id).status(limit)).waitsFor) return true;
      await cluster.restart(id, limit);
    }
    return false;
  });
  return (await Promise.all(revived.map((node) => node.catch(ignoreRefusal)))).every(Boolean);
}

/** A pending call may stop or remove a node at any time, and a start may have met a defect before its repair. */
function ignoreRefusal(error: unknown): undefined {
  const codes = ['nodeDown', 'unknownNode', 'startFailed', 'stateMachineFailed'];
  if (!(error instanceof ElectorateError && codes.includes(error.code))) throw error;
}

/** Lets the cluster run until the condition holds, or for about `withinMs`. Returns whether it holds. */
async function waitUntil(
  { cluster }: Context,
  withinMs: number,
  holds: () => boolean | Promise<boolean>,
): Promise<boolean> {
  for (let waitedMs = 0; !(await holds());) {
    if (waitedMs >= withinMs) return false;
    const pauseMs = Math.min(2 + waitedMs, 100);
    await cluster.sleep(pauseMs);
    waitedMs += pauseMs;
  }
  return true;
}

export function labelsOf(pending: readonly Pending[]): string {
  return pending.map(({ label }) => label).join(', ');
}
