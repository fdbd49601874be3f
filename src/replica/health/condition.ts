/** Keeps what a replica's supervisor learns of its node and its service, and derives its status and health from that. */
import { waits } from '../../base/text/waits.js';
import { sharedNowMs } from '../../base/time/clock.js';
import { manifest } from '../../base/version.js';
import type { NodeEvents } from '../../runtime/actor/node-events.js';
import type { LeaseManager } from '../../runtime/lease/lease-manager.js';
import { SharedLease } from '../../runtime/lease/shared-lease.js';
import type { Network } from '../../runtime/network/network.js';
import type { WorkStatus } from '../../runtime/supervision/events.js';
import type { NodeSupervisor } from '../../runtime/supervision/node-supervisor.js';
import type { ExitNotices } from '../exit-notices.js';
import type { Bootstrap } from '../joining/bootstrap.js';
import type { LocalNode } from '../local-node.js';
import type { Ports } from '../ports.js';
import { certificateStatus } from '../renewal.js';
import type { ProcessStatus, ReplicaInit } from '../supervisor-messages.js';
import { gatherHealth, type ReplicaHealth } from './health.js';
import type { OtherGroupDetector } from './other-group.js';
import { waitsForGroup } from './reachability.js';
import { noWork, whileBlocked } from './work-status.js';

interface Parts {
  readonly init: ReplicaInit;
  readonly node: NodeSupervisor<LocalNode>;
  readonly network: Network;
  readonly bootstrap: Bootstrap;
  readonly exits: ExitNotices;
  readonly otherGroup: OtherGroupDetector;
  readonly ports: Ports;
  readonly leaseManager: LeaseManager;
}

/** What the state machine of an incarnation waits for. */
interface Wait {
  readonly incarnation: number;
  readonly waitsFor: string;
}

export class ReplicaCondition {
  certificateEndMs: number | null = null;
  /** When the replica learned the current configuration, on the shared clock. */
  membersLearnedMs = 0;
  work: WorkStatus = noWork;
  #stuck: Wait | null = null;
  #halted: Wait | null = null;
  readonly #parts: Parts;

  /** @param parts Is read only later, because some of the parts need this object when they are created. */
  constructor(parts: Parts) {
    this.#parts = parts;
  }

  observe(event: NodeEvents[number]): void {
    if (event.type === 'machineHalted') this.#halted = event;
    if (event.type === 'machineStuck') this.#stuck = event;
    if (event.type === 'machineResumed' && event.wasDiverged === true) this.#halted = null;
    else if (event.type === 'machineResumed') this.#stuck = null;
  }

  haltReason(): string | null {
    return this.#ifCurrent(this.#halted);
  }

  stuckCall(): string | null {
    return this.#ifCurrent(this.#stuck);
  }

  isHostSilent(): boolean {
    // Wall time is safe: a stalled service was unresponsive too, and its next timer clears the report.
    const { lease, options } = this.#parts.init;
    return new SharedLease(lease).hostBlockedMs(sharedNowMs()) > options.hostPatienceMs;
  }

  status(): ProcessStatus {
    const { node, network, bootstrap, exits, otherGroup } = this.#parts;
    const { refused, hello, members, links } = network;
    const { problem } = otherGroup;
    const configurationAgeMs = sharedNowMs() - this.membersLearnedMs;
    // Skip the check before the node has joined, because it has no links and no membership yet.
    const cutOff =
      hello && waitsForGroup({ ...hello, configuration: members.configuration, configurationAgeMs, links });
    const { failure } = node.status;
    return {
      node: node.status,
      waitsFor:
        bootstrap.waitsFor ??
        (failure && waits.node(failure.message)) ??
        this.haltReason() ??
        this.stuckCall() ??
        cutOff,
      ...(problem === undefined ? {} : { otherGroup: problem }),
      links,
      exitSockets: exits.watcher?.sockets ?? {},
      refused,
      version: manifest.version,
      certificate: this.certificateEndMs === null ? null : certificateStatus(this.certificateEndMs),
    };
  }

  async health(): Promise<ReplicaHealth> {
    const { init, node, network, ports, leaseManager } = this.#parts;
    return await gatherHealth({
      options: init.options,
      store: init.store,
      configuration: network.members.configuration,
      failure: () => node.outage,
      status: () => this.status(),
      nodeStatus: () => ports.nodeStatus(),
      isLeading: () => leaseManager.isActing,
      isHalted: () => this.haltReason() !== null,
      work: () => (this.isHostSilent() ? whileBlocked(this.work) : this.work),
    });
  }

  #ifCurrent(wait: Wait | null): string | null {
    return wait !== null && wait.incarnation === this.#parts.node.status.incarnation ? wait.waitsFor : null;
  }
}
