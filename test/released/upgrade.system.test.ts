/** The rolling upgrade from the latest release. `replicas.long.test.ts` has those from the earlier ones. */
import { buildReleases, latestRelease } from './builds.js';
import { testRollingUpgrade } from './rolling-upgrade.js';

buildReleases([latestRelease]);
testRollingUpgrade(latestRelease);
