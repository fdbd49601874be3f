/** Fits a report to the screen of a terminal. What does not fit stays on the page. */
import { isStressCase } from '../lab/model/cell.js';
import type { CellResult } from '../lab/result/result.js';
import type { Block } from './blocks.js';
import { isAlert } from './findings/findings.js';
import { renderText } from './render/text.js';

/** Of a screen of 24 lines, four are left for the paths. */
const screenLines = 20;
/** A stress test with faults has a second table, and one of systems a verdict for each. */
const secondTableLines = 8;
const casesPerScreen = 3;
const linesPerFurtherCase = 2;

/** Shows each block with `needsRoom` that still fits, in their order, but words before a histogram. Warnings do not count. */
export function fitToScreen(blocks: readonly Block[], cells: readonly CellResult[]): Block[] {
  const optional = blocks.filter(({ needsRoom, pageOnly }) => needsRoom && !pageOnly);
  const hidden = new Set(optional);
  const maxLines = maxLinesOf(cells);
  for (const block of optional.toSorted((a, b) => Number(isHistogram(a)) - Number(isHistogram(b)))) {
    hidden.delete(block);
    const shown = blocks.filter((each) => !hidden.has(each) && !isAlert(each));
    if (renderText({ blocks: shown }).split('\n').length > maxLines) hidden.add(block);
  }
  return blocks.map((block) => (hidden.has(block) ? { ...block, pageOnly: true } : block));
}

function maxLinesOf(cells: readonly CellResult[]): number {
  const hasSecondTable = cells.some(
    ({ cell }) => isStressCase(cell) && (cell.fault !== null || cell.system !== undefined),
  );
  const furtherCases = Math.max(0, cells.length - casesPerScreen);
  return screenLines + (hasSecondTable ? secondTableLines : 0) + linesPerFurtherCase * furtherCases;
}

function isHistogram({ type }: Block): boolean {
  return type === 'histogram';
}
