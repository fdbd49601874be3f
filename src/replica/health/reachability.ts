/** Decides whether a running replica is cut off from its group, and says why. Pure. */
import type { LinkStatus } from '../../runtime/network/link-status.js';
import { plainText } from '../../base/text/plain-text.js';
import { quorumValue } from '../../raft/ballot.js';
import type { NodeId } from '../../raft/brands.js';
import { isVoter, matchesStore, otherMembers, type Configuration } from '../../raft/configuration.js';
import { waits } from '../../base/text/waits.js';

/** The maximum length of a link's problem text, in characters. A peer can send a refusal with any content. */
const maxProblemLength = 700;

/** How long a replica may take to connect to the members of a new configuration, in ms. */
const connectingMs = 2_000;

/** A replica's view of its membership and connections. */
export interface GroupView {
  readonly id: NodeId;
  readonly store: string;
  readonly configuration: Configuration;
  /** How long ago the replica learned this configuration, in ms. */
  readonly configurationAgeMs: number;
  readonly links: readonly LinkStatus[];
}

/** A link that is down. */
export interface LinkDown {
  readonly id: NodeId;
  readonly address: string;
  /** The cause and the remedy, as one line of plain text. */
  readonly problem: string;
}

/**
 * The text for `waitsFor` of a replica that is not a member, or is not connected to a quorum of the voters. Otherwise
 * null, even with links down: one dead peer must not take the other replicas out of a load balancer.
 */
export function waitsForGroup({
  id,
  store,
  configuration,
  configurationAgeMs,
  links,
}: GroupView): string | null {
  const isListed = isVoter(configuration, id) || configuration.learners.includes(id);
  if (!isListed || !matchesStore(configuration, id, store))
    return waits.membership(id, summarize(linksDown(links)));
  const isConnected = (other: NodeId): boolean => links.some((link) => link.id === other && link.connected);
  if (quorumValue(configuration, (voter) => Number(voter === id || isConnected(voter))) === 1) return null;
  const others = otherMembers(configuration, id);
  // A leader can finish adding this replica before its handshakes with the followers have finished.
  // Wall time is safe: the links are really down, and the report ends as soon as they are up.
  if (configurationAgeMs < connectingMs && others.some(isConnected)) return null;
  return waits.quorum(summarize(linksDown(links).filter((link) => others.includes(link.id))));
}

/** The links that are down, each with its cause and remedy. */
export function linksDown(links: readonly LinkStatus[]): LinkDown[] {
  return links
    .filter(({ connected }) => !connected)
    .map(({ id, address, problem }) => {
      const text = problem ?? 'the connection is being made: if that lasts, check the network in between';
      return { id, address, problem: plainText(text.slice(0, maxProblemLength)).replaceAll(/\s/gu, ' ') };
    });
}

/**
 * Returns one sentence per distinct problem, since all peers usually refuse a replica with the same message.
 */
function summarize(links: readonly LinkDown[]): string[] {
  return [...new Set(links.map(({ problem }) => problem))].map((problem) => {
    const peers = links.filter((link) => link.problem === problem);
    // The problem text of a peer with several addresses already lists them.
    const names = peers.map(({ id, address }) => (problem.startsWith('at ') ? id : `${id} at ${address}`));
    return `Not connected to ${names.join(', ')}: ${problem}`;
  });
}
