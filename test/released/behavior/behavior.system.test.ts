/** The programs of `programs.ts` do on this checkout what they do on the latest release. */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { testRequiring } from '../../support/requirements.js';
import { acceptedBreaks } from '../accepted-breaks.js';
import { breakProblems } from '../break-problems.js';
import { buildRelease, releaseFolder } from '../build.js';
import { release } from '../release.js';
import { history } from '../sources.js';
import { differences, type Behavior } from './differences.js';

const root = fileURLToPath(new URL('../../../../', import.meta.url));
const observer = fileURLToPath(new URL('observe.js', import.meta.url));

buildRelease();

testRequiring(history)(`programs behave as on ${release.version}, but for the accepted breaks`, async (t) => {
  const [old, now] = await Promise.all([behaviorOf(releaseFolder), behaviorOf(root)]);
  t.deepEqual(breakProblems('behavior', differences(old, now), acceptedBreaks), []);
});

/** Each build gets its own process, because a warning does not say which build has emitted it. */
async function behaviorOf(checkout: string): Promise<Behavior> {
  const args = ['--no-warnings', '--max-semi-space-size=64', observer, checkout];
  const { stdout } = await promisify(execFile)(process.execPath, args, { timeout: 300_000 });
  return JSON.parse(stdout);
}
