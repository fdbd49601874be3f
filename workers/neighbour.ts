/** Entry point of a noisy-neighbour process, which generates load until its standard input closes. */
import { ignoreInterruptions, leaveTerminalAlone } from '../src/base/process/child-process.js';
import { disturb, type NeighbourLoad } from '../src/lab/contention/neighbour.js';

leaveTerminalAlone();
ignoreInterruptions();
disturb(JSON.parse(process.argv[2] ?? '') as NeighbourLoad);
