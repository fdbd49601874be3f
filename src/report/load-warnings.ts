/** Warns of what a run under contention cannot vouch for, in the reports of `stress` and `bench`. */
import { isFaultInduced } from '../lab/result/election.js';
import { stressRunsOf, whyNotTested } from '../lab/result/loads.js';
import type { CellResult, Result } from '../lab/result/result.js';
import type { Run } from '../lab/result/run.js';
import { hasFinding } from '../lab/verdict/findings.js';
import { listed } from '../base/text/format.js';
import { say, type Block } from './blocks.js';
import { judge, type Contended } from './stress-cases.js';
import { leftLeaderNote } from './stress-loads.js';
import { counted } from './words.js';

/** The number of different reasons for missing runs that a warning names. */
const maxReasons = 3;

/** Returns the warnings about the loads of a benchmark: those that were skipped, had no effect or left the leader. */
export function loadWarnings({ cells, complete }: Result): Block[] {
  const cases = cells.filter(({ runs }) => runs.length > 0).map(judge);
  return [
    ...safetyWarning(cases),
    // The failure of a benchmark says the same.
    ...stoppedWarnings(cases.filter(({ of }) => of.failure === undefined)),
    ...untestedWarnings(cases, complete),
    ...leftLeaderNote(cases),
    ...interruptionWarning(cells),
  ];
}

/** Names the systems that lost their leader, or a member, between the injected faults. */
function interruptionWarning(cells: readonly CellResult[]): Block[] {
  const counts = cells.map(
    ({ runs, elections, lostLeaders }) =>
      // A case with a count of its own is called unstable instead.
      (lostLeaders === undefined ? runs : []).reduce(
        (sum, { system }) => sum + (system?.interruptions?.count ?? 0),
        0,
      ) + elections.reduce((sum, { exits = 0 }) => sum + exits, 0),
  );
  const total = counts.reduce((sum, count) => sum + count, 0);
  const names = cells.flatMap(({ cell }, at) => (counts[at] === 0 || cell.name === '' ? [] : cell.name));
  const text = `Between the injected faults, a leader was lost or a member exited at least ${counted(total, 'time')}${names.length === 0 ? '' : ` (${names.join('; ')})`}. \`stress\` counts such interruptions.`;
  return total === 0 ? [] : [say(text, 'warning')];
}

export function safetyWarning(cases: readonly Contended[]): Block[] {
  const broken = cases.filter(({ of }) => hasFinding(of, 'unsafe'));
  const text = `SAFETY VIOLATION: two leaders in one term under ${listed(broken.map(({ name }) => name))}.`;
  // The failure of a benchmark says the same.
  const several = cases.flatMap(({ name, severalLeaders, of }) =>
    severalLeaders === null || of.failure !== undefined
      ? []
      : say(`Several leaders: ${severalLeaders} (case: ${name}).`, 'bad'),
  );
  return [...(broken.length === 0 ? [] : [say(text, 'bad')]), ...several];
}

/**
 * Warns about runs that failed or whose contention did not take effect, so that they do not look like runs
 * that the cluster withstood. The cases of one contention share their warnings.
 */
export function untestedWarnings(cells: readonly Contended[], isComplete: boolean): Block[] {
  const hasSystems = new Set(cells.map(({ system }) => system)).size > 1;
  // A load can take effect on one system and not on another, but it is skipped for all.
  const groupOf = ({ contention, system, runs }: Contended): string =>
    hasSystems && runs.length > 0 ? `${contention}, ${system}` : contention;
  return [...new Map(cells.map((each) => [groupOf(each), each.contention]))].flatMap(
    ([group, contention]) => {
      const own = cells.filter((each) => groupOf(each) === group);
      const runs = own.flatMap(({ of }) => of.runs);
      const name = own.length === 1 ? own[0]?.name : group;
      const warn = (what: string, reasons: readonly string[], remedy = ''): Block[] =>
        reasons.length === 0
          ? []
          : [
              say(
                `${name}: ${what} in ${reasons.length} of ${counted(runs.length, 'run')}: ${reasons[0]}.${remedy}`,
                'warning',
              ),
            ];
      const missing = runs.flatMap((run) => run.missing?.reason ?? []);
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
            'nothing was measured',
            missing.filter((each) => each === reason),
          ).map((block) => (isSkipped ? { ...block, reminder: `${name} was skipped.` } : block)),
        ),
        ...warn(
          `the ${own[0]?.system === null ? 'cluster' : 'system'} was not tested`,
          runs.flatMap((run) => whyNotTested(run) ?? []),
        ),
        ...warn(
          own.some(({ loads }) => loads.some(({ length }) => length > 1))
            ? 'at least one part of the contention did not take effect'
            : 'the contention stayed below its target level',
          idle.filter((run) => !cutShort.includes(run)).map(({ evidence }) => evidence),
          unusedQuotaRemedy(own) + shortRunRemedy(own),
        ),
        ...(cutShort.length === 0
          ? []
          : [say(`${name}: a run was interrupted before the contention showed its effect.`, 'warning')]),
      ];
    },
  );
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
  return ` The cluster alone needs less CPU than the quota allows. If your service uses the quota up, test that with \`--contention ${contention}\`.`;
}

/** A periodic load begins with its rest, and random rests vary, so a run should hold several periods. */
const minPeriods = 3;

/** Names a longer `--duration` if a periodic load had too little time to take effect. */
function shortRunRemedy(cases: readonly Contended[]): string {
  const idle = cases.flatMap(({ loads }) => loads.flat()).filter(({ exerted }) => !exerted);
  const neededMs = minPeriods * Math.max(0, ...idle.map(({ periodMs = 0 }) => periodMs));
  return cases.some(({ of }) =>
    stressRunsOf(of).some((run) => run.missing === null && run.durationMs < neededMs),
  )
    ? ` The run is too short for the load's period: use \`--duration ${Math.ceil(neededMs / 1000)}s\` or more.`
    : '';
}

/** Says why each system stopped serving. */
export function stoppedWarnings(cells: readonly Contended[]): Block[] {
  return cells.flatMap(({ name, stoppedServing }) =>
    stoppedServing === null ? [] : say(`Stopped serving (${name}): ${stoppedServing}.`, 'bad'),
  );
}
