/**
 * Combines the link faults that a script has injected into one policy for each link, and reports them as events.
 *
 * The table has one more node, `'*'`, which stands for the nodes that are added later. Faults reach its links like
 * those of any other node, and a new node starts with copies of them.
 */
import type { NodeId } from '../../raft/brands.js';
import { invariant } from '../../raft/invariant.js';
import type { Direction, SupervisorObservation } from '../../supervision/events.js';
import { isPerfect, perfectLink, type ResolvedLinkPolicy } from '../../supervision/link.js';
import type { Router } from '../../supervision/router.js';

/** One node, or `'*'` for every node. */
export type LinkEnd = NodeId | '*';

/** Why a link is cut. A link can have several causes, and works again when the last one is gone. */
type Cause = 'cut' | 'partition' | 'senderIsolated' | 'receiverIsolated';

interface Link<End = LinkEnd> {
  readonly from: End;
  readonly to: End;
  /** The faults other than a cut. */
  policy: ResolvedLinkPolicy;
  readonly cuts: Set<Cause>;
  /** Whether the link has had a fault since it was last healed, so that listeners may take it for faulty. */
  wasFaulty: boolean;
}

interface LinkFaultsDeps {
  readonly router: Pick<Router, 'add' | 'ids' | 'setLink'>;
  /** False for a removed node, which keeps its links because it may be added again. */
  readonly isMember: (id: NodeId) => boolean;
  readonly emit: (observation: SupervisorObservation) => void;
}

