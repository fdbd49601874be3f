/**
 * Entry point of the process that starts the processes of a benchmarked system, injects faults into them and
 * cleans them up.
 */
import { serveAsParent } from '../src/lab/systems/parent.js';

await serveAsParent(process.argv[2] ?? '');
// Exit explicitly: a daemon that left its process group may still hold a pipe open.
process.exit();
