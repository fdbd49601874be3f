/** Finds the defects that only the second result of a comparison has, because they can make it look better. No side effects. */
import type { CellResult } from '../result/format/result.js';
import { caseRules } from '../verdict/finding-table.js';
import type { CaseFindingType } from '../verdict/finding-types.js';
import { nodeAndWriteFindings, hasFinding } from '../verdict/findings.js';
import { caseNoun, withReason } from '../verdict/words.js';

/** A finding of a case that no turn of its baseline has. It does not decide whether the comparison passes. */
export interface NewFinding {
  readonly type: CaseFindingType;
  /** The name of the case. It is empty for the only case of a result. */
  readonly name: string;
  /** A sentence that names the case, the defect and its reason. */
  readonly text: string;
}

/**
 * Returns the new findings of one case that neither its figures nor its problems show, each from its worst turn.
 * @param first The baseline's measurements of the case, one per turn. Empty if it lacks the case.
 */
export function newFindings(first: readonly CellResult[], second: readonly CellResult[]): NewFinding[] {
  if (first.length === 0) return [];
  // One finding covers all lesser trouble, so the baseline accounts only for the events that it had itself.
  const known = new Set(first.flatMap(({ trouble = [] }) => trouble.map(({ type }) => type)));
  const withoutKnown = (turn: CellResult): CellResult => ({
    ...turn,
    trouble: turn.trouble?.filter((each) => each.class !== 'trouble' || !known.has(each.type)),
  });
  const all = second.map(withoutKnown).flatMap((turn) =>
    nodeAndWriteFindings(turn).map((rule) => ({
      ...rule,
      turn,
      weight: caseRules[rule.type].severity?.(turn) ?? 0,
    })),
  );
  const problem = all.find(({ type, fails }) => fails.includes('comparison') || type === 'keptLeader');
  const worstFirst = all.toSorted((a, b) => b.weight - a.weight);
  return all
    .filter(({ type, isShownByFigures, isNote }) => type !== problem?.type && !isShownByFigures && !isNote)
    .filter(({ impliedBy }) => !all.some(({ type }) => impliedBy?.includes(type)))
    .filter(({ type, turn }) => turn === worstFirst.find((each) => each.type === type)?.turn)
    .filter(({ type }) => !first.some((turn) => hasFinding(withoutKnown(turn), type)))
    .map(({ type, turn, what, reason }) => ({
      type,
      name: turn.cell.name,
      text: withReason(`In the second result only, the ${caseNoun(turn)} ${what}`, reason),
    }));
}
