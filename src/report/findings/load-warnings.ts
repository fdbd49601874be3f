/** Warns of what a run under contention cannot vouch for, in the reports of `stress` and `bench`. */
import { isFaultInduced } from '../../lab/result/format/election.js';
import { completedRuns, stressRunsOf } from '../../lab/result/figures/completed-runs.js';
import { whyNotTested } from '../../lab/result/figures/loads.js';
import type { CellResult, Result } from '../../lab/result/format/result.js';
import type { Run } from '../../lab/result/format/run.js';
import type { CaseFindingType } from '../../lab/verdict/finding-types.js';
import { hasFinding } from '../../lab/verdict/findings.js';
import { caseAlert } from './alerts.js';
import type { Block } from '../blocks.js';
import { brieflyListed, judge, type Contended } from '../stress/cases.js';
import { reachNotes } from '../stress/loads.js';
import { counted } from '../words.js';

/** The number of different reasons for missing runs that a warning names. */
const maxReasons = 3;

/** Returns the warnings about the loads of a benchmark: those that were skipped, had no effect or missed the leader. */
export function loadWarnings({ cells, complete }: Result): Block[] {
  const cases = cells.filter(({ runs }) => runs.length > 0).map(judge);
  // Only these cases count false elections without a fault, and so test the election timeout as `stress` does.
  const simulated = cells.filter(({ stability }) => stability?.loads !== undefined).map(judge);
  return [
    ...severalLeadersWarnings(cases),
    // The failure of a benchmark says the same.
    ...stoppedWarnings(cases.filter(({ of }) => of.failure === undefined)),
    ...untestedWarnings(cases, complete),
    ...idleSimulationWarning(simulated, complete),
    ...reachNotes([...cases, ...simulated], simulated, complete),
  ];
}

/** Warns that a simulation counted its false elections without one of its loads. */
function idleSimulationWarning(cases: readonly Contended[], isComplete: boolean): Block[] {
  const idle = cases.filter(({ of }) => hasFinding(of, 'idleRun'));
  const texts = idle
    .flatMap(({ loads }) => loads.flat())
    .flatMap(({ exerted, text }) => (exerted ? [] : text));
  const fact = `A load had no effect while false elections were counted (${brieflyListed([...new Set(texts)])}).`;
  return caseAlert(idle, ['idleRun'], isComplete ? fact + shortRunRemedy(idle) : fact);
}

/** Names the members of each system that led at the same time. The failure of a benchmark says the same. */
export function severalLeadersWarnings(cases: readonly Contended[]): Block[] {
  return cases
    .filter(({ of }) => of.failure === undefined)
    .flatMap(({ name, severalLeaders, of }) =>
      caseAlert([of], ['severalLeaders'], `Several leaders: ${severalLeaders} (case: ${name}).`),
    );
}

/**
 * Warns about runs that failed or whose contention did not take effect, so that they do not look like runs
 * that the cluster withstood. The cases of one contention share their warnings.
 */
export function untestedWarnings(cells: readonly Contended[], isComplete: boolean): Block[] {
  const hasSystems = new Set(cells.map(({ system }) => system)).size > 1;
  // A load can take effect on one system and not on another, but it is skipped for all.
  const groupOf = ({ contention, system, runs }: Contended): string =>
    hasSystems && runs.length > 0 ? `${contention} on ${system}` : contention;
  return [...new Map(cells.map((each) => [groupOf(each), each.contention]))].flatMap(
    ([group, contention]) => {
      const own = cells.filter((each) => groupOf(each) === group);
      const runs = own.flatMap(({ of }) => of.runs);
      const name = own.length === 1 && !hasSystems ? (own[0] as Contended).name : group;
      const warn = (types: readonly CaseFindingType[], what: string, reasons: readonly string[]): Block[] =>
        reasons.length === 0
          ? []
          : caseAlert(
              own,
              types,
              `${name}: ${what} in ${reasons.length} of ${counted(runs.length, 'run')}: ${reasons[0]}.`,
            );
      const missing = runs.flatMap((run) => run.missing?.reason ?? []);
      const hasElections = own.some(({ of }) =>
        of.runs.some((run) => run.missing !== null && of.elections.some((each) => each.run === run.run)),
      );
      const isSkipped = runs.every((run) => run.missing?.type === 'skipped');
      const idle = runs.filter(
        (run) =>
          contention !== 'none' && run.missing === null && !run.exerted && whyNotTested(run) === undefined,
      );
      const cutShort = own.flatMap(({ of }) =>
        of.runs.filter((run) => !isComplete && idle.includes(run) && isCutShort(of, run)),
      );
      return [
        ...[...new Set(missing)].slice(0, maxReasons).flatMap((reason) =>
          warn(
            ['skipped', 'runFailed'],
            hasElections ? 'the measurement broke off' : 'nothing was measured',
            missing.filter((each) => each === reason),
          ).map((block) => (isSkipped ? { ...block, reminder: `${name} was skipped.` } : block)),
        ),
        ...warn(
          // A run that was not tested is also an idle run.
          ['notTested', 'idleRun'],
          `the ${own[0]?.system === null ? 'cluster' : 'system'} was not tested`,
          runs.flatMap((run) => whyNotTested(run) ?? []),
        ),
        ...idleWarning(
          own,
          name,
          idle.filter((run) => !cutShort.includes(run)),
        ),
        ...(cutShort.length === 0
          ? []
          : caseAlert(
              own,
              ['idleRun', 'unusedQuota'],
              `${name}: a run was interrupted before the contention showed its effect.`,
            )),
      ];
    },
  );
}

