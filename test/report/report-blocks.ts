/** Finds the blocks and table rows of a report. */
import type { Block, Report } from '../../src/report/blocks.js';

export function blocksOf<K extends Block['type']>(
  { blocks }: Report,
  type: K,
): Extract<Block, { readonly type: K }>[] {
  return blocks.filter((block): block is Extract<Block, { readonly type: K }> => block.type === type);
}

/** The cells of a table by the names of its rows. */
export function rowsOf(report: Report, head: RegExp): Record<string, readonly string[]> {
  const table = blocksOf(report, 'table').find((each) => head.test(each.head.join(', ')));
  return Object.fromEntries((table?.rows ?? []).map(([name = '', ...cells]) => [name, cells]));
}
