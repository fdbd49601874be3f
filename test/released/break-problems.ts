/** Holds the list of accepted breaks against what a check has found, and against the changelog. */
import type { AcceptedBreak, Check } from './accepted-breaks.js';

/** Returns the breaks that are not accepted, and the check's patterns that match no break. */
export function breakProblems(
  check: Check,
  found: readonly string[],
  accepted: readonly AcceptedBreak[],
): string[] {
  const patterns = accepted.flatMap((entry) => entry[check] ?? []);
  const unaccepted = found.filter((line) => !patterns.some((pattern) => pattern.test(line)));
  const unused = patterns.filter((pattern) => !found.some((line) => pattern.test(line)));
  return [...unaccepted, ...unused.map((pattern) => `${pattern} in accepted-breaks.ts matches no break`)];
}

/** Returns a sentence for each entry that has no pattern, or no single line among the breaking changes since a version. */
export function changelogProblems(
  changelog: string,
  version: string,
  accepted: readonly AcceptedBreak[],
): string[] {
  const lines = breakingChangesSince(changelog, version);
  const problems: string[] = [];
  for (const { changelog: part, declarations = [], behavior = [], typescript = [] } of accepted) {
    const count = lines.filter((line) => line.includes(part)).length;
    if (count !== 1) problems.push(`${count} lines under "Breaking changes" contain ${part}`);
    if (declarations.length + behavior.length + typescript.length === 0)
      problems.push(`The entry ${part} has no pattern`);
  }
  return problems;
}

function breakingChangesSince(changelog: string, version: string): string[] {
  const lines: string[] = [];
  let heading = '';
  for (const line of changelog.split(/\r?\n/u)) {
    if (line === `## ${version}`) break;
    if (/^#{1,3} /u.test(line)) heading = line;
    if (heading === '### Breaking changes' && line.startsWith('- ')) lines.push(line);
  }
  return lines;
}
