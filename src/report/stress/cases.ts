/** Collects the figures and the outcome of each case of a stress test, and words their counts. */
import { whySeveralLeaders, whyStoppedServing } from '../../lab/result/system-figures.js';
import type { Election } from '../../lab/result/election.js';
import { falseElectionsOf, recoveryTest, type FalseElections } from '../../lab/result/false-elections.js';
import { completedRuns } from '../../lab/result/completed-runs.js';
import { loadsByRun } from '../../lab/result/loads.js';
import type { CellResult } from '../../lab/result/result.js';
import type { Run, RunLoad } from '../../lab/result/run.js';
import { whyClusterStoppedServing } from '../../lab/verdict/client-findings.js';
import type { CaseFindingType, StressOutcome } from '../../lab/verdict/finding-types.js';
import { caseFindings, hasFinding, stressOutcomeOf, type MatchedRule } from '../../lab/verdict/findings.js';
import { lossNoun } from '../../lab/verdict/words.js';
import { counted, outcomeWords } from '../words.js';
import { inObservedTime } from '../../lab/result/observed-time.js';

/** One benchmark case with its completed runs. */
export interface Contended {
  readonly name: string;
  readonly contention: string;
  /** The external system, or null for the instrumented cluster. */
  readonly system: string | null;
  /** The false elections that were seen under the load. Of an external system, these are the interruptions of its leadership. */
  readonly falseElections: number;
  /** The false elections after the load had ended. */
  readonly inRecovery: number;
  /** Whether the count is complete, may lack what happened between two polls, or lacks whole runs. */
  readonly counting: FalseElections['counting'];
  /** Why the system or cluster stopped serving, or null. */
  readonly stoppedServing: string | null;
  /** Which members of an external system kept claiming to lead at the same time, or null. */
  readonly severalLeaders: string | null;
  readonly of: CellResult;
  readonly runs: readonly Run[];
  /** Each load of each completed run. */
  readonly loads: readonly (readonly RunLoad[])[];
  /** The first finding that keeps the case from confirming an election timeout, or null. */
  readonly limitation: CaseFindingType | null;
  /** The findings that broke the case, other than its false elections. The timeout is not blamed for them. */
  readonly failures: readonly MatchedRule[];
  /** The longest heartbeat gap as a fraction of the election timeout. Null if the gaps are unknown. */
  readonly gapShare: number | null;
  /** The time in which false elections were counted. */
  readonly minutes: number;
  /** The elections that started under the load without an injected fault, including those that pre-vote averted. */
  readonly suspicions: readonly Election[];
  readonly verdict: StressOutcome;
}

export function judge(result: CellResult): Contended {
  const { cell } = result;
  const runs = completedRuns(result.runs);
  const isInRecovery = recoveryTest(result);
  const { count, counting, observedMs, longestGapShare, inRecovery } = falseElectionsOf(result);
  return {
    falseElections: count,
    counting,
    inRecovery,
    system: cell.system?.name ?? null,
    stoppedServing: whyStoppedServing(runs) ?? whyClusterStoppedServing(result),
    severalLeaders: whySeveralLeaders(runs),
    name: cell.name || (cell.contention ?? ''),
    contention: cell.contention ?? 'none',
    of: result,
    runs,
    loads: loadsByRun(result),
    limitation: caseFindings(result, 'timeout')[0]?.type ?? null,
    failures: caseFindings(result).filter(({ type, stress }) => stress === 'broke' && type !== 'unstable'),
    gapShare: longestGapShare,
    minutes: observedMs / 60_000,
    suspicions: result.elections.filter((election) => election.fault === null && !isInRecovery(election)),
    verdict: stressOutcomeOf(result),
  };
}

/** Whether a case has a completed run. That of a simulated benchmark is its run without a fault. */
export function hasRun({ runs, of }: Contended): boolean {
  return runs.length > 0 || of.stability !== undefined;
}

/** Whether a case broke, or ran in full under its load. */
export function isTested({ verdict }: Contended): boolean {
  return verdict === 'held' || verdict === 'broke';
}

/** Returns the cases with a load, or all cases if none has one. */
export function withoutControls(cases: readonly Contended[]): readonly Contended[] {
  const loaded = cases.filter(({ contention }) => contention !== 'none');
  return loaded.length > 0 ? loaded : cases;
}

/** Says in a phrase which load a case had. With `none`, the user may have run a load of their own. */
export function loadPhrase(contention: string): string {
  return contention === 'none' ? 'with no load injected' : `under ${contention}`;
}

