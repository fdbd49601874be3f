/**
 * Tracks the link policies, slow disks and load that are injected into a cluster, whether by the case or by a
 * script's `onCluster`. A cluster has no method that returns them, so they are read from its events.
 */
import { realImmediate } from '../../base/time/real-timers.js';
import { ActiveFaults, healableFaults } from '../../runtime/client/active-faults.js';
import type { Cluster } from '../../cluster/cluster.js';
import type { NodeId } from '../../raft/brands.js';
import { isOfNode } from '../watch/recorder.js';
import { pause } from '../watch/waiting.js';
import type { Cell } from '../model/cell.js';
import { delayBetween, pairsOf, heartbeatsToLearnLinks } from '../model/network.js';

/** Ends the wait for a script that never stops changing settings. */
const maxCatchUpRounds = 1000;

/** Knows the settings that were injected since its construction. */
export class InjectedSettings implements Disposable {
  readonly #cluster: Cluster;
  readonly #faults = new ActiveFaults();
  readonly #unsubscribe: () => void;
  #changes = 0;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    this.#unsubscribe = cluster.subscribe((event) => {
      if (isOfNode(event)) return;
      const { links, nodes } = this.#faults.see(event, cluster.nodeIds);
      // A call that changes nothing still shows that the script is making settings.
      if (links.length + nodes.length > 0 || ['healed', 'nodeHealed', 'burdened'].includes(event.type))
        this.#changes += 1;
    });
  }

  /**
   * Injects the network and the write delay of a case, and waits until the leader has learned that network. Settings that
   * the case does not mention remain.
   */
  async addCase(cell: Cell, signal: AbortSignal): Promise<void> {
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
        // An undefined field keeps what a script has set.
        await cluster.setLink(from, to, {
          delay: delay ?? undefined,
          loss: linkLoss === 0 ? undefined : linkLoss,
          outlivesSender: outlivesSender ? true : undefined,
        });
      }),
    );
    await this.#catchUp();
    if (cell.linkDelay !== null) await pause(heartbeatsToLearnLinks(cell) * cell.cluster.heartbeatMs, signal);
  }

  /** Gives a node that was removed and added again its slow disk and its load. Its links were kept. */
  async restoreNode(id: NodeId): Promise<void> {
    for (const event of healableFaults.map((fault) => this.#faults.eventOf(id, fault)))
      if (event?.type === 'burdened') await this.#cluster.burden(id, event.burden);
      else if (event?.type === 'diskSlowed')
        await this.#cluster.slowDisk(id, event.delay.delay, { termsToo: event.delay.termsToo });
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
}
