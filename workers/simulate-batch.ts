/** Entry point of a worker in the pool that runs the simulations of an experiment. */
import { situationJob } from '../src/lab/experiments/situation-job.js';
import { electionJob } from '../src/lab/run/simulation/simulated.js';
import { handlerOf } from '../src/lab/run/simulation/simulation-pool.js';

export { computeLongRun as longRun } from '../src/lab/run/simulation/long-runs.js';
export const elections: (batch: never) => string = handlerOf(electionJob);
export const situations: (batch: never) => string = handlerOf(situationJob);

/** Replies once the thread has loaded its modules. */
export default function ready(): void {}
