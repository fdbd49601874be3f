/**
 * Generates two kinds of blocks in the README and the pages of docs/:
 * - Console sessions (```` ```console ````). Each line that starts with `$ ` is run and followed by its output. If the output on
 *   the page ends with `…`, the new output is cut after the line that starts like the last line shown.
 * - Tables, between `<!-- table:NAME -->` and `<!-- /table:NAME -->`.
 */
import { readdirSync } from 'node:fs';
import { contentions } from '../src/lab/contention/kinds.js';
import { remedyTables } from './remedies.js';
import { folders, layers } from './layers.js';

const root = new URL('../../', import.meta.url);
export const docs: URL = new URL('docs/', root);

/** The pages that `npm run docs:reference` writes from the source. */
const generated = /^reference\/(?:api|cli|lab|options)\.md$/u;

/** The README, followed by the other pages of the manual. */
export const pages: readonly URL[] = [
  new URL('README.md', root),
  ...readdirSync(docs, { recursive: true, encoding: 'utf8' })
    .map((name) => name.replaceAll('\\', '/'))
    .filter((name) => name.endsWith('.md') && !generated.test(name))
    .map((name) => new URL(name, docs)),
];

/** The Markdown tables that are generated from the source code, by marker name. */
export const tables: Readonly<Record<string, string>> = {
  contentions: markdownTable(
    ['`--contention`', 'Load'],
    Object.values(contentions).map(({ forms, about }) => [forms.map(code).join(', '), about]),
  ),
  ...Object.fromEntries(
    Object.entries(remedyTables).map(([name, [head = [], ...rows]]) => [name, markdownTable(head, rows)]),
  ),
  folders: markdownTable(
    ['Folder', 'Job'],
    Object.entries(folders).map(([name, job]) => [code(name), job]),
  ),
  layers: markdownTable(
    ['Layer', 'Job', 'Imports'],
    Object.entries(layers).map(([name, { job, imports }]) => [code(name), job, imports.map(code).join(', ')]),
  ),
};

export function putTable(page: string, name: string, table: string): string {
  const place = new RegExp(`(?<=<!-- table:${name} -->).*?(?=<!-- /table:${name} -->)`, 'su');
  return page.replace(place, () => `\n\n${table}\n\n`);
}

/**
 * Reruns the console sessions of a page.
 * @param run Runs a command and returns its output.
 */
export function runSessions(page: string, run: (command: string) => string): string {
  return page.replaceAll(/(?<=^```console\n).*?(?=^```$)/gmsu, (session) =>
    session
      .split(/^(?=\$ )/mu)
      .map((part) => {
        const [prompt = '', ...before] = part.trimEnd().split('\n');
        return [prompt, ...cutLike(before, run(prompt.slice(2)).split('\n')), ''].join('\n');
      })
      .join(''),
  );
}

function cutLike(before: readonly string[], lines: readonly string[]): readonly string[] {
  if (lines.join('') === '') return [];
  if (before.at(-1) !== '…') return lines;
  const [beginning] = before.at(-2)?.split('  ') ?? [];
  const last = lines.findIndex((line) => line.split('  ', 1)[0] === beginning);
  return [...lines.slice(0, last === -1 ? before.length - 1 : last + 1), '…'];
}

function markdownTable(head: readonly string[], rows: readonly (readonly string[])[]): string {
  return [head, head.map(() => '---'), ...rows]
    .map((cells) => `| ${cells.map((cell) => cell.replaceAll('|', String.raw`\|`)).join(' | ')} |`)
    .join('\n');
}

function code(word: string): string {
  return word === '' ? '' : `\`${word}\``;
}
