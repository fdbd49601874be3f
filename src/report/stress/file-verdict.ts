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
  const loaded = withoutControls(all);
  const judgedLoads = contentionsOf(advice.flatMap(({ tested }) => tested).flatMap(({ cases }) => cases));
  if (!loaded.every(({ of, contention }) => replaysFile(of.cell) && judgedLoads.includes(contention)))
    return null;
  const choices = advice.map((each) => ({ ...each, choice: each.stable ?? (each.tested.at(-1) as Setting) }));
  if (!choices.every(({ choice }) => isJudged(choice))) return null;
  const [worst] = choices.toSorted((a, b) => worstFirst(a.choice, b.choice));
  if (worst === undefined) return null;
  const { choice, tested, stable, variant } = worst;
  const { falseElections, contention, of } = worstOf(choice.cases) as Contended;
  const setting = variant === '' ? '' : ` with ${variant}`;
  const load = judgedLoads.length > 1 && falseElections > 0 ? ` under ${contention}` : '';
  const losses = `lost ${falseElections === 0 ? 'no leader' : counted(falseElections, 'leader')}${inObservedTime([of])}`;
  const outcome = (falseElections === 0 ? missingMarginOf(choice) : null) ?? losses;
  const subject = subjectOf(choice, tested.length > 1, stable !== undefined);
  const shorter = stable === undefined ? undefined : tested[tested.indexOf(stable) - 1];
  // The table shows why a timeout with false elections lost, but not why one without any did.
  const needsReason = shorter !== undefined && totalFalseElections(shorter.cases) === 0;
  return {
    wordings: [`${subject} ${outcome}${load}${setting}.`, `${subject} ${outcome}.`],
    notes: needsReason ? [`A timeout of ${shorter.name}${setting} ${instabilityOf(shorter)}.`] : [],
  };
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
