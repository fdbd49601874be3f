/** Generates the text of `THIRD-PARTY-NOTICES.md`. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Metafile } from 'esbuild';

const introduction = `# Third-party notices

The bundles in \`dist\` contain code from the libraries below. \`npm ls\` and \`npm audit\` do not see these copies in a project that installs electorate. The build generates this list.
`;

/** Lists each package that has code in these bundles, with its version and license. */
export function noticesOf(bundles: readonly Metafile[]): string {
  const folders = bundles
    .flatMap(({ outputs }) => Object.values(outputs))
    .flatMap(({ inputs }) => Object.keys(inputs))
    .flatMap((input) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/u.exec(input) ?? []);
  // One version of a package can be installed in several folders.
  const notices = new Set([...new Set(folders)].map(noticeOf));
  return [introduction, ...[...notices].toSorted()].join('\n');
}

function noticeOf(folder: string): string {
  const read = (file: string): string => readFileSync(join(folder, file), 'utf8').replaceAll('\r', '').trim();
  const { name, version, license } = JSON.parse(read('package.json')) as Record<string, string>;
  const files = readdirSync(folder).filter((file) => /^(?:licen[cs]e|notice|copyright)/iu.test(file));
  if (files.length === 0) throw new Error(`Expected a license file in ${folder}`);
  const heading = `## ${name} ${version}${license === undefined ? '' : ` (${license})`}`;
  return `${heading}\n\n~~~text\n${files.toSorted().map(read).join('\n\n')}\n~~~\n`;
}
