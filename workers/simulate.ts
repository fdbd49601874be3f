/** Entry point of a worker in the pool that runs simulated histories. */
import { runChunk } from '../src/checks/histories/histories.js';

export default runChunk;
