/** Writes the file of `--report`, in the format that its name asks for. */
import type { Report } from '../blocks.js';
import { renderMarkdown } from '../render/markdown.js';
import { renderPage } from '../render/page.js';
import { writePage, type WriteOptions } from './files.js';

/** A name that ends in `.md` or `.markdown` gets Markdown. Any other destination gets HTML. */
export function reportFormatOf(path: string): 'HTML' | 'Markdown' {
  return /\.(?:md|markdown)$/iu.test(path) ? 'Markdown' : 'HTML';
}

/** @throws {ElectorateError} `resultUnwritable` */
export async function writeReportFile(path: string, report: Report, options?: WriteOptions): Promise<void> {
  if (reportFormatOf(path) === 'HTML') await writePage(path, await renderPage(report), options);
  else await writePage(path, renderMarkdown(report), options);
}
