/** The rolling upgrades from the latest releases. `replicas.long.test.ts` has those from the earlier ones. */
import { buildReleases } from './builds.js';
import { latestReleases } from './releases.js';
import { testRollingUpgrade } from './rolling-upgrade.js';

buildReleases(latestReleases);
for (const release of latestReleases) testRollingUpgrade(release);
