/** A simulated cluster whose nodes restart with other releases of one class. */
import type { ExecutionContext } from 'ava';
import { Cluster, type ClusterOptions } from '../../../src/index.js';
import type { NodeId } from '../../../src/raft/brands.js';
import type RolledOut from '../../state-machines/rolled-out.js';
import { deployment, type Command, type Release } from '../../state-machines/rolled-out.js';
import { fakeRealLimits } from '../fake-limits.js';
import { simulated, Watch } from '../support.js';
import { collectWarnings } from '../warnings.js';

const stateMachine = new URL('../../state-machines/rolled-out.js', import.meta.url);
/** Long enough in virtual time for many heartbeats, and so for any replay. */
export const quietMs = 2_000;

/** A cluster whose first leader is `a`. */
export class Rollout {
  readonly cluster: Cluster<RolledOut>;
  readonly watch: Watch;
  readonly a: NodeId;
  readonly b: NodeId;
  readonly c: NodeId;

  static async start(t: ExecutionContext, release: Release, more: ClusterOptions = {}): Promise<Rollout> {
    collectWarnings(t);
    fakeRealLimits(t);
    Object.assign(deployment, { release, onMark: () => undefined });
    const cluster = await Cluster.start<RolledOut>({ ...simulated, stateMachine, audit: false, ...more });
    const { id } = await cluster.settle();
    return new Rollout(
      cluster,
      id,
      cluster.nodeIds.filter((each) => each !== id),
    );
  }

  constructor(cluster: Cluster<RolledOut>, a: NodeId, [b = a, c = a]: readonly NodeId[]) {
    this.cluster = cluster;
    this.watch = new Watch(cluster);
    [this.a, this.b, this.c] = [a, b, c];
  }

  async write(command: Command, times: number = 1): Promise<void> {
    for (let count = 0; count < times; count += 1) await this.cluster.propose(command);
  }

  /** Restarts a node. Replays get `replayed`, because an instance does not know its node. */
  async deploy(id: NodeId, release: Release, replayed: Release = release): Promise<void> {
    deployment.release = release;
    // The instance of a restart is no replay.
    deployment.instances -= 1;
    await this.cluster.restart(id);
    deployment.release = replayed;
  }

  async untilHalted(id: NodeId, cause: () => Promise<unknown>): Promise<void> {
    await Promise.all([this.cluster.waitFor('machineHalted', { node: id }), cause()]);
  }

  /** Returns how many replays a change causes. The first one after a restart needs no new instance, and is missed. */
  async replaysAfter(change: () => Promise<unknown>): Promise<number> {
    const before = deployment.instances;
    await change();
    await this.cluster.sleep(quietMs);
    return deployment.instances - before;
  }

  async transfer(id: NodeId): Promise<void> {
    await this.cluster.transferLeadership(id);
  }

  /** Returns what each node answers by itself, or `'halted'`. */
  async served(): Promise<unknown[]> {
    await this.cluster.sleep(quietMs);
    const read = (id: NodeId): Promise<unknown> =>
      this.cluster
        .node(id)
        .read(null as never, { consistency: 'local' })
        .then(({ answer }) => answer)
        .catch((error: Error) => (/a repair.*replace the/u.test(error.message) ? 'halted' : error));
    return await Promise.all([this.a, ...this.cluster.nodeIds.filter((id) => id !== this.a)].map(read));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.cluster.stop();
  }
}
