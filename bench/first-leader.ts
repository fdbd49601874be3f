/**
 * Measures the time from the start of a large cluster to its first leader, with both routings. The timeouts are about
 * the shortest that cause no overload warning on two cores. Usage: `first-leader.js [FOLDER]`, where FOLDER is
 * another built checkout to compare with.
 */
import type * as Electorate from '../src/cluster/cluster.js';
import { checkTarget, isSmoke, otherBuild, ownBuild, printHeader, libraryOf } from './support/harness.js';

const clusters = isSmoke
  ? [{ nodes: 11, electionTimeoutMs: 500 }]
  : [
      { nodes: 35, electionTimeoutMs: 150 },
      { nodes: 101, electionTimeoutMs: 400 },
      { nodes: 101, electionTimeoutMs: 2000 },
    ];

printHeader('Time to the first leader of a large cluster, with logs in memory');
for (const options of clusters) {
  for (const routing of ['direct', 'supervisor'] as const) {
    for (const build of [ownBuild, ...otherBuild()]) {
      const { Cluster } = (await import(libraryOf(build))) as typeof Electorate;
      await using cluster = await Cluster.start({ ...options, routing, store: 'memory' });
      const startedMs = performance.now();
      const tookMs = await cluster.waitForLeader({ signal: AbortSignal.timeout(15_000) }).then(
        () => performance.now() - startedMs,
        () => Infinity,
      );
      const what = `${build === ownBuild ? 'this' : 'other'} build, ${options.nodes} nodes, ${options.electionTimeoutMs} ms, ${routing}`;
      checkTarget(what, tookMs / options.electionTimeoutMs, '≤', 3, 'timeouts');
    }
  }
}
