import type { Result } from '../../src/lab/result/format/result.js';
import { unfolded, type Report } from '../../src/report/blocks.js';
import { renderPage } from '../../src/report/render/page.js';
import { renderText } from '../../src/report/render/text.js';
import { reportOf } from '../../src/report/report.js';

/** Returns the sentences and tables of a result's page as text, with each sentence on one line. */
export function pageTextOf(result: Result): string {
  const blocks = unfolded(reportOf(result).blocks).map((block) => ({
    ...block,
    pageOnly: false,
    pageOnlyParts: [],
  }));
  return renderText({ blocks }, { columns: 1000 });
}

/** Returns a report's page without its compressed data, whose base64 text can contain any short word by chance. */
export async function pageMarkupOf(report: Report): Promise<string> {
  return (await renderPage(report)).replace(/(<script [^>]*id="data">)[^<]*/u, '$1');
}
