/**
 * Generates two kinds of blocks in the README and the pages of docs/:
 * - Console sessions (```` ```console ````). Each line that starts with `$ ` is run and followed by its output. If the output on
 *   the page ends with `…`, the new output is cut after the line that starts like the last line shown.
 * - Tables, between `<!-- table:NAME -->` and `<!-- /table:NAME -->`.
 */
import { readdirSync } from 'node:fs';
import type { BlameCause } from '../src/lab/result/format/election.js';
import { kinds } from '../src/lab/load/kinds.js';
import { causeWords } from '../src/report/words.js';
import { remedyTables } from './remedies.js';
import { folders } from './layers.js';

const root = new URL('../../', import.meta.url);
export const docs: URL = new URL('docs/', root);

/** The pages that `npm run docs:reference` writes from the source. */
const generated = /^reference\/(?:api|options|result-format)\.md$/u;

/** The README, followed by the other pages of the manual. */
export const pages: readonly URL[] = [
  new URL('README.md', root),
  ...readdirSync(docs, { recursive: true, encoding: 'utf8' })
    .map((name) => name.replaceAll('\\', '/'))
    .filter((name) => name.endsWith('.md') && !generated.test(name))
    .map((name) => new URL(name, docs)),
];

/** How `stress` recognizes each cause. A new cause does not compile until it has an entry here. */
const causeEvidence: Readonly<Record<BlameCause, string>> = {
  suspended:
    'A separate monitoring thread stalled at the same time, although it was not waiting for a CPU. This indicates SIGSTOP, a frozen container or a suspended machine',
  throttled: 'Throttling counters of the cgroup and its ancestors',
  runQueue: "The kernel's run-queue delay for the thread, or for a thread that it waited for",
  steal: "The kernel's steal time",
  eventLoop: 'The thread ran continuously without reading a message',
  garbageCollection: 'GC took at least a third of such a stall',
  flush: 'The duration of each flush to disk, as measured by the node',
  link: 'A fault that was injected into the link between the two nodes',
  mailbox: "The time for which messages waited in the sender's mailbox",
  exited: 'An event of the supervisor',
  fault: 'The test injected a `--fault`, so the election is not a false one',
  unknown: 'No cause explains at least a third of the time by which the heartbeat was late',
};

/** The Markdown tables that are generated from the source code, by marker name. */
export const tables: Readonly<Record<string, string>> = {
  causes: markdownTable(
    ['Cause', 'Evidence'],
    Object.entries(causeEvidence).map(([cause, evidence]) => [causeWords[cause as BlameCause][1], evidence]),
  ),
  contentions: markdownTable(
    ['`--contention`', 'Load'],
    Object.values(kinds).map(({ forms, about }) => [forms.map(code).join(', '), about]),
  ),
  ...Object.fromEntries(
    Object.entries(remedyTables).map(([name, [head = [], ...rows]]) => [name, markdownTable(head, rows)]),
  ),
  folders: markdownTable(
    ['Folder', 'Job'],
    Object.entries(folders).map(([name, job]) => [code(name), job]),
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
