/** The programs of `programs.ts` do on this checkout what they do on the latest release. */
import { latestRelease } from '../releases.js';
import { testBehavior } from './behavior.js';

testBehavior([latestRelease]);
