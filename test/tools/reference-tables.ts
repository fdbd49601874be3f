/** Reads the committed pages of the generated reference, as a user would. */
import { readFileSync } from 'node:fs';

const sections = ['api', 'lab', 'options', 'cli'].flatMap((page) =>
  readFileSync(new URL(`../../../docs/reference/${page}.md`, import.meta.url), 'utf8').split(/^#+ /mu),
);

function sectionOf(heading: string): string {
  const section = sections.find((text) => text.startsWith(`${heading}\n`));
  if (section === undefined) throw new Error(`The reference has no section ${heading}`);
  return section;
}

/** Returns the rows of a type's table, by the dotted path of each field. */
export function ownRows(type: string): Map<string, string> {
  const rows = sectionOf(type).matchAll(/^\| `([\w.]+)\??` \| (.*) \|$/gmu);
  return new Map([...rows].map(([, path = '', row = '']) => [path, row]));
}

/** Like {@link ownRows}, with the rows that the type links to and those of its `cluster`. */
export function documentedFields(type: string): Map<string, string> {
  const links = sectionOf(type).matchAll(/^Fields described under \[(\w+)\]\S+ (.*)/gmu);
  const linked = [...links].flatMap(([, home = '', names = '']) =>
    [...ownRows(home)].filter(([path]) => names.match(/\w+/gu)?.includes(path.split('.')[0] ?? '')),
  );
  const fields = new Map([...linked, ...ownRows(type)]);
  const nested = fields.has('cluster') ? [...ownRows('ClusterOptions')] : [];
  return new Map([...nested.map(([path, row]) => [`cluster.${path}`, row] as const), ...fields]);
}

/** Returns the help text of each flag of a command, by the flag with its placeholder. */
export function helpLines(command: string): Map<string, string> {
  const lines = sectionOf(`electorate ${command}`).matchAll(/^ {2}(--\S+(?: <\S+>)?)(.*(?:\n {3}.*)*)/gmu);
  return new Map([...lines].map(([, flag = '', text = '']) => [flag, text.replaceAll(/\s+/gu, ' ')]));
}
