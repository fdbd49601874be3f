/** Renders parts of the public API as Markdown. */
import { pathToFileURL } from 'node:url';
import type { Doc } from './doc-comment.js';
import type { Field, Item, Member } from './public-api.js';

/** Returns the address of a type's description, or undefined if the type needs none. */
export type Locate = (symbol: Item['symbol']) => string | undefined;

/** Renders a function, class or type as a section, with a subsection for each method. */
export function renderItem(item: Item, locate: Locate, level = '###'): string {
  return paragraphs([
    `${level} ${item.name}`,
    `[Source](${sourceOf(item)})`,
    renderMember(item, locate),
    lines(item.variants.map(renderVariant)),
    ...item.methods.flatMap((method) => [
      `${level}# ${item.name}.${method.name}`,
      renderMember(method, locate),
    ]),
  ]);
}

/** Renders a field as a list entry. Its type links to the first type that it mentions. */
export function renderField(field: Field, locate: Locate, flag = ''): string {
  const address = field.references.map(locate).find((each) => each !== undefined);
  const type = address === undefined ? code(field.type) : `[${code(field.type)}](${address})`;
  return entry(`${code(nameOf(field))} (${type})`, withoutNamedUnit(field), flag);
}

/** A comment must stand alone in an editor, but an entry begins with the name, whose `Ms` already gives the unit. */
function withoutNamedUnit({ path, doc }: Field): Doc {
  return path.endsWith('Ms') ? { ...doc, text: doc.text.replace(/,?\s+in\s+ms(?=[.:])/u, '') } : doc;
}

/** Renders a variant of a union as a list entry, with the names of its fields. */
export function renderVariant({ name, doc, fields }: Member): string {
  const shape = fields.map((field) => code(nameOf(field))).join(', ');
  return entry(shape === '' ? code(name) : `${code(name)} (${shape})`, doc);
}

/** Renders one entry of a list. The default and the suffix precede the list that a comment may have. */
export function entry(head: string, { text, tags }: Doc, suffix = ''): string {
  const [lead = '', ...points] = text.split(/\n(?=- )/u).map(unwrapped);
  const defaults = tags.filter(({ name }) => name === 'default').map((tag) => `**Default:** ${tag.text}`);
  const first = unwrapped([lead, ...defaults, suffix].join(' '));
  return [first === '' ? `- ${head}` : `- ${head}: ${first}`, ...points].join('\n  ');
}

/** Returns a line of links to the headings of a page. */
export function contents(headings: readonly string[]): string {
  return headings.map((heading) => `[${heading}](#${anchorOf(heading)})`).join(' · ');
}

/** Returns the address of the file that declares an item, from docs/reference. */
export function sourceOf({ file }: Item): string {
  return pathToFileURL(file).href.replace(new URL('../../../', import.meta.url).href, '../../');
}

export function anchorOf(heading: string): string {
  return heading
    .toLowerCase()
    .replaceAll(/[^\w -]/gu, '')
    .replaceAll(' ', '-');
}

/** Joins the non-empty parts with blank lines. */
export function paragraphs(parts: readonly string[]): string {
  return parts.filter((part) => part !== '').join('\n\n');
}

export function lines(parts: readonly string[]): string {
  return parts.join('\n');
}

export function code(text: string): string {
  return `\`${text}\``;
}

function unwrapped(text: string): string {
  return text.replaceAll(/\s+/gu, ' ').trim();
}

/** Returns the examples of a doc comment, which are fenced code. */
export function examplesOf({ tags }: Doc): string[] {
  return tags.filter(({ name }) => name === 'example').map(({ text }) => text);
}

function renderMember({ signature, doc, fields }: Member, locate: Locate): string {
  const textsOf = (...names: string[]): string[] =>
    doc.tags.filter(({ name }) => names.includes(name)).map(({ text }) => unwrapped(text));
  const parameters = textsOf('param', 'typeParam', 'template').map((text) =>
    text.replace(/^(\S+)(?: -)?/u, '- `$1`:'),
  );
  return paragraphs([
    signature === '' ? '' : code(signature),
    doc.text,
    lines([...parameters, ...fields.map((field) => renderField(field, locate))]),
    ...textsOf('returns').map((text) => `**Returns:** ${text}`),
    ...textsOf('throws').map((text) => `**Throws:** ${text}`),
    ...examplesOf(doc),
  ]);
}

function nameOf({ path, isOptional }: Field): string {
  return isOptional ? `${path}?` : path;
}
