/** Deploys releases of the state machine in `state-machines/stock.ts`. */
import type { EventOf } from '../../../src/cluster/wait-for.js';
import type { ReplicaOptions } from '../../../src/replica/options.js';
import type { Replica } from '../../../src/replica/replica.js';
import type { ClusterEvent } from '../../../src/runtime/supervision/events.js';
import { eventually, Watch } from '../../cluster/support.js';
import { Group } from '../group.js';

export type Release = 'old' | 'new' | 'careless';

export const stock = (release: Release): URL =>
  new URL(`../../state-machines/stock.js?${release}`, import.meta.url);
export const read = (replica: Replica): Promise<unknown> => replica.read(null as never);
export const resultOf = async (replica: Replica, command: string): Promise<unknown> =>
  (await replica.propose(command)).result;

/** Resolves with a replica's first event of a type, past or future. */
export async function firstOf<Type extends ClusterEvent['type']>(
  watch: Watch,
  type: Type,
): Promise<EventOf<Type>> {
  await eventually(async () => watch.all(type).length > 0);
  return watch.all(type)[0] as EventOf<Type>;
}

/** Starts a replica with this release, replacing the running one. */
export async function deploy(
  group: Group,
  id: string,
  release: Release,
  more: Partial<ReplicaOptions> = {},
): Promise<Replica> {
  await group.running.get(id)?.stop();
  return await group.start(id, {
    stateMachine: stock(release),
    snapshotAfter: 10,
    electionTimeoutMs: 300,
    ...more,
  });
}

export async function makeLeader(group: Group, replica: Replica): Promise<void> {
  await eventually(async () => {
    const { id } = await replica.waitForLeader();
    if (id !== replica.id)
      await group.running
        .get(id)
        ?.transferLeadership(replica.id)
        .catch(() => {});
    return id === replica.id;
  });
}
