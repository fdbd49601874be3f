/**
 * Entry point of the watchdog process, which cleans up the resources that its parent process leaves behind.
 */
import { guard } from '../src/contention/guard.js';

// A service manager signals all processes at once, and this one must survive to clean up.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => {});
await guard(process.stdin);
process.exit();
