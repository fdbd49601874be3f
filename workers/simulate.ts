/** Entry point of a worker in the pool that runs simulated histories. */
import { runChunk } from '../src/lab/core-simulator/checks/histories.js';

export default runChunk;
