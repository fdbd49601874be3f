/** Without LevelDB's native addon, temporary stores work. Whatever needs a lasting store fails and names the remedy. */
import { script, testExplains, testNeedsNone, useCluster } from './missing-addon.js';

testExplains('a cluster in a kept folder', script('Cluster.start({ nodes: 1, keep: true })'), 'absent');
testNeedsNone('a temporary cluster of threads', script(useCluster('')));
