/**
 * Entry point of the watchdog process, which cleans up the resources that its parent process leaves behind.
 */
import { ignoreInterruptions } from '../src/base/process/child-process.js';
import { guard } from '../src/lab/contention/guard.js';

ignoreInterruptions();
await guard(process.stdin);
process.exit();
