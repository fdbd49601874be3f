/** The rolling upgrade from the latest release. `replicas.long.test.ts` has those from the earlier ones. */
import { buildReleases } from './builds.js';
import { latestRelease } from './releases.js';
import { testRollingUpgrade } from './rolling-upgrade.js';

buildReleases([latestRelease]);
testRollingUpgrade(latestRelease);
