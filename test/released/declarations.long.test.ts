/** The latest release kept these declarations, so `declarations.lint.test.ts` should notice any break first. */
import { testDeclarations } from './declarations.js';
import { releasesBeforeLatest } from './releases.js';

testDeclarations(releasesBeforeLatest);
