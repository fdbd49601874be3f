/**
 * Tracks the link policies, slow disks and load that are injected into a cluster, whether by the case or by a
 * script's `onCluster`. A cluster has no method that returns them, so they are read from its events.
 */
import { realImmediate } from '../../base/time/real-timers.js';
import type { Burden, WriteDelay } from '../../actor/burden.js';
import type { Cluster } from '../../cluster/cluster.js';
import type { ClusterEvent } from '../../supervision/events.js';
import type { LinkPolicy } from '../../supervision/routing/link.js';
import type { NodeId } from '../../raft/brands.js';
import type { Cell } from '../result/cell.js';
import { delayBetween, pairsOf } from './network.js';

/** Ends the wait for a script that never stops changing settings. */
const maxCatchUpRounds = 1000;

/** Knows the settings that were injected since its construction. */
export class InjectedSettings implements Disposable {
  readonly #cluster: Cluster;
  readonly #links = new Map<string, LinkPolicy>();
  readonly #disks = new Map<NodeId | null, WriteDelay>();
  readonly #burdens = new Map<NodeId | null, readonly Burden[]>();
  readonly #unsubscribe: () => void;
  #changes = 0;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    this.#unsubscribe = cluster.subscribe((event) => this.#see(event));
  }

  /** Returns the current policy of one direction of a link, without the cuts and added policies that `'update'` keeps. */
  link(from: NodeId, to: NodeId): LinkPolicy {
    return this.#links.get(`${from} ${to}`) ?? {};
  }

  /** Injects the network and the write delay of a case. Settings that the case does not mention remain. */
  async addCase(cell: Cell): Promise<void> {
    const cluster = this.#cluster;
    const { storeDelay, linkLoss = 0, logs, regions, fault } = cell;
    await this.#catchUp();
    // With different logs, follow figure 16: writes of votes and entries are delayed, but writes of only a
    // term are not.
    const termsToo = logs === 'equal';
    if (storeDelay !== null)
      await Promise.all(cluster.nodeIds.map((id) => cluster.slowDisk(id, storeDelay, { termsToo })));
    // As in the simulation, a leader's last heartbeats still reach other regions, and a removed leader's last
    // message still reaches its successor. An exit notice voids such messages in both engines.
    const outlivesSender = (regions !== undefined || fault === 'remove') && !cell.cluster.rules.exitNotice;
    await Promise.all(
      pairsOf(cluster.nodeIds).map(async ([from, to]) => {
        const delay = delayBetween(cell, from, to);
        if (delay === null && linkLoss === 0) return;
        await cluster.setLink(
          from,
          to,
          {
            ...this.link(from, to),
            ...(delay === null ? {} : { delay }),
            ...(linkLoss === 0 ? {} : { loss: linkLoss }),
            ...(outlivesSender ? { outlivesSender } : {}),
          },
          { mode: 'update' },
        );
      }),
    );
    await this.#catchUp();
  }

  /** Returns a function that gives the links from and to a node the policies that they have now. */
  saveLinks(id: NodeId): () => Promise<void> {
    const saved = this.#pairsWith(id).map(([from, to]) => [from, to, this.link(from, to)] as const);
    return async () => {
      await Promise.all(saved.map((link) => this.#cluster.setLink(...link, { mode: 'update' })));
      await this.#eventsSoFar();
    };
  }

  /** Gives a node that was removed and added again its slow disk and its load. Its links were kept. */
  async restoreNode(id: NodeId): Promise<void> {
    const disk = this.#disks.get(id);
    if (disk !== undefined) await this.#cluster.slowDisk(id, disk.delay, { termsToo: disk.termsToo });
    await Promise.all((this.#burdens.get(id) ?? []).map((burden) => this.#cluster.burden(id, burden)));
  }

  [Symbol.dispose](): void {
    this.#unsubscribe();
  }

  /**
   * Waits until a script has made its settings. `onCluster` is not awaited, and may make them one by one. One round
   * without a change is not enough, because the script's next call may have been sent just after ours.
   */
  async #catchUp(): Promise<void> {
    for (let round = 0, quiet = 0; quiet < 2 && round < maxCatchUpRounds; round += 1) {
      const known = this.#changes;
      await this.#eventsSoFar();
      quiet = known === this.#changes ? quiet + 1 : 0;
    }
  }

  /** Waits for the events of all calls so far. They arrive on another port, at most one loop turn after a reply. */
  async #eventsSoFar(): Promise<void> {
    await this.#cluster.status();
    await realImmediate();
    await realImmediate();
  }

  #see(event: ClusterEvent): void {
    switch (event.type) {
      case 'linkSet': {
        const { added: _, ...policy } = event.policy;
        this.#links.set(`${event.from} ${event.to}`, { ...policy, cut: false });
        break;
      }
      case 'linkCut':
      case 'isolated':
      case 'partitioned':
        // No cut needs to be restored, but the script may have more settings to make.
        break;
      case 'faultHealed': {
        const { node, fault } = event;
        if (fault === 'slowDisk') this.#disks.delete(node);
        this.#burdens.set(node, this.#burdens.get(node)?.filter(({ type }) => type !== fault) ?? []);
        break;
      }
      case 'diskSlowed':
        this.#disks.set(event.node, event.delay);
        break;
      case 'burdened': {
        const { node, burden } = event;
        const others = (this.#burdens.get(node) ?? []).filter(({ type }) => type !== burden?.type);
        this.#burdens.set(node, burden === null ? [] : [...others, burden]);
        break;
      }
      case 'nodeHealed':
        for (const [from, to] of this.#pairsWith(event.node)) this.#links.delete(`${from} ${to}`);
        for (const settings of [this.#disks, this.#burdens]) settings.delete(event.node);
        break;
      case 'healed':
        for (const settings of [this.#links, this.#disks, this.#burdens]) settings.clear();
        break;
      default:
        return;
    }
    this.#changes += 1;
  }

  #pairsWith(id: NodeId | null): (readonly [NodeId, NodeId])[] {
    return pairsOf(this.#cluster.nodeIds).filter(([from, to]) => from === id || to === id);
  }
}
