/** Renders a report as Markdown, e.g. for a pull request comment. It has the text and tables of the page. */
import { plainText } from '../../base/text/plain-text.js';
import type { Block, Report } from '../blocks.js';
import { holdsFigures } from './text.js';

/** Returns the report as Markdown, ending with a newline. */
export function renderMarkdown({ blocks }: Pick<Report, 'blocks'>): string {
  const shown = blocks.filter((block) => markdownOf(block).length > 0);
  // A section of charts or folds has nothing to show here.
  const isEmptySection = ({ type }: Block, at: number): boolean =>
    type === 'heading' && (shown[at + 1]?.type ?? 'heading') === 'heading';
  const parts = shown.flatMap((block, at) => (isEmptySection(block, at) ? [] : markdownOf(block)));
  return `${plainText(parts.join('\n\n'))}\n`;
}

function markdownOf(block: Block): string[] {
  switch (block.type) {
    case 'heading':
      return [`### ${plain(block.text)}`];
    case 'sentence': {
      const text = plain(block.pageText ?? block.text);
      return [block.tone === 'plain' || block.tone === 'quiet' ? paragraphOf(text) : `**${text.trim()}**`];
    }
    case 'table':
      return [
        ...(block.caption ? [paragraphOf(plain(block.caption))] : []),
        tableOf(block.head, block.rows),
        ...[block.note, block.glossary].flatMap((text) => (text ? paragraphOf(plain(text)) : [])),
      ];
    case 'facts':
      return [tableOf(['', ''], block.facts)];
    case 'paste':
      return [codeBlockOf(block.text)];
    default:
      return [];
  }
}

/** Keeps the start of an escaped text from opening a list or a code block. */
function paragraphOf(text: string): string {
  return text.trimStart().replace(/^(\d*)([-+.)])(?=[\s-]|$)/u, String.raw`$1\$2`);
}

/** The fence is longer than any run of backticks in the text, which therefore cannot close it. */
function codeBlockOf(text: string): string {
  const runs = text.match(/`+/gu) ?? [];
  const fence = '`'.repeat(Math.max(2, ...runs.map(({ length }) => length)) + 1);
  return `${fence}\n${text}\n${fence}`;
}

function tableOf(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const rule = head.map((_, column) => (column > 0 && holdsFigures(rows, column) ? '--:' : '---'));
  return [head.map(plain), rule, ...rows.map((row) => row.map(plain))]
    .map((cells) => `| ${cells.join(' | ')} |`)
    .join('\n');
}

/** Escapes Markdown syntax and @-mentions, because names come from untrusted result files. */
function plain(text: string): string {
  return text
    .replaceAll(/[\\`*_[\]<>|#~$]|&(?=#?\w+;)/gu, String.raw`\$&`)
    .replaceAll(/(?<!\w)@(?=\w)/gu, '@<!-- -->')
    .replaceAll(/[\n\r]/gu, ' ');
}
