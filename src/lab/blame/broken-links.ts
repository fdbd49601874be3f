/**
 * Finds the periods in which an injected fault affected the link from one node to another. No side effects.
 */
import { isPerfect } from '../../supervision/routing/link.js';
import type { NodeId } from '../../raft/brands.js';
import type { KeptEvent } from '../analysis/recorder.js';
import type { Span } from '../analysis/spans.js';
import { eventsOf, type WatchedRun } from '../analysis/watched-run.js';

/** The events that change a link. */
const linkTypes = ['linkSet', 'linkCut', 'isolated', 'partitioned', 'healed', 'nodeHealed'] as const;

export type LinkEvent = Extract<KeptEvent, { type: (typeof linkTypes)[number] }>;

export function isLinkEvent(event: { readonly type: string }): event is LinkEvent {
  return (linkTypes as readonly string[]).includes(event.type);
}

/**
 * Returns the periods in which the link was faulty, sorted and disjoint, on the shared clock. A link that is
 * never healed is faulty until the measurement ends.
 */
export function brokenLinkSpans(run: WatchedRun, from: NodeId, to: NodeId): Span[] {
  const spans: Span[] = [];
  let sinceMs: number | null = null;
  const turn = (atMs: number, broken: boolean): void => {
    if (broken) sinceMs ??= atMs;
    else if (sinceMs !== null) {
      spans.push({ fromMs: sinceMs, untilMs: atMs });
      sinceMs = null;
    }
  };
  const events = linkTypes.flatMap((type): readonly LinkEvent[] => eventsOf(run, type));
  for (const event of events.toSorted((a, b) => a.atMs - b.atMs)) {
    const broken = breaksLink(event, from, to);
    if (broken !== null) turn(event.atMs, broken);
  }
  turn(run.measured.untilMs, false);
  return spans;
}

/** Whether the link is faulty after this event, or null if the event does not affect the link. */
export function breaksLink(event: LinkEvent, from: NodeId, to: NodeId): boolean | null {
  switch (event.type) {
    case 'healed':
      return false;
    case 'nodeHealed':
      return event.node === from || event.node === to ? false : null;
    case 'isolated':
      return (event.node === from && event.direction !== 'in') ||
        (event.node === to && event.direction !== 'out')
        ? true
        : null;
    case 'partitioned': {
      const groupOf = (id: NodeId): number => event.groups.findIndex((group) => group.includes(id));
      if (groupOf(from) !== groupOf(to)) return true;
      return event.added === true ? null : false;
    }
    case 'linkCut':
      return (event.from === from && event.to === to) ||
        (!event.oneWay && event.from === to && event.to === from)
        ? true
        : null;
    case 'linkSet':
      return event.from === from && event.to === to ? !isPerfect(event.policy) : null;
  }
}
