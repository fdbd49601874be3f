/** Loads that are applied to individual nodes through the `Cluster` API. */
import { constants, getPriority, setPriority } from 'node:os';
import type { Burden } from '../../runtime/actor/burden.js';
import type { Cluster } from '../../cluster/cluster.js';
import { fixedDelay } from '../../base/options/delay.js';
import { ElectorateError } from '../../base/errors.js';
import { sharedNowMs } from '../../base/time/clock.js';
import type { NodeId } from '../../raft/brands.js';
import { burnInProcesses } from './burners.js';
import type { BusyLoad } from './cpu-use.js';
import type { DutyCycle } from './level.js';
import { passed, repeat, type RunningLoad } from './running-load.js';

/** The `Cluster` methods used here. Their effects persist when a node restarts. */
type BurdenedCluster = Pick<Cluster, 'burden' | 'slowDisk'>;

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

/** Starts `count` CPU burner processes, and gives the threads of the nodes the lowest priority, also after a restart. */
export async function starve(
  cluster: Pick<Cluster, 'status' | 'subscribe'>,
  ids: readonly NodeId[],
  count: number,
): Promise<BusyLoad> {
  const { nodes } = await cluster.status();
  const burning = await burnInProcesses(count, 0);
  const lowered = new Map<NodeId, { readonly thread: number; readonly before: number }>();
  const lower = (id: NodeId, thread: number | null): void => {
    if (thread === null || !ids.includes(id)) return;
    try {
      // A restart may reuse the thread, whose priority is then low already.
      lowered.set(id, { thread, before: lowered.get(id)?.before ?? getPriority(thread) });
      setPriority(thread, constants.priority.PRIORITY_LOW);
    } catch {
      // Lowering a priority needs no privileges, so the thread has exited.
    }
  };
  for (const { id, threadId } of nodes) lower(id, threadId);
  const unsubscribe = cluster.subscribe((event) => {
    if (event.type === 'restarted' && event.node !== null) lower(event.node, event.threadId);
  });
  return {
    ...burning,
    end: async () => {
      unsubscribe();
      await burning.end();
      for (const { thread, before } of lowered.values()) restore(thread, before);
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

/** The nodes of each cluster whose disk a fault is about to stall. */
const reservedDisks = new WeakMap<object, Set<NodeId>>();

/**
 * Keeps {@link stallDisks} off a node's disk while a fault is on its way there. The fault's event would come too late
 * for a timed stall that is sent in between, and that stall would replace the fault.
 */
export function reserveDisk(cluster: object, id: NodeId): Disposable {
  const reserved = reservedDisks.get(cluster) ?? new Set();
  reservedDisks.set(cluster, reserved.add(id));
  return { [Symbol.dispose]: () => void reserved.delete(id) };
}

/** Stalls the disk writes of the nodes periodically. A node that comes back during a stall gets the rest of it. */
export function stallDisks(
  cluster: Pick<Cluster, 'stallDisk' | 'subscribe'>,
  nodes: readonly NodeId[],
  cycle: DutyCycle,
  seed: number,
): RunningLoad {
  /** The nodes whose disk an injected fault has stalled. A timed stall would replace that one, and so end it. */
  const faulty = new Set<NodeId>();
  let untilMs = 0;
  const stall = async (ids: readonly NodeId[], forMs: number): Promise<void> => {
    await Promise.all(
      ids
        .filter((id) => !faulty.has(id) && reservedDisks.get(cluster)?.has(id) !== true)
        .map((id) => cluster.stallDisk(id, { forMs }).catch(unlessDown)),
    );
  };
  let rejoined: Promise<unknown> = Promise.resolve();
  const unsubscribe = cluster.subscribe((event) => {
    const { node } = event;
    if (node === null || !nodes.includes(node)) return;
    const isHealed = event.type === 'faultHealed' && event.fault === 'stallDisk';
    if (event.type === 'diskStalled' && event.untilMs === null) faulty.add(node);
    else if (event.type === 'diskStalled' || isHealed) faulty.delete(node);
    if (event.type !== 'restarted' && !isHealed) return;
    const leftMs = untilMs - sharedNowMs();
    if (leftMs > 0) rejoined = Promise.all([rejoined, stall([node], leftMs)]);
    // `end` reports the failure.
    rejoined.catch(() => {});
  });
  const stalls = repeat(cycle, seed, async (signal) => {
    untilMs = sharedNowMs() + cycle.forMs;
    await stall(nodes, cycle.forMs);
    if (await passed(cycle.forMs, signal)) return;
    // The load was stopped early. Cancel the current stall by replacing it with one that ends at once.
    await stall(nodes, Number.MIN_VALUE);
  });
  return {
    end: async () => {
      unsubscribe();
      await Promise.all([stalls.end(), rejoined]);
    },
  };
}

/** Ignores `nodeDown`. The experiment may have crashed the node, and then it needs no load. */
export function unlessDown(error: unknown): void {
  if (!(error instanceof ElectorateError && error.code === 'nodeDown')) throw error;
}
