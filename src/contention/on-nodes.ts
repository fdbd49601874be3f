/** Loads that are applied to individual nodes through the `Cluster` API. */
import { constants, getPriority, setPriority } from 'node:os';
import type { Burden } from '../actor/burden.js';
import type { Cluster } from '../cluster/cluster.js';
import { fixedDelay } from '../options/delay.js';
import { ElectorateError } from '../base/errors.js';
import type { NodeId } from '../raft/brands.js';
import { burnInProcesses } from './burners.js';
import type { DutyCycle } from './level.js';
import { passed, repeat, type RunningLoad } from './running-load.js';

/** The `Cluster` methods used here. Their effects persist when a node restarts. */
type BurdenedCluster = Pick<Cluster, 'burden' | 'slowDisk' | 'stallDisk'>;

/** The loads that are in force. A node can only drop all its loads at once, so the others must be laid again. */
const laid = new WeakMap<BurdenedCluster, Set<{ readonly id: NodeId; readonly one: Burden }>>();

/** Injects a load into each of the nodes. */
export function burden(
  cluster: BurdenedCluster,
  nodes: readonly NodeId[],
  one: Burden,
): Promise<RunningLoad> {
  const all = laid.get(cluster) ?? new Set();
  laid.set(cluster, all);
  const own = nodes.map((id) => ({ id, one }));
  for (const each of own) all.add(each);
  const undo = async (id: NodeId): Promise<void> => {
    for (const each of own) all.delete(each);
    await cluster.burden(id, null);
    await layAgain(cluster, id);
  };
  return doToEach(nodes, (id) => cluster.burden(id, one), undo);
}

/** Injects the loads that should be in force on a node. It does nothing if the node is down. */
async function layAgain(cluster: BurdenedCluster, id: NodeId): Promise<void> {
  const due = [...(laid.get(cluster) ?? [])].filter((each) => each.id === id);
  await Promise.all(due.map(({ one }) => cluster.burden(id, one).catch(unlessDown)));
}

/** Makes each write of the nodes take `delayMs` longer. */
export function slowDisks(
  cluster: BurdenedCluster,
  nodes: readonly NodeId[],
  delayMs: number,
): Promise<RunningLoad> {
  const slow = (ms: number) => (id: NodeId) => cluster.slowDisk(id, fixedDelay(ms), { termsToo: true });
  return doToEach(nodes, slow(delayMs), (id) => slow(0)(id).catch(unlessDown));
}

/** Starts `count` CPU burner processes, and gives the threads of the nodes the lowest priority. */
export async function starve(
  cluster: Pick<Cluster, 'status'>,
  ids: readonly NodeId[],
  count: number,
): Promise<RunningLoad> {
  const { nodes } = await cluster.status();
  const threads = nodes.flatMap(({ id, threadId }) => (ids.includes(id) ? (threadId ?? []) : []));
  const before = threads.map((thread) => getPriority(thread));
  const burning = await burnInProcesses(count, 0);
  for (const thread of threads) setPriority(thread, constants.priority.PRIORITY_LOW);
  return {
    end: async () => {
      await burning.end();
      for (const [at, thread] of threads.entries()) restore(thread, before[at] ?? 0);
    },
  };
}

/**
 * Ignores errors, because raising a priority may need privileges and the thread may have exited. A low
 * priority is harmless once the burners are gone.
 */
function restore(thread: number, priority: number): void {
  try {
    setPriority(thread, priority);
  } catch {}
}

async function doToEach(
  nodes: readonly NodeId[],
  begin: (id: NodeId) => Promise<unknown>,
  undo: (id: NodeId) => Promise<unknown>,
): Promise<RunningLoad> {
  const end = async (): Promise<void> => void (await Promise.all(nodes.map(undo)));
  try {
    await Promise.all(nodes.map(begin));
    return { end };
  } catch (error) {
    await Promise.allSettled([end()]);
    throw error;
  }
}

/** Stalls the disk writes of the nodes periodically. */
export function stallDisks(
  cluster: BurdenedCluster,
  nodes: readonly NodeId[],
  cycle: DutyCycle,
  seed: number,
): RunningLoad {
  const stall = async (forMs: number): Promise<void> => {
    await Promise.all(nodes.map((id) => cluster.stallDisk(id, { forMs }).catch(unlessDown)));
  };
  return repeat(cycle, seed, async (signal) => {
    await stall(cycle.forMs);
    if (await passed(cycle.forMs, signal)) return;
    // The load was stopped early. Cancel the current stall by replacing it with one that ends at once.
    await stall(Number.MIN_VALUE);
  });
}

/** Ignores `nodeDown`. The experiment may have crashed the node, and then it needs no load. */
export function unlessDown(error: unknown): void {
  if (!(error instanceof ElectorateError && error.code === 'nodeDown')) throw error;
}
