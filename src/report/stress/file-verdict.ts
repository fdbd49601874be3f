/** The verdict on files that pause the leader. It ranks no timeout by its clients, so that one file has one answer. */
import { counted } from '../../base/text/format.js';
import { replaysFile } from '../../lab/contention/loads.js';
import { inObservedTime } from '../../lab/result/observed-time.js';
import { contentionsOf, totalFalseElections, withoutControls, worstOf, type Contended } from './cases.js';
import type { Verdict } from './count-verdict.js';
import { failureOf, instabilityOf, isTooShort, missingMarginOf, type Setting } from './settings.js';
import type { TimeoutAdvice } from './timeout-advice.js';

/** Says how the tested timeouts did. Returns null if a case has another load, or was not fully tested. */
export function fileVerdict(all: readonly Contended[], advice: readonly TimeoutAdvice[]): Verdict | null {
  const settings = advice.flatMap(({ tested }) => tested);
  const judgedLoads = contentionsOf(settings.flatMap(({ cases }) => cases));
  const hasOnlyJudgedFiles = withoutControls(all).every(
    ({ of, contention }) => replaysFile(of.cell) && judgedLoads.includes(contention),
  );
  if (!hasOnlyJudgedFiles) return null;
  if (!advice.map(choiceOf).every(isJudged)) return null;
  const [worst] = advice.toSorted((a, b) => worstFirst(choiceOf(a), choiceOf(b)));
  if (worst === undefined) return null;

  const { tested, stable, variant } = worst;
  const choice = choiceOf(worst);
  const worstCase = worstOf(choice.cases) as Contended;
  const subject = subjectOf(choice, tested.length > 1, stable !== undefined);
  const outcome = outcomeOf(choice, worstCase);
  const namesLoad = judgedLoads.length > 1 && worstCase.falseElections > 0;
  const load = namesLoad ? ` under ${worstCase.contention}` : '';
  const setting = variant === '' ? '' : ` with ${variant}`;
  const wordings = [`${subject} ${outcome}${load}${setting}.`, `${subject} ${outcome}.`];

  const notes: string[] = [];
  const shorter = stable === undefined ? undefined : tested[tested.indexOf(stable) - 1];
  // The table shows why a timeout with false elections lost, but not why one without any did.
  if (shorter !== undefined && totalFalseElections(shorter.cases) === 0)
    notes.push(`A timeout of ${shorter.name}${setting} ${instabilityOf(shorter)}.`);
  return { wordings, notes };
}

/** Returns the shortest stable timeout, or the longest timeout if none is stable. */
function choiceOf({ stable, tested }: TimeoutAdvice): Setting {
  return stable ?? (tested.at(-1) as Setting);
}

/** A run whose longest pause missed the leader can rule a timeout out, but cannot confirm it. */
function isJudged(setting: Setting): boolean {
  if (failureOf(setting) !== null) return false;
  return isTooShort(setting) || setting.cases.every(({ limitation }) => limitation === null);
}

function worstFirst(a: Setting, b: Setting): number {
  return (
    totalFalseElections(b.cases) - totalFalseElections(a.cases) ||
    Number(isTooShort(b)) - Number(isTooShort(a)) ||
    (b.timeoutMs ?? 0) - (a.timeoutMs ?? 0)
  );
}

function subjectOf({ timeoutMs, name }: Setting, isSwept: boolean, isStable: boolean): string {
  if (timeoutMs === null) return 'The adaptive timeout';
  if (!isSwept) return `The timeout of ${name}`;
  return isStable ? `The shortest stable timeout is ${name}, which` : `Even the timeout of ${name}`;
}

function outcomeOf(choice: Setting, worstCase: Contended): string {
  const time = inObservedTime([worstCase.of]);
  if (worstCase.falseElections === 0) return missingMarginOf(choice) ?? `lost no leader${time}`;
  return `lost ${counted(worstCase.falseElections, 'leader')}${time}`;
}
