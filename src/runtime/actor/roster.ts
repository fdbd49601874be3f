/** The peers that a node's host can reach, and the members that the node has reported to its host. */
import type { NodeId } from '../../raft/brands.js';
import { otherMembers } from '../../raft/configuration.js';
import type { ConfigurationInForce } from '../../raft/log.js';
import type { Message } from '../../raft/messages.js';
import type { NodeHost } from './host.js';

export class Roster {
  readonly peers: Set<NodeId> = new Set();
  readonly #id: NodeId;
  readonly #host: NodeHost;
  /** The configuration that was last checked for reporting, or null before the first turn. */
  #reported: ConfigurationInForce | null = null;

  constructor(id: NodeId, host: NodeHost) {
    this.#id = id;
    this.#host = host;
  }

  set(roster: readonly NodeId[]): void {
    this.peers.clear();
    for (const id of roster) if (id !== this.#id) this.peers.add(id);
  }

  /** Reports new members. The supervisor needs their addresses to maintain connections to other processes. */
  report(members: ConfigurationInForce): void {
    if (members === this.#reported) return;
    this.#reported = members;
    if (members.configuration.places !== undefined) this.#host.reportMembers(members);
  }

  /**
   * Leaves out the messages to new members that the supervisor cannot know yet. A leader replicates a configuration
   * while it writes it, but reports the addresses only afterwards. The next heartbeat reaches those members.
   */
  routable(messages: readonly Message[], members: ConfigurationInForce): readonly Message[] {
    if (members === this.#reported || members.configuration.places === undefined) return messages;
    const others = new Set(otherMembers(members.configuration, this.#id));
    return messages.filter(({ to }) => this.peers.has(to) || !others.has(to));
  }
}
