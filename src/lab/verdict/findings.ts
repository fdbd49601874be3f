/** Looks up the findings of a case or a result. They are never stored, so old results get them too. No side effects. */
import { withLabels } from '../result/cases/labels.js';
import type { CellResult, Result } from '../result/format/result.js';
import { caseRules, resultRules } from './finding-table.js';
import type { CaseFindingType, Check, FindingRule, ResultFindingType } from './finding-types.js';
import { caseNoun, withReason } from './words.js';

/** A defect of a benchmark case, or of a whole result. */
export interface Finding {
  /** The kind of defect. Later releases may add kinds. */
  readonly type: CaseFindingType | ResultFindingType;
  /** The index of the case in `result.cells`, or null if the finding concerns the whole result. */
  readonly cellIndex: number | null;
  /** Names the case, the defect and its reason, and may add a remedy. */
  readonly message: string;
  /** What the finding fails. It is empty if the finding only qualifies the figures. */
  readonly fails: readonly Check[];
}

/** A row of the table that applies, with one of its reasons. */
export interface MatchedRule<Type = CaseFindingType> extends Omit<FindingRule<never>, 'find'> {
  readonly type: Type;
  readonly reason: string | null;
}

/** Returns the findings of each case and then of the whole result: all, or those that fail one of `checks`. */
export function findingsOf(result: Result, ...checks: readonly Check[]): Finding[] {
  return [
    ...withLabels(result).cells.flatMap((measured, at) =>
      caseFindings(measured, ...checks).map((rule) => findingOf(rule, `The ${caseNoun(measured)}`, at)),
    ),
    ...resultFindings(result, ...checks).map((rule) => findingOf(rule, 'The run', null)),
  ];
}

/** Returns the findings of a case in the order of the table: all, or those that fail one of `checks`. */
export function caseFindings(measured: CellResult, ...checks: readonly Check[]): MatchedRule[] {
  return matchRules(rulesFor(measured), measured, failingAnyOf(checks));
}

/** Like {@link caseFindings}, for the findings of a result as a whole. */
export function resultFindings(
  result: Result,
  ...checks: readonly Check[]
): MatchedRule<ResultFindingType>[] {
  return matchRules(resultRules, result, failingAnyOf(checks));
}

/** Returns the findings of a case of which a script is warned. */
export function warnedFindings(measured: CellResult): MatchedRule[] {
  return matchRules(rulesFor(measured), measured, ({ warns }) => warns === true);
}

/** Returns the findings of a case, without those about the measurement itself. */
export function nodeAndWriteFindings(measured: CellResult): MatchedRule[] {
  return matchRules(rulesFor(measured), measured, ({ isAboutMeasurement }) => isAboutMeasurement !== true);
}

/** Returns the findings of these types that a result has as a whole. */
export function resultFindingsOfType(result: Result, types: readonly ResultFindingType[]): Finding[] {
  const isWanted: RuleFilter = (rule) => types.some((type) => resultRules[type] === rule);
  return matchRules(resultRules, result, isWanted).map((rule) => findingOf(rule, 'The run', null));
}

/** Whether a case has one particular finding. */
export function hasFinding(measured: CellResult, type: CaseFindingType): boolean {
  return reasonsOf(caseRules[type], measured).length > 0;
}

const defaultLoadRules = Object.fromEntries(
  Object.entries(caseRules).map(([type, rule]) => [
    type,
    { ...rule, fails: rule.failsIfDefaultLoad ?? rule.fails },
  ]),
) as typeof caseRules;

function rulesFor({ cell }: CellResult): typeof caseRules {
  return cell.isDefaultLoad === true ? defaultLoadRules : caseRules;
}

function findingOf(
  { type, what, reason, fails, isSelfContained, remedy }: MatchedRule<Finding['type']>,
  subject: string,
  cellIndex: number | null,
): Finding {
  const fact = isSelfContained && reason !== null ? reason : withReason(`${subject} ${what}`, reason);
  return { type, cellIndex, message: remedy === undefined ? fact : `${fact} ${remedy}`, fails: [...fails] };
}

/** Selects rules before they run, because some read every election. */
type RuleFilter = (rule: FindingRule<never>) => boolean;

function failingAnyOf(checks: readonly Check[]): RuleFilter {
  return ({ fails }) => checks.length === 0 || checks.some((check) => fails.includes(check));
}

function matchRules<Type extends string, Subject>(
  rules: Readonly<Record<Type, FindingRule<Subject>>>,
  subject: Subject,
  isWanted: RuleFilter,
): MatchedRule<Type>[] {
  return (Object.entries(rules) as [Type, FindingRule<Subject>][])
    .filter(([, rule]) => isWanted(rule))
    .flatMap(([type, rule]) => reasonsOf(rule, subject).map((reason) => ({ ...rule, type, reason })));
}

function reasonsOf<Subject>({ find }: FindingRule<Subject>, subject: Subject): (string | null)[] {
  const found = find(subject);
  if (found === null || found === false) return [];
  return found === true ? [null] : [...new Set([found].flat())];
}
