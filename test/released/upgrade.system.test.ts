/** The rolling upgrades from the recent releases. `replicas.long.test.ts` has those from the earlier ones. */
import { buildReleases } from './builds.js';
import { recentReleases } from './releases.js';
import { testRollingUpgrade } from './rolling-upgrade.js';

buildReleases(recentReleases);
for (const release of recentReleases) testRollingUpgrade(release);
