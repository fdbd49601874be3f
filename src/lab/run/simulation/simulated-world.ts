/** Turns the options of a case into a world of the core simulator. */
import { fixedDelay } from '../../../base/options/delay.js';
import { invariant } from '../../../raft/invariant.js';
import { internId } from '../../core-simulator/intern.js';
import type { WorldObserver } from '../../core-simulator/observer.js';
import { World } from '../../core-simulator/world.js';
import type { WorldOptions } from '../../core-simulator/world-options.js';
import { delayBetween, hasPlainLinks, pairsOf } from '../../model/network.js';
import type { Cell } from '../../model/cell.js';

/** The time from a thread's exit until its peers are notified: a port's `close` event plus one message. */
export const exitNoticeDelayMs = 0.3;
/** A duration longer than any election. */
const foreverMs = 1e9;

/** Creates a simulated cluster with the options of a cell. All nodes start at time 0. */
export function createWorld(
  cell: Cell,
  seed: number,
  observer: WorldObserver,
  snapshotAfter?: number,
): World {
  const { voters, rules, mailbox } = cell.cluster;
  const world = new World(
    {
      seed,
      configuration: { voters: voters.map(internId), oldVoters: null, learners: [] },
      core: cell.cluster,
      ...delaysOf(cell),
      exitNoticeDelayMs: rules.exitNotice ? exitNoticeDelayMs : foreverMs,
      mailbox,
      ...(snapshotAfter !== undefined && { snapshotAfter }),
    },
    observer,
  );
  if (hasPlainLinks(cell)) return world;
  for (const [from, to] of pairsOf(voters)) {
    const delay = delayBetween(cell, from, to) ?? world.options.linkDelay;
    world.setLink(from, to, { delay, loss: cell.linkLoss ?? 0 });
  }
  return world;
}

/** Returns the delays of the messages and writes of a simulated case. */
export function delaysOf({
  linkDelay,
  storeDelay,
  logs,
}: Cell): Pick<WorldOptions, 'linkDelay' | 'storeDelay' | 'termStoreDelay'> {
  invariant(linkDelay !== null && storeDelay !== null, 'a simulated case has a link delay and a store delay');
  // Only figure 16 uses different logs. In its model, a write that only adopts a term takes no time, so that
  // without jitter the same candidates collide forever.
  return { linkDelay, storeDelay, ...(logs === 'different' ? { termStoreDelay: fixedDelay(0) } : {}) };
}
