/** Implements `bench --system`, which benchmarks the systems in alternating runs. */
import { absolutePath } from '../../base/options/paths.js';
import type { Cell } from '../model/cell.js';
import type { Result } from '../result/format/result.js';
import { runCells } from '../run/turns.js';
import type { ExperimentRun } from '../run/experiment-run.js';
import { resolveSystemCases, type SystemOptions } from './cases.js';
import { askEveryMs } from './group-observer.js';
import { checkOutside } from './stress/outside-loads.js';
import { stressTurn } from './stress/turn.js';
import type { Adapter } from './group.js';
import { noHooks, type SystemHooks } from './adapter.js';
import { takeTurn } from './turn.js';

/**
 * @param announce Called with the cases, after all have been validated.
 * @throws {ElectorateError} `invalidOption` before anything is started; `systemFailed`; `trialTimedOut`; `leftBehind`
 */
export async function measureSystems(
  options: readonly SystemOptions[],
  run: ExperimentRun = {},
  announce: (cells: Cell[]) => Promise<unknown> = async () => {},
  hooks: SystemHooks = noHooks,
): Promise<Result> {
  const cases = options.map((each) => ({ ...each, modulePath: absolutePath(each.system) }));
  for (const { contention } of options) await checkOutside(contention ?? 'none');
  const systems = await resolveSystemCases('bench', cases, askEveryMs, run.signal);
  await announce([...systems.keys()]);
  return await runCells(
    'bench',
    [...systems.keys()],
    (cell, task) =>
      (cell.contention === null ? takeTurn : stressTurn)({
        system: systems.get(cell) as Adapter,
        cell,
        task,
        hooks,
      }),
    run,
  );
}
