/** Decides which test runs each line of the manual's `sh` blocks. */
import { blocks, type Block } from '../readme.js';

/** The lines that need more than an empty folder, by the test that prepares it and runs them. */
export const runElsewhere: Readonly<Record<string, RegExp>> = {
  'test/apps/manual/kubernetes.long.test.ts': /^kubectl /u,
  'test/apps/manual/own-rule.long.test.ts': /\b(?:default|mine)\.json|^npm run build/u,
  'test/apps/manual/package-managers.long.test.ts': /^npm install(?:-scripts| \.\.\/electorate)/u,
  'test/apps/manual/services.long.test.ts':
    /^mkdir billing|^npm pack|^npm install \.\/|^REPLICA=|^for id in|electorate (?:status|recover) /u,
  'test/apps/package.long.test.ts': /^npm install git\+|^npm start/u,
  'test/apps/projects.long.test.ts': /^npx (?:tsc|vitest|jest)|^node dist\/main\.js/u,
  'test/apps/http-cluster.long.test.ts': /examples\/http-cluster\.js/u,
  'test/replica/operations/process-managers.long.test.ts': /^(?:pm2|nodemon) /u,
};

/** The lines that no test runs as shown, by the reason. */
export const notRun: Readonly<Record<string, RegExp>> = {
  'is a check that `.ci/run` calls': /^npm (?:test|run judge)/u,
};

/** The commands of this page are measurements, which bench/results.ts runs. */
const measuredPage = 'docs/results.md';

/** Returns the lines of an `sh` block, or the steps of a workflow, that neither table above names. */
export function remainingLines({ page, language, name, text }: Block): string[] {
  if (page === measuredPage) return [];
  if (name?.startsWith('.github/workflows/') === true) return text.match(/(?<=- run: )npx .*/gu) ?? [];
  if (language !== 'sh' || name !== undefined) return [];
  const patterns = [...Object.values(runElsewhere), ...Object.values(notRun)];
  return text.split('\n').filter((line) => line !== '' && !patterns.some((pattern) => pattern.test(line)));
}

/** Whether commands.long.test.ts runs the remaining lines of a block. */
export function callsElectorate(block: Block): boolean {
  return remainingLines(block).some((line) => /\belectorate [a-z]/u.test(line));
}

/** Returns the lines of all `sh` blocks that match. Throws if there is none. */
export function linesMatching(pattern: RegExp): string[] {
  const lines = blocks
    .filter(({ language }) => language === 'sh')
    .flatMap(({ text }) => text.split('\n'))
    .filter((line) => pattern.test(line));
  if (lines.length === 0) throw new Error(`No page shows ${pattern}`);
  return lines;
}
