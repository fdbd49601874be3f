/** Renders items of the public API as Markdown. */
import type { Doc } from './doc-comment.js';
import type { FieldTable, Row } from './field-tables.js';
import type { Item, Member } from './public-api.js';

/** Renders one item as a level-3 section. `linkTo` returns the Markdown link to another item. */
export function renderItem(
  item: Item,
  { command, rows, shared }: FieldTable,
  linkTo: (other: Pick<Item, 'symbol'>) => string,
): string {
  const links = [...item.references]
    .filter((symbol) => symbol !== item.symbol)
    .map((symbol) => linkTo({ symbol }));
  return paragraphs([
    `### ${item.name}`,
    renderMember({ ...item, fields: rows }),
    command === undefined
      ? ''
      : `The flags are those of [\`electorate ${command}\`](cli.md#electorate-${command}).`,
    ...[...shared].map(
      ([home, names]) => `Fields described under ${linkTo(home)}: ${names.map(code).join(', ')}.`,
    ),
    item.variants.some(({ fields }) => fields.length > 0)
      ? paragraphs(item.variants.flatMap((variant) => [`#### ${code(variant.name)}`, renderMember(variant)]))
      : table(
          ['Value', 'Description'],
          item.variants.map(({ name, doc }) => [code(name), inlineDoc(doc)]),
        ),
    links.length === 0 ? '' : `Related types: ${links.join(', ')}.`,
    ...item.methods.flatMap((method) => [
      `#### ${code(`${item.name}.${method.name}`)}`,
      renderMember(method),
    ]),
  ]);
}

/** Renders a doc comment with its tags as paragraphs. */
export function renderDoc({ text, tags }: Doc): string {
  return paragraphs([text, ...tags.map(renderTag)]);
}

/** Joins the non-empty parts with blank lines. */
export function paragraphs(parts: readonly string[]): string {
  return parts.filter((part) => part !== '').join('\n\n');
}

function renderMember({ signature, doc, fields }: Member): string {
  return paragraphs([
    signature === '' ? '' : `\`\`\`ts\n${signature}\n\`\`\``,
    renderDoc(doc),
    fieldTable(fields),
  ]);
}

function fieldTable(fields: readonly Row[]): string {
  return table(
    ['Field', 'Type', 'Description'],
    fields.map(({ name, type, doc, flag }) => [
      code(name),
      code(type),
      `${inlineDoc(doc)}${flag === undefined ? '' : ` **Flag:** ${code(flag)}`}`,
    ]),
  );
}

function renderTag({ name, text }: Doc['tags'][number]): string {
  switch (name) {
    case 'param':
    case 'typeParam':
    case 'template':
      return text.replace(/^(\S+)(?: -)?/u, '- `$1`:');
    case 'example':
      return text;
    default:
      return `**${name.charAt(0).toUpperCase()}${name.slice(1)}:** ${text.replace(/^\{(\w+)\}/u, '`$1`')}`;
  }
}

/** A table cell has one line, so examples become inline code. */
function inlineDoc(doc: Doc): string {
  return renderDoc(doc)
    .replaceAll(
      /```\w*\n([\s\S]*?)```/gu,
      (_, example: string) => `\`\` ${example.replaceAll(/\/\/ .*/gu, '')} \`\``,
    )
    .replaceAll(/\s+/gu, ' ');
}

/** Renders a table, or nothing if it has no rows. */
export function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  if (rows.length === 0) return '';
  return [head, head.map(() => '---'), ...rows]
    .map((cells) => `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`)
    .join('\n');
}

function code(text: string): string {
  return text.includes('`') ? `\`\` ${text} \`\`` : `\`${text}\``;
}
