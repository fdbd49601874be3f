/**
 * Derives the faults that are in force from the supervisor's events. It keeps no history, so its memory depends only
 * on the number of nodes.
 */
import type { NodeId } from '../../raft/brands.js';
import type { NodeEvent } from '../actor/node-events.js';
import type { SupervisorEvent } from '../supervision/events.js';
import { isPerfect, perfectLink, type ResolvedLinkPolicy } from '../supervision/routing/link.js';

/** The types of the events that can change a link. */
export const linkEventTypes = [
  'linkSet',
  'linkCut',
  'isolated',
  'partitioned',
  'healed',
  'nodeHealed',
] as const;

/** The kinds of injected load. */
export const loadFaults = ['hog', 'memory', 'flood'] as const;

/** The faults of a node that `heal()` ends. */
export const healableFaults = ['stallDisk', 'slowDisk', 'hog', 'memory', 'flood'] as const;

/** A fault of a node itself. A node can have several at once. */
export type NodeFault = 'down' | 'hung' | (typeof healableFaults)[number];

/** One direction of a link, with all of its faults. */
interface Link {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly policy: ResolvedLinkPolicy;
}

/** One fault of one node, with the event that set it, or null if the fault has ended. */
interface NodeChange {
  readonly node: NodeId;
  readonly fault: NodeFault;
  readonly setBy: SupervisorEvent | null;
}

/** The current faults of a cluster's links and nodes. */
export class ActiveFaults {
  readonly #links = new Map<string, Link & { readonly setBy: SupervisorEvent }>();
  readonly #nodes = new Map<string, NodeChange>();

  /**
   * Applies one event, and returns what it has set or ended. The events of nodes change nothing.
   *
   * @param nodeIds The nodes whose links a partition or an isolation affects.
   */
  see(
    event: SupervisorEvent | NodeEvent,
    nodeIds: readonly NodeId[],
  ): { links: Link[]; nodes: NodeChange[] } {
    const links = this.#linkChanges(event, nodeIds).filter(({ from, to }) => from !== to);
    for (const { from, to, policy } of links) {
      const old = this.#links.get(`${from}>${to}`);
      // A cut keeps its origin when a delay is added, and a delay does when a partition leaves its link alone.
      const stays = old?.policy.cut === policy.cut && (policy.cut || event.type !== 'linkSet');
      const setBy = stays ? old.setBy : (event as SupervisorEvent);
      if (policy === perfectLink) this.#links.delete(`${from}>${to}`);
      else this.#links.set(`${from}>${to}`, { from, to, policy, setBy });
    }
    const nodes = this.#nodeChanges(event);
    for (const change of nodes)
      if (change.setBy === null) this.#nodes.delete(`${change.fault} ${change.node}`);
      else this.#nodes.set(`${change.fault} ${change.node}`, change);
    return { links, nodes };
  }

  /** Returns the policy of one direction of a link. Partitions and isolations appear in it as `cut`. */
  policy(from: NodeId, to: NodeId): ResolvedLinkPolicy {
    return this.#links.get(`${from}>${to}`)?.policy ?? perfectLink;
  }

  /** Returns the event that set a node's fault, or null. No event ends a timed disk stall, so check its `untilMs`. */
  eventOf(node: NodeId, fault: NodeFault): SupervisorEvent | null {
    return this.#nodes.get(`${fault} ${node}`)?.setBy ?? null;
  }

  /**
   * Returns events that give a late observer the current faults of these nodes, each with the event that began its
   * fault. The two differ for a link, because a part of a partition may have been healed.
   */
  replay(ids: readonly NodeId[], nowMs: number): (readonly [SupervisorEvent, SupervisorEvent])[] {
    const links = [...this.#links.values()]
      .filter(({ from, to, policy }) => ids.includes(from) && ids.includes(to) && !isPerfect(policy))
      .map(({ setBy, ...link }) => [{ ...setBy, ...link, type: 'linkSet' }, setBy] as const);
    const nodes = [...this.#nodes.values()]
      .flatMap(({ node, setBy }) => (setBy !== null && ids.includes(node) ? [[setBy, setBy] as const] : []))
      .filter(([event]) => event.type !== 'diskStalled' || (event.untilMs ?? Infinity) > nowMs);
    return [...links, ...nodes];
  }

  /** Returns the faulty directions whose policy matches, each as `from>to`. */
  linksWhere(matches: (policy: ResolvedLinkPolicy) => boolean): string[] {
    return [...this.#links].flatMap(([name, { policy }]) => (matches(policy) ? name : []));
  }

  #linkChanges(event: SupervisorEvent | NodeEvent, nodeIds: readonly NodeId[]): Link[] {
    const { node } = event;
    switch (event.type) {
      case 'linkSet':
        return [event];
      case 'linkCut':
        return [this.#cut(event.from, event.to), ...(event.oneWay ? [] : [this.#cut(event.to, event.from)])];
      case 'isolated':
        if (node === null) return [];
        return [
          ...(event.direction === 'in' ? [] : nodeIds.map((to) => this.#cut(node, to))),
          ...(event.direction === 'out' ? [] : nodeIds.map((from) => this.#cut(from, node))),
        ];
      case 'partitioned': {
        const groupOf = (id: NodeId): number => event.groups.findIndex((group) => group.includes(id));
        return nodeIds
          .flatMap((from) => nodeIds.map((to) => this.#cut(from, to, groupOf(from) !== groupOf(to))))
          .filter(({ policy }) => policy.cut || event.added !== true);
      }
      case 'healed':
      case 'nodeHealed':
        return [...this.#links.values()]
          .filter(({ from, to }) => node === null || node === from || node === to)
          .map(({ from, to }) => ({ from, to, policy: perfectLink }));
      default:
        return [];
    }
  }

  /** Returns the link with `cut` set or cleared. Its other faults stay. */
  #cut(from: NodeId, to: NodeId, cut = true): Link {
    return { from, to, policy: { ...this.policy(from, to), cut } };
  }

  #nodeChanges(event: SupervisorEvent | NodeEvent): NodeChange[] {
    const { node } = event;
    const set = (fault: NodeFault, setBy: SupervisorEvent): NodeChange[] =>
      node === null ? [] : [{ node, fault, setBy }];
    const end = (...faults: readonly string[]): NodeChange[] =>
      [...this.#nodes.values()]
        .filter((active) => faults.includes(active.fault) && (node === null || node === active.node))
        .map((active) => ({ node: active.node, fault: active.fault, setBy: null }));
    switch (event.type) {
      case 'crashed':
      case 'shutDown':
      case 'failed':
        return set('down', event);
      case 'exited':
        // A planned exit only completes the crash or shutdown before it.
        return event.planned && this.#nodes.has(`down ${node}`) ? [] : set('down', event);
      case 'nodeStarted':
      case 'restarted':
        return end('down', 'hung');
      case 'hung':
        return set('hung', event);
      case 'resumed':
        return end('hung');
      case 'diskStalled':
        return set('stallDisk', event);
      case 'diskSlowed':
        return set('slowDisk', event);
      case 'burdened':
        return event.burden === null ? end(...loadFaults) : set(event.burden.type, event);
      case 'faultHealed':
        return end(event.fault);
      case 'healed':
      case 'nodeHealed':
        return end(...healableFaults);
      default:
        return [];
    }
  }
}
