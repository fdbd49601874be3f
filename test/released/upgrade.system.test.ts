/** The rolling upgrades from the recent releases. `replicas.long.test.ts` has those from the earlier ones. */
import { buildReleases, recentReleases } from './builds.js';
import { testRollingUpgrade } from './rolling-upgrade.js';

buildReleases(recentReleases);
for (const commit of recentReleases) testRollingUpgrade(commit);
