/** Renders a report as Markdown, e.g. for a pull request comment. It has the text and tables of the page. */
import type { Block, Report } from '../blocks.js';
import { holdsFigures } from './text.js';

/** Returns the report as Markdown, ending with a newline. */
export function renderMarkdown({ blocks }: Pick<Report, 'blocks'>): string {
  return `${blocks.flatMap(markdownOf).join('\n\n')}\n`;
}

function markdownOf(block: Block): string[] {
  switch (block.type) {
    case 'heading':
      return [`### ${plain(block.text)}`];
    case 'sentence': {
      const text = plain(block.pageText ?? block.text);
      return [block.tone === 'plain' || block.tone === 'quiet' ? text : `**${text}**`];
    }
    case 'table':
      return [
        ...(block.caption ? [plain(block.caption)] : []),
        tableOf(block.head, block.rows),
        ...[block.note, block.glossary].flatMap((text) => (text ? plain(text) : [])),
      ];
    case 'facts':
      return [tableOf(['', ''], block.facts)];
    case 'paste':
      return [`\`\`\`\n${block.text}\n\`\`\``];
    default:
      return [];
  }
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
    .replaceAll(/[\\`*_[\]<>|#~$]|&(?=\w+;)/gu, String.raw`\$&`)
    .replaceAll(/(?<!\w)@(?=\w)/gu, '@<!-- -->')
    .replaceAll('\n', ' ');
}