/** Says that a load did not reach the nodes in these runs, and what to try. Only the page has the measured effect. */
function idleWarning(cases: readonly Contended[], name: string, idle: readonly Run[]): Block[] {
  const [first] = idle;
  if (first === undefined) return [];
  const runs = cases.flatMap(({ of }) => of.runs);
  const scope = idle.length < runs.length ? ` in ${idle.length} of ${counted(runs.length, 'run')}` : '';
  const subject = (first.loads?.length ?? 0) > 1 ? `A part of ${name}` : name;
  const target = cases[0]?.system === null ? 'cluster' : 'system';
  const longerRun = shortRunRemedy(cases);
  const isTooLight = longerRun === '' && unusedQuotaRemedy(cases) === '';
  const outcome = isTooLight ? `was too light to slow the ${target}` : 'did not take effect';
  const fact = `${subject} ${outcome}${scope}`;
  const remedy = longerRun || unusedQuotaRemedy(cases) || heavierLoadRemedy(first);
  const pageText = `${fact}: ${first.evidence}.${remedy}`;
  return caseAlert(cases, ['idleRun', 'unusedQuota'], `${fact}.${remedy}`).map((alert) => ({
    ...alert,
    pageText,
  }));
}

function heavierLoadRemedy({ loads = [] }: Run): string {
  const [load, ...others] = loads;
  const example = `${load?.kind}:4x`;
  const hasExample =
    others.length === 0 && load?.selector === null && ['burners', 'processes'].includes(load.kind);
  return hasExample && load.text !== example
    ? ` Try a heavier load, such as \`${example}\`.`
    : ' Try a heavier load.';
}

/** Whether a run ended before its duration or, in a benchmark, before its first election. */
function isCutShort({ cell, elections }: CellResult, { run, durationMs }: Run): boolean {
  return cell.durationMs === null
    ? !elections.some((election) => election.run === run && isFaultInduced(election))
    : durationMs < cell.durationMs;
}

/** If the only load of these cases is a quota, names the CPU load that uses it up. */
function unusedQuotaRemedy(cases: readonly Contended[]): string {
  const [[quota, ...others] = []] = cases.flatMap(({ loads }) => loads);
  if (quota?.isLimit !== true || others.length > 0) return '';
  const contention = `${quota.perNodeForm}+burners:1@${quota.followsLeader ? 'current-leader' : 'all'}`;
  return ` To use the quota up, try \`--contention ${contention}\`.`;
}

/** A periodic load begins with its rest, and random rests vary, so a run should hold several periods. */
const minPeriods = 3;

/** Names a longer `--duration` if a periodic load had too little time to take effect. */
function shortRunRemedy(cases: readonly Contended[]): string {
  const idle = cases.flatMap(({ loads }) => loads.flat()).filter(({ exerted }) => !exerted);
  const neededMs = minPeriods * Math.max(0, ...idle.map(({ periodMs = 0 }) => periodMs));
  return cases.some(({ of }) =>
    (of.stability ? [of.stability] : completedRuns(stressRunsOf(of))).some(
      ({ durationMs }) => durationMs < neededMs,
    ),
  )
    ? ` The load's period needs \`--duration ${Math.ceil(neededMs / 1000)}s\` or more.`
    : '';
}

/** Says why each system or cluster stopped serving. */
export function stoppedWarnings(cells: readonly Contended[]): Block[] {
  return cells.flatMap(({ name, stoppedServing, of }) =>
    caseAlert(
      [of],
      ['stoppedServing', 'clusterStoppedServing'],
      `Stopped serving (${name}): ${stoppedServing}.`,
    ),
  );
}
