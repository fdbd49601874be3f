/** Renders api.md: the functions and classes of each entry point, the events and the error codes. */
import type { Doc } from './doc-comment.js';
import {
  code,
  contents,
  lines,
  paragraphs,
  renderField,
  renderItem,
  renderVariant,
  sourceOf,
  type Locate,
} from './markdown.js';
import type { Item, Member } from './public-api.js';

/** A module that programs can import. */
export interface EntryPoint {
  readonly name: string;
  readonly doc: Doc;
  readonly exports: readonly Item[];
}

const introduction =
  'The type declarations that ship with the package are part of the contract. This page gives the start of each ' +
  "comment. Your editor and the links to the source show the rest, and each field's type and meaning.";

/** Whether an export is described in full. `SystemWithoutWrites` would only repeat `System`. */
export function hasSection({ name, isValue, methods }: Item): boolean {
  if (name === 'SystemWithoutWrites') return false;
  return isValue || methods.length > 0;
}

export function apiPage(
  entryPoints: readonly EntryPoint[],
  others: readonly Item[],
  find: (name: string) => Item,
  locate: Locate,
): string {
  const errorCodes = new Set(find('ErrorCode').variants.map(({ name }) => name));
  const modules = entryPoints.flatMap(({ name, doc, exports }) => {
    const items = exports.filter(hasSection);
    const index = items.length > 1 ? contents(items.map((item) => item.name)) : '';
    return [
      `## ${name}`,
      index,
      doc.text,
      ...items.map((item) => renderItem(abridged(item, errorCodes), locate)),
    ];
  });
  const events = (heading: string, stamp: string, ...unions: string[]): string[] => [
    `### ${heading}`,
    `Declared in ${unions.map((name) => `[${name}](${sourceOf(find(name))})`).join(' and ')}.`,
    lines(unions.flatMap((union) => find(union).variants).map(renderVariant)),
    find(stamp).doc.text,
    lines(find(stamp).fields.map((field) => renderField(field, locate))),
  ];
  return paragraphs([
    introduction,
    contents([...entryPoints.map(({ name }) => name), 'Events', 'Error codes', 'Other types']),
    ...modules,
    '## Events',
    `${find('ClusterEvent').doc.text} Each event has its wall-clock time in \`at\`, a \`Date\`.`,
    ...events('Events of a node', 'EventStamp', 'CoreEvent', 'ActorEvent'),
    ...events('Events of the supervisor', 'SupervisorStamp', 'SupervisorObservation'),
    '## Error codes',
    find('ErrorCode').doc.text,
    lines(find('ErrorCode').variants.map(renderVariant)),
    '## Other types',
    'Each name links to the declaration, and is followed by its fields.',
    lines(others.toSorted((a, b) => a.name.localeCompare(b.name, 'en')).map(renderOther)),
  ]);
}

function abridged(item: Item, errorCodes: ReadonlySet<string>): Item {
  const abridge = <M extends Member>(member: M): M => ({
    ...member,
    doc: abridgedDoc(member.doc, errorCodes),
  });
  return { ...abridge(item), methods: item.methods.map(abridge) };
}

/** Keeps the first paragraph and any list. Of the errors it keeps the codes, which have a section of their own. */
function abridgedDoc({ text, tags }: Doc, errorCodes: ReadonlySet<string>): Doc {
  const kept = text.split('\n\n').filter((part, index) => index === 0 || part.startsWith('- '));
  const mentions = tags
    .filter(({ name }) => name === 'throws')
    .flatMap((tag) => [...tag.text.matchAll(/(errors?\s+(?:of|as)\s+)?`([\w.]+)`/gu)]);
  const errors = mentions.flatMap(([, reference, name = '']) => {
    if (reference !== undefined) return [`the errors of ${code(name)}`];
    return errorCodes.has(name) ? [code(name)] : [];
  });
  const keptTags = tags.filter(({ name }) => name !== 'throws');
  if (errors.length > 0) keptTags.push({ name: 'throws', text: [...new Set(errors)].join(', ') });
  return { text: paragraphs(kept), tags: keptTags };
}

function renderOther(item: Item): string {
  const names = item.fields.filter(({ path }) => !path.includes('.')).map(({ path }) => code(path));
  const link = `- [${item.name}](${sourceOf(item)})`;
  // The fields of resolved options stand on the page of the options.
  const repeatsOptions = /^(?:Resolved|Rules$|RestartLimits$|AdaptiveTimeout$)/u.test(item.name);
  return names.length === 0 || repeatsOptions ? link : `${link}: ${names.join(', ')}`;
}