export class LinkFaults {
  readonly #deps: LinkFaultsDeps;
  readonly #ends: LinkEnd[] = ['*'];
  readonly #links = new Map<string, Link>([
    ['* *', { from: '*', to: '*', policy: perfectLink, cuts: new Set(), wasFaulty: false }],
  ]);
  /** The groups of the partition in force if it listed every member, and otherwise none. */
  #groups: readonly (readonly LinkEnd[])[] = [];
  /** The group of each node in the latest partition. Unlisted nodes have none. */
  #sides = new Map<LinkEnd, number>();

  constructor(deps: LinkFaultsDeps) {
    this.#deps = deps;
    for (const id of deps.router.ids) this.#createLinks(id);
  }

  /** Replaces all faults of the links, including their cuts. */
  set(from: LinkEnd, to: LinkEnd, policy: ResolvedLinkPolicy): void {
    if (from === '*' && to === '*') this.#groups = [];
    const links = this.#select(from, to);
    this.#change(links, (link) => {
      link.policy = { ...policy, cut: false };
      link.cuts.clear();
      if (policy.cut) link.cuts.add('cut');
    });
    for (const link of this.#ofMembers(links)) this.#reportPolicy(link);
  }

  cut(a: LinkEnd, b: LinkEnd, oneWay: boolean): void {
    const links = this.#select(a, b);
    this.#change(oneWay ? links : [...links, ...this.#select(b, a)], ({ cuts }) => cuts.add('cut'));
    for (const { from, to } of this.#ofMembers(links)) {
      // Two wildcards select both directions of each pair, and one event covers both.
      if (oneWay || a !== b || from < to) this.#deps.emit({ type: 'linkCut', from, to, oneWay });
    }
  }

  /** Replaces an earlier isolation of the node, and reports the links that this restores. */
  isolate(id: NodeId, direction: Direction): void {
    const links = this.#linksOf(id);
    const wereCut = links.filter(({ cuts }) => cuts.size > 0);
    this.#change(links, (link) => {
      if (link.from === id) setCause(link, 'senderIsolated', direction !== 'in');
      else setCause(link, 'receiverIsolated', direction !== 'out');
    });
    for (const link of this.#ofMembers(wereCut)) if (link.cuts.size === 0) this.#reportPolicy(link);
  }

  /** Replaces all earlier cuts. The nodes that are not listed form one more group. */
  partition(groups: readonly (readonly NodeId[])[]): void {
    this.#sides = new Map(groups.flatMap((group, side) => group.map((id) => [id, side])));
    this.#groups = this.#ends.every((id) => this.#sides.has(id) || !this.#isMember(id)) ? groups : [];
    this.#change(this.#select('*', '*'), (link) => {
      link.cuts.clear();
      setCause(link, 'partition', this.#crossesPartition(link));
    });
  }

  /** Removes the faults of the links from and to a node. */
  heal(id: LinkEnd): void {
    if (id === '*') this.#groups = [];
    this.#change(this.#linksOf(id), (link) => {
      link.policy = perfectLink;
      link.cuts.clear();
      link.wasFaulty = false;
    });
  }

  /**
   * Links a node that joins the cluster, without bridging any fault. If a partition lists all other members, the
   * node joins the group with the most voters, because a leader in another group could not commit the change.
   */
  add(id: NodeId, voters: readonly NodeId[]): void {
    if (!this.#ends.includes(id)) this.#createLinks(id);
    this.#deps.router.add(id);
    const needsSide = this.#groups.length > 0 && !this.#groups.flat().includes(id);
    if (needsSide) {
      const votes = this.#groups.map((group) => voters.filter((voter) => group.includes(voter)).length);
      this.#sides.set(id, votes.indexOf(Math.max(...votes)));
    }
    this.#change(this.#linksOf(id), (link) => {
      if (needsSide) setCause(link, 'partition', this.#crossesPartition(link) && !this.#isRestored(link, id));
    });
  }

  /** Emits the faults of added nodes, because listeners know only the links that existed at each fault. */
  report(added: readonly NodeId[]): void {
    for (const link of this.#ofMembers(this.#select('*', '*'))) {
      const { from, to, policy, cuts, wasFaulty } = link;
      if (!added.includes(from) && !added.includes(to)) continue;
      if (cuts.size > 0 && isPerfect(policy)) this.#deps.emit({ type: 'linkCut', from, to, oneWay: true });
      else if (wasFaulty) this.#reportPolicy(link);
    }
  }

  #createLinks(id: NodeId): void {
    const copy = (from: LinkEnd, to: LinkEnd, { policy, cuts }: Link): void => {
      this.#links.set(`${from} ${to}`, { from, to, policy, cuts: new Set(cuts), wasFaulty: false });
    };
    for (const other of this.#ends) {
      copy(id, other, this.#link('*', other));
      copy(other, id, this.#link(other, '*'));
    }
    this.#ends.push(id);
  }

  /** Changes each link, and passes its new policy to the router. */
  #change(links: readonly Link[], change: (link: Link) => void): void {
    for (const link of links) {
      change(link);
      const policy = policyOf(link);
      link.wasFaulty ||= !isPerfect(policy);
      if (link.from !== '*' && link.to !== '*') this.#deps.router.setLink(link.from, link.to, policy);
    }
  }

  #crossesPartition({ from, to }: Link): boolean {
    return this.#sides.get(from) !== this.#sides.get(to);
  }

  /** Whether a call after the partition, such as `heal(id)`, has opened the peer of `added` to new nodes. */
  #isRestored({ from, to }: Link, added: NodeId): boolean {
    const template = from === added ? this.#link('*', to) : this.#link(from, '*');
    return this.#crossesPartition(template) && !template.cuts.has('partition');
  }

  #reportPolicy(link: Link<NodeId>): void {
    this.#deps.emit({ type: 'linkSet', from: link.from, to: link.to, policy: policyOf(link) });
  }

  #linksOf(id: LinkEnd): Link[] {
    return [...new Set([...this.#select(id, '*'), ...this.#select('*', id)])];
  }

  #select(from: LinkEnd, to: LinkEnd): Link[] {
    const expand = (end: LinkEnd): LinkEnd[] => (end === '*' ? this.#ends : [end]);
    return expand(from).flatMap((a) => expand(to).flatMap((b) => this.#links.get(`${a} ${b}`) ?? []));
  }

  #link(from: LinkEnd, to: LinkEnd): Link {
    const link = this.#links.get(`${from} ${to}`);
    invariant(link !== undefined, 'every two nodes have a link');
    return link;
  }

  #ofMembers(links: readonly Link[]): Link<NodeId>[] {
    return links.filter((link): link is Link<NodeId> => this.#isMember(link.from) && this.#isMember(link.to));
  }

  #isMember(end: LinkEnd): boolean {
    return end !== '*' && this.#deps.isMember(end);
  }
}

function policyOf({ policy, cuts }: Link): ResolvedLinkPolicy {
  return cuts.size === 0 ? policy : { ...policy, cut: true };
}

function setCause({ cuts }: Link, cause: Cause, isCut: boolean): void {
  if (isCut) cuts.add(cause);
  else cuts.delete(cause);
}
