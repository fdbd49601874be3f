/** AVA loads this module before each test file. */
import test from 'ava';
import { forbidRealResources } from './guard.js';
import { reportDuration } from './report.js';
import { tierOf } from './tiers.js';

// Threads and child processes would inherit the flags that AVA passes. With source maps, each would parse the map of
// its bundle and do without the code cache, which costs a quarter of their CPU time.
process.execArgv = [];

reportDuration(test.meta.file);
if (tierOf(test.meta.file) === 'quick') forbidRealResources();

if (process.env['PAUSED_AS_HOST'] === 'true') await import('./paused-host.js');
