/** Lays out the tables of a sweep of several options. */
import type { CellResult } from '../../lab/result/result.js';
import type { Block } from '../blocks.js';
import type { SweepGrid } from './grid.js';

/**
 * Gives each swept option its own column, in tables whose rows begin with the name of one of these cases. The head of
 * the names becomes the caption.
 */
export function withOptionColumns(
  blocks: readonly Block[],
  cells: readonly CellResult[],
  { options }: SweepGrid,
): Block[] {
  if (options.length < 2) return [...blocks];
  // A name that does not just list the options is a script's own, and warnings refer to it.
  const keepsNames = cells.some(({ cell }) => cell.name.split(', ').length < options.length);
  const heads = [...(keepsNames ? ['case'] : []), ...options.map(({ label }) => label)];
  const keys = new Map(
    cells.map((each) => [
      each.cell.name,
      [...(keepsNames ? [each.cell.name] : []), ...options.map(({ valueIn }) => String(valueIn(each)))],
    ]),
  );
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
