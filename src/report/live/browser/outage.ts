/** Decides whether a cluster has a leader that can commit, and describes an outage. */

/** The parts of a cluster's state that decide who reaches a quorum. */
interface Connectivity {
  readonly nodes: Readonly<Record<string, { readonly state: string; readonly isVoter?: boolean }>>;
  readonly broken: readonly string[];
  readonly leader: string | null;
}

/** Whether the cluster has no leader, or one that cannot reach a quorum. */
export function isOutage(view: Connectivity): boolean {
  return view.leader === null || !isQuorum(view, reachedVoters(view, view.leader));
}

/** Returns the sentence for an outage that began at `sinceMs` on the timeline. */
export function describeOutage(view: Connectivity, sinceMs: number): string {
  const since = `since ${inSeconds(sinceMs)}`;
  const voters = votersOf(view);
  const only = (count: number): string => `only ${count} of ${voters.length} voters`;
  if (view.leader !== null)
    return `No quorum ${since}: the leader ${view.leader} reaches ${only(reachedVoters(view, view.leader))}.`;
  const running = voters.filter((id) => view.nodes[id]?.state === 'up');
  if (running.some((id) => isQuorum(view, reachedVoters(view, id)))) return `No leader ${since}.`;
  const why = isQuorum(view, running.length)
    ? 'too many links are cut'
    : `${only(running.length)} ${running.length === 1 ? 'is' : 'are'} up`;
  return `No leader ${since}, and no quorum: ${why}.`;
}

/** Formats a time in ms as seconds with one decimal. */
export function inSeconds(ms: number): string {
  return `${(ms / 1000).toFixed(1)} s`;
}

function votersOf({ nodes }: Connectivity): string[] {
  return Object.keys(nodes).filter((id) => nodes[id]?.isVoter !== false);
}

function isQuorum(view: Connectivity, count: number): boolean {
  return 2 * count > votersOf(view).length;
}

/** Counts the running voters that can exchange messages with a node, including that node. */
function reachedVoters(view: Connectivity, from: string): number {
  const broken = new Set(view.broken);
  const isLinked = (to: string): boolean => !broken.has(`${from}>${to}`) && !broken.has(`${to}>${from}`);
  return votersOf(view).filter((to) => view.nodes[to]?.state === 'up' && isLinked(to)).length;
}
