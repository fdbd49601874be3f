/**
 * Combines the link faults that a script has injected into one policy for each link, and reports them as events.
 *
 * The table has one more node, `'*'`, which stands for the nodes that are added later. Faults reach its links like
 * those of any other node, and a new node starts with copies of them.
 */
import { isDeepStrictEqual } from 'node:util';
import type { NodeId } from '../../raft/brands.js';
import { invariant } from '../../raft/invariant.js';
import type { Direction, SupervisorObservation } from '../../runtime/supervision/events.js';
import {
  isPerfect,
  type LinkChange,
  type ResolvedLinkPolicy,
} from '../../runtime/supervision/routing/link.js';
import type { Router } from '../../runtime/supervision/routing/router.js';
import { combine, cutsLink, settingsOf, withSettings, type LinkSetting } from './link-settings.js';

/** One node, or `'*'` for every node. */
export type LinkEnd = NodeId | '*';

/** What a call does to the earlier faults of its links. {@link Cluster.setLink} describes the modes. A partition
 * with `'update'` replaces only earlier partitions. */
export type LinkMode = 'add' | 'update' | 'replace';

interface Partition {
  readonly type: 'partition';
  readonly groups: readonly (readonly LinkEnd[])[];
  /** The group of each node. Unlisted nodes have none. */
  readonly sides: Map<LinkEnd, number>;
}

/** Why a link is cut. A link can have several causes, and works again when the last one is gone. */
type Cause = { readonly type: 'cut' } | { readonly type: 'isolation'; readonly node: NodeId } | Partition;

/** The faults of a link are kept under the numbers of the calls that injected them. */
interface Link<End = LinkEnd> {
  readonly from: End;
  readonly to: End;
  settings: readonly LinkSetting[];
  readonly cuts: Map<number, Cause>;
  /** Whether the link has had a fault since it was last healed, so that listeners may take it for faulty. */
  wasFaulty: boolean;
}

interface LinkFaultsDeps {
  readonly router: Pick<Router, 'add' | 'ids' | 'setLink'>;
  /** False for a removed node, which keeps its links because it may be added again. */
  readonly isMember: (id: NodeId) => boolean;
  readonly emit: (observation: SupervisorObservation) => void;
}

