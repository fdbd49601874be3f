/** The recent releases kept these declarations, so `declarations.lint.test.ts` should notice any break first. */
import { testDeclarations } from './declarations.js';
import { olderReleases } from './releases.js';

testDeclarations(olderReleases);
