/** Simulates the failure scenarios of the ablation study, as a job for the simulation pool. */
import { invariant } from '../../raft/invariant.js';
import type { Rules } from '../../raft/options.js';
import { situations } from '../core-simulator/situations.js';
import { judgeRuns, outcomeOf, type Verdict } from '../core-simulator/verdicts.js';
import type { JudgedSituation } from '../result/format/result.js';
import type { Job } from '../run/simulation/simulation-pool.js';

/** A failure scenario by name, to be run `seeds` times with these rules. */
interface SituationRuns {
  readonly name: string;
  readonly rules: Rules;
  readonly seed: number;
  readonly seeds: number;
}

/** Runs each scenario, and averages its verdicts. */
export const situationJob: Job<null, SituationRuns, JudgedSituation> = {
  name: 'situations',
  prepare: () => judgeSituation,
};

function judgeSituation({ name, rules, seed, seeds }: SituationRuns): JudgedSituation {
  const situation = situations.find((known) => known.name === name);
  invariant(situation !== undefined, 'the failure scenario exists');
  const verdicts = [...judgeRuns(situation, rules, { seed, seeds })];
  const mean = (of: (verdict: Verdict) => number): number =>
    verdicts.reduce((sum, verdict) => sum + of(verdict), 0) / verdicts.length;
  const outcome = outcomeOf(verdicts);
  return {
    name,
    outcome,
    elections: mean((verdict) => verdict.elections),
    termSteps: mean((verdict) => verdict.termsBurned),
    stableAfterMs: outcome === 'recover' ? mean((verdict) => verdict.stableAfterMs ?? 0) : null,
  };
}
