/**
 * Takes a replica from its data folder into its group: forms or finds the group if the folder is new, launches the
 * node, and lets it take part once the folder is known not to be an old copy.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { ElectorateError, messageOf } from '../../base/errors.js';
import { fullDiskRetryMs } from '../../base/limits.js';
import { failureOf } from '../../base/failure.js';
import type { Network } from '../../runtime/network/network.js';
import { asLogIndex, asTerm } from '../../raft/brands.js';
import type { Configuration } from '../../raft/configuration.js';
import type { ConfigurationInForce } from '../../raft/log.js';
import { isFounded, recordLaunch, recordReplica, storePathOf } from '../../runtime/data-dir/data-dir.js';
import type { NodeSupervisor } from '../../runtime/supervision/node-supervisor.js';
import type { NodeSettings } from '../../runtime/actor/node-ports.js';
import { isDiskFull, isPassing } from '../../runtime/supervision/passing-failure.js';
import { waits } from '../../base/text/waits.js';
import { awaitFounding } from './discovery.js';
import type { EventPort } from '../event-port.js';
import type { LocalNode } from '../local-node.js';
import { outsider, type Introduction } from './founding.js';
import type { OldCopyGuard } from './old-copy.js';
import { StartRefusals } from './start-refusals.js';
import type { ResolvedReplicaOptions } from '../options.js';
import type { Ports } from '../ports.js';

/** The parts of the replica's supervisor that this module uses. */
interface BootstrapDeps {
  readonly options: ResolvedReplicaOptions;
  readonly store: string;
  readonly node: NodeSupervisor<LocalNode>;
  readonly network: Network;
  readonly ports: Ports;
  readonly oldCopy: OldCopyGuard;
  readonly events: EventPort;
  /** Aborts when the replica stops. */
  readonly signal: AbortSignal;
  learnMembers(members: ConfigurationInForce): void;
}

export class Bootstrap {
  readonly #deps: BootstrapDeps;
  #founding: Configuration | null;
  /** Whether the store was complete at some time, so that its absence is a loss. */
  #hadStore = false;
  /** Resolves when the configuration in the log is known. Before that, the replica would look empty to its peers. */
  #logRead: Promise<void> = Promise.resolve();
  #waitsFor: string | null = null;

  /** @param founding The recorded bootstrap configuration, or null if the folder belongs to no group yet. */
  constructor(founding: Configuration | null, deps: BootstrapDeps) {
    this.#founding = founding;
    this.#deps = deps;
  }

  /** Why the node has not begun to take part, or null. */
  get waitsFor(): string | null {
    return this.#deps.oldCopy.reason ?? this.#waitsFor;
  }

  /** The settings that the node's next incarnation starts from. */
  get nodeSettings(): Pick<NodeSettings, 'configuration' | 'store'> {
    const { dataDir, id } = this.#deps.options;
    return {
      configuration: this.#founding ?? outsider,
      store: { kind: 'disk', path: storePathOf(dataDir, id), founded: this.#hadStore },
    };
  }

  /** Resolves once the node has read its log. A new folder does not wait, because its group may form much later. */
  async start(): Promise<void> {
    const { options, oldCopy } = this.#deps;
    if (oldCopy.isRefused) return;
    this.#hadStore = isFounded(options.dataDir);
    if (this.#founding === null) return this.inBackground(this.#form());
    this.#logRead = this.#launch(false);
    await this.#logRead;
  }

  /** Resolves with what the replica tells a peer about itself. */
  introduce(): Promise<Introduction> {
    return this.#logRead.then(() => this.#introduction);
  }

  /** Runs a task that no caller awaits. Its error is permanent, and becomes {@link waitsFor}. */
  inBackground(task: Promise<void>): void {
    const { options, events, signal } = this.#deps;
    task.catch((error: unknown) => {
      this.#waitsFor = failureOf('store', error).reason;
      if (!signal.aborted)
        events.warn(`Replica ${options.id} cannot take part in its group. ${messageOf(error)}`);
    });
  }

  get #introduction(): Introduction {
    const { options, store, network, oldCopy } = this.#deps;
    const { id, group, node } = options;
    const { configuration } = network.members;
    const refused = oldCopy.reason === null ? {} : { oldCopy: oldCopy.reason };
    return { id, group, store, members: node.voters, founding: this.#founding, configuration, ...refused };
  }

  async #form(): Promise<void> {
    const { options, store, network, events, signal } = this.#deps;
    const refusals = new StartRefusals(events);
    const founding = await awaitFounding(
      this.#introduction,
      options,
      signal,
      (why, refused) => {
        this.#waitsFor = why;
        for (const [by, refusal] of refused) refusals.report(by, refusal);
      },
      () => network.wasCalled,
    );
    await this.#retrying(() => recordReplica(options.dataDir, store, { founding }));
    this.#founding = founding;
    await this.#launch(true);
  }

  /** @param isInBackground Whether `start` has returned, so that no caller could retry a failure that may pass. */
  async #launch(isInBackground: boolean): Promise<void> {
    const { options, store, node, ports, oldCopy, signal } = this.#deps;
    const attempt = async <T>(step: () => T | Promise<T>): Promise<T> =>
      await (isInBackground ? this.#retrying(step) : step());
    this.#deps.learnMembers(beforeAllEntries(this.#founding));
    // The node reports the configuration in its log before this resolves.
    const connect = await attempt(() => node.launch(isInBackground));
    this.#hadStore = true;
    // Write the incarnation again under the store's lock. If a failed launch has released that lock, another
    // process may have written the file.
    await attempt(() => recordLaunch(options.dataDir, store, node.status.incarnation));
    const takePart = (): void => {
      signal.throwIfAborted();
      this.#waitsFor = null;
      connect();
      node.begin();
    };
    const status = await ports.nodeStatus();
    if (status === null || !oldCopy.needsCheck(status)) return takePart();
    const checked = oldCopy.checkWithPeers(
      status,
      (why) => (this.#waitsFor = why),
      (write) => this.#retrying(write),
    );
    this.inBackground(checked.then(takePart));
  }

  /** Runs a step of a start in the background, and repeats it for as long as its failure may pass. */
  async #retrying<T>(step: () => T | Promise<T>): Promise<T> {
    const { options, node, oldCopy, events, signal } = this.#deps;
    for (let isFirst = true; ; isFirst = false) {
      try {
        return await step();
      } catch (error) {
        const failure = failureOf('store', error);
        const { reason } = failure;
        // The node's supervisor has already judged the failure of a launch.
        const isLaunch = error instanceof ElectorateError && error.details['node'] === options.id;
        const isFinal = node.status.lifecycle === 'failed' || oldCopy.isRefused;
        if (isFinal || !(isLaunch || isPassing(failure))) throw error;
        signal.throwIfAborted();
        this.#waitsFor = isDiskFull(failure) ? waits.room(reason) : waits.passing(reason);
        if (isFirst) events.warn(`Replica ${options.id} waits for ${this.#waitsFor}`);
      }
      await sleep(fullDiskRetryMs, undefined, { signal });
    }
  }
}

/** Places the bootstrap configuration at position (0, 0), before all entries. */
export function beforeAllEntries(configuration: Configuration | null): ConfigurationInForce {
  return {
    position: { term: asTerm(0), index: asLogIndex(0) },
    configuration: configuration ?? outsider,
  };
}
