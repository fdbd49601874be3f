/** Identifies the rows of a table by the swept options. */
import type { CellResult } from '../../lab/result/format/result.js';
import type { Block } from '../blocks.js';
import type { SweepGrid } from '../../lab/sweep/grid.js';

/** A column of a table that has one row for each case. */
export type Column = readonly [head: string, textOf: (measured: CellResult) => string];

/** Returns a column for each swept option. A script's own names come first, because warnings refer to them. */
export function keyColumnsOf(cells: readonly CellResult[], { options }: SweepGrid): Column[] {
  const listsOptions = (each: CellResult): boolean =>
    options.every(({ words, valueIn }) =>
      [words, `${valueIn(each)}`].some((text) => each.cell.name.includes(text)),
    );
  const columns = options.map(({ label, valueIn }): Column => [label, (each) => String(valueIn(each))]);
  return cells.every(listsOptions) ? columns : [['case', ({ cell }) => cell.name], ...columns];
}

/**
 * Gives each swept option its own column, in tables whose rows begin with the name of one of these cases. The head of
 * the names becomes the caption.
 */
export function withOptionColumns(
  blocks: readonly Block[],
  cells: readonly CellResult[],
  grid: SweepGrid,
): Block[] {
  if (grid.options.length < 2) return [...blocks];
  const columns = keyColumnsOf(cells, grid);
  const heads = columns.map(([head]) => head);
  const keys = new Map(cells.map((each) => [each.cell.name, columns.map(([, textOf]) => textOf(each))]));
  return blocks.map((block) => {
    if (block.type !== 'table') return block;
    const [caption = '', ...figures] = block.head;
    return {
      ...block,
      caption,
      keyColumns: heads.length,
      head: [...heads, ...figures],
      rows: block.rows.map(([name = '', ...row]) => [...(keys.get(name) ?? []), ...row]),
    };
  });
}
