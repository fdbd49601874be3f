/** The programs of `programs.ts` do on this checkout what they do on the releases before the latest. */
import { testRequiring } from '../../support/requirements.js';
import { folderOf } from '../builds.js';
import { latestRelease, recentReleases } from '../releases.js';
import { history } from '../sources.js';
import { breaksSince, testBehavior } from './behavior.js';

testBehavior(recentReleases.filter((release) => release !== latestRelease));

testRequiring(history)('the check finds the warning and the refused campaign of release 0.4.0', async (t) => {
  const breaks = (await breaksSince('0.3.0', folderOf('0.4.0'))).join('\n');
  t.regex(breaks, /^partition, then partition\(other\): warns: /mu);
  t.regex(breaks, /^campaign when the voter has just resumed: "no lease" is now "leaseLive"$/mu);
});
