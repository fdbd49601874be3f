/**
 * Creates the warnings and errors in the report of a result. Each needs a finding, so that a report never knows more
 * than `checkResult`. `test/report/alerts.lint.test.ts` checks that no report goes around this module.
 */
import type { CellResult, Result } from '../../lab/result/format/result.js';
import { findingRules } from '../../lab/verdict/finding-table.js';
import type { CaseFindingType, ResultFindingType } from '../../lab/verdict/finding-types.js';
import { hasFinding, resultFindingsOfType, type Finding } from '../../lab/verdict/findings.js';
import type { Block } from '../blocks.js';

type Alert = Extract<Block, { type: 'sentence' }>;

/** Returns the text as an alert if one of the cases has a finding of these types, and otherwise nothing. */
export function caseAlert(
  cases: readonly (CellResult | { readonly of: CellResult })[],
  types: readonly CaseFindingType[],
  text: string,
): Alert[] {
  const found = types.filter((type) => cases.some((each) => hasFinding('of' in each ? each.of : each, type)));
  return found.length === 0 ? [] : [alertOf(found, text)];
}

/** Like {@link caseAlert}, for the findings of a whole result. Without a text, each finding gives its own message. */
export function resultAlerts(result: Result, types: readonly ResultFindingType[], text?: string): Alert[] {
  const found = resultFindingsOfType(result, types);
  if (text === undefined || found.length === 0) return found.map((finding) => findingAlert(finding));
  return [
    alertOf(
      found.map(({ type }) => type),
      text,
    ),
  ];
}

/** Returns the alert for a finding. */
export function findingAlert({ type, message }: Finding, text: string = message): Alert {
  return alertOf([type], text);
}

function alertOf(findings: readonly Finding['type'][], text: string): Alert {
  const isError = findings.some((type) => findingRules[type].isError);
  return { type: 'sentence', text, tone: isError ? 'bad' : 'warning', findings };
}
