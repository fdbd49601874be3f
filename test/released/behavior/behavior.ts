/** Compares what the programs of `programs.ts` do on two builds. */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { testRequiring } from '../../support/requirements.js';
import { buildReleases, folderOf } from '../builds.js';
import type { Release } from '../releases.js';
import { history } from '../sources.js';
import { accepted } from './accepted.js';
import { differences, type Behavior } from './differences.js';

const root = fileURLToPath(new URL('../../../../', import.meta.url));
const observer = fileURLToPath(new URL('observe.js', import.meta.url));
const observed = new Map<string, Promise<Behavior>>();

/** Declares one test for each release: this checkout behaves as that release does. */
export function testBehavior(releases: readonly Release[]): void {
  buildReleases(releases);
  for (const release of releases)
    testRequiring(history)(
      `programs behave as on release ${release}, but for the accepted differences`,
      async (t) => {
        t.deepEqual(await breaksSince(release, root), []);
      },
    );
}

/** Returns the differences between a release and a built checkout that `accepted.ts` does not list. */
export async function breaksSince(release: Release, checkout: string): Promise<string[]> {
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
