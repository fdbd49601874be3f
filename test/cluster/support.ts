/** Helpers for tests of clusters: small, fast clusters, and what they have emitted and stored. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Cluster } from '../../src/cluster/cluster.js';
import type { EventOf } from '../../src/cluster/wait-for.js';
import type { LogEntry } from '../../src/runtime/client/call-results.js';
import type { ClusterEvent } from '../../src/runtime/supervision/events.js';
import type { ClusterOptions } from '../../src/base/options/cluster-options.js';
import type { NodeId } from '../../src/raft/brands.js';

/** How long a test waits for something that has to happen, on a machine that may be busy. */
const boundMs = 30_000;

/**
 * Three nodes in memory. The leader survives a busy machine, and a split vote does not cost a timeout. With this seed,
 * one node's first timeout is at 0.4 % of the jitter and the next node's at 89 %, so only one node campaigns.
 */
export const quick: ClusterOptions = {
  nodes: 3,
  store: 'memory',
  electionTimeoutMs: 500,
  electionJitterMs: 200,
  heartbeatMs: 50,
  voteTimeoutMs: 100,
  seed: 67_663,
};

/** The same cluster in virtual time. */
export const simulated: ClusterOptions = { ...quick, engine: 'simulation' };

/**
 * The same cluster on threads, for a test that counts terms or calls one node directly. A stall of two seconds causes no
 * election and ends no lease.
 */
export const patient: ClusterOptions = { ...quick, electionTimeoutMs: 2_500, voteTimeoutMs: 2_500 };

/** Fields that an event has to have, by name. */
type Fields = Readonly<Record<string, unknown>>;

/** Records every event emitted after its construction, for assertions about history. */
export class Watch {
  readonly events: ClusterEvent[] = [];

  constructor(cluster: Pick<Cluster, 'subscribe'>) {
    cluster.subscribe((event) => this.events.push(event));
  }

  all<K extends ClusterEvent['type']>(type: K, fits: Fields = {}): EventOf<K>[] {
    return this.events.filter((event): event is EventOf<K> => event.type === type && like(event, fits));
  }

  /** Returns the types of the supervisor's events, in order. */
  supervised(): ClusterEvent['type'][] {
    return this.events
      .filter(({ cause }) => cause === null || typeof cause === 'number')
      .map(({ type }) => type);
  }
}

/** Polls what `cluster.waitFor` and `cluster.settle` cannot see, such as a replica, a file or a counter. */
export async function eventually(holds: () => Promise<boolean>): Promise<void> {
  const endMs = performance.now() + boundMs;
  while (!(await holds())) {
    if (performance.now() > endMs) throw new Error(`Never held: ${holds.toString()}`);
    await new Promise((resolve) => setTimeout(resolve, 5));
  }
}

/** Polls a cluster on its own clock, for a state that no event announces. */
export async function poll<M>(cluster: Cluster<M>, holds: () => boolean | Promise<boolean>): Promise<void> {
  const stepMs = 5;
  for (let waitedMs = 0; !(await holds()); waitedMs += stepMs) {
    if (waitedMs > boundMs) throw new Error(`Never held: ${holds.toString()}`);
    await cluster.sleep(stepMs);
  }
}

/** Counts the pending timers of this process. */
export function timersLeft(): number {
  return process.getActiveResourcesInfo().filter((type) => type === 'Timeout').length;
}

/** Creates a temporary directory that is removed at the end of its scope. */
export async function temporaryFolder(): Promise<AsyncDisposable & { readonly path: string }> {
  const path = await mkdtemp(join(tmpdir(), 'electorate-test-'));
  return { path, [Symbol.asyncDispose]: () => rm(path, { recursive: true, force: true, maxRetries: 5 }) };
}

/** Returns the first two running nodes other than the leader. */
export async function followersOf<M>(cluster: Cluster<M>, leaderId: NodeId): Promise<[NodeId, NodeId]> {
  const { nodes } = await cluster.status();
  const [first, second] = nodes.filter(({ id, lifecycle }) => id !== leaderId && lifecycle === 'up');
  if (first === undefined || second === undefined) throw new Error('Fewer than two followers are up');
  return [first.id, second.id];
}

/** The proposed values in the log of one node, in order. */
export async function valuesAt<M>(cluster: Cluster<M>, id: string): Promise<unknown[]> {
  const entries: LogEntry[] = [];
  for (;;) {
    const page = await cluster.node(id).log({ from: (entries.at(-1)?.index ?? 0) + 1 });
    if (page.length === 0) break;
    entries.push(...page);
  }
  return entries.flatMap((entry) => (entry.type === 'command' ? [entry.value] : []));
}

/** The index of a proposal is known only once it has resolved, and a follower may have committed it by then. */
export async function commitOf(
  cluster: Cluster,
  watch: Watch,
  node: NodeId,
  index: number,
): Promise<EventOf<'committed'>> {
  // On threads, `waitFor` would skip an event that is already on its way.
  for (; ; await cluster.sleep(1)) {
    const [event] = watch.all('committed', { node, index });
    if (event !== undefined) return event;
  }
}

/** The writes of entries by one node, in order. */
export function writesOf(watch: Watch, node: NodeId): EventOf<'written'>[] {
  return watch.all('written', { node }).filter(({ entries }) => entries > 0);
}

function like(event: ClusterEvent, fits: Fields): boolean {
  return Object.entries(fits).every(([name, value]) => Reflect.get(event, name) === value);
}
