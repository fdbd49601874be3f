/**
 * Exchanges proof of exits with the peers, so that an election need not wait for the timeout: goodbyes from a node
 * that stops, and exit sockets for a process that dies.
 */
import {
  machineId,
  type ExitSocketRequest,
  type ExitSocketSupport,
} from '../runtime/network/exit-socket/handshake.js';
import { ExitWatcher } from '../runtime/network/exit-socket/watcher.js';
import type { Hello } from '../runtime/network/hello.js';
import type { Keyring } from '../runtime/network/tls/keyring.js';
import type { Network } from '../runtime/network/network.js';
import { parseAddress } from '../base/options/address.js';
import type { NodeId, Term } from '../raft/brands.js';
import { isVoter } from '../raft/configuration.js';
import type { EventPort } from './event-port.js';
import type { ResolvedReplicaOptions } from './options.js';

/** The parts of the replica's supervisor that this module uses. */
interface ExitNoticesDeps {
  readonly options: ResolvedReplicaOptions;
  readonly network: Network;
  readonly keyring: Keyring | null;
  readonly events: EventPort;
  isOldCopy(): boolean;
  /** Called when the incarnation with this hello has provably exited. */
  onExit(peer: Hello): void;
}

/** Returns the exit sockets that this replica offers in its hello, or undefined if the rule `exitNotice` is off. */
export function exitSocketSupport({
  node,
  exitSocket,
}: ResolvedReplicaOptions): ExitSocketSupport | undefined {
  return node.rules.exitNotice ? { machine: machineId(), tcp: exitSocket === 'tcp' } : undefined;
}

export class ExitNotices {
  /** Watches the peers' processes. Null if the rule `exitNotice` is off. */
  readonly watcher: ExitWatcher | null;
  readonly #deps: ExitNoticesDeps;

  constructor(support: ExitSocketSupport | undefined, deps: ExitNoticesDeps) {
    this.#deps = deps;
    const { options, network, events } = deps;
    this.watcher =
      support === undefined
        ? null
        : new ExitWatcher(support, {
            request: (peer, request) => network.requestExitSocket(peer, request),
            onIndirect: ({ id }) =>
              events.warn(
                `The exit socket from ${id} passes through a proxy or NAT and cannot be used. If ${id} dies, ${options.id} waits for the election timeout, and its job for the lease`,
              ),
            onExit: (peer) => deps.onExit(peer),
          });
  }

  /** Has the service's thread open the exit socket that a peer has requested. */
  openSocket(watcher: NodeId, { secret, name }: ExitSocketRequest): void {
    if (this.watcher === null) return;
    const { options, network, keyring, events } = this.#deps;
    if (name !== null)
      return events.post({ type: 'openExitSocket', order: { kind: 'local', watcher, secret, name } });
    const address = parseAddress(network.links.find(({ id }) => id === watcher)?.address ?? '');
    if (options.exitSocket !== 'tcp' || keyring === null || address === null) return;
    const target = {
      address,
      group: options.group,
      credentials: keyring.current,
      listedAt: keyring.addressesOf(watcher),
    };
    events.post({ type: 'openExitSocket', order: { kind: 'tcp', watcher, secret, ...target } });
  }

  /** Whether a connected voter is among the peers that have an exit socket from this process. */
  isWatchedByVoter(watchers: readonly NodeId[]): boolean {
    const { network } = this.#deps;
    return watchers.some((id) => isVoter(network.members.configuration, id) && network.isConnectedTo(id));
  }

  /**
   * Notifies the peers that an incarnation of the node has ended. An old copy sends no goodbye: the real folder may
   * return with the same incarnation number, and peers must not ignore it.
   */
  sayGoodbye(incarnation: number, term: Term): void {
    if (!this.#deps.isOldCopy()) this.#deps.network.sayGoodbye(incarnation, term);
  }
}
