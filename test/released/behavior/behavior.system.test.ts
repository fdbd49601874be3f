/** The programs of `programs.ts` do on this checkout what they do on the recent releases. */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { testRequiring } from '../../support/requirements.js';
import { buildReleases, folderOf } from '../builds.js';
import { recentReleases, type Release } from '../releases.js';
import { history } from '../sources.js';
import { accepted } from './accepted.js';
import { differences, type Behavior } from './differences.js';

const root = fileURLToPath(new URL('../../../../', import.meta.url));
const observer = fileURLToPath(new URL('observe.js', import.meta.url));
const observed = new Map<string, Promise<Behavior>>();

buildReleases(recentReleases);

for (const release of recentReleases)
  testRequiring(history)(
    `programs behave as on release ${release}, but for the accepted differences`,
    async (t) => {
      t.deepEqual(await breaksSince(release, root), []);
    },
  );

testRequiring(history)('the check finds the warning and the refused campaign of release 0.4.0', async (t) => {
  const breaks = (await breaksSince('0.3.0', folderOf('0.4.0'))).join('\n');
  t.regex(breaks, /^partition, then partition\(other\): warns: /mu);
  t.regex(breaks, /^campaign when the voter has just resumed: "no lease" is now "leaseLive"$/mu);
});

async function breaksSince(release: Release, checkout: string): Promise<string[]> {
  const [old, now] = await Promise.all([behaviorOf(folderOf(release)), behaviorOf(checkout)]);
  return differences(old, now).filter(
    (line) =>
      !accepted.some(({ releases, difference }) => releases.includes(release) && difference.test(line)),
  );
}

/** Each build gets its own process, because a warning does not say which build has emitted it. */
function behaviorOf(checkout: string): Promise<Behavior> {
  const args = ['--no-warnings', '--max-semi-space-size=64', observer, checkout];
  const behavior =
    observed.get(checkout) ??
    promisify(execFile)(process.execPath, args, { timeout: 300_000 }).then(({ stdout }) =>
      JSON.parse(stdout),
    );
  observed.set(checkout, behavior);
  return behavior;
}
