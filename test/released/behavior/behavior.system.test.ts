/** The programs of `programs.ts` do on this checkout what they do on the recent releases. */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { testRequiring } from '../../support/requirements.js';
import { buildReleases, fifthRelease, folderOf, history, recentReleases } from '../builds.js';
import { accepted } from './accepted.js';
import { differences, type Behavior } from './differences.js';

const root = fileURLToPath(new URL('../../../../', import.meta.url));
const observer = fileURLToPath(new URL('observe.js', import.meta.url));
const observed = new Map<string, Promise<Behavior>>();

buildReleases(recentReleases);

for (const commit of recentReleases)
  testRequiring(history)(
    `programs behave as on release ${commit}, but for the accepted differences`,
    async (t) => {
      t.deepEqual(await breaksSince(commit, root), []);
    },
  );

testRequiring(history)(
  'the check finds the warning and the refused campaign of release 159df660',
  async (t) => {
    const breaks = (await breaksSince(fifthRelease, folderOf('159df660'))).join('\n');
    t.regex(breaks, /^partition, then partition\(other\): warns: /mu);
    t.regex(breaks, /^campaign when the voter has just resumed: "no lease" is now "leaseLive"$/mu);
  },
);

async function breaksSince(commit: string, checkout: string): Promise<string[]> {
  const [old, now] = await Promise.all([behaviorOf(folderOf(commit)), behaviorOf(checkout)]);
  return differences(old, now).filter(
    (line) =>
      !accepted.some(({ releases, difference }) => releases.includes(commit) && difference.test(line)),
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
