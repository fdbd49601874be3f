/** Implements `bench --system`, which benchmarks the systems in alternating runs. */
import type { Result } from '../lab/result/result.js';
import { runCells, type ExperimentRun } from '../lab/run/experiment.js';
import { resolveSystemCases, type SystemOptions } from './cases.js';
import { askEveryMs } from './group-observer.js';
import type { System } from './system.js';
import { takeTurn } from './turn.js';

/** @throws {ElectorateError} `invalidOption` before anything is started; `systemFailed`; `trialTimedOut` */
export async function measureSystems(
  options: readonly SystemOptions[],
  run: ExperimentRun = {},
): Promise<Result> {
  const systems = await resolveSystemCases('bench', options, askEveryMs, run.signal);
  return await runCells(
    'bench',
    [...systems.keys()],
    (cell, task) => takeTurn(systems.get(cell) as System, cell, task),
    run,
  );
}
