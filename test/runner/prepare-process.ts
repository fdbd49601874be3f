/** AVA loads this module before each test file. */
import test from 'ava';
import { forbidRealResources } from './guard.js';
import { tierOf } from './tiers.js';

// AVA turns source maps on, and threads and child processes would inherit that. Each would then parse the map of its
// bundle and do without the code cache, which costs a quarter of their CPU time.
process.execArgv = process.execArgv.filter((flag) => flag !== '--enable-source-maps');

if (tierOf(test.meta.file) === 'quick') forbidRealResources();
