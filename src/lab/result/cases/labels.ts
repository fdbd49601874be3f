/** Labels the cases of a result for reports, comparisons and verdicts. No side effects. */
import { effectiveOptions } from './varied.js';
import { isStressCase, type Cell } from '../../model/cell.js';
import type { CellResult, Result } from '../format/result.js';

/**
 * Returns a copy of the result in which `cell.name` tells each case from the others. A case without a name is labelled
 * by the options that vary, and a repeated label gets a number, as in `redis #2`. A single case needs no label.
 *
 * The copy is for display only: a result that is saved or returned keeps the names that the caller gave.
 */
export function withLabels(result: Result): Result {
  if (result.cells.length < 2) return result;
  const given = result.cells.map(({ cell }) => withVariedSystem(cell));
  const inferred = given.some(({ name, varied }) => !name && varied === undefined) ? inferVaried(given) : [];
  const names = new Set(given.map(({ name }) => name));
  const taken = new Set<string>();
  const cells = result.cells.map((measured, at) => {
    const cell = given[at] as Cell;
    const name = cell.name || describeOptions(cell, cell.varied ?? inferred[at]) || `case ${at + 1}`;
    // A label never takes the name that the caller gave to a later case.
    const isFree = (label: string): boolean =>
      !taken.has(label) && (label === cell.name || !names.has(label));
    let labelled = { ...cell, name };
    for (let count = 2; !isFree(labelled.name); count += 1) labelled = numbered({ ...cell, name }, count);
    taken.add(labelled.name);
    return cell === measured.cell && labelled.name === cell.name ? measured : { ...measured, cell: labelled };
  });
  return { ...result, cells };
}

/**
 * Returns a function that labels any case of these results as {@link withLabels} does. A comparison labels its cases
 * only after it has paired them, because two cases with the label `case 2` need have nothing in common.
 */
export function labellerOf(results: readonly Result[]): (measured: CellResult) => CellResult {
  const labelled = new Map(
    results.flatMap((result) =>
      withLabels(result).cells.map((each, at) => [result.cells[at], each] as const),
    ),
  );
  return (measured) => labelled.get(measured) ?? measured;
}

/** Numbers each repeated name, as in `redis #2`. */
export function distinctLabels(names: readonly string[]): string[] {
  const labels: string[] = [];
  for (const name of names) {
    let label = name;
    for (let count = 2; labels.includes(label); count += 1) label = `${name} #${count}`;
    labels.push(label);
  }
  return labels;
}

/** `stress` tells two adapters of one name apart in `varied.system`. */
function withVariedSystem(cell: Cell): Cell {
  const label = cell.varied?.['system'];
  return typeof label === 'string' ? withSystemLabel(cell, label) : cell;
}

/**
 * Results of early releases do not record which options the caller varied. This takes only as many as tell the cases
 * apart, because many defaults follow from the profile, the size and the timeout.
 */
function inferVaried(cells: readonly Cell[]): Cell['varied'][] {
  const options = cells.map(effectiveOptions);
  const valuesOf = (names: readonly string[]): Cell['varied'][] =>
    options.map((values) => Object.fromEntries(names.map((name) => [name, values.get(name) ?? null])));
  const countVariants = (names: readonly string[]): number =>
    new Set(valuesOf(names).map((values) => JSON.stringify(values))).size;
  const chosen: string[] = [];
  for (const name of new Set([
    'profile',
    'nodes',
    'electionTimeoutMs',
    ...options.flatMap((values) => [...values.keys()]),
  ]))
    if (countVariants([...chosen, name]) > countVariants(chosen)) chosen.push(name);
  return valuesOf(chosen);
}

/** A case of a stress test begins with its load, as in the names that `stress` gives. */
function describeOptions(cell: Cell, varied: Cell['varied'] = {}): string {
  const isStress = isStressCase(cell);
  const options = Object.entries(varied)
    .filter(([option]) => !isStress || option !== 'contention')
    .map(([option, value]) => `${option} ${value ?? 'none'}`);
  return (isStress ? [cell.contention, ...options] : options).join(', ');
}

/** If two adapters share a name, the system gets the number, so that it also has its own line in a chart. */
function numbered(cell: Cell, count: number): Cell {
  const isKnownSystem = cell.varied?.['system'] !== undefined;
  const renamed = isKnownSystem ? cell : withSystemLabel(cell, `${cell.system?.name} #${count}`);
  return renamed.name === cell.name ? { ...cell, name: `${cell.name} #${count}` } : renamed;
}

/** Renames the system of a case, also where the name of the case mentions it. */
function withSystemLabel(cell: Cell, label: string): Cell {
  const { name, system } = cell;
  if (system === undefined || system.name === label) return cell;
  return {
    ...cell,
    name: `, ${name}, `.replace(`, ${system.name}, `, () => `, ${label}, `).slice(2, -2),
    system: { ...system, name: label },
  };
}
