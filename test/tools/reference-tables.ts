/** Reads the committed pages of the generated reference, as a user would. */
import { readFileSync } from 'node:fs';

export function committed(page: string): string {
  return readFileSync(new URL(`../../../docs/reference/${page}`, import.meta.url), 'utf8');
}

/** Returns the text from a heading to the next one. */
export function sectionOf(page: string, heading: string): string {
  const section = committed(page)
    .split(/^##+ /mu)
    .find((text) => text.startsWith(`${heading}\n`));
  if (section === undefined) throw new Error(`${page} has no section ${heading}`);
  return section;
}

/** Returns the name and the first line of each list entry in a text. */
export function entriesOf(text: string): [name: string, line: string][] {
  return [...text.matchAll(/^- `([^`?]+)\??`(.*)$/gmu)].map(([, name = '', line = '']) => [name, line]);
}

/** Returns the entries under a type of options, by the dotted path of each option. */
export function ownRows(type: string): Map<string, string> {
  return new Map(entriesOf(sectionOf('options.md', type)));
}

/** Like {@link ownRows}, with the entries that the type links to and those of its `cluster`. */
export function documentedFields(type: string): Map<string, string> {
  const links = sectionOf('options.md', type).matchAll(/^As in \[(\w+)\]\S+ (.*)/gmu);
  const linked = [...links].flatMap(([, home = '', names = '']) =>
    [...ownRows(home)].filter(([path]) => names.match(/\w+/gu)?.includes(path.split('.')[0] ?? '')),
  );
  const fields = new Map([...linked, ...ownRows(type)]);
  const nested = fields.has('cluster') ? [...ownRows('ClusterOptions')] : [];
  return new Map([...nested.map(([path, row]) => [`cluster.${path}`, row] as const), ...fields]);
}
