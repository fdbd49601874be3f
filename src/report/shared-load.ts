/** Lets a table name the one load of a report once, instead of in every row. */
import type { CellResult } from '../lab/result/format/result.js';
import type { Block } from './blocks.js';

type Table = Extract<Block, { type: 'table' }>;

/** A load with a shorter name is as easy to read in each row. */
const minLength = 20;

/** Marks the tables that name the only load of these cases in several rows. */
export function markSharedLoad(blocks: readonly Block[], cells: readonly CellResult[]): readonly Block[] {
  const loads = new Set(cells.flatMap(({ cell }) => cell.contention ?? []));
  loads.delete('none');
  const [sharedLoad] = loads;
  if (sharedLoad === undefined || loads.size > 1 || sharedLoad.length < minLength) return blocks;
  return blocks.map((block) => {
    if (block.type !== 'table') return block;
    const naming = block.rows.filter((row) => row.some((text) => namesLoad(text, sharedLoad)));
    return naming.length > 1 ? { ...block, sharedLoad } : block;
  });
}

/** Moves the shared load of a table from its rows to its caption. */
export function withLoadInCaption(table: Table): Table {
  const { sharedLoad, caption = '', rows } = table;
  if (sharedLoad === undefined) return table;
  const shorten = (text: string): string =>
    namesLoad(text, sharedLoad) ? `the load${text.slice(sharedLoad.length)}` : text;
  return {
    ...table,
    caption: caption === '' ? `The load: ${sharedLoad}` : `${caption} (the load: ${sharedLoad})`,
    rows: rows.map((row) => row.map(shorten)),
  };
}

function namesLoad(text: string, load: string): boolean {
  return text === load || text.startsWith(`${load}, `);
}
