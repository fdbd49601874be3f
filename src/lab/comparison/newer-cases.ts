/** Finds the cases of a result that the release which wrote another result could not have had. No side effects. */
import { standardRules, type Rules } from '../../raft/options.js';
import type { Cell } from '../model/cell.js';
import type { CellResult, Result } from '../result/result.js';
import { haveSameOptions } from './same-options.js';
import { designDefaults } from '../result/case-design.js';

const ruleNames = Object.keys(standardRules) as (keyof Rules)[];

/** Returns the cases of `result` that need a rule or a default load that the release of `other` lacked. */
export function newerCases(result: Result, other: Result): CellResult[] {
  // Equally many cases pair up by position, so none of them lacks a counterpart.
  if (result.cells.length === other.cells.length) return [];
  return [...new Set([...casesOfNewerLoads(result, other), ...casesOfNewerRules(result, other)])];
}

/** `pool` is the only load that the defaults of `stress` have gained. It came after 0.1.0. */
function casesOfNewerLoads(result: Result, other: Result): CellResult[] {
  const lacksPool =
    other.experiment === 'stress' && other.version === '0.1.0' && !other.cells.some(loadsPool);
  return lacksPool ? result.cells.filter(loadsPool) : [];
}

function loadsPool({ cell }: CellResult): boolean {
  return /\bpool\b/u.test(cell.contention ?? '');
}

/**
 * Returns the cases that repeat another case of `result` with a change to a rule that the release of `other` lacked.
 * Each new rule adds such a case to `ablate`. The version of a result would not tell which rules its release had,
 * because builds between two releases share a version, but every case records all rules.
 */
function casesOfNewerRules(result: Result, other: Result): CellResult[] {
  const recorded = new Set(other.cells.flatMap(({ cell }) => Object.keys(rulesOf(cell))));
  if (recorded.size === 0) return [];
  const newRules = ruleNames.filter((name) => !recorded.has(name));
  const changesNewRule = (cell: Cell): boolean => newRules.some((name) => differsFromDesign(cell, name));
  const controls = result.cells.filter(({ cell }) => !changesNewRule(cell));
  // Without a control, the new rule is the change under test, and the case needs a counterpart.
  return result.cells.filter(
    ({ cell }) =>
      changesNewRule(cell) && controls.some((control) => haveSameOptions(cell, control.cell, newRules)),
  );
}

function differsFromDesign(cell: Cell, name: keyof Rules): boolean {
  const value = rulesOf(cell)[name];
  if (value === undefined) return false;
  return value !== designDefaults(cell.cluster).rules[name];
}

/** A result file may lack any part of a case. */
function rulesOf({ cluster }: Partial<Cell>): Partial<Rules> {
  return cluster?.rules ?? {};
}
