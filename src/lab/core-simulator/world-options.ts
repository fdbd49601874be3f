/** The options of a simulated world. */
import type { MailboxBounds } from '../../runtime/actor/mailbox.js';
import type { Delay } from '../../base/options/delay.js';
import type { NodeId } from '../../raft/brands.js';
import type { Configuration } from '../../raft/configuration.js';
import type { HardState } from '../../raft/effects.js';
import type { Entry } from '../../raft/log.js';
import type { CoreOptions } from '../../raft/options.js';

/** The contents of a node's disk when it first starts. */
export interface InitialDisk {
  readonly hardState: HardState;
  readonly entries: readonly Entry[];
}

export interface WorldOptions {
  readonly seed: number;
  /**
   * The bootstrap configuration. All its members exist from the start. With `places`, nodes are stores
   * (`stores.ts`).
   */
  readonly configuration: Configuration;
  readonly core: CoreOptions;
  /** The delay of every link, unless `setLink` changes it. */
  readonly linkDelay: Delay;
  /** The latency of every write. With a fixed delay of 0, writes complete synchronously. */
  readonly storeDelay: Delay;
  /** The latency of writes that only adopt a term, with no vote or entry. Defaults to `storeDelay`. */
  readonly termStoreDelay?: Delay;
  /** The delay between a node's crash and the exit notice at its peers. */
  readonly exitNoticeDelayMs: number;
  /**
   * Replicas only: the share of peers, from 0 (the default) to 1, that learn of a crash from an exit socket.
   */
  readonly exitSocketShare?: number;
  readonly mailbox: MailboxBounds;
  /** Event loop lag: the probability that an event finds its node stalled, and the length of that stall. */
  readonly loopLag?: { readonly probability: number; readonly delay: Delay };
  /** Clock drift: the speed of each listed node's clock relative to virtual time, close to 1. */
  readonly clockRates?: ReadonlyMap<NodeId, number>;
  /** The number of applied entries after which a node takes a snapshot. By default, nodes take none. */
  readonly snapshotAfter?: number;
  /** The probability that a snapshot from the leader is damaged or cannot be saved. Default: 0. */
  readonly snapshotLoss?: number;
  /**
   * How long a starting node's state machine takes for each entry of its stored log, in ms. Default: 0. The core sees
   * that lag, while the checks see the entries applied at once.
   */
  readonly replayMsPerEntry?: number;
  /** Like `replayMsPerEntry`, for each entry that the node commits beyond its stored log. Default: 0. */
  readonly applyMsPerEntry?: number;
  /** The contents of disks before the first start. Default: empty. */
  readonly disks?: ReadonlyMap<NodeId, InitialDisk>;
}
