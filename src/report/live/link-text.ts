/** Describes changes of links in few lines. A call with `'*'` emits one event for each link. */
import type { Delay } from '../../base/options/delay.js';
import type { NodeId } from '../../raft/brands.js';
import { percent } from '../words.js';
import type { ClusterEvent } from '../../runtime/supervision/events.js';
import { isPerfect, layersOf, type ResolvedLinkPolicy } from '../../runtime/supervision/routing/link.js';
import { inMs, listed } from '../../base/text/format.js';
import { ActiveFaults } from '../../runtime/client/active-faults.js';

export type LinkChange = Extract<ClusterEvent, { type: 'linkSet' | 'linkCut' }>;

export function isLinkChange(event: ClusterEvent): event is LinkChange {
  return event.type === 'linkSet' || event.type === 'linkCut';
}

/**
 * Returns a filter for all events of one log, in order. A `linkSet` event has the whole policy of its link, so a change
 * of the delay would read as a new cut if the link is cut already. The filter removes that cut, and drops the event if
 * no other fault remains.
 */
export function knownCutFilter(): (event: ClusterEvent, ids: readonly NodeId[]) => ClusterEvent[] {
  const faults = new ActiveFaults();
  return (event, ids) => {
    const staysCut = event.type === 'linkSet' && event.policy.cut && faults.policy(event.from, event.to).cut;
    faults.see(event, ids);
    if (event.type !== 'linkSet' || !staysCut) return [event];
    const policy = { ...event.policy, cut: false };
    return isPerfect(policy) ? [] : [{ ...event, policy }];
  };
}

/** Returns one line for each run of changes that set the same faults. */
export function describeLinks(changes: readonly LinkChange[]): { atMs: number; text: string }[] {
  const runs: { atMs: number; faults: string; links: Set<string>; nodes: Set<string> }[] = [];
  for (const change of changes) {
    const { from, to, atMs } = change;
    const faults = change.type === 'linkCut' ? 'cut' : describePolicy(change.policy);
    let run = runs.at(-1);
    if (run?.faults !== faults) runs.push((run = { atMs, faults, links: new Set(), nodes: new Set() }));
    run.nodes.add(from).add(to);
    run.links.add(`${from}→${to}`);
    if (change.type === 'linkCut' && !change.oneWay) run.links.add(`${to}→${from}`);
  }
  return runs.map(({ atMs, faults, links, nodes }) => ({
    atMs,
    text: `${nameLinks(links, [...nodes])}: ${faults}`,
  }));
}

/** Describes a delay, as in `10 ms to 20 ms`. */
export function describeDelay(delay: Delay): string {
  switch (delay.type) {
    case 'fixed':
      return inMs(delay.ms);
    case 'lognormal':
      return `about ${inMs(delay.medianMs)}`;
    case 'sampled':
      return 'a sampled time';
    default:
      return `${inMs(delay.minMs)} to ${inMs(delay.maxMs)}`;
  }
}

function nameLinks(links: ReadonlySet<string>, nodes: readonly string[]): string {
  if (nodes.length > 2 && links.size === nodes.length * (nodes.length - 1))
    return `links among ${listed(nodes.toSorted())}`;
  const names = nodes.flatMap((from, at) =>
    nodes.flatMap((to, other) => {
      if (!links.has(`${from}→${to}`)) return [];
      if (!links.has(`${to}→${from}`)) return `${from}→${to}`;
      return at < other ? `${from}↔${to}` : [];
    }),
  );
  return `${names.length === 1 ? 'link' : 'links'} ${listed(names)}`;
}

function describePolicy(policy: ResolvedLinkPolicy): string {
  if (policy.cut) return 'cut';
  const layers = layersOf(policy).filter((layer) => !isPerfect(layer));
  return layers.length === 0 ? 'restored' : layers.map(describeLayer).join('; ');
}

function describeLayer(policy: ResolvedLinkPolicy): string {
  const { delay, loss, duplication, entriesLost, reordering, messages } = policy;
  const faults = [
    delay !== null && `delayed by ${describeDelay(delay)}`,
    loss > 0 && `${percent(loss)} lost`,
    duplication > 0 && `${percent(duplication)} duplicated`,
    reordering.share > 0 && `${percent(reordering.share)} reordered`,
    entriesLost && 'entries lost',
  ];
  return `${faults.filter(Boolean).join(', ')}${messages === undefined ? '' : ` (only ${listed(messages)})`}`;
}