/** Returns the distinct contentions of these cases. */
export function contentionsOf(cases: readonly Contended[]): string[] {
  return [...new Set(cases.map(({ contention }) => contention))];
}

/** Lists the names of cases or loads in half a line, or gives one and counts the others. */
export function brieflyListed(names: readonly string[]): string {
  const words = names.map((name) => (name === 'none' ? 'the control' : name));
  const all = words.join('; ');
  return all.length <= 40 || words.length === 1 ? all : `${words[0]} and ${words.length - 1} more`;
}

/** Adds up the false elections of these cases, to rank them. No report prints that sum. */
export function totalFalseElections(cases: readonly Contended[]): number {
  return cases.reduce((sum, { falseElections }) => sum + falseElections, 0);
}

/** Whether these cases are of external systems. An experiment never mixes them with the instrumented cluster. */
export function areSystems(cases: readonly Contended[]): boolean {
  return cases.some(({ system }) => system !== null);
}

/** Names what these cases count. */
export function eventOf(cases: readonly Contended[]): string {
  return lossNoun(cases.map(({ of }) => of));
}

/** Whether the count of these cases can have missed nothing. A case without a run adds nothing to it. */
export function isExact(cases: readonly Contended[]): boolean {
  return cases.every((each) => each.counting === 'exact' || !hasRun(each));
}

/** Returns the case with the most false elections, and of equals the one that ran for the shortest time. */
export function worstOf(cases: readonly Contended[]): Contended | undefined {
  return cases
    .filter((each) => hasRun(each) || each.falseElections > 0)
    .toSorted((a, b) => b.falseElections - a.falseElections || a.minutes - b.minutes)[0];
}

/**
 * Words the count of the worst of these cases, such as `2 false elections in 20 s` or `at least 1 interruption in 10 s`.
 * Cases are alternatives, so their counts and times are never added up.
 */
export function describeCount(cases: readonly Contended[]): string {
  const worst = worstOf(cases);
  const count = worst?.falseElections ?? 0;
  const time = worst === undefined ? '' : inObservedTime([worst.of]) + scopeOf(cases, count);
  const text = `${counted(count, eventOf(cases))}${time}`;
  if (isExact(cases)) return text;
  if (count > 0) return `at least ${text}`;
  return cases.some(({ counting }) => counting === 'polled')
    ? `no interruption seen${time}`
    : 'interruptions unknown';
}

function scopeOf(cases: readonly Contended[], mostFalseElections: number): string {
  if (cases.filter(hasRun).length < 2) return '';
  return cases.every(({ falseElections }) => falseElections === mostFalseElections)
    ? ' per case'
    : ' in the worst case';
}

/** Like {@link describeCount}, and names the exit of a member, which is an interruption at any timeout. */
export function describeLosses(cases: readonly Contended[]): string {
  const hasExit = cases.some(({ of }) => hasFinding(of, 'memberExited'));
  return `${describeCount(cases)}${hasExit ? ', and a member exited' : ''}`;
}

/** Formats the count of a case for a table: `2`, `≥2` for a lower bound, or a dash if nothing is known. */
export function formatCount(judged: Contended): string {
  const { falseElections, counting } = judged;
  if (isExact([judged])) return String(falseElections);
  return falseElections === 0 && counting === 'unknown' ? '–' : `≥${falseElections}`;
}

/** Returns the longest gap that exceeded the timeout without counting, because the follower was stalled, or 0. */
export function hiddenGapMs({ of: result, runs }: Contended): number {
  const { electionTimeoutMs } = result.cell.cluster;
  let longestMs = 0;
  for (const { series } of runs) {
    const sharedMs = longestGapMs(series?.sharedGapMs);
    const countedMs = longestGapMs(series?.gapMs);
    const isHidden = sharedMs > Math.max(electionTimeoutMs, 1.1 * countedMs);
    if (isHidden) longestMs = Math.max(longestMs, sharedMs);
  }
  return longestMs;
}

function longestGapMs(gapsMs: readonly (number | null)[] = []): number {
  return Math.max(0, ...gapsMs.map((ms) => ms ?? 0));
}

/** Orders false elections from the worst: leader changes first, then by how long the cause lasted. */
export function worstFirst(a: Election, b: Election): number {
  return rankOf(a) - rankOf(b);
}

function rankOf({ outcome, blame }: Election): number {
  return 1e9 * Object.keys(outcomeWords).indexOf(outcome) - (blame?.forMs ?? 0);
}
