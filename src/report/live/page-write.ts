/** Runs a write of the live page, and finds out whether it was sent twice, which `propose` hides. */
import { clientOf, type Cluster } from '../../cluster/cluster.js';
import type { Committed } from '../../runtime/client/call-results.js';
import type { Call } from './browser/actions.js';
import { callCluster } from './calls.js';

/** Returns the position of the committed write, and what became of its first attempt if that failed. */
export async function runWrite(cluster: Cluster, call: Call): Promise<string> {
  const client = clientOf(cluster);
  const first = client.nodes.view.proposedTo;
  if (first === null) return positionOf((await callCluster(cluster, call)) as Committed);

  // The first attempt gets an index after this one. A leader that hangs or is down leaves it unknown.
  let lastIndex = -1;
  client.inspect(first.id).then(
    (status) => (lastIndex = status.lastLogIndex),
    () => {},
  );
  const nextTermIndex = Promise.withResolvers<number>();
  const unsubscribe = cluster.subscribe((event) => {
    if (event.type === 'ready' && event.term > first.term) nextTermIndex.resolve(event.index);
  });
  try {
    const committed = (await callCluster(cluster, call)) as Committed;
    if (committed.term <= first.term) return positionOf(committed);
    // The next leader's first entry replaces the entries from its index on. An earlier one stays, and is applied once.
    const isDiscarded = (await nextTermIndex.promise) <= lastIndex + 1;
    const fate = isDiscarded ? `discarded on ${first.id}` : `left unanswered by ${first.id}`;
    return `${positionOf(committed)}, after it was ${fate} and sent again`;
  } finally {
    unsubscribe();
  }
}

function positionOf({ index, term }: Committed): string {
  return `index ${index}, term ${term}`;
}
