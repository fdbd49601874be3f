/**
 * The ablation study: measures the same elections with all protocol features, and with each feature toggled
 * in turn.
 */
import { randomInt } from 'node:crypto';
import { refuseOption } from '../../base/options/option-table.js';
import type { ClusterOptions } from '../../base/options/cluster-options.js';
import type { Rules } from '../../raft/options.js';
import { situations } from '../core-simulator/situations.js';
import { resolveCell } from '../run/cell.js';
import type { CellOptions } from '../run/cell-options.js';
import { warnOfIdleOptions } from '../../base/options/idle-options.js';
import { partOf, resolveCells, runWithPool, type ExperimentRun } from '../run/experiment.js';
import { SimulationPool } from '../run/simulation-pool.js';
import type { Cell } from '../model/cell.js';
import type { JudgedSituation, Result } from '../result/result.js';
import { situationJob } from './situation-job.js';
import { designOf, designs } from '../../base/options/designs.js';

/** Every rule needs a case, except `slowLeaderHandover`: no leader of an ablation is slow. */
type Ablated = Exclude<keyof Rules, 'slowLeaderHandover'> | 'leaseAndQuorumCheck';

/**
 * The name and the rule changes of each case. Exit notices are off in all cases but their own, because they would skip
 * failure detection.
 */
const variants: Readonly<Record<Ablated, readonly [name: string, changed: Partial<Rules>]>> = {
  rankedSuccessors: ['without ranked successors', { rankedSuccessors: false }],
  preVote: ['without pre-vote', { preVote: false }],
  leaseAndQuorumCheck: ['without lease and quorum check', { lease: false, quorumCheck: false }],
  // Disabling only one of these two can leave a cluster without a leader, so it needs `unsafeCombination`.
  lease: ['without lease', { lease: false }],
  quorumCheck: ['without quorum check', { quorumCheck: false }],
  retryWait: ['without retry wait', { retryWait: false }],
  stepDownOnVoteTimeout: ['without stepping down when lost', { stepDownOnVoteTimeout: false }],
  earlyLoss: ['without early loss', { earlyLoss: false }],
  askWhileWriting: ['without asking while writing', { askWhileWriting: false }],
  resendVoteRequests: ['without resending vote requests', { resendVoteRequests: false }],
  fineTimers: ['without fine timers', { fineTimers: false }],
  runningClock: ['without running clock', { runningClock: false }],
  drainBeforeSuspect: ['without draining before suspecting', { drainBeforeSuspect: false }],
  controlLane: ['without control lane', { controlLane: false }],
  restartWait: ['without restart wait', { restartWait: false }],
  promptStart: ['without prompt start', { promptStart: false }],
  exitNotice: ['with exit notice', { exitNotice: true }],
  // New cases go last, because programs may find a case by its position.
  voterSendsEntries: ['without entries from voters', { voterSendsEntries: false }],
  // Only the models of other implementations have these rules.
  repeatingTimer: ['without repeating timer', { repeatingTimer: false }],
  leaseUntilTimeout: ['without lease until timeout', { leaseUntilTimeout: false }],
  preVoteRetry: ['without pre-vote retry', { preVoteRetry: false }],
  plainQuorumCheck: ['with full quorum check', { plainQuorumCheck: false }],
};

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
 * @param options The options that all cases share. The defaults differ from `runExperiment`: the engine is
 * `'simulation'` with log-normal delays, `cluster.electionJitterMs` is 20 unless the design sets it, and `elections`
 * is 1000, or 20 on threads.
 * @param run Progress callbacks and an abort signal.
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
export async function ablate(options: CellOptions = {}, run: ExperimentRun = {}): Promise<Result> {
  const { engine = 'simulation', cluster: given = {} } = options;
  if (given.rules?.exitNotice === true) {
    refuseOption('rules.exitNotice', true, 'to be off in an ablation, which enables it in a case of its own');
  }
  const isModel = designs[designOf(given)]?.models !== undefined;
  const base: ClusterOptions = {
    ...(!isModel && { electionJitterMs: 20 }),
    ...given,
    seed: given.seed ?? randomInt(2 ** 32),
  };
  const { rules } = resolveCell({ ...options, engine, cluster: base }).cluster;
  // Skip variants that equal the cluster's own rules, because they would show no difference.
  const sides = Object.values(variants).filter(([, changed]) =>
    (Object.keys(changed) as (keyof Rules)[]).some((name) => changed[name] !== rules[name]),
  );
  const delays: CellOptions =
    engine === 'threads'
      ? {}
      : {
          linkDelay: { type: 'lognormal', medianMs: 0.3, sigma: 0.5 },
          storeDelay: { type: 'lognormal', medianMs: 0.6, sigma: 0.5 },
        };
  const elections = engine === 'threads' ? 20 : 1000;
  const cellOptions = [['with all features', {}] as const, ...sides].map(([name, changed]): CellOptions => {
    const cluster = { ...base, rules: { ...base.rules, ...changed }, unsafeCombination: true };
    return { elections, ...delays, ...options, engine, name, cluster };
  });
  const cells = resolveCells(cellOptions);
  warnOfIdleOptions(cells.map(({ cluster }) => ({ given: base, rules: cluster.rules })));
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
