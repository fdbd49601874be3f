/** The process that starts, strikes and removes the processes of a measured system. */
import { serveAsParent } from '../src/systems/parent.js';

await serveAsParent(process.argv[2] ?? '');
// A daemon that has left its process group may still hold a pipe.
process.exit();
