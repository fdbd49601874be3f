/**
 * Finds the periods in which an injected fault affected the link from one node to another. No side effects.
 */
import { ActiveFaults, linkEventTypes } from '../../runtime/client/active-faults.js';
import { isPerfect } from '../../runtime/supervision/routing/link.js';
import type { NodeId } from '../../raft/brands.js';
import { unionOf, type Span } from '../watch/spans.js';
import { eventsOf, type WatchedRun } from '../watch/watched-run.js';

/**
 * Returns the periods in which the link was faulty, sorted and disjoint, on the shared clock. A link that is
 * never healed is faulty until the measurement ends.
 */
export function brokenLinkSpans(run: WatchedRun, from: NodeId, to: NodeId): Span[] {
  const faults = new ActiveFaults();
  const events = linkEventTypes.flatMap((type) => eventsOf(run, type)).toSorted((a, b) => a.atMs - b.atMs);
  const spans: Span[] = [];
  for (const [at, event] of events.entries()) {
    faults.see(event, [from, to]);
    if (!isPerfect(faults.policy(from, to)))
      spans.push({ fromMs: event.atMs, untilMs: events[at + 1]?.atMs ?? run.measured.untilMs });
  }
  return unionOf(spans);
}
