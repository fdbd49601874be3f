/** Tabulates how each case of a sweep differs from its reference. */
import type { CellResult } from '../../lab/result/result.js';
import type { Block } from '../blocks.js';
import { digits, formatDifference, percent, phaseWords } from '../words.js';
import type { SweepGrid } from './grid.js';
import { withOptionColumns } from './option-columns.js';
import type { SweepFigure } from './medians.js';
import { largestGrowth, pairsLevel, pairsOf, type Pair } from './pairs.js';

/** Tabulates the differences behind the headline. */
export function differencesTable(
  cells: readonly CellResult[],
  grid: SweepGrid,
  figure: SweepFigure,
): Block[] {
  const [comparison] = grid.comparisons;
  if (comparison === undefined) return [];
  const pairs = pairsOf(cells, comparison, figure);
  if (pairs.every(({ interval }) => interval === null)) return [];
  const hasPhases = comparison.isLoad && pairs.some(({ measured }) => measured.summary.phases !== null);
  const notes = [
    `Against ${comparison.reference}${grid.options.length > 1 ? ' at equal settings' : ''}.`,
    `CI: the ${percent(pairsLevel)} confidence interval${pairs.length > 1 ? `, corrected for ${pairs.length} comparisons` : ''}.`,
    ...(pairs.some(({ isRough }) => isRough) ? ['With so few samples, it comes from geometric means.'] : []),
    ...(hasPhases ? ['Phases are means.'] : []),
  ];
  const table: Block = {
    type: 'table',
    head: [
      `${comparison.isLoad ? 'Cost of the load' : 'Difference'}, ${figure.unit}`,
      `change in ${figure.label} (CI)`,
      ...(hasPhases ? ['phase that grew most'] : []),
    ],
    rows: pairs.map((pair) => [
      pair.measured.cell.name,
      formatDifference(pair, figure.digits),
      ...(hasPhases ? [describeGrowth(pair)] : []),
    ]),
    note: notes.join(' '),
  };
  return withOptionColumns([table], cells, grid);
}

function describeGrowth(pair: Pair): string {
  const growth = largestGrowth(pair);
  if (growth === null) return 'unclear';
  const names = growth.phases.map((phase) => phaseWords[phase]);
  return names.length > 1 ? names.join(' or ') : `${names[0]} +${digits(growth.difference)}`;
}
