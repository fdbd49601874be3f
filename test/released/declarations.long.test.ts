/** The latest release kept these declarations, so `declarations.lint.test.ts` should notice any break first. */
import { allReleases, latestRelease } from './builds.js';
import { testDeclarations } from './declarations.js';

testDeclarations(allReleases.filter((commit) => commit !== latestRelease));
