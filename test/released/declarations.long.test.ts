/** The recent releases kept these declarations, so `declarations.lint.test.ts` should notice any break first. */
import { olderReleases } from './builds.js';
import { testDeclarations } from './declarations.js';

testDeclarations(olderReleases);
