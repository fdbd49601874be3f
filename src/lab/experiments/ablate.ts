/**
 * The ablation study: measures the same elections with all protocol features, and with each feature toggled
 * in turn.
 */
import { situations } from '../core-simulator/situations.js';
import { partOf, type ExperimentRun } from '../run/experiment-run.js';
import { runWithPool } from '../run/experiment.js';
import { SimulationPool } from '../run/simulation/simulation-pool.js';
import type { Cell } from '../model/cell.js';
import type { JudgedSituation, Result } from '../result/format/result.js';
import { situationJob } from './situation-job.js';
import { ablationCells, type AblateOptions } from './ablation-cases.js';

/** The maximum number of simulated runs per failure scenario. */
const maxRunsPerSituation = 10;
/**
 * The fraction of the total progress that the election measurements take. The failure scenarios take the
 * rest.
 */
const measuredShare = 0.25;

/**
 * Measures what each protocol feature contributes. The first case has all features, and each further case
 * toggles one, such as `without pre-vote`. Each case's `summary.situations` shows how its rules handle
 * failure scenarios, such as a partial partition or a lost vote.
 *
 * @throws {ElectorateError} `invalidOption` if `cluster.rules.exitNotice` is on, and any error of {@link
 * runExperiment}.
 * @example
 * ```js
 * import { ablate } from 'electorate/lab';
 *
 * const { cells } = await ablate({ elections: 100 });
 * for (const { cell, summary } of cells) console.log(cell.name, summary.electedMs?.p50);
 * ```
 */
export async function ablate(options: AblateOptions = {}, run: ExperimentRun = {}): Promise<Result> {
  const cells = ablationCells(options);
  await using pool = new SimulationPool();
  const result = await runWithPool(
    'ablate',
    cells,
    pool,
    partOf(run, 0, measuredShare, (part) => part),
  );
  const judged = result.complete ? await judgeSituations(cells, pool, run) : [];
  return {
    ...result,
    complete: judged.length === cells.length,
    cells: result.cells.map((found, at) => ({
      ...found,
      summary: { ...found.summary, situations: judged[at] ?? [] },
    })),
  };
}

/** Returns the failure scenarios of each case. After an abort, it returns those of the cases that were finished. */
async function judgeSituations(
  cells: readonly Cell[],
  pool: SimulationPool,
  { onTurn, signal = new AbortController().signal }: ExperimentRun,
): Promise<JudgedSituation[][]> {
  const names = situations.filter(({ ablated }) => ablated).map(({ name }) => name);
  const inputs = cells.flatMap(({ cluster: { rules, seed }, elections }) => {
    const seeds = Math.min(maxRunsPerSituation, elections ?? maxRunsPerSituation);
    return names.map((name) => ({ name, rules, seed, seeds }));
  });
  const finished: JudgedSituation[][] = [];
  const current: JudgedSituation[] = [];
  const beginTurn = (): void => {
    const cell = cells[finished.length];
    const share = measuredShare + (1 - measuredShare) * (finished.length / cells.length);
    if (cell !== undefined) onTurn?.({ cell, share });
  };
  beginTurn();
  try {
    await pool.run(situationJob, { setting: null, inputs }, signal, (situation) => {
      if (current.push(situation) < names.length) return;
      finished.push(current.splice(0));
      beginTurn();
    });
  } catch (error) {
    if (!signal.aborted) throw error;
  }
  return finished;
}
