/** Collects the figures of each case of a stress test, beside its verdict. */
import { whySeveralLeaders, whyStoppedServing } from '../../lab/result/figures/system-figures.js';
import type { Election } from '../../lab/result/format/election.js';
import {
  falseElectionsOf,
  recoveryTest,
  type FalseElections,
} from '../../lab/result/figures/false-elections.js';
import { completedRuns } from '../../lab/result/figures/completed-runs.js';
import { loadsByRun } from '../../lab/result/figures/loads.js';
import type { CellResult } from '../../lab/result/format/result.js';
import type { Run, RunLoad } from '../../lab/result/format/run.js';
import { whyClusterStoppedServing } from '../../lab/verdict/client-findings.js';
import { judgeCase, type JudgedCase } from '../../lab/verdict/case-verdict.js';
import { lossNoun } from '../../lab/verdict/words.js';
import { outcomeWords } from '../words.js';

/** One benchmark case with its completed runs. */
export interface Contended extends Pick<JudgedCase, 'outcome' | 'reason' | 'limitation'> {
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
  /** The longest heartbeat gap as a fraction of the election timeout. Null if the gaps are unknown. */
  readonly gapShare: number | null;
  /** The time in which false elections were counted. */
  readonly minutes: number;
  /** The elections that started under the load without an injected fault, including those that pre-vote averted. */
  readonly suspicions: readonly Election[];
}

export function judge(result: CellResult): Contended {
  const { cell } = result;
  const runs = completedRuns(result.runs);
  const isInRecovery = recoveryTest(result);
  const { count, counting, observedMs, longestGapShare, inRecovery } = falseElectionsOf(result);
  const { outcome, reason, limitation } = judgeCase(result);
  return {
    outcome,
    reason,
    limitation,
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
    gapShare: longestGapShare,
    minutes: observedMs / 60_000,
    suspicions: result.elections.filter((election) => election.fault === null && !isInRecovery(election)),
  };
}

/** Whether a case failed, or ran in full under its load. */
export function isTested({ outcome }: Contended): boolean {
  return outcome !== 'notTested';
}

/** Returns the cases with a load, or all cases if none has one. */
export function withoutControls(cases: readonly Contended[]): readonly Contended[] {
  const loaded = cases.filter(({ contention }) => contention !== 'none');
  return loaded.length > 0 ? loaded : cases;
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

/** Whether these cases are of external systems. An experiment never mixes them with the instrumented cluster. */
export function areSystems(cases: readonly Contended[]): boolean {
  return cases.some(({ system }) => system !== null);
}

/** Names what these cases count. */
export function eventOf(cases: readonly Contended[]): string {
  return lossNoun(cases.map(({ of }) => of));
}

/** Formats the count of a case for a table: `2`, `≥2` for a lower bound, or a dash if nothing is known. */
export function formatCount({ falseElections, counting }: Contended): string {
  if (counting === 'exact') return String(falseElections);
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