/** `set`, `partition` and `heal` return the partitions and isolations that they end without naming them, in words. */
export class LinkFaults {
  readonly #deps: LinkFaultsDeps;
  readonly #ends: LinkEnd[] = ['*'];
  readonly #links = new Map<string, Link>([
    ['* *', { from: '*', to: '*', settings: [], cuts: new Map(), wasFaulty: false }],
  ]);
  /** The partitions in force that listed every member, so that a new node needs a side. */
  readonly #fullPartitions = new Map<number, Partition>();

  constructor(deps: LinkFaultsDeps) {
    this.#deps = deps;
    for (const id of deps.router.ids) this.#createLinks(id);
  }

  /** A `change` of null stands for `{}`, which ends the policies of the links unless the mode is `'add'`. */
  set(fault: number, from: LinkEnd, to: LinkEnd, change: LinkChange | null, mode: LinkMode): string[] {
    if (mode === 'replace' && from === '*' && to === '*') this.#fullPartitions.clear();
    const links = this.#select(from, to);
    const ended = mode === 'replace' ? this.#describeCuts(links) : [];
    const settings = change === null ? [] : settingsOf(fault, change, mode === 'add');
    this.#change(links, (link) => {
      if (mode === 'replace') clear(link);
      if (mode === 'update' && change === null) link.settings = [];
      link.settings = withSettings(link.settings, settings);
    });
    for (const link of this.#ofMembers(links)) this.#reportPolicy(link);
    return ended;
  }

  cut(fault: number, a: LinkEnd, b: LinkEnd, oneWay: boolean): void {
    const links = this.#select(a, b);
    this.#change(oneWay ? links : [...links, ...this.#select(b, a)], ({ cuts }) =>
      cuts.set(fault, { type: 'cut' }),
    );
    for (const { from, to } of this.#ofMembers(links)) {
      // Two wildcards select both directions of each pair, and one event covers both.
      if (oneWay || a !== b || from < to) this.#deps.emit({ type: 'linkCut', from, to, oneWay });
    }
  }

  /** Replaces an earlier isolation of the node, and reports the links that this restores. */
  isolate(fault: number, id: NodeId, direction: Direction): void {
    const links = this.#linksOf(id);
    const wereCut = links.filter(isCut);
    this.#change(links, (link) => {
      for (const [earlier, cause] of link.cuts)
        if (cause.type === 'isolation' && cause.node === id) link.cuts.delete(earlier);
      if (direction !== (link.from === id ? 'in' : 'out'))
        link.cuts.set(fault, { type: 'isolation', node: id });
    });
    for (const link of this.#ofMembers(wereCut)) if (!isCut(link)) this.#reportPolicy(link);
  }

  /**
   * The nodes that are not listed form one more group. `'replace'` ends all earlier cuts, and `'update'` only the
   * earlier partitions.
   *
   * @returns With `keepsCuts`, listeners must not take the links within a group for open, so this method has reported
   * those that it has opened.
   */
  partition(
    fault: number,
    groups: readonly (readonly NodeId[])[],
    mode: LinkMode,
  ): { ended: string[]; keepsCuts: boolean } {
    const sides = new Map<LinkEnd, number>(groups.flatMap((group, side) => group.map((id) => [id, side])));
    const partition: Partition = { type: 'partition', groups, sides };
    const links = this.#select('*', '*');
    const ends = (cause: Cause): boolean =>
      mode === 'replace' || (mode === 'update' && cause.type === 'partition');
    const ended = this.#describeCuts(links, (cause) => !ends(cause));
    const within = this.#ofMembers(links).filter((link) => !crosses(link, partition));
    const wereCut = within.filter(isCut);
    if (mode !== 'add') this.#fullPartitions.clear();
    if (this.#ends.every((id) => sides.has(id) || !this.#isMember(id)))
      this.#fullPartitions.set(fault, partition);
    this.#change(links, (link) => {
      for (const [earlier, cause] of link.cuts) if (ends(cause)) link.cuts.delete(earlier);
      if (mode === 'replace') link.settings = link.settings.filter((setting) => !cutsLink(setting));
      if (crosses(link, partition)) link.cuts.set(fault, partition);
    });
    const keepsCuts = mode === 'add' || within.some(isCut);
    if (keepsCuts) for (const link of wereCut) if (!isCut(link)) this.#reportPolicy(link);
    return { ended, keepsCuts };
  }

  /** Removes the faults of the links from and to a node. */
  heal(id: LinkEnd): string[] {
    if (id === '*') this.#fullPartitions.clear();
    const links = this.#linksOf(id);
    const others = this.#ends.filter((end) => end !== id && this.#isMember(end));
    // A partition that separates only this node amounts to its isolation.
    const ended = this.#describeCuts(links, (cause) =>
      cause.type === 'isolation'
        ? cause.node === id
        : new Set(others.map((end) => cause.sides.get(end))).size === 1,
    );
    this.#change(links, (link) => {
      clear(link);
      link.wasFaulty = false;
    });
    return ended;
  }

  /** Whether any link still has this fault. */
  has(fault: number): boolean {
    return this.#linksWith(fault).length > 0;
  }

  /** Removes one fault, and reports the links that this changes. */
  end(fault: number): void {
    this.#fullPartitions.delete(fault);
    const links = this.#linksWith(fault);
    const before = new Map(links.map((link) => [link, policyOf(link)]));
    this.#change(links, (link) => {
      link.settings = link.settings.filter((setting) => setting.fault !== fault);
      link.cuts.delete(fault);
    });
    for (const link of this.#ofMembers(links))
      if (!isDeepStrictEqual(before.get(link), policyOf(link))) this.#reportPolicy(link);
  }

  /**
   * Links a node that joins the cluster, without bridging any fault. If a partition lists all other members, the
   * node joins the group with the most voters, because a leader in another group could not commit the change.
   */
  add(id: NodeId, voters: readonly NodeId[]): void {
    if (!this.#ends.includes(id)) this.#createLinks(id);
    this.#deps.router.add(id);
    const unlisting = [...this.#fullPartitions].filter(([, { groups }]) => !groups.flat().includes(id));
    for (const [, { groups, sides }] of unlisting) {
      const votes = groups.map((group) => voters.filter((voter) => group.includes(voter)).length);
      sides.set(id, votes.indexOf(Math.max(...votes)));
    }
    this.#change(this.#linksOf(id), (link) => {
      const template = link.from === id ? this.#link('*', link.to) : this.#link(link.from, '*');
      for (const [fault, partition] of unlisting) {
        // A call after the partition, such as `heal(id)`, may have opened the peer to new nodes.
        const isRestored = crosses(template, partition) && !template.cuts.has(fault);
        if (crosses(link, partition) && !isRestored) link.cuts.set(fault, partition);
        else link.cuts.delete(fault);
      }
    });
  }

  /** Emits the faults of added nodes, because listeners know only the links that existed at each fault. */
  report(added: readonly NodeId[]): void {
    for (const link of this.#ofMembers(this.#select('*', '*'))) {
      const { from, to, wasFaulty } = link;
      if (!added.includes(from) && !added.includes(to)) continue;
      if (isCut(link) && isPerfect({ ...policyOf(link), cut: false }))
        this.#deps.emit({ type: 'linkCut', from, to, oneWay: true });
      else if (wasFaulty) this.#reportPolicy(link);
    }
  }

  #createLinks(id: NodeId): void {
    const copy = (from: LinkEnd, to: LinkEnd, { settings, cuts }: Link): void => {
      this.#links.set(`${from} ${to}`, {
        from,
        to,
        settings,
        cuts: new Map(cuts),
        wasFaulty: false,
      });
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

  /** Describes the partitions and isolations that cut these links, apart from those that `isOmitted` selects. */
  #describeCuts(
    links: readonly Link[],
    isOmitted: (cause: Exclude<Cause, { type: 'cut' }>) => boolean = () => false,
  ): string[] {
    const causes = new Map<number, string>();
    for (const link of this.#ofMembers(links))
      for (const [fault, cause] of link.cuts) {
        if (cause.type === 'cut' || causes.has(fault) || isOmitted(cause)) continue;
        causes.set(
          fault,
          cause.type === 'isolation'
            ? `the isolation of ${cause.node}`
            : `the partition ${JSON.stringify(cause.groups)}`,
        );
      }
    return [...causes.values()];
  }

  #linksWith(fault: number): Link[] {
    return this.#select('*', '*').filter(
      ({ settings, cuts }) => cuts.has(fault) || settings.some((setting) => setting.fault === fault),
    );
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

function policyOf({ settings, cuts }: Link): ResolvedLinkPolicy {
  return combine(settings, cuts.size > 0);
}

function isCut({ settings, cuts }: Link): boolean {
  return cuts.size > 0 || settings.some(cutsLink);
}

function clear(link: Link): void {
  link.settings = [];
  link.cuts.clear();
}

function crosses({ from, to }: Link, { sides }: Partition): boolean {
  return sides.get(from) !== sides.get(to);
}
