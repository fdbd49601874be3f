/** Logs the notable events of a running cluster as they happen. */
import { clientOf, type Cluster } from '../../cluster/cluster.js';
import type { WatchedElection } from '../../lab/analysis/election-history.js';
import type { Leader } from '../../runtime/supervision/leader-view.js';
import { describeLatency, eventDescriber, timeColumn } from './event-text.js';
import { describeLinks, isLinkChange, knownCutFilter, type LinkChange } from './link-text.js';
import { clockOf, watchElections } from './watch-elections.js';

/** How long a link change waits for others that can share its line, in ms. */
const linkWaitMs = 30;

/**
 * Emits one line per notable event, prefixed with the seconds since the first event. After each election,
 * also emits its latency and an explanation.
 *
 * @param onLine Receives the line, its time on the cluster's clock, and the election if the line summarizes
 * one.
 * @returns A function that stops logging.
 */
export function logEvents(
  cluster: Cluster,
  onLine: (line: string, atMs: number, election: WatchedElection | null) => void,
): () => void {
  const clock = clockOf(cluster);
  let startMs: number | null = null;
  const emitLine = (atMs: number, text: string, election: WatchedElection | null = null): void => {
    startMs ??= atMs;
    onLine(timeColumn(atMs - startMs) + text, atMs, election);
  };
  const describe = eventDescriber();
  const withoutKnownCut = knownCutFilter();
  const links: LinkChange[] = [];
  let linkTimer: NodeJS.Timeout | undefined;
  const logLinks = (): void => {
    clearTimeout(linkTimer);
    for (const { atMs, text } of describeLinks(links.splice(0))) emitLine(atMs, text);
  };
  let newestTerm = 0;
  let isOver = false;
  const logLeader = ({ id, term }: Leader): void => {
    if (!isOver && term > newestTerm) emitLine(clock.nowMs(), `${id} is elected in term ${term}`);
  };
  // The first election may have finished before this function subscribed.
  void clientOf(cluster)
    .nodes.wait()
    .then(logLeader, () => {});
  const stops = [
    cluster.subscribe((event) => {
      if (event.type === 'elected') newestTerm = Math.max(newestTerm, event.term);
      const change = withoutKnownCut(event, cluster.nodeIds).find(isLinkChange);
      if (change !== undefined && links.push(change) === 1) linkTimer = setTimeout(logLinks, linkWaitMs);
      const text = describe(event);
      if (text === null) return;
      logLinks();
      emitLine(event.atMs, text);
    }),
    watchElections(cluster, (election) => emitLine(clock.nowMs(), describeLatency(election), election)),
  ];
  return () => {
    isOver = true;
    logLinks();
    for (const end of stops) end();
  };
}
