/** Implements `stress --system`, which runs the systems in turns under each contention. */
import { stressCells, withOrigin } from '../../experiments/stress.js';
import type { Cell } from '../../model/cell.js';
import { distinctLabels } from '../../result/cases/labels.js';
import type { Result } from '../../result/format/result.js';
import { runCells } from '../../run/turns.js';
import type { ExperimentRun } from '../../run/experiment-run.js';
import { checkValue, refuseOption } from '../../../base/options/option-table.js';
import { absolutePath } from '../../../base/options/paths.js';
import { resolveSystemCases } from '../cases.js';
import type { Adapter } from '../group.js';
import { noHooks, type SystemHooks } from '../adapter.js';
import { pollMs } from './leader-watch.js';
import { checkOutside, defaultContentions } from './outside-loads.js';
import { stressTurn } from './turn.js';

type Options = Parameters<typeof stressCells>[0];

/** Whether the options of `stress` ask for a system. They need not be valid. */
export function namesSystem(options: Options): boolean {
  return [options].flat().some((each) => each?.system !== undefined);
}

/**
 * @param select Chooses the cases to run, after all have been validated.
 * @throws {ElectorateError} `invalidOption` before anything is started; `systemFailed`; `trialTimedOut`; `leftBehind`
 */
export async function stressSystems(
  options: Options,
  run: ExperimentRun,
  select: (cells: Cell[]) => Promise<Cell[]> = async (cells) => cells,
  hooks: SystemHooks = noHooks,
): Promise<Result> {
  const given = [options].flat();
  if (given.some((each) => each?.system === undefined))
    refuseOption('system', undefined, 'to be set in every entry or in none');
  const modulePaths = new Map(given.map(({ system }) => [system, absolutePath(system)]));
  const defaults = given.some(({ contentions }) => contentions === undefined)
    ? await defaultContentions()
    : [];
  const cases = stressCells(
    given.map((each) => ({ ...each, contentions: each.contentions ?? defaults })),
  ).map((each) => ({
    ...each,
    system: checkValue('system', { type: 'text' }, each.system as string),
    modulePath: modulePaths.get(each.system),
  }));
  for (const { contention } of cases) await checkOutside(contention ?? 'none');
  const resolved = await resolveSystemCases('stress', cases, pollMs, run.signal);
  // The cases are in the order of the options, and have the default clients by now.
  for (const [at, { system }] of [...resolved.keys()].entries()) {
    const own = given.find((each) => each.system === cases[at]?.system);
    for (const option of ['clients', 'clientIntervalMs'] as const)
      if (system?.writes === 'none' && (own?.[option] ?? 0) !== 0)
        refuseOption(option, own?.[option], `to be left out for ${system.name}, which takes no writes`);
  }
  const names = new Map([...resolved.values()].map(({ name }, at) => [cases[at]?.system, name]));
  const labels = distinctLabels([...names.values()]);
  const labelOf = (at: number): string => labels[[...names.keys()].indexOf(cases[at]?.system)] as string;
  // The varied options pair each case with the control of its own system.
  const systems = new Map(
    [...resolved].map(([cell, system], at): [Cell, Adapter] => [
      withOrigin(
        names.size === 1 ? cell : { ...cell, varied: { system: labelOf(at), ...cell.varied } },
        given,
      ),
      system,
    ]),
  );
  return await runCells(
    'stress',
    await select([...systems.keys()]),
    (cell, task) => stressTurn({ system: systems.get(cell) as Adapter, cell, task, hooks }),
    run,
  );
}
